using System.Text.Json;
using System.Text.Json.Nodes;
using AkkaHa.Api.Endpoints;
using AkkaHa.Client;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.OpenApi;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.OpenApi;

namespace AkkaHa.Api.Tests;

/// <summary>Writes the OpenAPI description, from which clients are generated.</summary>
internal static class DescriptionWriter
{
    /// <summary>The description of the current endpoints.</summary>
    public static async Task<string> Write()
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.Services.AddRoutingCore();
        builder.Services.ConfigureHttpJsonOptions(o => ApiJson.Configured(o.SerializerOptions));
        builder.Services.AddOpenApi("v1", Describe);
        builder.WebHost.UseKestrelCore();
        await using var web = builder.Build();
        var gateway = new Gateway(
            (_, _, _) => throw new InvalidOperationException("Nobody is asked."), _ => { }, TimeProvider.System);
        AllEndpoints.Map(web, gateway, new PeerApis([]), TimeProvider.System);
        // Otherwise the endpoints are known only after the server has started.
        web.UseRouting().UseEndpoints(_ => { });
        var document = await web.Services.GetRequiredKeyedService<IOpenApiDocumentProvider>("v1").GetOpenApiDocumentAsync();
        return await document.SerializeAsJsonAsync(OpenApiSpecVersion.OpenApi3_0) + "\n";
    }

    // What is required is missing there.
    private static readonly JsonSerializerOptions _incomplete = new(ApiJson.Options) { RespectNullableAnnotations = false };

    private static void Describe(OpenApiOptions options)
    {
        options.AddDocumentTransformer((document, _, _) =>
        {
            document.Info = new OpenApiInfo
            {
                Title = "AkkaHa",
                Version = "v1",
                Description = "Keeps virtual machines running on a cluster. Send requests to any node. "
                    + "A change returns once it is committed; the status shows its effect.",
            };
            document.Servers?.Clear();
            return Task.CompletedTask;
        });
        options.AddSchemaTransformer((schema, context, _) =>
        {
            if ((Nullable.GetUnderlyingType(context.JsonTypeInfo.Type) ?? context.JsonTypeInfo.Type).IsEnum)
                schema.Type = JsonSchemaType.String;
            return Task.CompletedTask;
        });
        options.AddDocumentTransformer((document, _, _) =>
        {
            foreach (var (name, schema) in document.Components?.Schemas ?? new Dictionary<string, IOpenApiSchema>())
            {
                SayNullable((OpenApiSchema)schema);
                SayDefaults((OpenApiSchema)schema, typeof(Guest).Assembly.GetType($"{typeof(Guest).Namespace}.{name}"));
            }

            return Task.CompletedTask;
        });
        options.AddOperationTransformer(async (operation, context, stop) =>
        {
            if (context.Document!.Components?.Schemas?.ContainsKey(nameof(Refusal)) != true)
                context.Document.AddComponent(nameof(Refusal), await context.GetOrCreateSchemaAsync(typeof(Refusal), null, stop));
            SayEvents(operation, context.Document);
            operation.Responses!["default"] = new OpenApiResponse
            {
                Description = "The request was refused. The body gives the reason.",
                Content = new Dictionary<string, IOpenApiMediaType>
                {
                    ["application/json"] = new OpenApiMediaType
                    {
                        Schema = new OpenApiSchemaReference(nameof(Refusal), context.Document),
                    },
                },
            };
        });
    }

    /// <summary>OpenAPI 3.0 has no schema for the items of a stream, so clients get it as that of the body.</summary>
    private static void SayEvents(OpenApiOperation operation, OpenApiDocument document)
    {
        const string Stream = "text/event-stream";
        if (operation.Responses?.GetValueOrDefault("200")?.Content is { } content && content.ContainsKey(Stream))
            content[Stream] = new OpenApiMediaType { Schema = new OpenApiSchemaReference(nameof(Event), document) };
    }

    /// <summary>A nullable object, in the OpenAPI 3.0 form that client generators understand.</summary>
    private static void SayNullable(OpenApiSchema schema)
    {
        foreach (var (name, property) in schema.Properties?.ToList() ?? [])
        {
            if (property is OpenApiSchema { OneOf: [{ Type: JsonSchemaType.Null }, OpenApiSchemaReference other] } either)
                schema.Properties![name] = new OpenApiSchema { AllOf = [other], Description = either.Description, Extensions = new Dictionary<string, IOpenApiExtension> { ["nullable"] = new JsonNodeExtension(true) } };
        }
    }

    /// <summary>Records the defaults of omitted properties, for clients that always send every property.</summary>
    private static void SayDefaults(OpenApiSchema schema, Type? type)
    {
        if (type?.GetConstructor([]) is null || schema.Properties is not { } properties)
            return;
        var defaults = JsonSerializer.SerializeToNode(Activator.CreateInstance(type), type, _incomplete)!.AsObject();
        foreach (var (name, value) in defaults.Where(d => d.Value is JsonValue && schema.Required?.Contains(d.Key) != true))
        {
            if (properties[name] is OpenApiSchemaReference other)
                properties[name] = new OpenApiSchema { AllOf = [other], Default = value!.DeepClone() };
            else
                ((OpenApiSchema)properties[name]).Default = value!.DeepClone();
        }
    }
}

using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using AkkaHa.Client;
using AkkaHa.Core.Decisions.Crm;
using AkkaHa.Core.Model;
using Microsoft.AspNetCore.Http;

namespace AkkaHa.Api;

/// <summary>Middleware that refuses what the serializer lets through, or reports without naming the field.</summary>
internal static class JsonBodies
{
    private static readonly string LongField =
        JsonNamingPolicy.CamelCase.ConvertName(nameof(NewResource.DriverConfiguration));

    public static async Task CheckAsync(HttpContext http, RequestDelegate next)
    {
        if (http.Request.HasJsonContentType())
        {
            var body = new MemoryStream();
            await http.Request.Body.CopyToAsync(body, http.RequestAborted).ConfigureAwait(false);
            http.Request.Body = body;
            if (body.Length > 0)
                Check(body);
            body.Position = 0;
        }

        await next(http).ConfigureAwait(false);
    }

    /// <summary>When it reads a stream, the serializer does not check the optional properties of some types.</summary>
    public static void RefuseNulls(JsonSerializerOptions options) =>
        options.TypeInfoResolver = JsonTypeInfoResolver.Combine([.. options.TypeInfoResolverChain]).WithAddedModifier(
            type =>
            {
                foreach (var property in type.Properties)
                {
                    if (property is not { IsSetNullable: false, Set: { } set })
                        continue;
                    property.Set = (target, value) =>
                        set(target, value ?? throw new FormatException($"{property.Name} is null; expected a value"));
                }
            });

    private static void Check(MemoryStream body)
    {
        body.Position = 0;
        try
        {
            using var document = JsonDocument.Parse(body);
            Check(document.RootElement, "$", InputLimits.MaxText);
        }
        catch (JsonException e)
        {
            throw new FormatException($"the body cannot be read: {e.Message}");
        }
    }

    private static void Check(JsonElement value, string path, int maxLength)
    {
        if (value.ValueKind == JsonValueKind.String)
            _ = Text(value.GetString, path, maxLength);
        else if (value.ValueKind == JsonValueKind.Array)
            CheckItems(value, path);
        else if (value.ValueKind == JsonValueKind.Object)
            CheckProperties(value, path);
    }

    private static void CheckItems(JsonElement list, string path)
    {
        if (list.GetArrayLength() > InputLimits.MaxEntries)
            throw new FormatException($"{path} has more than {InputLimits.MaxEntries} items");
        foreach (var (index, item) in list.EnumerateArray().Index())
        {
            if (item.ValueKind == JsonValueKind.Null)
                throw new FormatException($"{path}[{index}] is null; expected a value");
            Check(item, $"{path}[{index}]", InputLimits.MaxText);
        }
    }

    private static void CheckProperties(JsonElement fields, string path)
    {
        HashSet<string> names = [];
        foreach (var property in fields.EnumerateObject())
        {
            var name = Text(() => property.Name, $"a key in {path}", InputLimits.MaxName);
            if (!names.Add(name))
                throw new FormatException($"{path}.{name} is given twice");
            var maxLength = name == LongField ? DriverDefinition.MaxContentLength : InputLimits.MaxText;
            Check(property.Value, $"{path}.{name}", maxLength);
        }
    }

    private static string Text(Func<string?> read, string path, int maxLength)
    {
        try
        {
            return read() is { } text && text.Length <= maxLength
                ? text
                : throw new FormatException($"{path} is longer than {maxLength} characters");
        }
        catch (InvalidOperationException)
        {
            throw new FormatException($"{path} is not valid Unicode");
        }
    }
}

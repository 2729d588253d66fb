using System.Net;
using System.Text;
using System.Text.Json.Nodes;

namespace AkkaHa.Api.Tests;

/// <summary>One operation in the OpenAPI description.</summary>
/// <param name="Method">The method.</param>
/// <param name="Path">The path, with its parameters in braces.</param>
/// <param name="Operation">Its entry in the description.</param>
/// <param name="Document">The whole description.</param>
internal sealed record Described(string Method, string Path, JsonObject Operation, JsonNode Document)
{
    // Values that an API user must know. Everything else comes from the description.
    private static readonly Dictionary<string, string> _known = new(StringComparer.Ordinal)
    {
        ["id"] = "vm:100",
        ["storage"] = "nfs",
        ["path"] = "/mnt/vm/100.raw",
        ["name"] = "pve1",
        ["target"] = "pve1",
        ["fail"] = "pve1",
        ["resources"] = "vm:100",
        ["dead"] = "pve1",
        ["boot"] = "b00t",
        ["node"] = "pve1",
        ["drill"] = "9",
        ["kind"] = "power-off",
        ["cron"] = "0 3 1 * *",
        ["why"] = "it is Friday",
        ["role"] = "viewer",
    };

    public string Id => (string)Operation["operationId"]!;

    /// <summary>Whether the operation is read-only.</summary>
    public bool IsQuestion => Method == "get";

    public static async Task<IReadOnlyList<Described>> All(HttpClient http)
    {
        var document = JsonNode.Parse(await http.GetStringAsync("/v1/openapi.json"))!;
        var all = from path in document["paths"]!.AsObject()
                  from operation in path.Value!.AsObject()
                  select new Described(operation.Key, path.Key, operation.Value!.AsObject(), document);
        return all.ToList() is { Count: > 0 } operations ? operations : throw new InvalidOperationException("The description names nothing.");
    }

    /// <summary>A request built from the description alone.</summary>
    public HttpRequestMessage Request()
    {
        var path = Path;
        var query = new List<string>();
        foreach (var parameter in Operation["parameters"]?.AsArray() ?? [])
        {
            var name = (string)parameter!["name"]!;
            if ((string)parameter["in"]! == "path")
                path = path.Replace($"{{{name}}}", _known[name], StringComparison.Ordinal);
            else if ((bool?)parameter["required"] == true)
                query.Add($"{name}={WebUtility.UrlEncode(_known[name])}");
        }

        var request = new HttpRequestMessage(new HttpMethod(Method), query.Count > 0 ? $"{path}?{string.Join('&', query)}" : path);
        if (Operation["requestBody"]?["content"]?["application/json"]?["schema"] is { } schema)
            request.Content = new StringContent(Value("", schema)!.ToJsonString(), Encoding.UTF8, "application/json");
        return request;
    }

    /// <summary>A value with all required properties. A guest also gets a disk.</summary>
    private JsonNode? Value(string name, JsonNode schema)
    {
        if ((string?)schema["$ref"] is { } reference)
            return Value(name, Document["components"]!["schemas"]![reference.Split('/')[^1]]!);
        if (schema["enum"] is JsonArray words)
            return words[0]!.DeepClone();
        switch ((string)schema["type"]!)
        {
            case "string":
                return _known.GetValueOrDefault(name) ?? throw new InvalidOperationException($"nobody knows what {name} is in {Id}");
            case "boolean":
                return true;
            case "integer" or "number":
                return 1;
            case "array":
                return new JsonArray(Value(name, schema["items"]!));
            default:
                var required = schema["required"]?.AsArray().Select(r => (string)r!) ?? [];
                return new JsonObject(required.Union(schema["properties"]?["disks"] is null ? [] : ["disks"]).Select(
                    property => KeyValuePair.Create(property, Value(property, schema["properties"]![property]!))));
        }
    }
}

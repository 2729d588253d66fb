using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace AkkaHa.Api.Tests;

/// <summary>The HTTP API only grows: what the OpenAPI description of 0.5.0 states is still true.</summary>
public sealed class ReleasedApiTests
{
    [Fact]
    public async Task Every_released_route_parameter_property_and_value_exists()
    {
        var current = JsonNode.Parse(await DescriptionWriter.Write())!;

        Assert.Empty(Facts(Description(), "").Except(Facts(current, "")));
    }

    [Fact]
    public async Task A_released_request_needs_nothing_new()
    {
        var current = JsonNode.Parse(await DescriptionWriter.Write())!;

        foreach (var (route, methods) in Description()["paths"]!.AsObject())
        {
            foreach (var (method, operation) in methods!.AsObject())
                Assert.Empty(RequiredInputs(current["paths"]![route]![method]!).Except(RequiredInputs(operation!)));
        }
    }

    [Fact]
    public async Task Every_released_metric_has_its_type_and_labels()
    {
        await using var api = await ServedApi.Start();

        var current = await api.Http.GetStringAsync("/metrics");

        Assert.Empty(MetricShapes(Released("metrics.txt")).Except(MetricShapes(current)));
    }

    private static string Released(string file) =>
        File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "released", file));

    private static JsonNode Description() => JsonNode.Parse(Released("openapi.json"))!;

    /// <summary>The type lines, and the samples without their values and label values.</summary>
    private static IEnumerable<string> MetricShapes(string exposition) =>
        from line in exposition.Split('\n')
        where !line.StartsWith("# HELP", StringComparison.Ordinal)
        select line.StartsWith('#') ? line : Regex.Replace(line, @"=""(\\.|[^""\\])*""| \S+$", "");

    private static IEnumerable<string> RequiredInputs(JsonNode operation) =>
        Facts(operation["parameters"], "").Concat(Facts(operation["requestBody"], ""))
            .Concat(BodySchemaFacts(operation))
            .Where(fact => fact.Contains("/required", StringComparison.Ordinal));

    private static IEnumerable<string> BodySchemaFacts(JsonNode operation) =>
        from fact in Facts(operation["requestBody"], "")
        where fact.Contains("$ref", StringComparison.Ordinal)
        let name = fact[(fact.LastIndexOf('/') + 1)..]
        from schemaFact in Facts(operation.Root["components"]!["schemas"]![name], name)
        select schemaFact;

    /// <summary>One line for each value in the document, without prose and without the order of arrays.</summary>
    private static IEnumerable<string> Facts(JsonNode? node, string path) => node switch
    {
        JsonObject members => members.Where(m => !IsProse(m)).SelectMany(m => Facts(m.Value, $"{path}/{m.Key}")),
        JsonArray items => items.SelectMany(item => Facts(item, $"{path}[{(item as JsonObject)?["name"]}]")),
        _ => [$"{path} = {node}"],
    };

    private static bool IsProse(KeyValuePair<string, JsonNode?> member) =>
        member is { Key: "description" or "summary" or "version", Value: JsonValue } or { Key: "example" or "examples" };
}

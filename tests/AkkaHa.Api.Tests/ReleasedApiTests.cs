using System.Text.Json.Nodes;

namespace AkkaHa.Api.Tests;

/// <summary>The HTTP API only grows: what the OpenAPI description of 03a21de states is still true.</summary>
public sealed class ReleasedApiTests
{
    private static readonly JsonNode _released =
        JsonNode.Parse(File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "released-openapi.json")))!;

    [Fact]
    public async Task Every_released_route_parameter_property_and_value_exists()
    {
        var current = JsonNode.Parse(await DescriptionWriter.Write())!;

        Assert.Empty(Facts(_released, "").Except(Facts(current, "")));
    }

    [Fact]
    public async Task A_released_request_needs_nothing_new()
    {
        var current = JsonNode.Parse(await DescriptionWriter.Write())!;

        foreach (var (route, methods) in _released["paths"]!.AsObject())
        {
            foreach (var (method, operation) in methods!.AsObject())
                Assert.Empty(RequiredInputs(current["paths"]![route]![method]!).Except(RequiredInputs(operation!)));
        }
    }

    [Theory]
    [InlineData("/v1/status")]
    [InlineData("/v1/resources/vm:100")]
    public async Task An_answer_has_no_property_that_the_released_client_rejects(string route)
    {
        await using var api = await ServedApi.Start();
        var known = Facts(_released["components"], "").SelectMany(PropertyNames);

        var answer = JsonNode.Parse(await api.Http.GetStringAsync(route));

        Assert.Empty(Facts(answer, "").Select(fact => PropertyNames(fact).Last()).Except(known));
    }

    private static IEnumerable<string> PropertyNames(string fact) =>
        fact.Split(" = ")[0].Split('/').Select(step => step.Split('[')[0]);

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

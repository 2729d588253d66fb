using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace AkkaHa.Api.Tests;

/// <summary>The HTTP API only grows: what the OpenAPI description of a release states is still true.</summary>
public sealed class ReleasedApiTests
{
    public static TheoryData<string> Releases => ["03a21de", "9c9356f", "386129f", "91b67cd"];

    [Theory]
    [MemberData(nameof(Releases))]
    public async Task Every_released_route_parameter_property_and_value_exists(string release)
    {
        var current = JsonNode.Parse(await DescriptionWriter.Write())!;

        Assert.Empty(Facts(Description(release), "").Except(Facts(current, "")));
    }

    [Theory]
    [MemberData(nameof(Releases))]
    public async Task A_released_request_needs_nothing_new(string release)
    {
        var current = JsonNode.Parse(await DescriptionWriter.Write())!;

        foreach (var (route, methods) in Description(release)["paths"]!.AsObject())
        {
            foreach (var (method, operation) in methods!.AsObject())
                Assert.Empty(RequiredInputs(current["paths"]![route]![method]!).Except(RequiredInputs(operation!)));
        }
    }

    [Theory]
    [InlineData("/v1/resources/vm:100")]
    public async Task An_answer_has_no_property_that_the_released_client_rejects(string route)
    {
        await using var api = await ServedApi.Start();
        var known = Facts(Description("03a21de")["components"], "").SelectMany(PropertyNames);

        var answer = JsonNode.Parse(await api.Http.GetStringAsync(route));

        Assert.Empty(Facts(answer, "").Select(fact => PropertyNames(fact).Last()).Except(known));
    }

    [Theory]
    [InlineData("9c9356f")]
    [InlineData("386129f")]
    [InlineData("91b67cd")]
    public async Task Every_released_metric_has_its_type_and_labels(string release)
    {
        await using var api = await ServedApi.Start();

        var current = await api.Http.GetStringAsync("/metrics");

        Assert.Empty(MetricShapes(Released(release, "metrics.txt")).Except(MetricShapes(current)));
    }

    private static string Released(string release, string file) =>
        File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "released", release, file));

    private static JsonNode Description(string release) => JsonNode.Parse(Released(release, "openapi.json"))!;

    /// <summary>The type lines, and the samples without their values and label values.</summary>
    private static IEnumerable<string> MetricShapes(string exposition) =>
        from line in exposition.Split('\n')
        where !line.StartsWith("# HELP", StringComparison.Ordinal)
        select line.StartsWith('#') ? line : Regex.Replace(line, @"=""(\\.|[^""\\])*""| \S+$", "");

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

using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using AkkaHa.Core.Decisions;
using AkkaHa.Core.Decisions.Crm;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Protocol.Operator;
using AkkaHa.Protocol.Wire;

namespace AkkaHa.Api.Tests;

/// <summary>Sends odd requests to each route. A command goes on through the wire format and the CRM's rules.</summary>
public sealed class FuzzTests
{
    private const int MixedRequestsPerBody = 100;

    private static readonly string[] _oddValues =
    [
        "null", "[null]", "[]", "{}", "true", "0", "-1", "2147483647", "9223372036854775807", "1e11", "1e308", "1e999",
        "\"\"", "\"\\ud800\"", "\"\\u0000\"", "\"\\u001b[2J\\n\"", "\"vm:99999999999\"", "\"../..\"",
        "{\"a\":1,\"a\":2}", "{\"\\udc00\":1}", $"\"{new string('x', 5000)}\"",
    ];

    private static readonly string[] _oddWords =
        ["-1", "0", "99999999999999999999", "9223372036854775807", "%20", "%1B%0A", "%ED%A0%80", "0001-01-01T00:00Z"];

    private static readonly ClusterState _state = ClusterStateMachine
        .Apply(ClusterState.Empty, new LogEntry(0, default, new RaiseFeatureLevel(FeatureLevel.Current))).State
        .With(new NodeRecord(Answers.Node, "machine", NodeCondition.Offline))
        .With(new ResourceRecord(Answers.Definition, RequestedState.Stopped, ActualState.Stopped));

    [Theory]
    [InlineData("""{"disks":[null]}""", "$.disks[0] is null")]
    [InlineData("""{"name":"a","name":"b"}""", "$.name is given twice")]
    [InlineData("""{"health":{"target":"\ud800"}}""", "$.health.target is not valid Unicode")]
    public async Task A_refusal_names_the_field(string body, string reason)
    {
        await using var api = await ServedApi.Start();

        using var response = await api.Http.PatchAsync("/v1/resources/vm:100", Json(body));

        Assert.Equal(HttpStatusCode.BadRequest, response.StatusCode);
        Assert.Contains(reason, await response.Content.ReadAsStringAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task No_odd_request_causes_an_internal_error_or_a_large_log_entry()
    {
        await using var api = await ServedApi.Start();
        api.Answer = message => WireFormat.Read(WireFormat.ManifestOf(message), WireFormat.Write(message)) switch
        {
            Submit submit => Decide(submit.Command),
            var query => Answers.To(query),
        };
        var random = new Random(1);
        List<string> failures = [];
        foreach (var operation in (await Described.All(api.Http)).Where(o => o.Id != "followEvents"))
        {
            foreach (var (uri, body) in Requests(operation, random))
            {
                using var request = new HttpRequestMessage(new(operation.Method), uri) { Content = Json(body) };
                using var response = await api.Http.SendAsync(request);
                if (response.StatusCode >= HttpStatusCode.InternalServerError)
                    failures.Add($"{operation.Id}: {await response.Content.ReadAsStringAsync()} {uri} {body}");
            }
        }

        Assert.True(failures.Count == 0, string.Join('\n', failures.DistinctBy(failure => failure.Split('}')[0])));
        Assert.InRange(api.Asked.OfType<Submit>().Count(), 100, int.MaxValue);
    }

    private static object Decide(LogCommand command)
    {
        var state = _state;
        var seen = new Observations { Now = TimeSpan.FromHours(1), LeadingSince = default, Clock = Answers.Fault };
        var (commands, refusal) = Submissions.Decide(state, command, seen, ManagerSettings.Default);
        foreach (var accepted in commands)
        {
            Assert.InRange(WireFormat.Write(new Submit(accepted)).Length, 0, InputLimits.MaxText);
            state = ClusterStateMachine.Apply(state, new LogEntry(state.AppliedIndex + 1, default, accepted)).State;
        }

        return refusal is null ? new CommandAccepted(1) : new CommandRefused(refusal) { IsInputWrong = true };
    }

    /// <summary>Each odd value in each place, and then random pairs of them.</summary>
    private static IEnumerable<(string Uri, string? Body)> Requests(Described operation, Random random)
    {
        using var valid = operation.Request();
        var (uri, body) = (valid.RequestUri!.OriginalString, valid.Content?.ReadAsStringAsync().Result);
        foreach (var parameter in operation.Operation["parameters"]?.AsArray() ?? [])
        {
            var name = (string)parameter!["name"]!;
            var place = Array.IndexOf(operation.Path.Split('/'), $"{{{name}}}");
            foreach (var word in _oddWords)
            {
                var parts = uri.Split('?')[0].Split('/').Select((part, index) => index == place ? word : part);
                yield return (string.Join('/', parts) + (place < 0 ? $"?{name}={word}" : ""), body);
            }
        }

        if (body is null)
            yield break;
        var places = Places(operation, operation.Operation["requestBody"]!["content"]!["application/json"]!["schema"]!);
        string With(params (string[] Place, string Value)[] changes) => changes.Index().Aggregate(
            changes.Index().Aggregate(JsonNode.Parse(body), (node, c) => Put(node, c.Item.Place, $"@{c.Index}@"))!
                .ToJsonString(),
            (text, c) => text.Replace($"\"@{c.Index}@\"", c.Item.Value, StringComparison.Ordinal));
        foreach (var change in places.SelectMany(_ => _oddValues, (place, value) => (place, value)))
            yield return (uri, With(change));
        (string[], string) Any() => (places[random.Next(places.Count)], _oddValues[random.Next(_oddValues.Length)]);
        for (var count = 0; count < MixedRequestsPerBody; count++)
            yield return (uri, With(Any(), Any()));
    }

    /// <summary>The paths of all values that a schema allows. A list has one item, named by an empty string.</summary>
    private static List<string[]> Places(Described operation, JsonNode schema)
    {
        if ((string?)schema["$ref"] is { } reference)
            return Places(operation, operation.Document["components"]!["schemas"]![reference.Split('/')[^1]]!);
        var children = (schema["properties"]?.AsObject() ?? []).Append(new("", schema["items"]))
            .Where(child => child.Value is JsonObject);
        return
        [
            [],
            .. children.SelectMany(child => Places(operation, child.Value!), string[] (c, rest) => [c.Key, .. rest]),
            .. (schema["oneOf"]?.AsArray() ?? []).SelectMany(choice => Places(operation, choice!).Skip(1)),
        ];
    }

    private static JsonNode Put(JsonNode? node, string[] place, string value)
    {
        if (place is [])
            return value;
        if (place[0] == "")
            return new JsonArray(Put((node as JsonArray)?.FirstOrDefault()?.DeepClone(), place[1..], value));
        var fields = node as JsonObject ?? [];
        fields[place[0]] = Put(fields[place[0]]?.DeepClone(), place[1..], value);
        return fields;
    }

    private static StringContent? Json(string? body) =>
        body is null ? null : new(body, Encoding.UTF8, "application/json");
}

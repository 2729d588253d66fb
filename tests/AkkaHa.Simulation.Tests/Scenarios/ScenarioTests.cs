using System.Runtime.CompilerServices;
using AkkaHa.Simulation.Scenarios;
using AkkaHa.Simulation.Tests.Workers;
using Xunit.Abstractions;

namespace AkkaHa.Simulation.Tests.Scenarios;

public sealed class ScenarioTests(ITestOutputHelper output)
{
    public static TheoryData<string> Names =>
        [.. Directory.EnumerateFiles(Folder(), "*.conf").Select(f => Path.GetFileName(f)).Order(StringComparer.Ordinal)];

    [SimulatedTheory]
    [MemberData(nameof(Names))]
    [Trait("Tier", "Long")]
    public void A_scenario_ends_as_expected(string name) =>
        AssertAsExpected(File.ReadAllText(Path.Combine(Folder(), name)));

    [SimulatedFact]
    public void The_example_in_the_manual_ends_as_expected() =>
        AssertAsExpected(File.ReadAllText(Path.Combine(Folder(), "../../docs/scenarios.md")).Split("```")[1]["hocon".Length..]);

    [SimulatedFact]
    public void A_scenario_can_be_written_in_JSON() => AssertAsExpected("""
        {
          "nodes": [
            { "name": "a", "power": "on", "network": "on" },
            { "name": "b", "power": "on", "network": "on" },
            { "name": "c", "power": "on", "network": "on" }
          ],
          "resources": [
            { "id": "ct:1", "node": "a", "state": "started", "behaviour": { "start-failures": 1, "only-on": "c" } },
            { "id": "vm:2", "node": "b", "state": "started" }
          ],
          "groups": [{ "name": "edge", "nodes": { "a": 1, "c": 2 }, "restricted": true, "members": ["ct:1"] }],
          "steps": [["crm b stop"], ["network a off", "delay 5s", "stop vm:2 0s"]],
          "expect": {
            "resources": { "ct:1": { "actual": "started", "node": "c" }, "vm:2": { "actual": "stopped", "node": null } },
            "fenced": ["a"]
          }
        }
        """);

    [Theory]
    [InlineData("no scenario at all }", "")]
    [InlineData("nodes = [{ name = node1, power = maybe }], expect {}", "'power' is 'maybe'; expected on or off")]
    [InlineData("nodes = [{ name = node1 }]", "'expect' is missing")]
    [InlineData("nodes = [{ name = node1 }], afinity = [], expect {}", "'afinity' is not a known key")]
    [InlineData("nodes = [{ name = node1 }], steps = [[\"powr node1 on\"]], expect {}", "step 1 has the command 'powr node1 on'")]
    [InlineData("nodes = [{ name = node1 }], steps = [[\"power node2 on\"]], expect {}", "there is no node node2")]
    [InlineData("nodes = [{ name = node1 }], resources = [{ id = \"vm:1\", node = node1, state = running }], expect {}", "'state' is 'running'; expected started")]
    public void An_invalid_scenario_is_refused_with_the_reason(string text, string reason)
    {
        var refusal = Assert.Throws<FormatException>(() => ScenarioRun.Check(text, "a.conf"));

        Assert.StartsWith("a.conf is not a valid scenario: ", refusal.Message, StringComparison.Ordinal);
        Assert.Contains(reason, refusal.Message, StringComparison.Ordinal);
    }

    private void AssertAsExpected(string text)
    {
        var result = ScenarioRun.Of(text, "scenario");
        foreach (var line in result.Tail)
            output.WriteLine(line);
        Assert.True(result.IsAsExpected, string.Join('\n', result.Differences));
    }

    private static string Folder([CallerFilePath] string here = "") => Path.GetFullPath(Path.Combine(Path.GetDirectoryName(here)!, "../../scenarios"));
}

using System.Runtime.CompilerServices;
using AkkaHa.Simulation.Scenarios;
using AkkaHa.Simulation.Tests.Processes;
using Xunit.Abstractions;

namespace AkkaHa.Simulation.Tests.Scenarios;

[Collection(SlowFirstOrderer.Slow + nameof(ScenarioTests))]
public sealed class ScenarioTests(ITestOutputHelper output)
{
    /// <summary>Our own, for what the others have no scenario of; written with comments.</summary>
    public static TheoryData<string> OwnNames => [.. Directory.EnumerateFiles(Folder(), "*.conf").Select(f => Path.GetFileNameWithoutExtension(f)!).Order(StringComparer.Ordinal)];

    public static TheoryData<string> Names => [.. Directory.EnumerateFiles(Folder(), "*.json").Select(f => Path.GetFileNameWithoutExtension(f)!).Order(StringComparer.Ordinal)];

    [Fact]
    public void All_forty_six_scenarios_are_there() => Assert.True(Directory.GetFiles(Folder(), "*.json").Length >= 46);

    [SimulatedTheory]
    [MemberData(nameof(OwnNames))]
    [Trait("Tier", "System")]
    public void An_own_scenario_ends_as_expected(string name)
    {
        var result = ScenarioRun.Of(File.ReadAllText(Path.Combine(Folder(), name + ".conf")), name);
        foreach (var line in result.Tail)
            output.WriteLine(line);
        Assert.True(result.IsAsExpected, string.Join('\n', result.Differences));
    }

    [SimulatedTheory]
    [MemberData(nameof(Names))]
    public void A_scenario_ends_as_expected(string name)
    {
        var result = ScenarioRun.Of(File.ReadAllText(Path.Combine(Folder(), name + ".json")), name);
        foreach (var line in result.Tail)
            output.WriteLine(line);
        Assert.True(result.IsAsExpected, string.Join('\n', result.Differences));
    }

    [Theory]
    [InlineData("no scenario at all }", "")]
    [InlineData("nodes = [{ name = node1, power = maybe }], expect {}", "'power' is 'maybe'; expected on or off")]
    [InlineData("nodes = [{ name = node1 }]", "'expect' is missing")]
    [InlineData("nodes = [{ name = node1 }], afinity = [], expect {}", "'afinity' is not a known key")]
    [InlineData("nodes = [{ name = node1 }], steps = [[\"powr node1 on\"]], expect {}", "step 1 has the command 'powr node1 on'")]
    [InlineData("nodes = [{ name = node1 }], steps = [[\"power node2 on\"]], expect {}", "there is no node node2")]
    [InlineData("nodes = [{ name = node1 }], resources = [{ id = \"vm:1\", node = node1, state = running }], expect {}", "'state' is 'running'; expected started")]
    public void What_is_no_scenario_is_refused_with_the_reason(string text, string reason)
    {
        var refusal = Assert.Throws<FormatException>(() => ScenarioRun.Check(text, "a.conf"));

        Assert.StartsWith("a.conf is not a valid scenario: ", refusal.Message, StringComparison.Ordinal);
        Assert.Contains(reason, refusal.Message, StringComparison.Ordinal);
    }

    private static string Folder([CallerFilePath] string here = "") => Path.GetFullPath(Path.Combine(Path.GetDirectoryName(here)!, "../../scenarios"));
}

using AkkaHa.Simulation.Faults;
using AkkaHa.Simulation.Runs;
using AkkaHa.Simulation.Tests.Workers;

namespace AkkaHa.Simulation.Tests.Runs;

public sealed class ConfigChangeTests
{
    private static readonly RunPlan Plan =
        new() { Seed = 1, Nodes = 3, Vms = 3, SafetySeconds = 60, HasStorage = true };

    [SimulatedFact]
    public void A_node_that_was_off_catches_up_and_a_rejected_file_changes_nothing()
    {
        var trace = Trace(Plan with
        {
            Faults = [new Fault(FaultKind.PowerCut, 20, 30, ["n3"])],
            Operator = [new(35, "n1", "config", ""), new(40, "n1", "bad-config", "", "n2")],
        });

        Assert.Contains("revision 1 is acknowledged", trace, StringComparison.Ordinal);
        Assert.Contains("Rejected by n2", trace, StringComparison.Ordinal);
    }

    [SimulatedFact]
    public void Of_two_concurrent_changes_one_is_refused()
    {
        var trace = Trace(Plan with { Operator = [new(30, "n1", "config", ""), new(30, "n2", "config", "")] });

        Assert.Contains("revision 1 is acknowledged", trace, StringComparison.Ordinal);
        Assert.Contains("ChangeConfig is refused", trace, StringComparison.Ordinal);
    }

    [SimulatedTheory]
    [InlineData("crm")]
    [InlineData("crm+1")]
    public void A_node_is_removed_and_added_again_without_an_outage(string node)
    {
        var lines = new List<string>();

        var result =
            Run.Of(Plan with { HasWatchdogs = true, Operator = [new(30, "n1", "remove-node", "", node)] }, lines.Add);

        Assert.True(result.Violation is null, $"{result.Violation}\n{string.Join('\n', result.Tail)}");
        Assert.Contains(lines, line => line.Contains("revision 2 is acknowledged", StringComparison.Ordinal));
        Assert.Equal(0, result.Proofs);
        Assert.Empty(result.OutageSeconds);
    }

    [SimulatedFact]
    public void A_dead_node_is_removed_and_added_again()
    {
        var trace = Trace(Plan with
        {
            Faults = [new Fault(FaultKind.PowerCut, 20, 25, ["n3"])],
            RepairSeconds = 25,
            Operator = [new(35, "n1", "remove-node", "", "n3")],
        });

        Assert.Contains("revision 2 is acknowledged", trace, StringComparison.Ordinal);
    }

    private static string Trace(RunPlan plan)
    {
        var lines = new List<string>();
        var result = Run.Of(plan, lines.Add);
        Assert.True(result.Violation is null, $"{result.Violation}\n{string.Join('\n', result.Tail)}");
        return string.Join('\n', lines);
    }
}

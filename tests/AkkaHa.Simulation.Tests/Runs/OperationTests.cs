using AkkaHa.Simulation.Faults;
using AkkaHa.Simulation.Runs;
using AkkaHa.Simulation.Tests.Workers;

namespace AkkaHa.Simulation.Tests.Runs;

public sealed class OperationTests
{
    private static readonly RunPlan Plan =
        new() { Seed = 1, Nodes = 3, Vms = 6, SafetySeconds = 300, HasStorage = true, HasWatchdogs = true };

    [SimulatedTheory]
    [InlineData("", 0)]
    [InlineData("upgrade", 3)]
    public void Each_node_is_patched_and_rebooted_once_without_an_outage(string command, int executions)
    {
        var (result, count) = Execute(Plan with { Operator = [new(30, "n1", "rolling", command)] });

        Assert.Equal((executions, 3), (count("job: Executing"), count("job: Rebooting")));
        Assert.True(result.Epochs > 1);
        Assert.Equal(0, result.Proofs);
        Assert.Empty(result.OutageSeconds);
    }

    [SimulatedFact]
    public void A_failed_command_stops_the_run_before_any_reboot()
    {
        var (_, count) = Execute(Plan with { SafetySeconds = 90, Operator = [new(30, "n1", "rolling", "broken")] });

        Assert.Equal((1, 0), (count("job: Executing"), count("job: Rebooting")));
    }

    [SimulatedFact]
    public void The_loss_of_another_node_stops_the_run_for_good()
    {
        var (_, count) = Execute(Plan with
        {
            SafetySeconds = 150,
            Operator = [new(30, "n1", "rolling", "patch")],
            Faults = [new Fault(FaultKind.PowerCut, 32, 20, ["crm"])],
        });

        Assert.Equal((1, 0), (count("BeginRolling is acknowledged"), count("job: Rebooting")));
    }

    [SimulatedFact]
    public void A_rebalance_spreads_three_busy_guests_with_two_migrations()
    {
        OperatorStep[] steps = [new(50, "n1", "rebalance", ""), new(70, "n2", "rebalance", "")];

        var (result, count) = Execute(Plan with { Vms = 9, SafetySeconds = 80, Operator = [.. steps] });

        Assert.Equal((1, 1), (count("with 2 moves"), count("with 0 moves")));
        Assert.Empty(result.OutageSeconds);
    }

    [SimulatedFact]
    public void Automatic_mode_leaves_the_operator_nothing_to_do()
    {
        var plan = Plan with { Vms = 9, SafetySeconds = 110, Configuration = MaintenanceSteps.Automatic };

        Assert.Equal(1, Execute(plan with { Operator = [new(100, "n1", "rebalance", "")] }).Count("with 0 moves"));
    }

    private static (RunResult Result, Func<string, int> Count) Execute(RunPlan plan)
    {
        var lines = new List<string>();
        var result = Run.Of(plan, lines.Add);
        Assert.True(result.Violation is null, $"{result.Violation}\n{string.Join('\n', result.Tail)}");
        return (result, text => lines.Count(line => line.Contains(text, StringComparison.Ordinal)));
    }
}

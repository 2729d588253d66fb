using AkkaHa.Simulation.Faults;
using AkkaHa.Simulation.Runs;
using AkkaHa.Simulation.Tests.Workers;

namespace AkkaHa.Simulation.Tests.World;

/// <summary>
/// Clusters without power devices: the guests of a lost node start elsewhere once its watchdog must have reset it.
/// </summary>
[Trait("Tier", "Quick")]
public sealed class SelfFenceTests
{
    [SimulatedTheory]
    [InlineData(FaultKind.Freeze)]
    [InlineData(FaultKind.HostPause)]
    [InlineData(FaultKind.Partition)]
    public void Time_proves_a_lost_node_dead_and_its_guests_run_elsewhere(FaultKind fault)
    {
        var result = Run.Of(new RunPlan
        {
            Seed = 3,
            Nodes = 3,
            Vms = 6,
            SafetySeconds = 70,
            HasBmcs = false,
            HasWatchdogs = true,
            DriftPercent = 1,
            Faults = [new Fault(fault, 20, 60, ["n2"])],
        });

        Assert.True(result.Violation is null, result.Violation?.ToString());
        Assert.Contains(result.Tail, line => line.Contains("is proven dead by the self-fence bound (Bound)", StringComparison.Ordinal));
        // The feeder holds the guests of a suspended daemon, which kills them when it resumes.
        Assert.Equal(fault == FaultKind.HostPause, result.Tail.Any(line => line.Contains("its watchdog was not fed", StringComparison.Ordinal)));
    }

    [SimulatedFact]
    public void Without_watchdogs_a_lost_node_is_not_proven_dead_until_it_returns()
    {
        var result = Run.Of(new RunPlan
        {
            Seed = 3,
            Nodes = 3,
            Vms = 6,
            SafetySeconds = 70,
            HasBmcs = false,
            Faults = [new Fault(FaultKind.Freeze, 20, 45, ["n2"])],
        });

        Assert.True(result.Violation is null, result.Violation?.ToString());
        Assert.DoesNotContain(result.Tail, line => line.Contains("is proven dead", StringComparison.Ordinal));
    }
}

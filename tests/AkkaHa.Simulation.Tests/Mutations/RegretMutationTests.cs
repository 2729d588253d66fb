using AkkaHa.Simulation.Faults;
using AkkaHa.Simulation.Runs;
using AkkaHa.Simulation.Tests.Workers;

namespace AkkaHa.Simulation.Tests.Mutations;

[ChangesCode]
[Trait("Tier", "Long")]
public sealed class RegretMutationTests
{
    [SimulatedTheory]
    [InlineData(nameof(RegretMistakes.KillsWithTheLease), 30, "", "A7")]
    [InlineData(nameof(RegretMistakes.DeniesBeforeItHelps), 50, "watchdog.timeout = 23s", "A7")]
    [InlineData(nameof(RegretMistakes.BoundWithoutTheOverrun), 80, "", "S3")]
    public void A_mistake_breaks_its_rule_and_the_same_run_is_clean_without_it(
        string mistake, double seconds, string settings, string rule)
    {
        // Each host in turn, so that the one with the guest that cannot be held is among them.
        var plan = new RunPlan
        {
            Seed = 1,
            Nodes = 3,
            Vms = 3,
            SafetySeconds = 500,
            HasOnlyGaps = true,
            HasBmcs = false,
            HasWatchdogs = true,
            HasStorage = true,
            HasUnholdableGuests = true,
            Configuration = $"{RunPlan.DefaultTolerance}\n{settings}",
            Faults = [.. Enumerable.Range(1, 3).Select(
                node => new Fault(FaultKind.CableOut, (150 * node) - 100, seconds, [Swarm.Node(node)]))],
        };

        using (Mistake.Make(mistake))
            Assert.Equal(rule, Run.Of(plan).Violation?.Rule);

        Assert.Null(Run.Of(plan).Violation);
    }
}

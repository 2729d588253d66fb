using AkkaHa.Simulation.Faults;
using AkkaHa.Simulation.Runs;
using AkkaHa.Simulation.Tests.Mutations;
using AkkaHa.Simulation.Tests.Workers;

namespace AkkaHa.Simulation.Tests.Runs;

[ChangesCode]
public sealed class ShrinkerTests
{
    [SimulatedFact]
    public void A_failing_run_is_shrunk_and_replays_from_its_file()
    {
        // The relevant steps are mixed with irrelevant ones.
        var plan = MutationPlans.Draw(nameof(Mistakes.NoFencing), 1);
        plan = plan with { Faults = [new(FaultKind.ClockJump, 12, 1, ["n1"]), .. plan.Faults, new(FaultKind.BmcSlow, 55, 1, ["n2"])] };
        RunResult smallest;
        using (Mistake.Make(nameof(Mistakes.NoFencing)))
        {
            var failed = Run.Of(plan);
            Assert.NotNull(failed.Violation);

            smallest = Shrinker.Shrink(failed, maxRuns: 12);
            Assert.Equal(FaultKind.Freeze, Assert.Single(smallest.Plan.Faults).Kind);
            Assert.True(smallest.Plan.SafetySeconds < plan.SafetySeconds);

            var replayed = Run.Of(RunPlan.FromJson(smallest.Plan.ToJson()));
            Assert.Equal(smallest.Violation, replayed.Violation);
            Assert.Equal(smallest.Hash, replayed.Hash);
        }

        Assert.Null(Run.Of(smallest.Plan).Violation);
    }
}

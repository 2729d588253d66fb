using System.Collections.Immutable;
using AkkaHa.Simulation.Faults;

namespace AkkaHa.Simulation.Runs;

/// <summary>Adds failures that leave a guest's process alive to a share of the plans.</summary>
internal static class PartialFailures
{
    private const double Share = 0.2;
    private const double LongestSeconds = 120;

    public static ImmutableArray<FaultKind> Kinds { get; } =
        [FaultKind.WritesFail, FaultKind.GuestsPaused, FaultKind.UplinkDown];

    public static RunPlan AddTo(RunPlan plan, SwarmOptions options)
    {
        var chance = new Chance(plan.Seed, "partial failures");
        var count = options.Faults.IsEmpty && chance.Is(Share) ? chance.Between(1, 3) : 0;
        var faults = Enumerable.Range(0, count).Select(_ => new Fault(
            chance.Of(Kinds),
            Math.Round(15 + (plan.SafetySeconds * 0.5 * chance.NextDouble()), 3),
            Math.Round(LongestSeconds * chance.NextDouble(), 3),
            [Swarm.Node(chance.Between(1, plan.Nodes))]));
        return plan with { AwaitsNoProblems = true, Faults = [.. plan.Faults, .. faults] };
    }
}

using System.Collections.Immutable;
using AkkaHa.Simulation.Faults;

namespace AkkaHa.Simulation.Runs;

/// <summary>Damages journals in a share of the plans.</summary>
internal static class DamagedJournals
{
    private const double Share = 0.6;
    private const double LongestAwaySeconds = 10;

    // These read journals from outside, or could leave a damaged voter without a majority beside it.
    private static readonly string[] _losingVotes = ["restore", "expected", "roll-back", "no-vote", "remove-node"];

    public static ImmutableArray<FaultKind> Kinds { get; } =
        [FaultKind.JournalDamaged, FaultKind.JournalLosesTail, FaultKind.JournalAltered, FaultKind.JournalRots];

    public static RunPlan AddTo(RunPlan plan, SwarmOptions options)
    {
        var chance = new Chance(plan.Seed, "damaged journals");
        var isDamaged = plan.Faults.Any(fault => Kinds.Contains(fault.Kind));
        var losesVotes = plan.Faults.Any(fault => fault.Kind == FaultKind.DiskReplaced)
            || plan.Operator.Any(step => _losingVotes.Contains(step.Verb));
        plan = plan with { ChecksJournals = true };
        if (isDamaged && losesVotes)
            return plan with { Faults = plan.Faults.RemoveAll(fault => Kinds.Contains(fault.Kind)) };
        // A majority that is dead or damaged needs an operator.
        if (losesVotes || plan.IsQuietDay || plan.IsUnattended || !options.Faults.IsEmpty || !chance.Is(Share))
            return plan;
        var faults = Enumerable.Range(0, chance.Between(1, 6)).Select(_ => new Fault(
            chance.Of(Kinds),
            Math.Round(15 + ((plan.SafetySeconds - 15) * chance.NextDouble()), 3),
            Math.Round(LongestAwaySeconds * chance.NextDouble(), 3),
            [chance.Is(0.3) ? "crm" : Swarm.Node(chance.Between(1, plan.Nodes + (plan.HasArbiter ? 1 : 0)))]));
        return plan with { Faults = [.. plan.Faults, .. faults] };
    }
}

using AkkaHa.Simulation.Faults;

namespace AkkaHa.Simulation.Runs;

/// <summary>Gives one host an old copy of the shared storage, in a share of the plans.</summary>
internal static class OldShares
{
    private const double Share = 0.3;

    // Other steps start a guest where AkkaHa has not placed it, or accept whatever data a host has.
    private static readonly string[] PlacedSteps =
        ["started", "stopped", "migrate", "relocate", "maintenance", "drill", "rolling", "rebalance", "config"];

    public static RunPlan AddTo(RunPlan plan)
    {
        var chance = new Chance(plan.Seed, "old share");
        if (plan is not { HasStorage: true, Nodes: >= 3 } || !chance.Is(Share)
            || plan.Operator.Any(step => step.Verb is "expected" or "restore" or "roll-back"))
            return plan;
        var host = Swarm.Node(chance.Between(1, plan.Nodes));
        var fault = new Fault(FaultKind.OldShare, chance.Between(15, 40), plan.SafetySeconds, [host]);
        return plan with
        {
            Faults = [.. plan.Faults, fault with { IsNeverThird = true }],
            Operator = [.. plan.Operator.Where(step => PlacedSteps.Contains(step.Verb))],
        };
    }
}

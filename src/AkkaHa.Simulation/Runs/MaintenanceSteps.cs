namespace AkkaHa.Simulation.Runs;

/// <summary>Adds rolling maintenance and rebalancing to a share of the plans.</summary>
internal static class MaintenanceSteps
{
    public const string Automatic = "\nplacement.balance { automatic = on, delay = 20s, cooldown = 30s }";

    public static RunPlan AddTo(RunPlan plan)
    {
        var chance = new Chance(plan.Seed, "maintenance");
        if (!chance.Is(0.3))
            return plan;
        // Many attempts, because a cluster with a fault refuses most of them.
        var steps = Enumerable.Range(0, 12).Select(_ => new OperatorStep(
            Math.Round(15 + (plan.SafetySeconds * 0.8 * chance.NextDouble()), 3),
            Swarm.Node(chance.Between(1, plan.Nodes)),
            chance.Of(["rolling", "rolling", "rolling", "stop-rolling", "rebalance", "rebalance"]),
            chance.Of(["", "", "patch", "upgrade", "broken"])));
        var configuration = plan.Configuration + (chance.Is(0.5) ? Automatic : "");
        return plan with { Configuration = configuration, Operator = [.. plan.Operator, .. steps] };
    }
}

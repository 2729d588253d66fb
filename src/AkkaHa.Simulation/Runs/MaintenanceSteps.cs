namespace AkkaHa.Simulation.Runs;

/// <summary>Adds rolling maintenance and rebalancing to a share of the plans.</summary>
internal static class MaintenanceSteps
{
    public static RunPlan AddTo(RunPlan plan)
    {
        var chance = new Chance(plan.Seed, "maintenance");
        if (!chance.Is(0.3))
            return plan;
        // Many attempts, because a cluster with a fault refuses most of them.
        var steps = Enumerable.Range(0, 12).Select(_ => new OperatorStep(
            Math.Round(15 + (plan.SafetySeconds * 0.8 * chance.NextDouble()), 3),
            Swarm.Node(chance.Between(1, plan.Nodes)),
            chance.Of(["rolling", "rolling", "rolling", "stop-rolling"]),
            chance.Of(["", "", "patch", "upgrade", "broken"])));
        return plan with { Operator = [.. plan.Operator, .. steps] };
    }
}

using AkkaHa.Simulation.Faults;

namespace AkkaHa.Simulation.Runs;

/// <summary>
/// Cuts off a host that can no longer write its storage heartbeat, in a share of the plans with watchdogs. The others
/// then count from its last heartbeat, while it still runs and reads.
/// </summary>
internal static class LostHeartbeats
{
    private const double Share = 0.3;
    private const double LongestSeconds = 90;

    // Longer than an area that cannot be written stays in the terms.
    private const double LatestCutSeconds = 40;

    public static readonly FaultKind[] Kinds = [FaultKind.HeartbeatWritesFail, FaultKind.HeartbeatWritesHang];

    public static RunPlan AddTo(RunPlan plan)
    {
        var chance = new Chance(plan.Seed, "lost heartbeats");
        if (!plan.HasWatchdogs || !chance.Is(Share))
            return plan;
        var node = Swarm.Node(chance.Between(1, plan.Nodes));
        var at = 15 + (plan.SafetySeconds * 0.4 * chance.NextDouble());
        var cutAt = at + (chance.Of([2, LatestCutSeconds]) * chance.NextDouble());
        Fault From(double begins, FaultKind kind) =>
            new(kind, Math.Round(begins, 3), Math.Round(LongestSeconds * chance.NextDouble(), 3), [node]);
        List<Fault> faults = [From(at, chance.Of(Kinds)), From(cutAt, FaultKind.Partition)];
        // A daemon that reads its denial kills at once. Without one, the guests use up their extension.
        if (chance.Is(0.5))
            faults.Add(From(cutAt, FaultKind.DaemonCrash));
        return SwitchOutages.WithOutages(plan, faults);
    }
}

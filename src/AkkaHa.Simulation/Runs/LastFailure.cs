using AkkaHa.Simulation.Faults;
using AkkaHa.Simulation.Oracles;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Runs;

/// <summary>
/// Tests the verdicts at the end of a run. The healed cluster suffers some damage that stays, has time to notice it,
/// and then loses one host or zone for good.
/// </summary>
internal static class LastFailure
{
    public const double ForGood = 3600;

    private const double Share = 0.15;

    // The fence devices are tested every five minutes, and all else is noticed within one.
    private const double DeviceTestSeconds = 330;
    private const double ReportSeconds = 60;

    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan RecoveryLimit = TimeSpan.FromSeconds(240);

    private static readonly FaultKind[] _damage =
    [
        FaultKind.BmcDead, FaultKind.DaemonStop, FaultKind.PowerCut, FaultKind.DiskBroken, FaultKind.StorageFails,
        FaultKind.HypervisorSilent, FaultKind.HypervisorBroken,
    ];

    private static readonly FaultKind[] _failures =
    [
        FaultKind.PowerCut, FaultKind.Reset, FaultKind.Freeze, FaultKind.DaemonCrash, FaultKind.Partition,
    ];

    public static RunPlan AddTo(RunPlan plan)
    {
        var chance = new Chance(plan.Seed, "last failure");
        if (plan.IsQuietDay || !chance.Is(Share))
            return plan;
        Fault Draw(FaultKind[] kinds, double at) =>
            new(chance.Of([.. kinds]), at, ForGood, [Swarm.Node(chance.Between(1, plan.Nodes))]);

        var damage = Enumerable.Range(0, chance.Below(3)).Select(n => Draw(_damage, n * ReportSeconds)).ToList();
        var noticed = damage.Select(
            d => d.AtSeconds + (d.Kind == FaultKind.BmcDead ? DeviceTestSeconds : ReportSeconds));
        var failure = Draw(_failures, noticed.DefaultIfEmpty().Max() + VerdictOracle.Steady.TotalSeconds + 5);
        return plan with { ChecksStandbys = true, LastFaults = [.. damage, failure] };
    }

    /// <summary>Injects the plan's last faults. The very last is the failure.</summary>
    public static void Perform(RunPlan plan, SimulatedWorld world, OperatorClient client)
    {
        var (faults, oracle) = (new FaultInjector(world), new VerdictOracle(world));
        var (failure, begin) = (plan.LastFaults[^1], world.Elapsed);
        foreach (var damage in plan.LastFaults.SkipLast(1))
            faults.Schedule(damage);
        while (world.Elapsed - begin < TimeSpan.FromSeconds(failure.AtSeconds))
        {
            foreach (var node in world.Machines.Keys)
                client.Ask(node, oracle.Shown);
            if (!world.RunFor(PollInterval))
                return;
        }

        // A host without a protected guest would test nothing.
        List<Machine> named = [.. failure.Nodes.Select(world.NodeOf).Select(world.Machine)];
        List<Machine> victims = failure.Kind == FaultKind.ZoneLoss
            ? named
            : [.. named.Concat(world.Machines.Values).Where(m => oracle.Promised(m, failure.Kind).Count > 0).Take(1)];
        var promised = victims.SelectMany(victim => oracle.Promised(victim, failure.Kind)).ToList();
        if (promised.Count == 0)
            return;
        failure = failure with { AtSeconds = 0, Nodes = [.. victims.Select(victim => victim.Name.Value)] };
        faults.Schedule(failure);
        world.RunUntil(() => oracle.HaveLeft(promised, victims), RecoveryLimit);
        if (world.Oracles.Violation is null && !world.Settings.Stop.IsCancellationRequested)
            oracle.RequireBack(promised, failure);
    }
}

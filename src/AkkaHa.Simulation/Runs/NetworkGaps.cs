using System.Collections.Immutable;
using AkkaHa.Simulation.Faults;

namespace AkkaHa.Simulation.Runs;

/// <summary>
/// Draws a site with the default settings whose only faults are network gaps, one after the other: of one host or of
/// the switch, with or without the storage.
/// </summary>
internal sealed class NetworkGaps
{
    public const double ShareOfSeeds = 0.15;

    private const int Gaps = 3;
    private const double Tolerance = 35;

    // Guests are added and have started by then.
    private const double FirstGap = 50;

    // A host that was powered off is back by then, and the next gap meets a whole cluster.
    private const double Pause = 75;

    private readonly Chance _chance;
    private readonly RunPlan _plan;
    private readonly List<Fault> _faults = [];
    private readonly List<OperatorStep> _steps = [];
    private double _now = FirstGap;

    private NetworkGaps(long seed)
    {
        _chance = new Chance(seed, "network gaps");
        var (nodes, hasBmcs) = (_chance.Of([2, 3, 3, 5]), _chance.Is(0.4));
        _plan = new RunPlan
        {
            Seed = seed,
            Nodes = nodes,
            HasArbiter = nodes == 2,
            Vms = _chance.Between(3, 6),
            SafetySeconds = 0,
            HasOnlyGaps = true,
            HasBmcs = hasBmcs,
            HasWatchdogs = !hasBmcs || _chance.Is(0.6),
            HasStorage = _chance.Is(0.7),
            HasUnholdableGuests = _chance.Is(0.4),
            HasManualTools = false,
            DriftPercent = _chance.Is(0.5) ? 1 : 0,
            RepairSeconds = 20,
            // The longer timeout stands for a watchdog that resets late.
            Configuration = _chance.Is(0.7)
                ? RunPlan.DefaultTolerance
                : $"{RunPlan.DefaultTolerance}, watchdog.timeout = 23s",
        };
    }

    private ImmutableArray<string> Nodes =>
        [.. Enumerable.Range(1, _plan.Nodes + (_plan.HasArbiter ? 1 : 0)).Select(Swarm.Node)];

    public static RunPlan Draw(long seed)
    {
        var site = new NetworkGaps(seed);
        if (site._chance.Is(0.3))
            site._steps.Add(new(FirstGap - 15, Swarm.Node(1), site._chance.Of(["remove", "ignored"]), site.AnyGuest()));
        for (var count = 0; count < Gaps; count++)
            site.AddGap();
        return site._plan with { SafetySeconds = site._now, Faults = [.. site._faults], Operator = [.. site._steps] };
    }

    private void AddGap()
    {
        var isShort = _chance.Is(0.7);
        // Half of the short ones end just in time.
        var lasts = Math.Round(isShort ? Tolerance - 1 - Seconds(_chance.Of([3, 32])) : Tolerance + Seconds(60), 3);
        var hit = _chance.Is(0.3) ? Nodes : [_chance.Of(Nodes)];
        var kind = _chance.Of([FaultKind.CableOut, FaultKind.CableOut, FaultKind.Partition]);
        _faults.AddRange(hit.Select(node => new Fault(kind, _now, lasts, [node])));
        _now = Math.Round(_now + lasts + Pause + Seconds(3), 3);
    }

    private double Seconds(double atMost) => _chance.NextDouble() * atMost;

    private string AnyGuest() => FormattableString.Invariant($"vm:{Run.FirstVm + _chance.Between(1, _plan.Vms)}");
}

using AkkaHa.Core.Decisions.Placement;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Moves;

namespace AkkaHa.Core.Decisions.Balancing;

/// <summary>
/// Plans a rebalance greedily: between the two nodes that differ most, it migrates the guest that narrows their gap
/// most. The true minimum of migrations is NP-hard.
/// </summary>
internal sealed class Balancer
{
    private const float MemoryCeiling = 0.9f;

    // The smallest gain that is worth a migration, as a fraction of the tolerance.
    private const double SmallestGain = 0.025;

    // Bounds the time for checking N+1 after every move, counted in placed guests.
    private const int ForecastBudget = 50_000;

    private readonly BalanceHost[] _hosts;
    private readonly double _tolerance;
    private readonly List<BalanceMove> _moves = [];
    private ClusterState _state;
    private PlacementRound _round;
    private HashSet<ResourceId>? _mayStrand;
    private int _budget = ForecastBudget;

    private Balancer(ClusterState state, PlacementRound round, BalanceHost[] hosts, double tolerance) =>
        (_state, _round, _hosts, _tolerance) = (state, round, hosts, tolerance);

    /// <summary>A plan within all rules, after which every guest that can fail over now still can.</summary>
    public static BalancePlan Plan(
        ClusterState state, Observations seen, PlacementSettings settings, LoadHistory loads,
        Func<ResourceRecord, bool>? mayMove = null)
    {
        var round = new PlacementRound(state, seen, settings);
        var optimistic = Create();
        var plan = optimistic.Run();
        // Spreading guests rarely takes away a failover target (N+1). So only the finished plan is checked, and each
        // single move only if that check fails.
        if (plan.Moves.IsEmpty || Stranded(optimistic._state, optimistic._round).ToList() is not [_, ..] stranded)
            return plan;
        var careful = Create();
        careful._mayStrand = [.. Stranded(state, round)];
        return careful._mayStrand.IsSupersetOf(stranded) ? plan : careful.Run();

        Balancer Create() =>
            new(state, round, BalanceHost.All(state, seen, loads, IsMovable), settings.Balance.Tolerance);

        bool IsMovable(ResourceRecord guest) =>
            !guest.Definition.IsExemptFromBalancing && mayMove?.Invoke(guest) != false && !seen.DelaysMoveOf(guest.Id);
    }

    internal static MoveResource Migration(ResourceId id, NodeName target) =>
        new(id, target, MoveKind.Migrate, "load balancing") { IsLiveOnly = true };

    private static IEnumerable<ResourceId> Stranded(ClusterState state, PlacementRound round) =>
        FailoverForecast.Of(state, round).Where(guest => guest.Target is null).Select(guest => guest.Id);

    private BalancePlan Run()
    {
        var before = Array.ConvertAll(_hosts, host => host.Used);
        for (var planned = -1; planned < _moves.Count;)
        {
            planned = _moves.Count;
            var exhausted = new bool[_hosts.Length, _hosts.Length];
            while (WidestPair(exhausted) is var (from, to))
                exhausted[from, to] = !Useful(_hosts[from], _hosts[to]).Any(unit => TryMove(unit, _hosts[from], _hosts[to]));
        }

        var nodes = _hosts.Select((host, i) => new BalancedNode(host.Name, host.Capacity, before[i], host.Used));
        return new([.. nodes], [.. _moves], BalanceHost.Spread(_hosts) <= _tolerance);
    }

    private (int From, int To)? WidestPair(bool[,] exhausted)
    {
        (int, int)? pair = null;
        var widest = _tolerance;
        var utilization = Array.ConvertAll(_hosts, host => host.Utilization);
        for (var from = 0; from < _hosts.Length; from++)
        {
            for (var to = 0; to < _hosts.Length; to++)
            {
                var gap = utilization[from] - utilization[to];
                if ((gap.X > widest || gap.Y > widest) && !exhausted[from, to])
                    (pair, widest) = ((from, to), Math.Max(gap.X, gap.Y));
            }
        }

        return pair;
    }

    private IEnumerable<Movable> Useful(BalanceHost from, BalanceHost to)
    {
        var gap = from.Utilization - to.Utilization;
        var best = new PriorityQueue<Movable, float>();
        foreach (var unit in from.Candidates)
        {
            var shift = from.ShareOf(unit.Used) + to.ShareOf(unit.Used);
            var gain = gap.Length() - (gap - shift).Length();
            // A large guest must gain more, or noise would send a single busy one back and forth.
            var isWorthwhile = gain >= Math.Clamp(shift.Length() / 2, _tolerance * SmallestGain, _tolerance);
            if (isWorthwhile && to.ShareOf(to.Used.Plus(unit.Used)).Y <= MemoryCeiling)
                best.Enqueue(unit, -gain);
        }

        while (_budget > 0 && best.TryDequeue(out var next, out _))
            yield return next;
    }

    private bool TryMove(Movable unit, BalanceHost from, BalanceHost to)
    {
        if (!Array.TrueForAll(unit.Guests, guest => IsAllowed(guest, to.Name)))
            return false;
        var owner = _state.Nodes[to.Name].Session!.Value;
        var state = unit.Guests.Aggregate(_state, (next, guest) =>
            next.With(guest.Evidence.Assuming([owner.Boot]) with { Owner = owner, LastNode = to.Name }));
        var round = _round.Fork(state);
        foreach (var guest in unit.Guests)
            round.Transfer(guest.Definition, from.Name, to.Name);
        if (_mayStrand is not null)
        {
            _budget -= state.Resources.Count;
            if (!Stranded(state, round).All(_mayStrand.Contains))
                return false;
        }

        (_state, _round) = (state, round);
        from.Candidates.Remove(unit);
        from.Add(unit.Used, -1);
        to.Add(unit.Used, 1);
        _moves.Add(new([.. unit.Guests.Select(guest => guest.Id)], from.Name, to.Name));
        return true;
    }

    private bool IsAllowed(ResourceRecord guest, NodeName target) =>
        _round.SuitsAsWell(guest, target)
        && _round.TakesLive(guest, target)
        && MoveRefusals.Of(_state, Migration(guest.Id, target)) is null
        && MoveRefusals.KindOf(_state, Migration(guest.Id, target)) == MoveKind.Migrate;
}

using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.State.MayRun;

namespace AkkaHa.Core.Decisions.Placement;

/// <summary>
/// A snapshot of the cluster for placement: feasible → ranked → chosen, under a load that grows with every placement.
/// Building it costs one pass over the resources, and each query one pass over the nodes.
/// </summary>
internal sealed partial class PlacementRound
{
    // A start that takes longer no longer counts against the node's limit, so that it holds up no other guest.
    private static readonly TimeSpan SlowStart = TimeSpan.FromSeconds(5);

    private readonly ClusterState _state;
    private readonly Observations _seen;
    private readonly NodeSlot[] _slots;
    private readonly Dictionary<NodeName, NodeSlot> _byName;
    private readonly Dictionary<ResourceId, NodeSlot> _placed = [];
    private readonly Drill? _drill;
    private readonly DataFit _data;
    private bool _triesDoubtedNodes;

    /// <summary>
    /// Computes the load. A resource counts on its owner, wherever an order lets it run, and wherever a copy is known.
    /// </summary>
    public PlacementRound(ClusterState state, Observations seen, PlacementSettings settings)
    {
        _state = state;
        _seen = seen;
        _drill = state.OpenDrill;
        _data = new DataFit(state, seen);
        var hasUnmanaged = seen.Reports.Values.Any(report => !report.Foreign.Sized.IsEmpty);
        var byUuid = (hasUnmanaged ? state.Resources.Values : []).Where(resource => !resource.Removed)
            .ToLookup(resource => resource.Definition.Uuid, resource => resource.Definition);
        _slots =
            [.. state.Nodes.Values.Select((node, index) => NodeSlot.Of(index, node, state, seen, settings, byUuid))];
        _byName = _slots.ToDictionary(s => s.Name);
        foreach (var (_, resource) in state.Resources)
        {
            // Manually started guests are counted first. A guest that waits for a node is searched for in its turn.
            if (resource.Owner is null && resource.Actual != ActualState.Recovery)
                ReserveWhereItRuns(resource);
            if (resource.Owner is { } owner && _byName.TryGetValue(owner.Node, out var slot))
            {
                slot.Add(resource.Definition);
                NoteSuspect(resource, slot);
                if (resource.Actual == ActualState.Starting && seen.TimeTakenBy(resource) < SlowStart
                    && seen.Reports.GetValueOrDefault(owner.Node)?.Of(resource.Id) is not { AwaitsImageLock: true })
                    slot.AddStart();
            }

            if (resource.Evidence.IsUndisputed)
                continue;
            foreach (var boot in resource.MayRun)
            {
                if (boot != resource.Owner?.Boot && _byName.TryGetValue(boot.Node, out var other)
                    && (resource.Evidence.StateOf(boot) == CopyState.Held || HasSecondCopy(other, resource)))
                    other.Add(resource.Definition);
            }
        }
    }

    private PlacementRound(PlacementRound origin, ClusterState state, NodeName? failed)
    {
        (_state, _seen, _drill, _data) = (state, origin._seen, origin._drill, origin._data);
        _slots = Array.ConvertAll(origin._slots, slot => slot.Copy(slot.Name == failed));
        _byName = _slots.ToDictionary(slot => slot.Name);
        _placed = origin._placed.ToDictionary(placed => placed.Key, placed => _slots[placed.Value.Index]);
    }

    /// <summary>Whether running guests are placed only where they can migrate live. A fork does not inherit this.</summary>
    public bool IsForLiveMoves { get; init; }

    /// <summary>
    /// A round for running guests, in which those that wait for a start keep their room on their last nodes. Such a
    /// start needs no room, so a guest that is moved there first would overcommit the node.
    /// </summary>
    public static PlacementRound ForMoves(
        ClusterState state, Observations seen, PlacementSettings settings, bool areLive = true)
    {
        var round = new PlacementRound(state, seen, settings);
        foreach (var (_, guest) in state.Resources)
        {
            if (guest is not { Actual: ActualState.Recovery, IsWanted: true, Owner: null })
                continue;
            // One that was migrated manually runs already, and is adopted only once all hosts have answered.
            round.ReserveWhereItRuns(guest);
            round.KeepRoomAtHome(guest);
        }

        return new PlacementRound(round, state, failed: null) { IsForLiveMoves = areLive };
    }

    /// <summary>Whether any node is below its limit of concurrent starts.</summary>
    public bool TakesStarts
    {
        get
        {
            foreach (var slot in _slots)
            {
                if (slot.Obstacle == Obstacle.None && slot.TakesStarts)
                    return true;
            }

            return false;
        }
    }

    /// <summary>
    /// The best node for a resource and its whole unit, wherever they run now; null if none fits them all.
    /// </summary>
    public NodeName? BestForUnit(ResourceRecord resource)
    {
        var view = ViewOf(resource);
        var group = _state.GroupOf(resource.Definition);
        NodeSlot? best = null;
        Rank rank = default;
        foreach (var slot in _slots)
        {
            if (Check(resource, slot, view, group) is not (Obstacle.None or Obstacle.Together) || !TakesUnit(resource, slot, view))
                continue;
            var own = RankOf(resource, slot, view, group);
            if (best is not null && own.CompareTo(rank) >= 0)
                continue;
            best = slot;
            rank = own;
        }

        return best?.Name;
    }

    /// <summary>The decision with a reason for every node, for operators. It reserves nothing.</summary>
    public PlacementDecision Choose(ResourceRecord resource)
    {
        var view = ViewOf(resource);
        var group = _state.GroupOf(resource.Definition);
        var candidates = new List<Candidate>();
        foreach (var slot in _slots)
        {
            var obstacle = Check(resource, slot, view, group);
            candidates.Add(new Candidate(
                slot.Name, obstacle == Obstacle.None ? null : Describe(obstacle, resource, slot, view),
                slot.Running - (resource.Occupies(slot.Name) ? 1 : 0))
            {
                Obstacle = obstacle,
                IsComparing = obstacle == Obstacle.Data && _data.Of(resource, slot.Report!) is { IsPending: true },
                Rank = RankOf(resource, slot, view, group),
                FreeMemoryMib = slot.FreeMemoryMib,
            });
        }

        candidates.Sort();
        var wanted = Preferred(resource) is { } preferred
            ? candidates.FirstOrDefault(c => c.IsFeasible && c.Node == preferred)
            : null;
        return new PlacementDecision(resource.Id, wanted ?? candidates.FirstOrDefault(c => c.IsFeasible), [.. candidates])
        {
            Group = group,
        };
    }

    /// <summary>The best feasible node, if any. It is the node that <see cref="Choose"/> picks, at less cost.</summary>
    internal NodeSlot? Best(ResourceRecord resource, out Rank rank)
    {
        var view = ViewOf(resource);
        var group = _state.GroupOf(resource.Definition);
        NodeSlot? best = null;
        rank = default;
        if (Preferred(resource) is { } preferred && _byName.TryGetValue(preferred, out var wanted)
            && wanted.Obstacle == Obstacle.None && Check(resource, wanted, view, group) == Obstacle.None)
        {
            rank = RankOf(resource, wanted, view, group);
            return wanted;
        }

        foreach (var slot in _slots)
        {
            if (slot.Obstacle != Obstacle.None || Check(resource, slot, view, group) != Obstacle.None)
                continue;
            var own = RankOf(resource, slot, view, group);
            // The slots are in name order, and the first wins a tie.
            if (best is not null && own.CompareTo(rank) >= 0)
                continue;
            best = slot;
            rank = own;
        }

        return best;
    }

    /// <summary>
    /// The best of the nodes that only their own doubts rule out. A check can be wrong, so a guest that would otherwise
    /// stay down is tried on each of them.
    /// </summary>
    internal Room? LastResort(ResourceRecord resource)
    {
        if (!Array.Exists(_slots, slot => DriverFit.Doubt(resource, slot.Report) is not null))
            return null;
        _triesDoubtedNodes = true;
        var best = Best(resource, out var rank);
        _triesDoubtedNodes = false;
        return best is null ? null : new(best, rank, []);
    }

    /// <summary>
    /// The node to which the guest is being moved, unless its start has failed there. Failures from before its last
    /// successful start do not count, since operators test a repaired node with a move.
    /// </summary>
    private static NodeName? Preferred(ResourceRecord resource) =>
        resource.PreferredNode is { } node
        && (resource is { Relocations: 0, Retries: 0 } || !resource.FailedNodes.Contains(node)) ? node : null;

    /// <summary>
    /// Adds a resource to a node's load, and if <paramref name="starts"/> is set, to its concurrent starts.
    /// </summary>
    public void Reserve(ResourceRecord resource, NodeName node, bool starts = true)
    {
        var slot = _byName[node];
        if (!Occupies(resource, slot))
            slot.Add(resource.Definition);
        if (starts)
            slot.AddStart();
        NoteSuspect(resource, slot);
        _placed[resource.Id] = slot;
    }

    /// <summary>A copy with the same load, for a hypothetical state. It costs no pass over the resources.</summary>
    internal PlacementRound Fork(ClusterState state, NodeName? failed = null) => new(this, state, failed);

    internal void Transfer(ResourceDefinition guest, NodeName from, NodeName to)
    {
        _byName[from].Add(guest, -1);
        _byName[to].Add(guest);
    }

    /// <summary>Whether a running guest and its unit fit on a node that no group or soft rule ranks below its own.</summary>
    internal bool SuitsAsWell(ResourceRecord guest, NodeName node)
    {
        var (slot, group) = (_byName[node], _state.GroupOf(guest.Definition));
        var current = _byName[guest.Owner!.Value.Node];
        if (Rank.PriorityOf(group, node) > Rank.PriorityOf(group, current.Name) || HasFailedOn(guest, slot)
            || WouldCutOff(guest, node) || HasFailedRehearsal(guest, slot) || IsLastResort(guest, node)
            || UnitGroups.Forbidding(_state, guest.Id, node) is not null)
            return false;
        var view = ViewOf(guest);
        return Check(guest, slot, view, group) is Obstacle.None or Obstacle.Together
            && TakesUnit(guest, slot, view)
            && view.SoftOn(slot.Index) <= view.SoftOn(current.Index);
    }

    /// <summary>The room that a guest would have on a node once others have stopped there; null for none.</summary>
    internal Room? RoomWithout(ResourceRecord guest, NodeName node, ImmutableList<ResourceRecord> stopped)
    {
        var (slot, view, group) = (_byName[node], ViewOf(guest), _state.GroupOf(guest.Definition));
        stopped.ForEach(other => slot.Add(other.Definition, -1));
        var fits = Check(guest, slot, view, group) == Obstacle.None;
        var room = fits ? new Room(slot, RankOf(guest, slot, view, group), stopped) : null;
        stopped.ForEach(other => slot.Add(other.Definition));
        return room;
    }

    /// <summary>Whether a node is good enough only for a guest that must go somewhere.</summary>
    internal bool IsLastResort(ResourceRecord guest, NodeName node) =>
        _byName[node].Node.IsQuarantined || ReliesOnUse(guest, node);

    /// <summary>Whether the guest fits there at most by the memory that guests really use.</summary>
    internal bool ReliesOnUse(ResourceRecord guest, NodeName node) => ReliesOnUse(guest, _byName[node]);

    internal bool TakesLive(ResourceRecord guest, NodeName node) => DriverFit.LiveRefusal(guest, _byName[node].Report) is null;

    // For example, the target of a manual migration.
    private static bool HasSecondCopy(NodeSlot slot, ResourceRecord resource) =>
        resource.Owner is not null && slot.Report?.Of(resource.Id) is { IsReleased: false };

    private bool IsSuspect(ResourceRecord guest) => guest.Suspicion?.IsSuspect(_seen.Clock) == true;

    private void NoteSuspect(ResourceRecord guest, NodeSlot slot)
    {
        if (IsSuspect(guest))
            slot.Suspects = slot.Suspects.Add(guest.Id);
    }

    private void KeepRoomAtHome(ResourceRecord guest)
    {
        if (guest.LastNode is not { } home || (Preferred(guest) ?? home) != home
            || !_byName.TryGetValue(home, out var slot) || Occupies(guest, slot))
            return;
        var placeable = guest.Evidence.Assuming([]);
        if (Check(placeable, slot, ViewOf(placeable), _state.GroupOf(guest.Definition)) == Obstacle.None)
            slot.Add(guest.Definition);
    }

    private void ReserveWhereItRuns(ResourceRecord resource)
    {
        foreach (var slot in _slots)
        {
            if (slot.Report?.Of(resource.Id) is { IsReleased: false })
                Reserve(resource, slot.Name, starts: false);
        }
    }
}

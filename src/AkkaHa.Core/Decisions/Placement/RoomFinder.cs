using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Placement;

/// <summary>A node for a guest, and the expendable guests that must stop there first.</summary>
internal sealed record Room(NodeSlot Slot, Rank Rank, ImmutableList<ResourceRecord> Yielding);

/// <summary>
/// Finds room for guests, if necessary that of expendable ones. Those keep their load in the round until they have
/// stopped, so no other guest starts in memory that is still in use.
/// </summary>
internal sealed class RoomFinder(PlacementRound round, ILookup<NodeName, ResourceRecord> expendable)
{
    private readonly HashSet<ResourceId> _chosen = [];

    /// <summary>The expendable guests on each node. Those that should be stopped last come first.</summary>
    public static ILookup<NodeName, ResourceRecord> ExpendableIn(ClusterState state) => (
        from guest in state.Resources.Values
        where guest is { Definition.IsExpendable: true, Owner: not null }
            and ({ Actual: ActualState.Stopping }
                or { IsWanted: true, Actual: ActualState.Started or ActualState.Starting })
        orderby guest.Definition.Priority descending, guest.Definition.MemoryMib descending
        select guest).ToLookup(guest => guest.Owner!.Value.Node);

    public Room? Free(ResourceRecord guest) => round.Best(guest, out var rank) is { } slot ? new(slot, rank, []) : null;

    /// <summary>Finds room by stopping expendable guests: those of the lowest priority, then the fewest.</summary>
    public Room? Displace(ResourceRecord guest)
    {
        if (guest.Definition is { IsExpendable: true } or { IsCanary: true })
            return null;

        var cheapest = (
            from room in expendable.Select(node => Smallest(guest, node)).OfType<Room>()
            let newStops = room.Yielding.RemoveAll(IsYielding)
            orderby room.Rank.Failed, newStops.Max(other => (int?)other.Definition.Priority), newStops.Count,
                room.Rank, room.Slot.Index
            select room).FirstOrDefault();
        _chosen.UnionWith(cheapest?.Yielding.Select(other => other.Id) ?? []);
        return cheapest;
    }

    private Room? Smallest(ResourceRecord guest, IGrouping<NodeName, ResourceRecord> node)
    {
        var stoppable = node.Where(other => IsYielding(other) || !round.HasReplacedDisk(other));
        if (round.RoomWithout(guest, node.Key, [.. stoppable]) is not { } room)
            return null;
        foreach (var spared in node.Where(other => !IsYielding(other)))
            room = round.RoomWithout(guest, node.Key, room.Yielding.RemoveAll(other => other.Id == spared.Id)) ?? room;
        return room;
    }

    private bool IsYielding(ResourceRecord guest) => guest.Actual == ActualState.Stopping || _chosen.Contains(guest.Id);
}

using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Placement;

/// <summary>Where placement would put a guest after a failure.</summary>
/// <param name="Id">The guest.</param>
/// <param name="From">Its node; null if it waits for one already.</param>
/// <param name="Target">The new node; null if none takes it.</param>
internal sealed record FailoverTarget(ResourceId Id, NodeName? From, NodeName? Target)
{
    /// <summary>The expendable guests that would be shut down for it.</summary>
    public ImmutableList<ResourceId> Displaced { get; init; } = [];

    /// <summary>Whether it fits on the target only by the memory that the guests really use.</summary>
    public bool ReliesOnUse { get; init; }

    /// <summary>The reason for each node, if it was asked for.</summary>
    public PlacementDecision? Decision { get; init; }
}

/// <summary>Which targets of a forecast get a reason for each node. Those cost far more than the choice.</summary>
internal enum Explains
{
    Nothing,
    Refusals,
    All,
}

/// <summary>Places the guests of failed nodes. All nodes together cost one pass over the guests.</summary>
internal static class FailoverForecast
{
    /// <summary>The target of each guest if only its own node failed (N+1).</summary>
    public static IEnumerable<FailoverTarget> Of(ClusterState state, PlacementRound current)
    {
        var expendable = RoomFinder.ExpendableIn(state);
        return GuestsByNode(state)
            .SelectMany(node => Place(state, current, expendable, [node.Key], node, Explains.Nothing));
    }

    public static IEnumerable<IGrouping<NodeName, ResourceRecord>> GuestsByNode(ClusterState state) =>
        state.Resources.Values.Where(r => r is { IsWanted: true, Owner: not null, Actual: not ActualState.Error })
            .GroupBy(guest => guest.Owner!.Value.Node);

    public static IEnumerable<FailoverTarget> Place(
        ClusterState state, PlacementRound current, ILookup<NodeName, ResourceRecord> expendable,
        ImmutableSortedSet<NodeName> failed, IEnumerable<ResourceRecord> affected, Explains explains)
    {
        var guests = PlacementPriority.ByImportance(state, affected.Select(Down)).ToList();
        var tied = guests.Where(guest => !state.Affinity.UnitOf(guest.Id).IsEmpty);
        var after = tied.Aggregate(state, (next, guest) => next.With(guest));
        var round = failed.Aggregate(current.Fork(after), (next, node) => next.Fork(after, failed: node));
        var finder = new RoomFinder(round, expendable);
        foreach (var guest in guests)
        {
            var room = finder.Free(guest) ?? finder.Displace(guest);
            var isExplained = explains == Explains.All || (explains == Explains.Refusals && room is null);
            var decision = isExplained ? round.Choose(guest) : null;
            if (room is not null)
                round.Reserve(guest, room.Slot.Name);
            yield return new(guest.Id, state.Resources[guest.Id].Owner?.Node, room?.Slot.Name)
            {
                ReliesOnUse = room?.Rank.ReliesOnUse == true,
                Displaced = room?.Yielding.ConvertAll(other => other.Id) ?? [],
                Decision = room is null || decision is null ? decision : RoomClaims.Explained(decision, room),
            };
        }
    }

    /// <summary>A guest after its node's failure. A recovery needs more proof of data than a move.</summary>
    public static ResourceRecord Down(ResourceRecord guest) =>
        guest.Evidence.Assuming([]) with { Owner = null, Actual = ActualState.Recovery };
}

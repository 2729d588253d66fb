using AkkaHa.Core.Decisions.Moves;
using AkkaHa.Core.Decisions.Placement;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Moves;

namespace AkkaHa.Core.Decisions.Maintenance;

/// <summary>Predicts which guests <see cref="Evacuation"/> restarts, because they cannot migrate live.</summary>
internal static class DrainRestarts
{
    /// <summary>
    /// The guests that are restarted when the node is drained. One that no node can take yet counts too, since it moves
    /// as soon as one can.
    /// </summary>
    public static IEnumerable<ResourceRecord> Leaving(
        ClusterState state, NodeName node, Observations seen, PlacementSettings settings)
    {
        var round = PlacementRound.ForMoves(state.With(state.Nodes[node] with { Maintenance = true }), seen, settings);
        foreach (var guest in state.Resources.Values.Where(guest => Destination(guest) == node))
        {
            var target = round.Best(MoveChecks.Placeable(guest), out _)?.Name;
            if (target is { } taker)
                round.Reserve(guest, taker);
            if (!MoveRefusals.MigratesLive(state, guest, node, target ?? node))
                yield return guest;
        }
    }

    /// <summary>The guests that are restarted when they return to the node after its maintenance.</summary>
    public static IEnumerable<ResourceRecord> Returning(ClusterState state, NodeName home) =>
        from guest in state.Resources.Values
        where guest.ReturnTo == home && ClusterState.ReturnsAfterMaintenance(guest)
        // The end of the maintenance withdraws the stop of a guest that has not left yet.
        where guest.Actual != ActualState.Relocating || guest.Owner?.Node != home
        where Destination(guest) is { } away && away != home && !MoveRefusals.MigratesLive(state, guest, away, home)
        select guest;

    /// <summary>The phrase with which every order refuses to restart these guests; null if there are none.</summary>
    public static string? Refusal(IEnumerable<ResourceRecord> guests) => guests.ToList() switch
    {
        [] => null,
        [var one] => $"{one.Id} cannot migrate live; give --allow-downtime to restart it on another node",
        var many => $"{GuestList.Of(many)} cannot migrate live; give --allow-downtime to restart them on another node",
    };

    // Where the guest runs once its start or move has finished.
    private static NodeName? Destination(ResourceRecord guest) => guest switch
    {
        { IsWanted: false } => null,
        { Actual: ActualState.Migrating or ActualState.Relocating or ActualState.Recovery } => guest.PreferredNode,
        _ => guest.Owner?.Node,
    };
}

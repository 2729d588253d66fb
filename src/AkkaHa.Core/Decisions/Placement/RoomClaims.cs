using AkkaHa.Core.Decisions.Starts;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Placement;

/// <summary>A guest's reserved room, and in a full check the reasons for each node.</summary>
internal sealed record RoomClaim(Room Room, PlacementDecision? Placement);

/// <summary>
/// Reserves room for the more important guests, before all are placed in boot order. A guest that starts late, or
/// still waits for an answer, would otherwise find its room taken.
/// </summary>
internal static class RoomClaims
{
    // The proofs for two failed nodes arrive seconds apart. One that needs an operator must not keep others down.
    private static readonly TimeSpan ProofWait = TimeSpan.FromSeconds(30);

    // The hosts of a zone are proven by their watchdogs, which takes up to a minute with the default timeouts.
    private static readonly TimeSpan ZoneProofWait = TimeSpan.FromMinutes(2);

    public static Dictionary<ResourceId, RoomClaim> Reserve(
        ClusterState state, Observations seen, StartCheck check, PlacementRound round, bool isFull)
    {
        Dictionary<ResourceId, RoomClaim> claims = [];
        if (state.Resources.Values.All(guest => guest.Definition.Importance == 0))
            return claims;

        var down = state.Resources.Values.Where(
            guest => NeedsRoom(state, guest, seen) && !check.Nodes.Alive(guest.Id).Any());
        var finder = new RoomFinder(round, RoomFinder.ExpendableIn(state));
        foreach (var guest in PlacementPriority.ByImportance(state, down))
        {
            var blockers = check.BeforePlacement(guest).ToList();
            if (guest.Actual == ActualState.Recovery && blockers.Exists(NeedsOperator))
                continue;

            var placeable = blockers.Count == 0 ? guest : guest.Evidence.Assuming([]) with { Owner = null };
            bool MayDisplace() =>
                blockers.Count == 0 && !guest.IsNewlyWanted && !check.BeforeStart(guest).Any(NeedsOperator);
            var room = finder.Free(placeable) ?? (MayDisplace() ? finder.Displace(guest) : null)
                ?? round.LastResort(placeable);
            if (room is null)
                continue;

            claims[guest.Id] = new(room, isFull ? Explained(round.Choose(guest), room) : null);
            round.Reserve(placeable, room.Slot.Name, starts: false);
        }

        return claims;
    }

    private static bool NeedsRoom(ClusterState state, ResourceRecord guest, Observations seen)
    {
        if (guest is not { IsWanted: true, Actual: ActualState.Fence })
            return guest is { IsWanted: true, Actual: ActualState.Recovery };
        var awaitsWatchdog = guest.LastNode is { } host && state.Zones.Of(host) is not null
            && state.Nodes.GetValueOrDefault(host) is { Terms.IsArmed: true, LeaseFreeSince: null };
        return (seen.Clock - guest.AwaySince)?.Duration() < (awaitsWatchdog ? ZoneProofWait : ProofWait);
    }

    private static bool NeedsOperator(StartBlocker blocker) => blocker.Remedy is not null;

    public static PlacementDecision Explained(PlacementDecision decision, Room room) =>
        room.Yielding.IsEmpty
            ? decision
            : decision with { Chosen = decision.Candidates.Find(c => c.Node == room.Slot.Name) };
}

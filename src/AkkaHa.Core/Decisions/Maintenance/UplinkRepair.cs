using AkkaHa.Core.Decisions.Moves;
using AkkaHa.Core.Decisions.Placement;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Moves;

namespace AkkaHa.Core.Decisions.Maintenance;

/// <summary>
/// Migrates guests off a node on which their network has no uplink. It does so only live, and only to a node that is
/// known to have one: otherwise the move could make things worse.
/// </summary>
internal static class UplinkRepair
{
    public static IEnumerable<MoveResource> Decide(ClusterState state, Observations seen, PlacementSettings settings)
    {
        if (seen.WithoutUplink.IsEmpty)
            yield break;
        var round = PlacementRound.ForMoves(state, seen, settings);
        var limit = new MoveLimit(state, settings);
        HashSet<ResourceId> moved = [];
        foreach (var (guest, why) in CutOff(state, seen).Where(each => !moved.Contains(each.Guest.Id)))
        {
            var unit = state.Affinity.UnitOf(guest.Id).Union([guest.Id])
                .Select(id => state.Resources.GetValueOrDefault(id))
                .OfType<ResourceRecord>().Where(member => member.Owner is not null).ToList();
            var best = unit.Count > 1 ? round.BestForUnit(guest) : round.Best(MoveChecks.Placeable(guest), out _)?.Name;
            if (best is not { } target || !IsStable(seen.Reports[target], seen) || round.IsCutOff(guest, target))
                continue;
            var moves = unit.ConvertAll(member => new MoveResource(member.Id, target, MoveKind.Migrate, why));
            if (!moves.TrueForAll(move => CanGoLive(state, move, seen)) || !limit.TryTake(target, unit))
                continue;
            foreach (var move in moves)
            {
                round.Reserve(state.Resources[move.Id], target);
                moved.Add(move.Id);
                yield return move;
            }
        }
    }

    private static IEnumerable<(ResourceRecord Guest, string Why)> CutOff(ClusterState state, Observations seen) =>
        from report in seen.OnlineReports(state)
        where seen.WithoutUplink.Contains(report.Session.Node)
        from dead in report.DeadUplinks
        let guest = state.Resources.GetValueOrDefault(dead.Key)
        where guest is { IsWanted: true, Actual: ActualState.Started } && guest.Owner == report.Session
        select (guest, $"{dead.Value} on {report.Session.Node} has no uplink");

    // Nodes notice the return of a switch one by one, and the first would otherwise get everyone's guests.
    private static bool IsStable(NodeReport target, Observations seen) =>
        target.HasCheckedUplinks && !(target.DeadUplinks.IsEmpty && seen.WithoutUplink.Contains(target.Session.Node));

    // A paused guest gains nothing from an uplink, and whoever paused it expects it where it is.
    private static bool CanGoLive(ClusterState state, MoveResource move, Observations seen) =>
        !seen.DelaysMoveOf(move.Id) && MoveRefusals.Of(state, move) is null
        && MoveRefusals.KindOf(state, move) == MoveKind.Migrate
        && !seen.Reports.Values.Any(report => report.Of(move.Id) is { IsStill: true });
}

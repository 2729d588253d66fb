using AkkaHa.Core.Decisions.Placement;
using AkkaHa.Core.Decisions.Starts;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Resources;

namespace AkkaHa.Core.Decisions.Moves;

/// <summary>Turns an operator's relocation of a waiting guest into its start on that node.</summary>
internal static class ForcedStarts
{
    public static bool Applies(ClusterState state, MoveResource move) =>
        move.Kind == MoveKind.Relocate && state.Resources.GetValueOrDefault(move.Id) is { IsWanted: true } guest
        && guest.Actual is ActualState.Recovery or ActualState.Fence;

    public static (StartOnNode? Command, string? Refusal) Decide(
        ClusterState state, MoveResource move, Observations seen, PlacementSettings settings)
    {
        var (guest, node) = (state.Resources[move.Id], move.Target);
        var blocker = new StartCheck(state, seen).BeforePlacement(guest).FirstOrDefault(each => !each.IsProbeDue);
        if (blocker is not null || !StartOnNode.Waits(guest))
        {
            return (null, $"{guest.Id} was not started, and --force never overrides a missing proof: "
                + $"{blocker?.Describe() ?? "it may still run on its last node"}.");
        }

        var placeable = MoveChecks.Placeable(guest) with { ForcedOn = null };
        var round = new PlacementRound(state, seen, settings);
        if (round.Refusal(placeable with { ForcedOn = node }, node) is { } inability)
            return (null, $"{guest.Id} cannot start on {node}, even with --force: {inability}.");
        var accepts = string.Join("; and that ", round.Overridden(placeable, node));
        return accepts.Length == 0 || move.IsForced
            ? (new(guest.Id, node, accepts), null)
            : (null, $"{guest.Id} was not started on {node}. Use --force to accept that {accepts}.");
    }
}

using System.Collections.Immutable;
using AkkaHa.Core.Decisions.Placement;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Protection;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Resources;

namespace AkkaHa.Core.Decisions.Protection;

/// <summary>
/// Refuses an operator's change that would leave a guest without a failover target. It asks only that part of the
/// verdict, since no change of a guest costs votes or fencing.
/// </summary>
internal static class AdmissionControl
{
    private delegate Dictionary<ResourceId, CheckedTarget> Targets(TargetCheck check);

    private sealed record ExposedGuest(ResourceId Id, string Problem);

    public static string? Refusal(
        ClusterState state, ImmutableArray<LogCommand> commands, Observations seen, PlacementSettings settings) =>
        Shortage(state, commands, seen, settings) is { } reason
            ? $"Admission control refuses this: {reason}. Nothing was changed. To do it anyway, use --force."
            : null;

    /// <summary>Which guest the commands would expose, and why; null if they are admitted.</summary>
    public static string? Shortage(
        ClusterState state, ImmutableArray<LogCommand> commands, Observations seen, PlacementSettings settings)
    {
        if (!state.Options.AdmissionControl || !commands.Any(MayNeedRoom))
            return null;

        var changed = commands.Aggregate(state, WhatIf.Apply);
        string? NewlyExposed(Targets targets, string where)
        {
            var before = Exposed(state, seen, settings, targets).Select(guest => guest.Id).ToHashSet();
            var after = Exposed(changed, seen, settings, targets);
            // A cluster that is short of room must accept what improves it, even if other guests are exposed then.
            return after.Count >= before.Count && after.Find(guest => !before.Contains(guest.Id)) is { } exposed
                ? $"{exposed.Id} would have no failover target{where} ({exposed.Problem})"
                : null;
        }

        return NewlyExposed(check => check.OfEachNode(), "")
            ?? (state.Options.ReservesZone ? NewlyExposed(check => check.OfEachZone(), " outside its zone") : null);
    }

    private static bool MayNeedRoom(LogCommand command) => command
        is AddResource { Requested: RequestedState.Started, Definition.IsCanary: false }
        or SetRequested { Requested: RequestedState.Started }
        or SetResource { Requested: null or RequestedState.Started }
        or MoveResource;

    // Guests that are down count as running before and after a command, so a recovery is never refused.
    private static List<ExposedGuest> Exposed(
        ClusterState state, Observations seen, PlacementSettings settings, Targets targets)
    {
        var unsettled =
            state.Resources.Values.Where(guest => guest.IsWanted && !IsSettled(guest)).Select(Unplaced).ToList();
        state = unsettled.Aggregate(state, (next, guest) => next.With(guest));
        var round = new PlacementRound(state, seen, settings);
        List<ExposedGuest> forecast = [];
        foreach (var guest in PlacementPriority.ByImportance(state, unsettled))
        {
            if (round.Best(guest, out _) is { Node.Session: { } session })
            {
                round.Reserve(guest, session.Node);
                state = state.With(guest.Evidence.Adopted(session, guest.Token));
            }
            else
            {
                forecast.Add(new(guest.Id, round.Choose(guest).Why));
            }
        }

        forecast.AddRange(
            from target in targets(new TargetCheck(state, seen, settings))
            where target.Value.Refusal is { } refusal && refusal.Reason != Reasons.PowerUnread
            select new ExposedGuest(target.Key, target.Value.Refusal!.Text));
        return forecast.FindAll(
            guest => state.Resources[guest.Id].Definition is { IsExpendable: false, IsCanary: false });
    }

    private static bool IsSettled(ResourceRecord guest) => guest.Actual is ActualState.Started or ActualState.Starting;

    private static ResourceRecord Unplaced(ResourceRecord guest) =>
        OperatorTransitions.WithoutFailures(guest).Evidence.Assuming([]) with
        {
            Actual = ActualState.Recovery,
            Owner = null,
            Migration = null,
            PreferredNode = guest.Migration?.Target.Node ?? guest.PreferredNode,
        };
}

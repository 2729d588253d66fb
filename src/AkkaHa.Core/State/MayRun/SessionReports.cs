using System.Collections.Immutable;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State.Moves;
using static AkkaHa.Core.State.MayRun.MayRunTransitions;

namespace AkkaHa.Core.State.MayRun;

/// <summary>Applies the full reports with which a session opens, closes or is refused admission.</summary>
internal static class SessionReports
{
    /// <summary>
    /// Applies a new session's report. Reported guests join may-run, and are adopted if that is safe. All others are
    /// released from the boot, since it refuses orders to its older sessions.
    /// </summary>
    public static ClusterState ApplyFirst(ClusterState state, LogEntry entry, NodeReport report)
    {
        // A guest may have exited at any time while the daemon was down, so it may have migrated to any lost node.
        ImmutableArray<Boot> lost = [.. LiveBoots.Find(state.Nodes, node => node.Condition == NodeCondition.Lost)];
        // A manually migrated guest is found, unless this is the node that it left: that may be the paused source.
        var present = report.Guests.Values.Where(guest => !guest.IsReleased).Select(guest => guest.Id);
        foreach (var id in report.KilledUnjoined.Concat(present))
        {
            if (state.Resources.GetValueOrDefault(id) is { IsMovedByHand: true } moved
                && moved.LastNode != report.Session.Node)
                state = state.With(moved.Evidence.Located());
        }

        state = NoteEarlierMigrations(state, report);
        foreach (var (id, resource) in state.Resources)
        {
            var guest = report.Of(id);
            // The paused process of a stopped guest's backup ends with that backup, and blocks starts while reported.
            var isBackup = guest is { State: GuestState.Incoming, Standstill: Standstill.PlatformTask }
                && resource is { Requested: RequestedState.Stopped, Owner: null };
            state = guest is null || guest.IsReleased || isBackup
                ? WithoutCopy(state, entry, resource, report, lost)
                : WithCopy(state, entry, resource, report.Session, guest);
        }

        return state;
    }

    /// <summary>Applies a session's last report, so that manually migrated guests do not count as stopped.</summary>
    public static ClusterState ApplyLast(ClusterState state, LogEntry entry, NodeReport report)
    {
        state = NoteEarlierMigrations(state, report);
        foreach (var guest in report.Guests.Values.Where(guest => guest.IsMovedByHand))
        {
            if (state.Resources.GetValueOrDefault(guest.Id) is not { Migration: null } resource
                || resource.Owner != report.Session)
                continue;
            var moved = resource.Evidence.MovedByHand();
            state = Store(state, MigratedAway(state, entry, moved, report.Session.Boot, isAskedTwice: true));
        }

        return state;
    }

    /// <summary>
    /// Each guest that an unadmitted boot reports waits for that boot's answer or a proof. A held one need not: without
    /// an admission, nothing releases it.
    /// </summary>
    public static ClusterState ApplyUnadmitted(ClusterState state, LogEntry entry, NodeReport report)
    {
        var boot = report.Session.Boot;
        foreach (var guest in report.Guests.Values.Where(guest => guest.MayAct))
        {
            if (state.Resources.TryGetValue(guest.Id, out var resource) && !resource.MayRun.Contains(boot))
                state = state.With(Ask(state, resource, [boot], entry.Index));
        }

        return state;
    }

    private static ClusterState WithoutCopy(
        ClusterState state, LogEntry entry, ResourceRecord resource, NodeReport report, ImmutableArray<Boot> lost)
    {
        var (boot, evidence) = (report.Session.Boot, resource.Evidence);
        var isOwner = resource.Migration is null && resource.Owner?.Boot == boot;
        var departed = report.Of(resource.Id) is { State: GuestState.Departed } guest ? guest : null;
        if (isOwner && departed is not null)
        {
            var moved = evidence.MovedByHand(departed.IsMovedByHand);
            return state.With(MigratedAway(state, entry, moved, boot, report.FindsCopies));
        }

        if (isOwner && report.FindsCopies && resource.Actual == ActualState.Started)
            return state.With(Exited(state, entry, resource.LongUnseen(), boot, lost));
        switch (evidence.StateOf(boot))
        {
            case CopyState.Absent when resource.Migration?.Involves(boot) == true:
                return state.With(MoveTransitions.Rejoined(resource, report.Session));
            case CopyState.Absent:
            case CopyState.Unheard when evidence.IsOutdated(report.AsOf):
                return state;
            case CopyState.Unheard when report.FindsCopies && MayHaveEvadedOthers(state, resource):
                return state.With(Exited(state, entry, resource, boot, lost));
            default:
                var isUntimed = report.FindsCopies && departed is null && UntimedExits.IsUntimed(resource, boot);
                var exited = isUntimed ? resource.LongUnseen() : resource;
                return Store(state, Releases.RemoveBoot(state, entry, exited, boot, departed is not null));
        }
    }

    private static ClusterState WithCopy(
        ClusterState state, LogEntry entry, ResourceRecord resource, Session session, GuestReport guest)
    {
        if (resource.Migration?.Involves(session.Boot) == true)
        {
            // Also a source that had released the guest: it becomes the owner if the migration is aborted.
            resource = MoveTransitions.Rejoined(resource, session);
            if (resource.MayRun.Contains(session.Boot) || guest.KnowsNoCopy)
                return state.With(resource);
        }

        // This session has no open order, so its first report of the guest counts without a token.
        var held = resource.Evidence.Reported(session.Boot);
        var owned = held with { Owner = session, Token = entry.Token };
        if (held.MayStartOn(session.Boot))
        {
            return state.With(resource.Actual switch
            {
                ActualState.Stopping or ActualState.Relocating => owned,
                ActualState.Error => owned with { Token = guest.Token },
                // The process waits for a migration that no longer exists.
                _ when guest.State == GuestState.Incoming => owned with { Actual = ActualState.Stopping },
                // It is still paused for an outgoing migration that is over. The new token resumes it.
                _ when guest.State == GuestState.AtSwitchOver => held.Evidence.Adopted(session, entry.Token),
                _ => held.Evidence.Adopted(session, guest.Token).Evidence.MovedByHand(held.IsMovedByHand),
            });
        }

        // Orders to the older session do not reach this one, and querying or stopping the others needs a token.
        if (held.Owner?.Boot == session.Boot)
            held = owned;
        else if (held.Token == Token.None)
            held = held with { Token = entry.Token };
        state = state.With(Settle(state, held));
        return held.Evidence.LacksOnlyAnswers(except: session.Boot)
            ? state
            : state.WithIncident(entry.Index, resource.Id.ToString(),
                $"{session.Node} reports {resource.Id} as running while a copy may be alive on "
                + $"{string.Join(", ", held.MayRun.Remove(session.Boot))}; it is not adopted.");
    }

    // An earlier session of the boot saw these guests migrate away, and no CRM has learned of it.
    private static ClusterState NoteEarlierMigrations(ClusterState state, NodeReport report) =>
        report.MovedByHand.Aggregate(state, (next, id) =>
            next.Resources.GetValueOrDefault(id) is { Migration: null } resource
            && resource.Owner?.Boot == report.Session.Boot
                ? next.With(resource.Evidence.MovedByHand())
                : next);

    // The others answered while a copy was alive on the last boot, and it may have migrated to one of them since.
    private static bool MayHaveEvadedOthers(ClusterState state, ResourceRecord resource) =>
        resource is { Owner: null, Migration: null, MayRun.Count: 1 }
        && !ManualStarts.Suspects(state, resource, LiveBoots.MigrationTargets(state.Nodes)).IsSubsetOf(resource.MayRun);
}

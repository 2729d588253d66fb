using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using static AkkaHa.Core.State.Resources.ResourceTransitions;

namespace AkkaHa.Core.State.MayRun;

/// <summary>Logs what the auditor and the start check have found, so that it outlasts the CRM.</summary>
internal static class AuditTransitions
{
    public static Applied Apply(ClusterState state, LogEntry entry, DeclareSplit command)
    {
        if (!state.Resources.TryGetValue(command.Id, out var resource))
            return new Applied(state, $"{command.Id}: there is no such resource.");
        if (command.EndsMigration && resource.Migration is { Phase: MigrationPhase.Aborting } aborted)
            resource = resource with { Owner = aborted.Source, Migration = null, PreferredNode = null };
        if (resource.Migration is not null)
            return new Applied(state, $"{command.Id}: it is being migrated, so two copies are expected.");
        if (command.Copies.Count < 2 || !command.Copies.All(state.IsOpen))
            return new Applied(state, $"{command.Id}: the reports are not of the newest sessions of two nodes.");
        // The latest order names the owner. Without one, the right copy is unknown, so none is kept.
        var keeps = resource.Owner is { } owner && command.Copies.Contains(owner);
        var where = string.Join(" and ", command.Copies.Select(s => s.Node));
        var reason = $"split-brain: {where} ran {command.Id} at once; "
            + (keeps
                ? $"the copy that HA started on {resource.Owner!.Value.Node} keeps running and all others are stopped"
                : "HA started none of the copies, and all are stopped")
            + ". Its disks are checked afterwards (see 'akkaha events'). Verify their contents, then clear the error.";
        var split = resource.Evidence.Reported(command.Copies.Select(s => s.Boot)) with
        {
            Actual = ActualState.Error,
            Reason = reason,
            RetryAt = null,
            IsSplit = true,
            HasRunTwice = resource.HasRunTwice || command.MarksGuest,
            Owner = keeps ? resource.Owner : null,
            Token = entry.Token,
        };
        return state.With(split).WithIncident(entry.Index, command.Id.ToString(), reason);
    }

    public static Applied Apply(ClusterState state, LogEntry entry, RecordIncident incident)
    {
        if (state.Incidents.Any(known => known.Subject == incident.Subject && known.Text == incident.Text))
            return new Applied(state, $"{incident.Subject}: that is recorded already.");
        var recorded = state.WithIncident(new(entry.Index, incident.Subject, incident.Text) { IsAdvice = incident.IsAdvice });
        return incident.RanTwice is { } id && state.Resources.TryGetValue(id, out var guest)
            ? recorded.With(guest with { HasRunTwice = true })
            : recorded;
    }

    public static Applied Apply(ClusterState state, LogEntry entry, SeekGuest seek) => Change(state, seek.Id, guest =>
    {
        var hosts = ManualStarts.Suspects(state, guest, LiveBoots.Silent(state.Nodes))
            .Union(seek.AsksAwaited ? LiveBoots.Awaited(state.Nodes, guest) : []);
        return guest.Evidence.IsNowhere && !hosts.IsEmpty
            ? state.With(MayRunTransitions.Ask(state, guest, hosts, entry.Index))
            : new Applied(state, $"{seek.Id}: no unresponsive host needs to be checked for it.");
    });

    public static Applied Apply(ClusterState state, NoteDiskWriter note) => Change(state, note.Id, guest =>
        guest is { IsWanted: true, Owner: null } && !guest.Evidence.Awaits(note.Session.Boot)
        && state.IsOpen(note.Session)
            ? state.With(guest.Evidence.WriterFound(note.Session.Boot))
            : NoChange(state, note.Id, "a writer of its disks on", note.Session));

    public static Applied Apply(ClusterState state, MarkPausedSource note) => Change(state, note.Id, guest =>
        guest.Owner == note.Session && guest.Migration is null && guest.IsMovedByHand != note.IsPaused
            ? state.With(note.IsPaused ? guest.Evidence.MovedByHand() : guest.Evidence.Located())
            : NoChange(state, note.Id, "its copy on", note.Session));

    public static Applied Apply(ClusterState state, LogEntry entry, NoteCopy note) => Change(state, note.Id, guest =>
        (note.IsPermit || (guest.IsHeldByOwner && !guest.MayRun.Contains(note.Session.Boot)))
        && guest.Migration is null && state.IsOpen(note.Session)
            ? GuardedHosts.Withdraw(state, note.Session.Node, guest)
                .With(guest.Evidence.Asked([note.Session.Boot], entry.Index) with
                {
                    HasStartPermit = guest.HasStartPermit || note.AwaitsRun,
                })
            : NoChange(state, note.Id, "its copy on", note.Session));

    public static Applied Apply(ClusterState state, NoteDeparture note) => Change(state, note.Id, guest =>
        guest is { IsMovedByHand: false, Migration: null, Actual: not ActualState.Starting }
        && guest.Owner != note.Session && state.IsOpen(note.Session)
            ? state.With(guest.Evidence.MovedByHand()
                with
            { LastNode = guest.Owner is null ? note.Session.Node : guest.LastNode })
            : NoChange(state, note.Id, "its departure from", note.Session));

    private static Applied NoChange(ClusterState state, ResourceId id, string finding, Session session) =>
        new(state, $"{id}: {finding} {session.Node} needs no state change.");
}

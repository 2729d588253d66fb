using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.State.MayRun;

namespace AkkaHa.Core.Decisions.Starts;

/// <summary>Evidence that goes into the log, because it must outlast this CRM and the host's reachability.</summary>
internal static class EvidenceNotes
{
    // A host answers until its last services have stopped; systemd gives each 90 s.
    private static readonly TimeSpan ShutdownTime = TimeSpan.FromMinutes(2);

    /// <summary>
    /// Whatever a member reports that may write the disks of a waiting guest. The report goes with the membership, but
    /// the writer does not.
    /// </summary>
    public static IEnumerable<LogCommand> Writers(ClusterState state, Observations seen)
    {
        foreach (var report in seen.OnlineReports(state))
        {
            foreach (var (id, guest) in report.Guests)
            {
                if (guest is { DiskWriter: not null } or { State: GuestState.Incoming }
                    && state.Resources.GetValueOrDefault(id) is { IsWanted: true, Owner: null } waiting
                    && NoteOf(state, waiting, report.Session, guest) is { } note)
                    yield return note;
            }
        }
    }

    /// <summary>Hosts that the log has as off and that are on again.</summary>
    public static IEnumerable<NoticePower> PowerReturns(ClusterState state, Observations seen) =>
        from host in state.Nodes.Values
        where host is { IsTakenForOff: true, Proof.IsForced: false } && seen.Hosts.Readable.Contains(host.Name)
        let reading = seen.Hosts.Power.GetValueOrDefault(host.Name)
        where reading is { IsOn: true } && reading.IsFresh(seen.Now) && !IsShuttingDown(host, reading, seen)
        select new NoticePower(host.Name, reading.OnBy!, reading.AsOf);

    /// <summary>
    /// A response during a shutdown is not logged: there may be no device to prove the host off afterwards.
    /// </summary>
    public static bool IsShuttingDown(NodeRecord host, HostReading reading, Observations seen)
    {
        var leftAt = seen.Absences.GetValueOrDefault(host.Name)?.Since ?? seen.LeadingSince;
        return reading.OnBy == NoticePower.ByNetwork
            && host.Proof is { Kind: ProofKind.CleanLeave }
            && (seen.Members.Contains(host.Name) || seen.Now - leftAt < ShutdownTime);
    }

    private static LogCommand? NoteOf(ClusterState state, ResourceRecord waiting, Session session, GuestReport found)
    {
        // Any proof of the boot ends pending writes and incoming copies, so they belong in may-run.
        if (found.HasPendingWrites || found.State == GuestState.Incoming)
            return waiting.MayRun.Contains(session.Boot) ? null : new NoteCopy(waiting.Id, session) { IsPermit = true };
        // Neither a lease nor a clean leave stops any other writer, such as a rescue system.
        return TrackedGuest(state, found.DiskWriter, session.Boot) is { } borrower
            ? new NoteBorrower(waiting.Id, borrower)
            : new NoteDiskWriter(waiting.Id, session);
    }

    private static ResourceId? TrackedGuest(ClusterState state, string? writer, Boot boot) =>
        ResourceId.TryParse(writer ?? "", out var id)
        && state.Resources.GetValueOrDefault(id)
            is { Removed: false, Requested: RequestedState.Started or RequestedState.Stopped } guest
        && guest.MayRun.Contains(boot) ? id : null;
}

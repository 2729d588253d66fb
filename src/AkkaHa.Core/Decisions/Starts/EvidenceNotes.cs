using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Starts;

/// <summary>Evidence that goes into the log, because it must outlast this CRM and the host's reachability.</summary>
internal static class EvidenceNotes
{
    // A host answers until its last services have stopped; systemd gives each 90 s.
    private static readonly TimeSpan ShutdownTime = TimeSpan.FromMinutes(2);

    /// <summary>Unmanaged writers, such as a rescue system: neither a lease nor a clean leave stops them.</summary>
    public static IEnumerable<NoteDiskWriter> Writers(ClusterState state, Observations seen)
    {
        var reports = seen.OnlineReports(state);
        // A node that does not find copies is too old to read the entry.
        foreach (var report in reports.All(report => report.FindsCopies) ? reports : [])
        {
            foreach (var (id, guest) in report.Guests)
            {
                if (guest.DiskWriter is { } writer && IsUnmanaged(writer))
                    yield return new NoteDiskWriter(id, report.Session);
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

    private static bool IsUnmanaged(string writer) =>
        writer != GuestReport.KernelAsWriter && !ResourceId.TryParse(writer, out _);
}

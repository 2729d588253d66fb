using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Storages;

/// <summary>
/// Handles guests whose writes fail although their node's probes pass, as with a file handle that has gone stale. Only
/// a new process opens the disk again.
/// </summary>
internal static class FailingWrites
{
    public static IEnumerable<Problem> Problems(ClusterState state, Observations seen) =>
        from found in Find(state, seen)
        let guest = found.Guest
        let node = found.Host.Session.Node
        let text = $"{GuestTitles.Of(guest.Definition)}: its writes fail on {node}, although the storage answers. "
            + "After a stale file handle or a lost lock, only a stop and a start help"
        select new Problem(ProblemKinds.GuestWritesFail, $"{guest.Id}", text)
        {
            Node = node,
            Remedy = new($"akkaha set {guest.Id} --state stopped --wait", "then set it to 'started' again"),
        };

    /// <summary>Applies <c>on-storage-failure</c> once the problem has lasted. A full storage explains it.</summary>
    public static IEnumerable<LeaveStorage> Decide(ClusterState state, Observations seen) =>
        from found in seen.LastingWriteFailures.IsEmpty ? [] : Find(state, seen)
        let guest = found.Guest
        where seen.LastingWriteFailures.Contains(guest.Id)
            && guest.Definition.OnStorageFailure != StorageFailurePolicy.Nothing
            && found.Report.Operation is null
            && !found.Host.HasReplacedDisk(guest.Id)
            && StoragesOf(guest, found.Host).All(storage => storage is { IsUp: true, Space: not StorageSpace.Full })
        from storage in guest.Running.Storages
            .Where(name => found.Report.NeedsNewProcess(found.Host.Storages.GetValueOrDefault(name))).Take(1)
        select new LeaveStorage(guest.Id, storage, Target: null) { AreWritesFailing = true };

    private static IEnumerable<(ResourceRecord Guest, NodeReport Host, GuestReport Report)> Find(
        ClusterState state, Observations seen) =>
        from host in seen.OnlineReports(state)
        from report in host.Guests.Values
        where report is { HasDiskError: true, State: GuestState.Running }
        let guest = state.Resources.GetValueOrDefault(report.Id)
        where guest is { IsWanted: true, Actual: ActualState.Started } && guest.Owner == host.Session
            && StoragesOf(guest, host).All(storage => storage.IsReachable)
            && (!report.IsStill || IsPausedSinceOutage(report, StoragesOf(guest, host)))
        select (guest, host, report);

    // Any other pause may be due to a full thin pool, after which the guest continues with its memory.
    private static bool IsPausedSinceOutage(GuestReport guest, IEnumerable<StorageSight> storages) =>
        guest.Standstill == Standstill.DiskError && storages.Any(storage => storage.IsBackFromFailure);

    private static IEnumerable<StorageSight> StoragesOf(ResourceRecord guest, NodeReport host) =>
        host.Storages.Where(storage => guest.Running.Storages.Contains(storage.Key)).Select(storage => storage.Value);
}

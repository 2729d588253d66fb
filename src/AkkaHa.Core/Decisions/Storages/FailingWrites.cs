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
            && found.Host.Of(guest.Id) is { Writes: WriteFailure.Persistent, Operation: null }
            && !found.Host.HasReplacedDisk(guest.Id)
            && StoragesOf(guest, found.Host).All(storage => storage is { IsUp: true, Space: not StorageSpace.Full })
        from storage in guest.Running.Storages.Take(1)
        select new LeaveStorage(guest.Id, storage, Target: null) { AreWritesFailing = true };

    private static IEnumerable<(ResourceRecord Guest, NodeReport Host)> Find(ClusterState state, Observations seen) =>
        from host in seen.OnlineReports(state)
        from report in host.Guests.Values
        where report is { Writes: not WriteFailure.None, State: GuestState.Running, IsStill: false }
        let guest = state.Resources.GetValueOrDefault(report.Id)
        where guest is { IsWanted: true, Actual: ActualState.Started } && guest.Owner == host.Session
            && StoragesOf(guest, host).All(storage => storage.IsReachable)
        select (guest, host);

    private static IEnumerable<StorageSight> StoragesOf(ResourceRecord guest, NodeReport host) =>
        host.Storages.Where(storage => guest.Running.Storages.Contains(storage.Key)).Select(storage => storage.Value);
}

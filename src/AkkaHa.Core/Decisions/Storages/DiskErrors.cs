using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Storages;

/// <summary>Tells a guest's committed owner to retry the I/O that has paused it.</summary>
internal sealed record ResumeGuest(Session Session, ResourceId Id, Token Token)
{
    /// <summary>Whether the node still has the guest as the CRM saw it. A later order voids this one.</summary>
    public bool AppliesTo(GuestReport? guest) =>
        guest is { State: GuestState.Running, Standstill: Standstill.DiskError } && guest.Token == Token;
}

/// <summary>
/// Resumes guests that an I/O error has paused. If the error persists, as in a full thin pool that no probe sees, QEMU
/// pauses the guest again and no write is lost.
/// </summary>
internal static class DiskErrors
{
    public static IEnumerable<ResumeGuest> ToResume(ClusterState committed, Observations seen) =>
        from report in seen.OnlineReports(committed)
        where committed.IsArmed
        from guest in report.Guests.Values
        where guest.Standstill == Standstill.DiskError
        let resource = committed.Resources.GetValueOrDefault(guest.Id)
        where resource is { IsWanted: true, Actual: ActualState.Started, MayRun.Count: 1 }
            && resource.Owner == report.Session
            && resource.Running.Storages.All(storage => Works(report, storage))
        select new ResumeGuest(report.Session, guest.Id, guest.Token);

    private static bool Works(NodeReport report, string storage) =>
        !report.Storages.TryGetValue(storage, out var status)
            || ((status.IsReachable || status.Fault == StorageFault.Refused) && status.Space != StorageSpace.Full);
}

using AkkaHa.Core.Decisions.Placement;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Resources;

namespace AkkaHa.Core.Decisions.Maintenance;

/// <summary>
/// Holds back the return of a healthy guest that its platform would probably not hand over. A container is stopped
/// before that shows, so each attempt is an outage.
/// </summary>
internal static class ReturnChecks
{
    public static bool Allow(ResourceRecord guest, NodeName target, Observations seen)
    {
        if (guest.Definition.Driver is not { IsShared: true } driver)
            return true;
        var failedAt = guest.FailedNodes.Contains(target) ? guest.FailedAt : null;
        if (failedAt is not null && !StartFailures.IsExpired(failedAt, seen.Clock))
            return false;
        // Without a replica, the guest's disks have been moved to a shared storage, or placement refuses the node.
        if (!driver.AcceptsDataLoss || DiskReplica.Of(guest.Id, seen.Reports.GetValueOrDefault(target)) is not { } copy)
            return true;
        // A move replicates, so the job must work. An overdue replica would also take long to catch up.
        return !(seen.Clock > copy.Deadline || copy.SyncedAt < failedAt);
    }
}

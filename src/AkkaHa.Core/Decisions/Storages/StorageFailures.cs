using AkkaHa.Core.Decisions.Moves;
using AkkaHa.Core.Decisions.Placement;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Storages;

/// <summary>
/// Handles guests that have lost one of their storages on their node. A guest that could not start elsewhere is left in
/// place, so that it can continue when the storage returns.
/// </summary>
internal static class StorageFailures
{
    // Such a start usually fails by itself before this.
    private static readonly TimeSpan StuckStart = TimeSpan.FromSeconds(15);

    private sealed record Affected(ResourceRecord Resource, string Storage, StorageImpact Impact);

    public static IEnumerable<LeaveStorage> Decide(ClusterState state, Observations seen, PlacementSettings settings)
    {
        PlacementRound? round = null;
        foreach (var (resource, storage, impact) in AffectedGuests(state, seen))
        {
            if (impact != StorageImpact.Lost || resource.Definition.OnStorageFailure == StorageFailurePolicy.Nothing)
                continue;
            if (state.OpenDrill?.FeignsLossBeside(resource, seen.Clock) == true
                || seen.HasReplacedDisk(state, resource))
                continue;
            if (resource.Definition.OnStorageFailure == StorageFailurePolicy.Stop)
            {
                yield return new LeaveStorage(resource.Id, storage, null);
                continue;
            }

            if (IsOutageShared(storage, seen))
                continue;
            round ??= PlacementRound.ForMoves(state, seen, settings, areLive: false);
            if (round.Best(MoveChecks.Placeable(resource), out _) is not { } slot || slot.Name == resource.Owner!.Value.Node)
                continue;
            round.Reserve(resource, slot.Name);
            yield return new LeaveStorage(resource.Id, storage, slot.Name);
        }
    }

    /// <summary>Cancels the starts that wait for a lost storage, if another node can run the guest.</summary>
    public static IEnumerable<OrderStop> StuckStarts(ClusterState state, Observations seen, PlacementSettings settings)
    {
        if (!seen.Reports.Values.Any(report => report.Storages.Values.Any(status => status.HasFailed)))
            return [];
        var round = new Lazy<PlacementRound>(() => new PlacementRound(state, seen, settings));
        return
            from resource in state.Resources.Values
            where resource is { Actual: ActualState.Starting, Owner: not null } && seen.TimeTakenBy(resource) >= StuckStart
            let report = seen.Reports.GetValueOrDefault(resource.Owner!.Value.Node)
            where resource.Running.Storages.Any(storage => report?.Storages.GetValueOrDefault(storage).HasFailed == true)
            where round.Value.Best(MoveChecks.Placeable(resource), out _) is not null
            select new OrderStop(resource.Id);
    }

    /// <summary>
    /// Messages about guests that remain on a node without their storage, and about nodes that accept no guests because
    /// of a lost storage.
    /// </summary>
    public static IEnumerable<Problem> Problems(ClusterState state, Observations seen) =>
        LeftGuests(state, seen).Concat(UnfitNodes(state, seen));

    // Clients return from an outage of the storage itself minutes apart. A blocked guest loses nothing by waiting.
    private static bool IsOutageShared(string storage, Observations seen) =>
        seen.Reports.Values.Select(report => report.Storages.GetValueOrDefault(storage))
            .All(status => !status.IsUp || status.IsJustBack);

    private static IEnumerable<Problem> UnfitNodes(ClusterState state, Observations seen) =>
        from node in state.Nodes.Values
        where node.IsOnline && seen.ReportOf(node) is not null
        from storage in seen.ReportOf(node)!.Storages
        where storage.Value is { HasFailed: true, IsShared: true } or { RecordsFail: true }
        where state.Resources.Values.Any(
            resource => resource.IsWanted && resource.Running.Disks.Any(disk => disk.Storage == storage.Key))
        where !AffectedGuests(state, seen).Any(
            affected => affected.Storage == storage.Key && affected.Resource.Owner?.Node == node.Name)
        let failure = storage.Value.RecordsFail ? "cannot keep owner records for" : "cannot access"
        let text = $"{node.Name} {failure} storage {storage.Key}, so it accepts no guest with a disk there. "
            + "Run 'akkaha storage status' for details"
        select new Problem(ProblemKinds.StorageDown, storage.Key, text) { Node = node.Name };

    private static IEnumerable<Problem> LeftGuests(ClusterState state, Observations seen) =>
        from affected in AffectedGuests(state, seen)
        let node = affected.Resource.Owner!.Value.Node
        let storage = seen.Reports[node].Storages[affected.Storage]
        let isStuckAlone = affected.Impact == StorageImpact.Blocked
            && storage is { HasFailed: true, IsTolerated: false } && !IsOutageShared(affected.Storage, seen)
        let text = $"{affected.Resource.Id} remains on {node}, which cannot access storage {affected.Storage}: "
            + WhyItRemains(affected, seen)
        select new Problem(ProblemKinds.GuestWithoutStorage, $"{affected.Resource.Id}", text)
        {
            Node = node,
            AlertAfter = storage.HasFailed ? AlertRule.Brief : AlertRule.Usual,
            Remedy = isStuckAlone
                ? new($"akkaha fence off {node}", "if the storage stays away; all its guests restart elsewhere")
                : null,
        };

    private static string WhyItRemains(Affected guest, Observations seen)
    {
        if (guest.Resource.Definition.OnStorageFailure == StorageFailurePolicy.Nothing)
            return "its on-storage-failure is nothing";
        var isReturning = IsOutageShared(guest.Storage, seen)
            && seen.Reports.Values.Any(report => report.Storages.GetValueOrDefault(guest.Storage).IsUp);
        return guest.Impact switch
        {
            StorageImpact.Blocked => "the storage is slow or hangs there. "
                + "The guest cannot start elsewhere while the kernel holds its requests",
            StorageImpact.Tolerated => "its on-storage-failure applies if its own I/O keeps failing",
            _ when isReturning => "the other nodes had lost it too, so it may be about to return there",
            _ => "no other node can run it now",
        };
    }

    private static IEnumerable<Affected> AffectedGuests(ClusterState state, Observations seen)
    {
        // Usually no storage has failed, and that case must be cheap.
        if (!seen.Reports.Values.Any(report => report.Storages.Values.Any(IsDown)))
            yield break;
        foreach (var (_, resource) in state.Resources)
        {
            if (resource is not { Actual: ActualState.Started, IsWanted: true, Owner: { } owner }
                || seen.ReportOf(state.Nodes[owner.Node]) is not { } host)
                continue;
            // After a live disk move, only the definition has the new location, which the operator enters.
            var written = host.Of(resource.Id) is { HasMovedDisk: true } ? resource.Definition : resource.Running;
            var disks = written.Disks.Where(disk => IsDown(host.Storages.GetValueOrDefault(disk.Storage)))
                .OrderBy(disk => !host.Storages[disk.Storage].HasFailed).ToList();
            var impact = disks.Count > 0 ? StorageImpacts.Of(resource.Definition, disks, host) : StorageImpact.None;
            if (impact != StorageImpact.None)
                yield return new Affected(resource, disks[0].Storage, impact);
        }
    }

    private static bool IsDown(StorageSight storage) => storage.HasFailed || storage.IsFailing;
}

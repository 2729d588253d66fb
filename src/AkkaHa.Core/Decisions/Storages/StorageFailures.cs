using AkkaHa.Core.Decisions.Moves;
using AkkaHa.Core.Decisions.Placement;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Storages;

/// <summary>
/// Handles guests whose node has lost one of their storages. A guest that no other node can run is left in place, so
/// that it can continue when a storage that failed everywhere returns.
/// </summary>
internal static class StorageFailures
{
    // Such a start usually fails by itself before this.
    private static readonly TimeSpan StuckStart = TimeSpan.FromSeconds(15);

    public static IEnumerable<LeaveStorage> Decide(ClusterState state, Observations seen, PlacementSettings settings)
    {
        PlacementRound? round = null;
        foreach (var (resource, storage) in Stranded(state, seen))
        {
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
        where !Stranded(state, seen, all: true).Any(
            stranded => stranded.Storage == storage.Key && stranded.Resource.Owner?.Node == node.Name)
        let failure = storage.Value.RecordsFail ? "cannot keep owner records for" : "cannot access"
        let text = $"{node.Name} {failure} storage {storage.Key}, so it accepts no guest with a disk there. "
            + "Run 'akkaha storage status' for details"
        select new Problem(ProblemKinds.StorageDown, storage.Key, text) { Node = node.Name };

    private static IEnumerable<Problem> LeftGuests(ClusterState state, Observations seen) =>
        from stranded in Stranded(state, seen, all: true)
        let resource = stranded.Resource
        let hasFailed = seen.Reports[resource.Owner!.Value.Node].Storages[stranded.Storage].HasFailed
        let isReturning = IsOutageShared(stranded.Storage, seen)
            && seen.Reports.Values.Any(report => report.Storages.GetValueOrDefault(stranded.Storage).IsUp)
        let text = $"{resource.Id} remains on {resource.Owner!.Value.Node}, which cannot access storage "
            + $"{stranded.Storage}: "
            + (resource.Definition.OnStorageFailure == StorageFailurePolicy.Nothing
                ? "its on-storage-failure is nothing"
                : !hasFailed
                ? "its on-storage-failure applies after storage-probe.fail-after, or later on multipath"
                : isReturning
                ? "the other nodes had lost it too, so it may be about to return there"
                : "no other node can run it now")
        select new Problem(ProblemKinds.GuestWithoutStorage, $"{resource.Id}", text)
        {
            Node = resource.Owner?.Node,
            AlertAfter = hasFailed ? AlertRule.Brief : AlertRule.Usual,
        };

    private static IEnumerable<(ResourceRecord Resource, string Storage)> Stranded(
        ClusterState state, Observations seen, bool all = false)
    {
        // Usually no storage has failed, and that case must be cheap.
        Dictionary<NodeName, List<string>>? lost = null;
        foreach (var node in state.Nodes.Values)
        {
            if (seen.ReportOf(node) is not { Storages.IsEmpty: false } report)
                continue;
            foreach (var (name, status) in report.Storages)
            {
                if (!status.HasFailed && !(all && status.IsFailing))
                    continue;
                lost ??= [];
                if (!lost.TryGetValue(node.Name, out var names))
                    lost[node.Name] = names = [];
                names.Add(name);
            }
        }

        if (lost is null)
            yield break;
        foreach (var (_, resource) in state.Resources)
        {
            if (resource is not { Actual: ActualState.Started, IsWanted: true, Owner: { } owner }
                || !lost.TryGetValue(owner.Node, out var names)
                || (!all && resource.Definition.OnStorageFailure == StorageFailurePolicy.Nothing))
                continue;
            // After a live disk move, only the definition has the new location, which the operator enters.
            var isMoved = seen.ReportOf(state.Nodes[owner.Node])?.Of(resource.Id) is { HasMovedDisk: true };
            var disk = (isMoved ? resource.Definition : resource.Running).Disks.FirstOrDefault(d => names.Contains(d.Storage));
            if (disk is not null)
                yield return (resource, disk.Storage);
        }
    }
}

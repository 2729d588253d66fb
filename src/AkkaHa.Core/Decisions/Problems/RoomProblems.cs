using AkkaHa.Core.Decisions.Placement;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Problems;

/// <summary>
/// Finds the guests that no other node would take, so that "all is well" implies that each can fail over. It leaves out
/// those whose cause is listed already, and those that may stay down: expendable guests and canaries.
/// </summary>
internal static class RoomProblems
{
    private const string OvercommitHint =
        ". If guests use less than their memory, raise akkaha.placement.memory-overcommit";

    public static IEnumerable<Problem> Of(ClusterState state, Observations seen, PlacementSettings settings)
    {
        var isNodeAway = state.Nodes.Values.Any(
            node => !node.IsOnline || seen.Unreachable.Contains(node.Name) || seen.ReportOf(node) is null);
        // A single host has never promised a failover.
        if (isNodeAway || state.Nodes.Count < 2 || !state.IsArmed || state.Shutdown is not null)
            return [];
        var unfit = DriverFit.WithoutFailover(state, seen);
        var isPlanned = state.OpenDrill is not null || state.Nodes.Values.Any(node => node.IsEvacuated);
        var round = new PlacementRound(state, seen, settings);
        return
            from target in FailoverForecast.Of(state, round, FailoverForecast.MostExplained)
            let guest = state.Resources[target.Id]
            where target.Target is null && guest.Definition is { IsExpendable: false, IsCanary: false }
                && !unfit.ContainsKey(guest.Id) && !IsStorageDown(guest, seen) && !seen.HasReplacedDisk(state, guest)
            let node = guest.Owner!.Value.Node
            let text = $"{GuestTitles.Of(guest.Definition)} would stay down if {node} failed: {target.Problem}"
                + (target.LacksMemory ? OvercommitHint : "")
            select new Problem(ProblemKinds.NoRoom, $"{guest.Id}", text)
            {
                Node = node,
                Remedy = new($"akkaha plan --fail {node}", "show what would not fit"),
                AlertAfter = isPlanned ? AlertRule.Planned : AlertRule.Usual,
            };
    }

    private static bool IsStorageDown(ResourceRecord guest, Observations seen) => seen.Reports.Values.Any(
        report => guest.Running.Storages.Any(storage =>
            report.Storages.GetValueOrDefault(storage) is { HasFailed: true } or { IsFailing: true }));
}

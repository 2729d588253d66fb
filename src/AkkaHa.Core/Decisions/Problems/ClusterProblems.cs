using AkkaHa.Core.Decisions.Audit;
using AkkaHa.Core.Decisions.Drills;
using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Decisions.Lifecycle;
using AkkaHa.Core.Decisions.Maintenance;
using AkkaHa.Core.Decisions.Placement;
using AkkaHa.Core.Decisions.Rules;
using AkkaHa.Core.Decisions.Starts;
using AkkaHa.Core.Decisions.Storages;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Problems;

/// <summary>Finds the problems in the committed state and in the nodes' reports.</summary>
internal static class ClusterProblems
{
    /// <summary>Without a CRM there are no observations, and only the problems in the log are found.</summary>
    public static IEnumerable<Problem> Of(ClusterState state, Observations? seen, ManagerSettings settings) =>
    [
        .. ShutdownSteps.Problems(state),
        .. StoppedRolling.Problems(state),
        .. FalseProofs.Problems(state, settings),
        .. StorageFences.Problems(state),
        .. PastCopies.Problems(state),
        .. DistrustedDevices.Problems(state),
        .. Disarming.Problems(state, seen),
        .. DaemonStops.Problems(state, seen),
        .. RtoViolations.Problems(state, seen?.Clock),
        .. RecoveryTimes.Problems(state),
        .. RuleProblems.Of(state),
        .. NfsClients.Problems(state),
        .. BlockedByBorrowedDisks(state),
        .. seen is null ? [] : Observed(state, seen),
    ];

    private static IEnumerable<Problem> Observed(ClusterState state, Observations seen) =>
    [
        .. FeatureLevels.Problems(state, seen),
        .. TokenProblems.Of(state, seen.Clock),
        .. Strangers.FindProblems(state, seen),
        .. Copies.FindProblems(state, seen),
        .. ManualMigrations.Problems(state, seen),
        .. GuestProblems.Of(state, seen),
        .. StorageFailures.Problems(state, seen),
        .. DataProblems.Of(state, seen),
        .. FailingWrites.Problems(state, seen),
        .. ReplicaLag.Problems(state, seen),
        .. UnusedStorages(state, seen),
        .. FillingStorages(state, seen),
        .. LastPaths(state, seen),
        .. DeadUplinks(state, seen),
        .. DriverFit.WithoutFailover(state, seen).Select(
            guest => new Problem(ProblemKinds.NoFailover, $"{guest.Key}", guest.Value) { AlertAfter = AlertRule.Brief }),
        .. WithOneEndOfLinks([.. seen.Reports.Values.SelectMany(report => Reported(report, seen)).Distinct()]),
    ];

    private static IEnumerable<Problem> BlockedByBorrowedDisks(ClusterState state)
    {
        var borrowed = new BorrowedDisks(state);
        return
            from guest in state.Resources.Values
            where guest is { IsWanted: true, Actual: ActualState.Started }
            let blocker = borrowed.BeforeFailover(guest)
            where blocker is not null
            let text = $"{GuestTitles.Of(guest.Definition)} cannot fail over: {blocker.Describe()}"
            select new Problem(ProblemKinds.NoFailover, $"{guest.Id}", text) { AlertAfter = AlertRule.Brief };
    }

    // Both ends of a bad link report each other. Blame the node about which more nodes complain.
    private static IEnumerable<Problem> WithOneEndOfLinks(List<Problem> problems)
    {
        ProblemKind[] ofLinks = [ProblemKinds.LinkDown, ProblemKinds.LinkDegraded, ProblemKinds.LinkMtu];
        var reports = problems.ToLookup(problem => problem.Key);
        return problems.Where(problem => !ofLinks.Contains(problem.Kind)
            || reports[problem.Key].Count() >= reports[problem.Key with { Subject = $"{problem.Node}" }].Count());
    }

    private static IEnumerable<Problem> Reported(NodeReport report, Observations seen)
    {
        // A BMC loses power with its host, whose loss has its own alert.
        bool IsExpected(Problem problem) =>
            problem.Kind == ProblemKinds.FenceDeviceFailed && problem.Node is { } node && !seen.Reached.Contains(node);

        return report.Problems.Select(problem => IsExpected(problem) ? problem with { AlertAfter = null } : problem);
    }

    private static IEnumerable<Problem> UnusedStorages(ClusterState state, Observations seen) =>
        from report in seen.OnlineReports(state)
        from storage in report.Storages
        where storage.Value.HasFailed && !IsUsed(state, storage.Key)
        let text = $"{report.Session.Node} cannot access storage {storage.Key}, which no guest needs now"
        select new Problem(ProblemKinds.UnusedStorageDown, storage.Key, text) { Node = report.Session.Node };

    private static IEnumerable<Problem> FillingStorages(ClusterState state, Observations seen) =>
        from report in seen.OnlineReports(state)
        from storage in report.Storages
        where storage.Value.Space != StorageSpace.Enough && IsUsed(state, storage.Key)
        group storage.Value.Space by storage.Key into storage
        let level = storage.Contains(StorageSpace.Full) ? "full" : "almost full"
        let text = $"storage {storage.Key} is {level}. A guest pauses when its disk cannot grow: free some space"
        select new Problem(ProblemKinds.StorageAlmostFull, storage.Key, text)
        {
            Remedy = new("akkaha storage status", "show the free space"),
        };

    private static IEnumerable<Problem> LastPaths(ClusterState state, Observations seen) =>
        from report in seen.OnlineReports(state)
        from storage in report.Storages
        where storage.Value.HasOnePath
        let node = report.Session.Node
        let text = $"{node} has only one working path to storage {storage.Key}. Check its cables and the array's ports"
        select new Problem(ProblemKinds.StorageOnePath, storage.Key, text)
        {
            Node = node,
            Remedy = new("multipath -ll", $"on {node}: find the failed path"),
        };

    private static IEnumerable<Problem> DeadUplinks(ClusterState state, Observations seen) =>
        from report in seen.OnlineReports(state)
        from link in report.DeadUplinks.Values.Distinct()
        let node = report.Session.Node
        let text = $"{link} on {node} has no uplink with a carrier, so guests that use it there are cut off. "
            + "Check the cable and the switch port"
        select new Problem(ProblemKinds.UplinkDown, node.Value, text)
        {
            Node = node,
            Remedy = new("ip -brief link", $"on {node}: find the interface without a carrier"),
        };

    private static bool IsUsed(ClusterState state, string storage) =>
        state.Resources.Values.Any(guest => guest.IsWanted && guest.Running.Storages.Contains(storage));
}

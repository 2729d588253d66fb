using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Outages;

namespace AkkaHa.Core.Decisions.Problems;

/// <summary>
/// A node's outage raises one alert at its beginning and one at its end, and a third in between if the recovery stalls.
/// The problems that merely follow from it raise none.
/// </summary>
internal static class OutageAlerts
{
    // Longer than a watchdog or a slow BMC takes.
    private static readonly TimeSpan ProofTimeout = TimeSpan.FromMinutes(3);

    private static readonly ProblemKind[] _ofAbsentNode =
        [ProblemKinds.NodeDown, ProblemKinds.LinkDown, ProblemKinds.LinkDegraded, ProblemKinds.LinkMtu];

    private static readonly ProblemKind[] _ofSmallerCluster =
        [ProblemKinds.NoSpareVote, ProblemKinds.RuleViolated, ProblemKinds.ReplicaOverdue];

    private static readonly ProblemKind[] _ofStorageDrill =
        [ProblemKinds.StorageDown, ProblemKinds.GuestWithoutStorage];

    public static string KeyOf(Outage outage) => FormattableString.Invariant($"outage/{outage.Id}");

    /// <summary>
    /// Returns all problems, with the alert turned off for those that an outage or a drill explains.
    /// </summary>
    public static IEnumerable<Problem> Cover(ClusterState state, IEnumerable<Problem> problems)
    {
        var outages = state.Outages.FindAll(outage => outage is { IsOfNode: true, IsQuiet: false, IsCurrent: true });
        return problems.Select(problem =>
            outages.Exists(outage => Explains(outage, problem)) || IsFeigned(state, problem)
                ? problem with { AlertAfter = null }
                : problem);
    }

    /// <summary>The problem that keeps a guest down after the recovery has had its time, if any.</summary>
    public static Problem? StalledBy(
        Outage outage, ClusterState state, Observations seen, IEnumerable<Problem> problems, bool needsOperator)
    {
        var progress = outage.Guests.Values.Select(guest => guest.RunsAt)
            .Append(outage.Proof?.At).Append(outage.BackAt).Append(outage.DetectedAt).Max();
        var awaitsProof = outage is { IsNodeAway: true, Proof: null } && !needsOperator;
        return problems.FirstOrDefault(problem =>
            (problem.Kind == ProblemKinds.GuestDown || problem.Kind == ProblemKinds.GuestError)
            && IsOfWaitingGuest(outage, problem) && problem is { NeedsAttention: true, AlertAfter: { } delay }
            && seen.Now - seen.LeadingSince >= delay
            && seen.Clock - progress >= (awaitsProof ? ProofTimeout : delay + HandOverDelay(state, problem)));
    }

    private static bool Explains(Outage outage, Problem problem) =>
        problem.Kind == ProblemKinds.GuestDown ? IsOfWaitingGuest(outage, problem)
        : outage.IsNodeAway && (_ofSmallerCluster.Contains(problem.Kind)
            || (_ofAbsentNode.Contains(problem.Kind) && problem.Subject == outage.Node.Value));

    private static bool IsFeigned(ClusterState state, Problem problem) =>
        state.OpenDrill is { Kind: DrillKind.Storage, StruckAt: not null } drill && problem.Node == drill.Node
        && _ofStorageDrill.Contains(problem.Kind);

    private static bool IsOfWaitingGuest(Outage outage, Problem problem) =>
        ResourceId.TryParse(problem.Subject, out var id) && outage.Awaits(id);

    private static TimeSpan HandOverDelay(ClusterState state, Problem problem) =>
        state.Resources[ResourceId.Parse(problem.Subject)].Definition.Driver?.Platform?.HandOverDelay ?? TimeSpan.Zero;
}

using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;

namespace AkkaHa.Core.Membership;

/// <summary>
/// The votes of reachable nodes whose log replicas do not respond. They cannot write, so they add to no majority.
/// </summary>
internal static class SilentVotes
{
    private const string Lead = "SILENT VOTE: ";

    /// <summary>How long a replica may take to respond before its vote is reported as missing.</summary>
    public static readonly TimeSpan Limit = TimeSpan.FromSeconds(5);

    /// <summary>The limit for a leader, which asks its voters only four times per <c>authority-ttl</c>.</summary>
    public static TimeSpan LimitFor(TimeSpan authorityTtl) => authorityTtl > Limit ? authorityTtl : Limit;

    /// <summary>
    /// The reachable nodes whose votes count. <paramref name="silent"/> is null if no CRM reports it.
    /// </summary>
    public static ImmutableSortedSet<NodeName> Without(
        ImmutableSortedSet<NodeName> reached, ImmutableSortedSet<NodeName>? silent) =>
        silent is null ? reached : reached.Except(silent);

    /// <summary>
    /// The voters whose disks cannot be written. Their replicas still respond until the next entry arrives.
    /// </summary>
    public static IEnumerable<NodeName> Unwritable(
        IReadOnlyDictionary<NodeName, NodeReport> reports, IEnumerable<NodeName> voters) =>
        voters.Where(voter => reports.GetValueOrDefault(voter) is { Standby.CannotVote: true });

    public static IEnumerable<Problem> Problems(ImmutableSortedSet<NodeName> silent, IEnumerable<NodeReport> reports) =>
        silent.Select(node => new Problem(ProblemKinds.VoteSilent, node.Value, $"{Lead}{Text(node, reports)}"));

    public static string Text(NodeName node, IEnumerable<NodeReport> reports)
    {
        if (reports.Any(report => report.Session.Node == node && report.Standby.CannotVote))
        {
            return $"{node} cannot write to its akkaha.data-directory, so its vote does not count. "
                + "Check whether that disk is full, read-only or broken";
        }

        return $"{node} is reachable, but its replica of the state log does not respond, so its vote does not count. "
            + Advice(node, reports);
    }

    private static string Advice(NodeName node, IEnumerable<NodeReport> reports)
    {
        var kinds = reports.SelectMany(report => report.Problems).Where(problem => problem.Subject == node.Value)
            .Select(problem => problem.Kind).ToHashSet();
        if (kinds.Contains(ProblemKinds.LinkMtu))
            return "A link to it loses large frames: check the MTU of every port on the way";
        return kinds.Contains(ProblemKinds.LinkDegraded)
            ? "A link to it is slow or loses frames: check the network"
            : "Check whether the disk of its akkaha.data-directory is hung, full or broken, or the host is overloaded";
    }
}

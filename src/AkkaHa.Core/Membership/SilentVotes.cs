using System.Collections.Immutable;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Membership;

/// <summary>
/// Votes of nodes that are here, and whose replicas of the state log answer nothing: they cannot write, and what needs a majority does not get theirs.
/// </summary>
internal static class SilentVotes
{
    private const string Lead = "SILENT VOTE: ";

    /// <summary>How long a replica may take to answer before its vote is told as missing.</summary>
    public static readonly TimeSpan Limit = TimeSpan.FromSeconds(5);

    /// <summary>The nodes whose votes count, of those that are reached.</summary>
    /// <param name="reached">The nodes that are reached.</param>
    /// <param name="silent">Those whose replicas the CRM does not hear; null where no CRM tells.</param>
    public static ImmutableSortedSet<NodeName> Without(ImmutableSortedSet<NodeName> reached, ImmutableSortedSet<NodeName>? silent) => silent is null ? reached : reached.Except(silent);

    /// <summary>Whether a problem in the status is about such a vote.</summary>
    public static bool IsProblem(string problem) => problem.StartsWith(Lead, StringComparison.Ordinal);

    /// <summary>What people must know of them.</summary>
    public static IEnumerable<string> Problems(ImmutableSortedSet<NodeName> silent) => silent.Select(node => $"{Lead}{Text(node)}");

    /// <summary>One sentence about one.</summary>
    public static string Text(NodeName node) =>
        $"{node} is reachable, but its replica of the state log does not respond, so its vote does not count. "
        + "Check whether the disk of its akkaha.data-directory is hung, full or broken, or the host is overloaded";
}

using System.Collections.Immutable;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Membership;

/// <summary>
/// The votes of reachable nodes whose log replicas do not respond. They cannot write, so they add to no majority.
/// </summary>
internal static class SilentVotes
{
    private const string Lead = "SILENT VOTE: ";

    /// <summary>How long a replica may take to respond before its vote is reported as missing.</summary>
    public static readonly TimeSpan Limit = TimeSpan.FromSeconds(5);

    /// <summary>
    /// The reachable nodes whose votes count. <paramref name="silent"/> is null if no CRM reports it.
    /// </summary>
    public static ImmutableSortedSet<NodeName> Without(
        ImmutableSortedSet<NodeName> reached, ImmutableSortedSet<NodeName>? silent) =>
        silent is null ? reached : reached.Except(silent);

    public static bool IsProblem(string problem) => problem.StartsWith(Lead, StringComparison.Ordinal);

    public static IEnumerable<string> Problems(ImmutableSortedSet<NodeName> silent) => silent.Select(node => $"{Lead}{Text(node)}");

    public static string Text(NodeName node) =>
        $"{node} is reachable, but its replica of the state log does not respond, so its vote does not count. "
        + "Check whether the disk of its akkaha.data-directory is hung, full or broken, or the host is overloaded";
}

using System.Collections.Immutable;

namespace AkkaHa.Core.State;

/// <summary>Makes a node that fails repeatedly the last resort, until it has stayed up for a while.</summary>
internal static class Quarantine
{
    /// <summary>How many of its losses a node's record keeps.</summary>
    public const int MaxLosses = 16;

    /// <summary>Failures further back than this do not count.</summary>
    public static readonly TimeSpan Window = TimeSpan.FromHours(1);

    /// <summary>Whether another loss now reaches the limit.</summary>
    /// <param name="node">The node.</param>
    /// <param name="now">The CRM's wall clock.</param>
    /// <param name="limit">The failures within <see cref="Window"/> that quarantine it; 0 for never.</param>
    public static bool IsDue(NodeRecord node, DateTimeOffset now, int limit) =>
        limit > 0 && node.Leaving is null && RecentLosses(node, now) + 1 >= limit;

    public static int RecentLosses(NodeRecord node, DateTimeOffset now) =>
        node.Losses.IsEmpty ? 0 : node.Losses.Count(at => (now - at).Duration() < Window);

    /// <summary>One failure says little about a host.</summary>
    public static bool IsUnsteady(NodeRecord node, DateTimeOffset now) => RecentLosses(node, now) > 1;

    public static IEnumerable<ReleaseNode> Releases(ClusterState state, DateTimeOffset now) =>
        from node in state.Nodes.Values
        where node is { IsQuarantined: true, IsOnline: true } && RecentLosses(node, now) == 0
        select new ReleaseNode(node.Name);

    /// <summary>Adds a loss, dropping the oldest one if the list is full.</summary>
    internal static ImmutableList<DateTimeOffset> With(ImmutableList<DateTimeOffset> losses, DateTimeOffset at) =>
        losses.Count < MaxLosses ? losses.Add(at) : losses.RemoveAt(0).Add(at);
}

using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Leases;

/// <summary>One committed denial.</summary>
/// <param name="Index">Its log entry; null if the node left cleanly or an operator excluded it.</param>
/// <param name="KnownSince">The first position at which this voter saw it.</param>
/// <param name="IsFinal">Whether the boot can no longer be admitted with its guests.</param>
internal sealed record Denial(long? Index, LogPosition KnownSince, bool IsFinal);

/// <summary>The nodes that a voter's committed state denies.</summary>
internal sealed record CommittedDenials(
    Guid Cluster, LogPosition AsOf, ImmutableSortedDictionary<NodeName, Denial> Nodes)
{
    public static CommittedDenials None { get; } =
        new(Guid.Empty, default, ImmutableSortedDictionary<NodeName, Denial>.Empty);

    public CommittedDenials Follow(ClusterState committed, LogPosition position)
    {
        // A restarted replica knows less than before until the leader contacts it.
        if (committed.ClusterId == Guid.Empty || (committed.ClusterId == Cluster && !position.IsAfter(AsOf)))
            return this;

        var denied = committed.Nodes.Values.Where(IsDenied).Select(node => node.Name)
            .Union(committed.LeftOut).Union(committed.Roster.Removed);
        return new(committed.ClusterId, position, denied.ToImmutableSortedDictionary(name => name, Of));

        Denial Of(NodeName name)
        {
            var node = committed.Nodes.GetValueOrDefault(name);
            var before = committed.ClusterId == Cluster ? Nodes.GetValueOrDefault(name) : null;
            var since = before is not null && before.Index == node?.DenialIndex ? before.KnownSince : position;
            return new Denial(
                node?.DenialIndex, since, node is null || committed.LeftOut.Contains(name) || IsFinal(node));
        }
    }

    // A node that is lost only because a restored log knows nothing of its return is expected to join with its guests.
    private static bool IsDenied(NodeRecord node) =>
        node.Condition != NodeCondition.Online && (IsFinal(node) || !node.MayHaveReturned);

    private static bool IsFinal(NodeRecord node) =>
        node is { Condition: NodeCondition.Offline } or { Fence: not null } or { Condemned: not null }
            || node.OutlivesProof;
}

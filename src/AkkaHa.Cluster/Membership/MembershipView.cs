using System.Collections.Immutable;
using AkkaHa.Core.Decisions;
using AkkaHa.Core.Model;

namespace AkkaHa.Cluster.Membership;

/// <summary>
/// Subscribes the sender, until it stops, to the current <see cref="MembershipView"/> and every change.
/// </summary>
internal sealed record WatchMembership
{
    public static WatchMembership Instance { get; } = new();
}

/// <summary>This node's view of the cluster's membership.</summary>
/// <param name="Members">The nodes that are up, except those that are too old to be members.</param>
/// <param name="Unreachable">The members that this node cannot reach, whether or not others can.</param>
/// <param name="Absences">What is known about former members.</param>
internal sealed record MembershipView(
    ImmutableSortedSet<NodeName> Members,
    ImmutableSortedSet<NodeName> Unreachable,
    ImmutableSortedDictionary<NodeName, Absence> Absences)
{
    /// <summary>The view before any membership event.</summary>
    public static MembershipView Empty { get; } = new([], [], ImmutableSortedDictionary<NodeName, Absence>.Empty);

    /// <summary>The level that each node announced when it last joined.</summary>
    internal ImmutableSortedDictionary<NodeName, FeatureLevel> Levels { get; init; } =
        ImmutableSortedDictionary<NodeName, FeatureLevel>.Empty;

    /// <summary>Since when this node has reached each of <see cref="Reachable"/>, on the monotonic clock.</summary>
    internal ImmutableSortedDictionary<NodeName, TimeSpan> ReturnedAt { get; init; } =
        ImmutableSortedDictionary<NodeName, TimeSpan>.Empty;

    /// <summary>The members that this node can reach.</summary>
    public ImmutableSortedSet<NodeName> Reachable => Members.Except(Unreachable);

    /// <summary>The members that do not understand the messages of a level.</summary>
    internal ImmutableSortedSet<NodeName> MembersBelow(FeatureLevel level) =>
        [.. Members.Where(member => Levels.GetValueOrDefault(member, level) < level)];
}

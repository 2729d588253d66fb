using System.Collections.Immutable;
using AkkaHa.Core.Decisions;
using AkkaHa.Core.Model;

namespace AkkaHa.Cluster.Membership;

/// <summary>Asks for the <see cref="MembershipView"/> now and after every change; ends when the subscriber stops.</summary>
internal sealed record WatchMembership
{
    /// <summary>The one request.</summary>
    public static WatchMembership Instance { get; } = new();
}

/// <summary>Who is a member, as this node sees it.</summary>
/// <param name="Members">The nodes that are up.</param>
/// <param name="Unreachable">Those of them that this node does not hear; whether others do does not matter.</param>
/// <param name="Absences">What is known of nodes that were members and are none now.</param>
public sealed record MembershipView(
    ImmutableSortedSet<NodeName> Members,
    ImmutableSortedSet<NodeName> Unreachable,
    ImmutableSortedDictionary<NodeName, Absence> Absences)
{
    /// <summary>The Akka.NET role by which a node, arbiters too, says which log commands it understands.</summary>
    public const string LogRole = "log-2";

    /// <summary>The role of a node that knows per-guest timeouts and the direct hand-over of a migration.</summary>
    internal const string LargeGuestsRole = "large-guests";

    /// <summary>Before anything was seen.</summary>
    public static MembershipView Empty { get; } = new([], [], ImmutableSortedDictionary<NodeName, Absence>.Empty);

    /// <summary>The nodes that had <see cref="LogRole"/> when they last joined.</summary>
    public ImmutableSortedSet<NodeName> Upgraded { get; init; } = [];

    /// <summary>The nodes that lacked <see cref="LargeGuestsRole"/> when they last joined.</summary>
    internal ImmutableSortedSet<NodeName> Outdated { get; init; } = [];

    /// <summary>The members that are heard.</summary>
    public ImmutableSortedSet<NodeName> Reachable => Members.Except(Unreachable);
}

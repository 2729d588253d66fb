using System.Collections.Concurrent;
using System.Collections.Immutable;
using Akka.Actor;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaCluster = Akka.Cluster.Cluster;

namespace AkkaHa.Cluster;

/// <summary>
/// This node's name and clock, its peers, and which of them it can reach itself. The peers change when the settings
/// are reloaded, so do not keep a copy.
/// </summary>
internal sealed class LocalNode(NodeContext context)
{
    public NodeName Self => context.Self;

    public ImmutableSortedDictionary<NodeName, Address> Nodes => context.Nodes;

    public ImmutableSortedSet<NodeName> Voters => context.Voters;

    public ImmutableSortedSet<NodeName> Arbiters => context.Arbiters;

    public ClusterTimes Times => context.Times;

    public bool HasLinkProbe => context.Witness is not null;

    /// <inheritdoc cref="Events.Concerns.OutdatedPeers" />
    public ConcurrentDictionary<NodeName, long> OutdatedPeers => context.Concerns?.OutdatedPeers ?? new();

    public TimeSpan BootTime() => context.BootTime();

    public Guid NewUuid() => context.NewUuid();

    public long NewEpochUid() => context.NewEpochUid();

    public NodeName? NodeAt(Address address) => context.NodeAt(address);

    public ActorPath PathOn(NodeName node, string actor) => context.PathOn(node, actor);

    /// <summary>Whether a node has answered a link probe within the pause that the failure detector allows.</summary>
    public bool HasAnswered(NodeName other) => context.Witness?.Answers(other) == true;

    /// <summary>Whether a node has begun to miss link probes. It may count as answering for a second more.</summary>
    public bool IsMissing(NodeName other) => context.Witness?.IsMissing(other) == true;

    /// <summary>The nodes that are answering link probes, but only over links that are slow or lose frames.</summary>
    public IEnumerable<NodeName> Degraded =>
        Nodes.Keys.Where(other => other != Self && context.Witness?.IsDegraded(other) == true && !IsMissing(other));

    /// <summary>The round trip to a node if its link is slow; otherwise zero.</summary>
    public TimeSpan DelayOf(NodeName other) => context.Witness?.DelayOf(other) ?? TimeSpan.Zero;

    /// <summary>Whether a node is currently answering link probes.</summary>
    public bool IsAnswering(NodeName other) => Reachability.IsAnswering(HasAnswered(other), IsMissing(other));

    /// <summary>A member's reachability, from its heartbeats or, while they are missing, from link probes.</summary>
    public Reachability ReachabilityOf(Address member, Reachability before, AkkaCluster cluster, TimeSpan now)
    {
        var isAvailable = member.Equals(cluster.SelfAddress)
            || (cluster.FailureDetector.IsMonitoring(member) && cluster.FailureDetector.IsAvailable(member));
        var answers = !isAvailable && NodeAt(member) is { } name && HasAnswered(name);
        return before.Next(isAvailable, answers, now);
    }
}

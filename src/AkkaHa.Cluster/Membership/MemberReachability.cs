using Akka.Actor;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaCluster = Akka.Cluster.Cluster;

namespace AkkaHa.Cluster.Membership;

/// <summary>Which members this node can reach itself, regardless of what other members report.</summary>
internal static class MemberReachability
{
    /// <summary>
    /// Whether a node has answered a link probe within the pause that the failure detector tolerates.
    /// </summary>
    public static bool HasAnswered(this NodeContext node, NodeName other) => node.Witness?.Answers(other) == true;

    /// <summary>
    /// Whether a node has begun to miss link probes. It may count as answering for about a second more.
    /// </summary>
    public static bool IsMissing(this NodeContext node, NodeName other) => node.Witness?.IsMissing(other) == true;

    /// <summary>Whether a node is currently answering link probes.</summary>
    public static bool IsAnswering(this NodeContext node, NodeName other) =>
        Reachability.IsAnswering(node.HasAnswered(other), node.IsMissing(other));

    /// <summary>
    /// Updates a member's reachability from its heartbeats or, while they are missing, from link probes.
    /// </summary>
    public static Reachability Update(this Reachability before, AkkaCluster cluster, NodeContext node, Address member, TimeSpan now)
    {
        var isAvailable = member.Equals(cluster.SelfAddress)
            || (cluster.FailureDetector.IsMonitoring(member) && cluster.FailureDetector.IsAvailable(member));
        var answers = !isAvailable && node.NodeAt(member) is { } name && node.HasAnswered(name);
        return before.Next(isAvailable, answers, now);
    }
}

using System.Collections.Immutable;
using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Fencing.SelfFence;

/// <summary>The cluster that granted a lease. It relies on the guests being dead once it stops renewing.</summary>
/// <param name="Cluster">The id of the cluster.</param>
/// <param name="Voters">Its voters.</param>
internal sealed record LeaseGrantor(Guid Cluster, ImmutableSortedSet<NodeName> Voters)
{
    /// <summary>
    /// The voters that may still run this cluster when a node takes its lease from the next grantor; none if that is
    /// the same cluster.
    /// </summary>
    public ImmutableSortedSet<NodeName> LeftBehind(NodeName node, LeaseGrantor next) =>
        next.Cluster == Cluster ? [] : Voters.Except(next.Voters).Remove(node);

    /// <summary>Parses the output of <see cref="ToString"/>; null for any other text.</summary>
    public static LeaseGrantor? Parse(string text) =>
        text.Split(',') is [var id, .. var names] && Guid.TryParse(id, out var cluster) && names.All(NodeName.IsValid)
            ? new LeaseGrantor(cluster, [.. names.Select(name => new NodeName(name))])
            : null;

    /// <summary>The id and the voters, separated by commas and without spaces.</summary>
    public override string ToString() => $"{Cluster},{string.Join(',', Voters)}";
}

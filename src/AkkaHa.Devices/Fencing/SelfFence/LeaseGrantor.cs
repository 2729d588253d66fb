using System.Collections.Immutable;
using AkkaHa.Core.Model;

namespace AkkaHa.Devices.SelfFence;

/// <summary>Who has granted a lease. That cluster counts on the end of the guests when it grants no more.</summary>
/// <param name="Cluster">The id of the cluster.</param>
/// <param name="Voters">Its voters.</param>
public sealed record LeaseGrantor(Guid Cluster, ImmutableSortedSet<NodeName> Voters)
{
    /// <summary>The voters that may still run this cluster while a node takes its lease from the next grantor; none if that is the same cluster.</summary>
    public ImmutableSortedSet<NodeName> LeftBehind(NodeName node, LeaseGrantor next) => next.Cluster == Cluster ? [] : Voters.Except(next.Voters).Remove(node);

    /// <summary>Reads what <see cref="ToString"/> writes; null if it is something else.</summary>
    public static LeaseGrantor? Parse(string text) => text.Split(',') is [var id, .. var names] && Guid.TryParse(id, out var cluster) && names.All(NodeName.IsValid)
        ? new LeaseGrantor(cluster, [.. names.Select(name => new NodeName(name))])
        : null;

    /// <summary>One word: the id and the voters, with commas between them.</summary>
    public override string ToString() => $"{Cluster},{string.Join(',', Voters)}";
}

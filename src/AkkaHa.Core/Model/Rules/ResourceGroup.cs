using System.Collections.Immutable;

namespace AkkaHa.Core.Model;

/// <summary>Nodes that the resources of a group prefer, are restricted to, or avoid.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Nodes">Its nodes with their priority: lower is preferred.</param>
internal sealed record ResourceGroup(GroupName Name, ImmutableSortedDictionary<NodeName, int> Nodes)
{
    /// <summary>Whether its resources prefer all nodes except these, including those that join later.</summary>
    public bool Avoids { get; init; }

    /// <summary>Whether its resources run only on the nodes that it <see cref="Favors"/>.</summary>
    public bool Restricted { get; init; }

    /// <summary>Whether its resources move back by themselves when a better node returns.</summary>
    public bool Failback { get; init; }

    /// <summary>What a restricted group demands, as the predicate of a sentence about one of its resources.</summary>
    public string Restriction => Avoids
        ? $"must avoid the nodes of group {Name}"
        : $"is restricted to the nodes of group {Name}";

    public bool Favors(NodeName node) => Nodes.ContainsKey(node) != Avoids;

    public bool Forbids(NodeName node) => Restricted && !Favors(node);

    /// <summary>The priority of a node that it favors; null for any other.</summary>
    public int? PriorityOf(NodeName node) =>
        Nodes.TryGetValue(node, out var priority) == Avoids ? null : priority;

    /// <summary>Compares by value.</summary>
    public bool IsSameAs(ResourceGroup other) =>
        (Name, Avoids, Restricted, Failback) == (other.Name, other.Avoids, other.Restricted, other.Failback)
        && Nodes.SequenceEqual(other.Nodes);

    /// <summary>Its nodes: <c>pve1=1 pve2=2</c>, or <c>avoid pve1 pve2</c>.</summary>
    public string DescribeNodes() => Avoids
        ? $"avoid {string.Join(' ', Nodes.Keys)}"
        : string.Join(' ', Nodes.Select(n => FormattableString.Invariant($"{n.Key}={n.Value}")));

    /// <summary>The group as operators write it: <c>pve1=1 pve2=2 restricted</c>.</summary>
    public string Describe() => DescribeNodes() + (Restricted ? " restricted" : "") + (Failback ? " failback" : "");
}

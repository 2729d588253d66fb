using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Placement;

/// <summary>
/// One resource's affinity rules, evaluated once against the placements so far and then queried per node.
/// </summary>
internal sealed class RuleView
{
    /// <summary>For a resource that no rule names.</summary>
    public static RuleView None { get; } = new();

    /// <summary>By node index, a resource there that a strict rule keeps it apart from.</summary>
    public Dictionary<int, ResourceId> Apart { get; } = [];

    /// <summary>By node index, the violated soft rules, relative to <see cref="SoftElsewhere"/>.</summary>
    public Dictionary<int, int> Soft { get; } = [];

    /// <summary>
    /// How many soft together-rules have a running resource. A node without that resource violates the rule.
    /// </summary>
    public int SoftElsewhere { get; set; }

    /// <summary>The other wanted resources of its unit.</summary>
    public ImmutableArray<ResourceRecord> Unit { get; set; } = [];

    /// <summary>How many of them are on each node, by the node's index.</summary>
    public Dictionary<int, int> UnitOn { get; } = [];

    public int SoftOn(int node) => SoftElsewhere + Soft.GetValueOrDefault(node);
}

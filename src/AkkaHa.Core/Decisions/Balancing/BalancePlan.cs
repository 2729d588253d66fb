using System.Collections.Immutable;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Decisions.Balancing;

/// <summary>The migrations that even out the load.</summary>
/// <param name="Nodes">The nodes that take part.</param>
/// <param name="Moves">The migrations, in order.</param>
/// <param name="IsBalanced">Whether all nodes are within the tolerance afterwards.</param>
internal sealed record BalancePlan(
    ImmutableList<BalancedNode> Nodes, ImmutableList<BalanceMove> Moves, bool IsBalanced);

/// <summary>A node's load before and after a plan.</summary>
internal sealed record BalancedNode(NodeName Node, Usage Capacity, Usage Before, Usage After);

/// <summary>A live migration of one guest, or of several that a strict rule keeps together.</summary>
internal sealed record BalanceMove(ImmutableList<ResourceId> Guests, NodeName From, NodeName To);

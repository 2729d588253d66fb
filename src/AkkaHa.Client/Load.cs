namespace AkkaHa.Client;

/// <summary>The nodes' current load and the running migrations.</summary>
public sealed record ClusterActivity(IReadOnlyList<NodeUsage> Nodes, IReadOnlyList<RunningMigration> Migrations);

/// <summary>A host's size, and how much of it is in use.</summary>
public sealed record NodeUsage(string Node, int Cpus, int MemoryMib, Utilization Used);

/// <summary>The used share of a host's CPU and memory.</summary>
public sealed record Utilization(int CpuPercent, int MemoryPercent);

/// <summary>A live migration, and the percentage of the guest's memory that is transferred.</summary>
public sealed record RunningMigration(string Id, string From, string To, int Percent);

/// <summary>The live migrations that even out the load.</summary>
/// <param name="Nodes">The load before and after.</param>
/// <param name="Moves">The migrations in order; of a running plan, those that remain.</param>
/// <param name="Balanced">Whether the nodes are within the tolerance afterwards.</param>
/// <param name="Running">Whether it is being carried out.</param>
public sealed record RebalancePlan(
    IReadOnlyList<RebalancedNode> Nodes, IReadOnlyList<RebalanceMove> Moves, bool Balanced, bool Running);

/// <summary>A node's load before and after a plan.</summary>
public sealed record RebalancedNode(string Node, Utilization Before, Utilization After);

/// <summary>A planned live migration.</summary>
public sealed record RebalanceMove(string Id, string From, string To);

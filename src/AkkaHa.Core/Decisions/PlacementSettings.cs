namespace AkkaHa.Core.Decisions;

/// <summary>The settings that placement depends on.</summary>
/// <param name="MemoryOvercommit">The guests' total memory as a multiple of the node's; 1 means no overcommit.</param>
/// <param name="CpuOvercommit">The vCPUs per host CPU.</param>
/// <param name="StartsPerNode">The limit of concurrent starts on one node.</param>
internal sealed record PlacementSettings(double MemoryOvercommit, double CpuOvercommit, int StartsPerNode)
{
    /// <summary>The defaults.</summary>
    public static PlacementSettings Default { get; } = new(MemoryOvercommit: 1, CpuOvercommit: 8, StartsPerNode: 8);

    /// <summary>Whether a node that reports its CPUs gets a limit of starts that follows from them.</summary>
    internal bool SizesStartsByHost { get; init; }

    /// <summary>Whether the share of a node's memory that is allocated counts before its number of guests.</summary>
    public bool RanksByMemory { get; init; }

    /// <summary>The settings of load balancing.</summary>
    public BalanceSettings Balance { get; init; } = BalanceSettings.Default;

    /// <summary>The limit of concurrent automatic moves off one node, and onto one node.</summary>
    public int MigrationsPerNode { get; init; } = 4;

    /// <summary>How long a node must be back before guests fail back to it, for each recent failure.</summary>
    public TimeSpan SettleTime { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>
    /// A start keeps about one CPU busy. More starts than CPUs all finish late, including the important ones. The upper
    /// limit spares the storage.
    /// </summary>
    internal int StartLimit(int hostCpus) =>
        SizesStartsByHost && hostCpus > 0 ? Math.Clamp(hostCpus, 2, 16) : StartsPerNode;
}

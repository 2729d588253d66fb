namespace AkkaHa.Core.Decisions.Following;

/// <summary>The datacenter's options for placement. One that is not set leaves AkkaHa's own setting in force.</summary>
internal sealed record HaScheduling
{
    /// <summary>Whether nodes are compared by their load, and not by their number of guests.</summary>
    public bool WeighsLoad { get; init; }

    /// <summary>Whether a stopped guest starts on the best node instead of its own.</summary>
    public bool RebalancesOnStart { get; init; }

    /// <summary>Whether running guests are migrated to even out the load. It needs <see cref="WeighsLoad"/>.</summary>
    public bool Balances { get; init; }

    /// <summary>The imbalance at which that begins, as a fraction.</summary>
    public double? BalanceThreshold { get; init; }

    /// <summary>How long the imbalance must last.</summary>
    public TimeSpan? BalanceDelay { get; init; }

    /// <summary>The limit of concurrent operations on one node.</summary>
    public int? MaxWorkers { get; init; }

    public PlacementSettings Over(PlacementSettings own) => own with
    {
        RanksByMemory = WeighsLoad,
        StartsPerNode = MaxWorkers ?? own.StartsPerNode,
        SizesStartsByHost = own.SizesStartsByHost && MaxWorkers is null,
        MigrationsPerNode = MaxWorkers ?? own.MigrationsPerNode,
        Balance = WeighsLoad && Balances ? Automatic(own.Balance) : own.Balance,
    };

    // Automatic mode begins at twice the tolerance. With none at all, noise would keep the guests moving.
    private BalanceSettings Automatic(BalanceSettings own) => own with
    {
        IsAutomatic = true,
        Tolerance = BalanceThreshold is { } threshold ? Math.Clamp(threshold / 2, 0.01, 0.5) : own.Tolerance,
        Delay = BalanceDelay ?? own.Delay,
    };
}

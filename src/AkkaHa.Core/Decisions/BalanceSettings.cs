namespace AkkaHa.Core.Decisions;

/// <summary>The settings of load balancing.</summary>
/// <param name="IsAutomatic">Whether the CRM rebalances by itself.</param>
/// <param name="Tolerance">The accepted difference in utilization between two nodes, as a fraction.</param>
/// <param name="Delay">How long twice that difference must last before automatic mode acts.</param>
/// <param name="Cooldown">How long automatic mode leaves a guest alone after a start or migration.</param>
internal sealed record BalanceSettings(bool IsAutomatic, double Tolerance, TimeSpan Delay, TimeSpan Cooldown)
{
    /// <summary>The defaults.</summary>
    public static BalanceSettings Default { get; } = new(false, 0.1, TimeSpan.FromMinutes(5), TimeSpan.FromHours(1));
}

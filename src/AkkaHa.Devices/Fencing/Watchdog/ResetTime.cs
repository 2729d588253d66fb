namespace AkkaHa.Devices.Fencing.Watchdog;

/// <summary>What a <see cref="ResetTime"/> rests on.</summary>
internal enum ResetBasis
{
    /// <summary>The worst that is known of the driver.</summary>
    Assumed,

    /// <summary>A drill on this host.</summary>
    Measured,

    /// <summary>A drill outlasted the assumed time, and the host was not reset.</summary>
    NoReset,
}

/// <summary>The last state of the counter that a feeder writes while a drill withholds the keepalives.</summary>
/// <param name="Lasted">How long the host had run since its last keepalive.</param>
/// <param name="LongestGap">The longest time between two flushed writes.</param>
/// <param name="HasSurvived">Whether the drill ended without a reset.</param>
/// <param name="Earlier">The result of earlier drills; zero if there is none.</param>
internal sealed record ResetCount(TimeSpan Lasted, TimeSpan LongestGap, bool HasSurvived, TimeSpan Earlier);

/// <summary>The longest time from a keepalive to the reset. The self-fence bound uses it for the timeout.</summary>
internal readonly record struct ResetTime(TimeSpan Value, ResetBasis Basis)
{
    private static readonly TimeSpan StallLimit = TimeSpan.FromMilliseconds(500);

    // A chipset rounds each of its two periods down to ticks of 0.6 s, and the first tick may come early.
    private static readonly TimeSpan Rounding = TimeSpan.FromSeconds(1.5);

    /// <param name="driver">The watchdog's driver.</param>
    /// <param name="timeout">The timeout that it reports.</param>
    /// <param name="count">The last count with this driver, timeout and firmware; null if there is none.</param>
    public static ResetTime Of(WatchdogDriver driver, TimeSpan timeout, ResetCount? count)
    {
        var assumed = new ResetTime(driver.WorstReset(timeout), ResetBasis.Assumed);
        if (count is null)
            return assumed;
        var hasOutlasted = count.Lasted > assumed.Value;
        if (count.HasSurvived && hasOutlasted)
            return new(count.Lasted, ResetBasis.NoReset);

        // A count is only a lower limit. One that ends at neither expiry was cut short, as by a power switch.
        bool EndsAt(TimeSpan expiry) => (count.Lasted - expiry).Duration() <= Rounding;
        var isSound = !count.HasSurvived && count.LongestGap <= StallLimit && (EndsAt(timeout) || EndsAt(2 * timeout));
        if (!isSound && !hasOutlasted)
            return count.Earlier > TimeSpan.Zero ? new(count.Earlier, ResetBasis.Measured) : assumed;
        var margin = count.LongestGap + driver.Tick;
        return new(new[] { timeout, count.Lasted + margin, count.Earlier }.Max(), ResetBasis.Measured);
    }
}

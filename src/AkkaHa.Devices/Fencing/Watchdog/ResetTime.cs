namespace AkkaHa.Devices.Fencing.Watchdog;

/// <summary>What a <see cref="ResetTime"/> rests on.</summary>
internal enum ResetBasis
{
    /// <summary>The worst that is known of the driver.</summary>
    Assumed,

    /// <summary>A drill on this host.</summary>
    Measured,

    /// <summary>A drill on this host, before the timeout was halved.</summary>
    Derived,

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

    private static readonly TimeSpan ChipsetTick = TimeSpan.FromMilliseconds(600);

    /// <summary>The timeout for a chip that counts twice. It is rounded up, so that no shorter stall resets.</summary>
    public static TimeSpan Half(TimeSpan timeout) => TimeSpan.FromSeconds(((int)timeout.TotalSeconds / 2) + 1);

    /// <summary>
    /// Whether a drill has seen the reset at the second expiry. With a driver that is not expected to count twice, that
    /// may be a fixed delay, which half the timeout would not halve.
    /// </summary>
    public bool CountsTwice(WatchdogDriver driver, TimeSpan timeout) =>
        Basis == ResetBasis.Measured && driver.Factor >= 2
        && (Value - (2 * timeout)).Duration() <= Rounding && Value > timeout + driver.Tick + Rounding;

    /// <summary>Whether a drill has seen the reset well before the second expiry.</summary>
    public bool CountsOnce(TimeSpan timeout) => Basis == ResetBasis.Measured && Value < (2 * timeout) - Rounding;

    /// <summary>What this measurement of a chip that counts twice means for <see cref="Half"/> its timeout.</summary>
    public ResetTime Halved(TimeSpan timeout) =>
        new((2 * Half(timeout)) + Longer(Value - (2 * timeout), ChipsetTick), ResetBasis.Derived);

    /// <param name="driver">The watchdog's driver.</param>
    /// <param name="timeout">The timeout that it reports.</param>
    /// <param name="count">The last count with this driver, timeout and firmware; null if there is none.</param>
    /// <param name="derived">What to expect without a count; null for the worst of the driver.</param>
    public static ResetTime Of(WatchdogDriver driver, TimeSpan timeout, ResetCount? count, ResetTime? derived = null)
    {
        var assumed = derived ?? new(driver.WorstReset(timeout), ResetBasis.Assumed);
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
        var seen = count.Lasted + count.LongestGap;
        var latest = seen + driver.Tick;
        // The margin allows for a reset that came early. Beyond the second expiry, a chipset errs by one tick at most.
        if (isSound && !EndsAt(timeout))
            latest = new[] { latest, Longer(seen, 2 * timeout) + ChipsetTick }.Min();
        return new(new[] { timeout, latest, count.Earlier }.Max(), ResetBasis.Measured);
    }

    private static TimeSpan Longer(TimeSpan one, TimeSpan other) => one > other ? one : other;
}

namespace AkkaHa.Core.Model;

/// <summary>
/// A boot's self-fence parameters. They are part of its admission, so a voter can compute from its log alone when the
/// boot must be dead. Changing them needs a new admission.
/// </summary>
/// <param name="NodeTtl">How long a lease of this boot lasts from the first send of its request.</param>
/// <param name="WatchdogTimeout">The timeout of its watchdog, as the driver reads it back; zero without one.</param>
/// <param name="IsArmed">Whether a feeder holds a watchdog for this boot. Only then is time a proof.</param>
internal sealed record LeaseTerms(TimeSpan NodeTtl, TimeSpan WatchdogTimeout, bool IsArmed)
{
    /// <summary>
    /// When its daemon announced a restart with guests running, on CLOCK_BOOTTIME; null otherwise. It identifies the
    /// restart: only the daemon admitted with exactly these terms gets the longer lease.
    /// </summary>
    public TimeSpan? RestartsAt { get; init; }

    /// <summary>
    /// Whether its daemon is restarting. The node is not declared lost before the restart lease ends.
    /// </summary>
    public bool IsRestarting => RestartsAt is not null;

    /// <summary>The terms of a boot that reported none: it has no usable lease, and time proves nothing.</summary>
    public static LeaseTerms None { get; } = new(TimeSpan.Zero, TimeSpan.Zero, IsArmed: false);

    /// <summary>These terms, with the longest time for which guests may run after a grant.</summary>
    public LeaseTerms With(FreezeTerms? freeze) => this with { NodeTtl = NodeTtl + (freeze?.Overrun ?? TimeSpan.Zero) };

    /// <summary>The terms as a phrase.</summary>
    public string Describe() => IsArmed
        ? FormattableString.Invariant(
            $"leases of {NodeTtl.TotalSeconds:0.#} s, a watchdog of {WatchdogTimeout.TotalSeconds:0.#} s")
        : FormattableString.Invariant($"leases of {NodeTtl.TotalSeconds:0.#} s, no watchdog");
}

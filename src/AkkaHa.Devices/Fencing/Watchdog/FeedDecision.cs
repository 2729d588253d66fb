namespace AkkaHa.Devices.Fencing.Watchdog;

/// <summary>
/// Whether to feed the watchdog now, and why: <c>lease</c>, <c>held</c>, <c>no-guests</c> or <c>lease-ended</c>.
/// </summary>
internal readonly record struct FeedDecision(bool IsFed, string Reason)
{
    /// <summary>The boot is lease-free and has no daemon, so no proof relies on the watchdog.</summary>
    public static FeedDecision Released { get; } = new(IsFed: true, "released");

    /// <summary>Whether this decision to feed still stands later, when no new one can be made.</summary>
    public bool StillFeeds(bool hasLease) => IsFed && (hasLease || Reason != "lease");

    /// <summary>
    /// The watchdog is fed while the lease is valid, or while no guest can act: an outage need not reset a node that
    /// holds its guests or has killed them.
    /// </summary>
    /// <param name="nowNanos">CLOCK_BOOTTIME now.</param>
    /// <param name="deadlineNanos">The last lease expiry that the feeder received.</param>
    /// <param name="noGuests">Called only after the lease has expired.</param>
    /// <param name="isHeld">Whether a hold was just verified.</param>
    public static FeedDecision Of(long nowNanos, long deadlineNanos, Func<bool> noGuests, bool isHeld = false) =>
        nowNanos < deadlineNanos ? new FeedDecision(true, "lease")
        : isHeld ? new FeedDecision(true, "held")
        : noGuests() ? new FeedDecision(true, "no-guests")
        : new FeedDecision(false, "lease-ended");
}

namespace AkkaHa.Node.Remoting;

/// <summary>
/// Tracks a peer that answers probes but whose heartbeats do not arrive. A stream blocked by packet loss recovers by
/// itself. If messages flow both ways and still reach no actor, only reconnecting helps.
/// </summary>
/// <param name="Since">When the stall began.</param>
/// <param name="FlowingSince">Since when messages have flowed both ways; null while they do not.</param>
/// <param name="CheckedAt">The time of the last check.</param>
internal readonly record struct StalledConnections(TimeSpan Since, TimeSpan? FlowingSince, TimeSpan CheckedAt)
{
    /// <summary>The limit while messages flow. Heartbeats have been missing for about 3 s at the first check.</summary>
    public static readonly TimeSpan FlowingLimit = TimeSpan.FromSeconds(1);

    /// <summary>The limit while the streams are blocked.</summary>
    public static readonly TimeSpan BlockedLimit = TimeSpan.FromSeconds(5);

    // Checks come several times a second during a stall, so a longer pause begins a new one.
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(1);

    // On a slow link TCP widens its window by one segment in each round trip.
    private const int RoundTripsToCatchUp = 16;

    // It leaves time for one reconnect before the peer counts as unreachable.
    private static readonly TimeSpan CatchUpLimit = TimeSpan.FromSeconds(20);

    public bool NeedReconnect => CheckedAt - Since >= BlockedLimit || CheckedAt - FlowingSince >= FlowingLimit;

    /// <summary>
    /// Whether the heartbeats may only be late on a link with this round trip. A new connection would then lose the
    /// queued messages, and be dropped in turn before its first heartbeat has arrived.
    /// </summary>
    public bool MayCatchUp(TimeSpan delay) =>
        CheckedAt - Since < RoundTripsToCatchUp * delay && CheckedAt - Since < CatchUpLimit;

    /// <summary>The state after another check, at the monotonic time <paramref name="now"/>.</summary>
    public static StalledConnections Next(StalledConnections? before, bool areFlowing, TimeSpan now)
    {
        var last = before is { } b && now - b.CheckedAt <= LongestPause ? b : new StalledConnections(now, null, now);
        return new StalledConnections(last.Since, areFlowing ? last.FlowingSince ?? now : null, now);
    }
}

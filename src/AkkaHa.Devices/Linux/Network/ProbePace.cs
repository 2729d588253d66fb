namespace AkkaHa.Devices.Linux.Network;

/// <summary>
/// Chooses the probe interval: long while all nodes answer, and short for a while after any missed answer. An idle node
/// is thus rarely woken, and a silent one is detected as quickly as with a constant short interval.
/// </summary>
/// <param name="shortInterval">The interval while an answer is missing.</param>
/// <param name="silentAfter">A node is unreachable after this long without an answer.</param>
internal sealed class ProbePace(TimeSpan shortInterval, TimeSpan silentAfter)
{
    // Packet loss comes in bursts: one lost packet makes others likely.
    private static readonly TimeSpan BurstDuration = TimeSpan.FromSeconds(10);

    // Even after two missed answers, this leaves time for several probes before a node counts as unreachable.
    // A power cut goes unnoticed for up to this long, so it is also at most three short intervals.
    private readonly TimeSpan _longInterval =
        TimeSpan.FromTicks(Math.Clamp(silentAfter.Ticks / 3, shortInterval.Ticks, shortInterval.Ticks * 3));
    private TimeSpan _shortIntervalUntil;

    /// <summary>After this long without an answer, several consecutive probes have failed.</summary>
    public TimeSpan MissingAfter => _longInterval + (shortInterval * 3);

    /// <summary>How long to wait before the next probe.</summary>
    /// <param name="now">The monotonic time.</param>
    /// <param name="answers">When each node answered last; null for one that never did.</param>
    public TimeSpan Next(TimeSpan now, IEnumerable<TimeSpan?> answers)
    {
        if (answers.Any(at => at is null || now - at > _longInterval + shortInterval))
            _shortIntervalUntil = now + BurstDuration;
        return now < _shortIntervalUntil ? shortInterval : _longInterval;
    }
}

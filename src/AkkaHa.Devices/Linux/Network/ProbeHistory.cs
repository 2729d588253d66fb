namespace AkkaHa.Devices.Linux.Network;

/// <summary>
/// Judges a link to one node by its numbered probes: whether it loses frames, or delays them as a full queue does. A
/// busy or stalled host looks like neither, because it answers every probe in the end, and some of them at once.
/// </summary>
/// <remarks>Not thread-safe. Times are monotonic.</remarks>
internal sealed class ProbeHistory
{
    /// <summary>A link is slow once every round trip takes longer.</summary>
    public static readonly TimeSpan SlowRoundTrip = TimeSpan.FromMilliseconds(300);

    // Of the last 128 answers. The two limits differ, so that a link near one of them does not flap.
    private const int LossyFromGaps = 8;
    private const int SoundUpToGaps = 2;

    // The bits of the last 16.
    private const ushort RecentAnswers = ushort.MaxValue;

    private const int MaxOpenProbes = 300;

    // How long all answers must contradict the verdict on the delay before it changes.
    private static readonly TimeSpan DelayWindow = TimeSpan.FromSeconds(3);

    // Answers on either side of a longer pause are no series: a stalled host sends its late ones all at once.
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(2);

    private readonly Queue<(ulong Number, TimeSpan SentAt)> _open = [];
    private ulong _sent;
    private TimeSpan _answeredAt;
    private TimeSpan _lateRoundTrip;
    private TimeSpan? _contradictedSince;

    // One bit for each answer, set if the probe before it was lost. With random loss their share is the loss rate,
    // whereas an outage of any length sets only one.
    private UInt128 _gaps;

    public bool IsLossy { get; private set; }

    public bool IsSlow { get; private set; }

    /// <summary>The round trip while the link is slow; otherwise zero.</summary>
    public TimeSpan Delay => IsSlow ? _lateRoundTrip : TimeSpan.Zero;

    /// <summary>Since when the link has been lossy or slow; null if it is neither.</summary>
    public TimeSpan? DegradedSince { get; private set; }

    /// <summary>Whether the link is degraded or has just lost a probe, so that more probes are of use.</summary>
    public bool IsInDoubt => DegradedSince is not null || (_gaps & RecentAnswers) != 0;

    /// <summary>Records a probe, and returns its number.</summary>
    public ulong Ask(TimeSpan now)
    {
        if (_open.Count == MaxOpenProbes)
            _open.Dequeue();
        _open.Enqueue((_sent, now));
        return _sent++;
    }

    /// <summary>Records an answer. Returns false if no probe had that number.</summary>
    public bool OnAnswer(ulong number, TimeSpan now)
    {
        if (number >= _sent)
            return false;
        var isDuplicateOrOvertaken = _open.Count == 0 || number < _open.Peek().Number;
        if (isDuplicateOrOvertaken)
            return true;
        JudgeLoss(followsGap: number != _open.Peek().Number);
        while (_open.Peek().Number != number)
            _open.Dequeue();
        JudgeDelay(now - _open.Dequeue().SentAt, now);
        DegradedSince = IsLossy || IsSlow ? DegradedSince ?? now : null;
        _answeredAt = now;
        return true;
    }

    private void JudgeLoss(bool followsGap)
    {
        _gaps = (_gaps << 1) | (followsGap ? UInt128.One : UInt128.Zero);
        var gaps = (int)UInt128.PopCount(_gaps);
        IsLossy = IsLossy ? gaps > SoundUpToGaps : gaps >= LossyFromGaps;
    }

    private void JudgeDelay(TimeSpan roundTrip, TimeSpan now)
    {
        var isLate = roundTrip > SlowRoundTrip;
        if (isLate)
            _lateRoundTrip = roundTrip;
        if (isLate == IsSlow || now - _answeredAt > LongestPause)
        {
            _contradictedSince = null;
            return;
        }

        _contradictedSince ??= now;
        if (now - _contradictedSince < DelayWindow)
            return;
        IsSlow = isLate;
        _contradictedSince = null;
    }
}

namespace AkkaHa.Cluster.Downing.SharedLeases;

/// <summary>One acquisition of a lease, with its expiry and loss callback. Guarded by the lease's lock.</summary>
internal sealed class Hold(long token, Action<Exception?>? whenLost)
{
    private readonly List<ITimer> _timers = [];

    public long Token => token;

    public Action<Exception?>? WhenLost => whenLost;

    /// <summary>The timestamp at which it expires unless renewed.</summary>
    public long Until { get; set; }

    public Exception? LastFailure { get; set; }

    /// <summary>Only one renewal runs at a time.</summary>
    public bool IsRenewing { get; set; }

    public void Keep(ITimer timer) => _timers.Add(timer);

    public void StopTimers()
    {
        foreach (var timer in _timers) timer.Dispose();
    }
}

using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Fencing.SelfFence;

/// <summary>
/// Adds the <see cref="FreezeTerms.Overrun"/> to each deadline of the guests. Voters shorten the self-fence bound as
/// soon as terms with less overrun are committed, so those must wait until the feeder has a deadline that obeys them.
/// </summary>
/// <param name="allowed">The overrun that the node's terms allow now.</param>
internal sealed class LeaseOverrun(Func<TimeSpan> allowed)
{
    private readonly Lock _lock = new();

    // Until the first deadline, the feeder has that of an earlier daemon.
    private TimeSpan _inForce = TimeSpan.MaxValue;
    private TimeSpan _until;

    /// <summary>The end of the last deadline's overrun on CLOCK_BOOTTIME; zero if it has none.</summary>
    public TimeSpan Until
    {
        get
        {
            lock (_lock)
                return _until;
        }
    }

    /// <summary>Whether the feeder can have no deadline with more overrun.</summary>
    public bool IsAtMost(TimeSpan overrun)
    {
        lock (_lock)
            return _inForce <= overrun;
    }

    /// <summary>Replaces the deadline. Calls must not overlap.</summary>
    /// <param name="feeder">Null on a host without a watchdog.</param>
    /// <param name="until">The end of the lease or its extension.</param>
    /// <returns>False if the feeder does not answer or refuses.</returns>
    public async Task<bool> SendAsync(IDeadlineFeeder? feeder, TimeSpan until)
    {
        TimeSpan overrun;
        lock (_lock)
        {
            overrun = allowed();
            _inForce = overrun > _inForce ? overrun : _inForce;
        }

        var deadline = until + overrun;
        var nanos = deadline.Ticks * TimeSpan.NanosecondsPerTick;
        if (feeder is not null && !await feeder.SendDeadlineAsync(nanos).ConfigureAwait(false))
            return false;
        lock (_lock)
        {
            _inForce = overrun;
            _until = overrun > TimeSpan.Zero ? deadline : TimeSpan.Zero;
        }

        return true;
    }
}

using AkkaHa.Core.Leases;

namespace AkkaHa.Devices.Fencing.SelfFence;

/// <summary>While the cluster is disarmed, guests run without a lease from the voters.</summary>
internal sealed partial class LeaseGuard
{
    private static readonly TimeSpan ResumeTimeout = TimeSpan.FromSeconds(10);

    private readonly Lock _fileLock = new();
    private long? _leaseFree;
    private long _armedAt = -1;
    private bool _staysLeaseFree;

    /// <inheritdoc />
    public long? LeaseFreeSince
    {
        get
        {
            lock (_state)
                return _leaseFree;
        }
    }

    /// <inheritdoc />
    public long ArmedAt
    {
        get
        {
            lock (_state)
                return _armedAt;
        }
    }

    /// <inheritdoc />
    public Task<string?> GoLeaseFreeAsync(long disarming)
    {
        lock (_state)
        {
            if (_retired)
                return Task.FromResult<string?>($"{Boot.Node} has released its lease because its daemon is stopping.");
            if (_otherClusterRefusal is { } why)
                return Task.FromResult<string?>(why);
            if (Freeze?.Hold is { IsInPlace: true })
                return Task.FromResult<string?>($"{Boot.Node} holds its guests until the voters grant it a lease.");
            if (disarming < _armedAt)
                return Task.FromResult<string?>($"{Boot.Node} ignores that disarm command: it has been armed since.");
            if (_leaseFree is not { } known || known < disarming)
                _leaseFree = disarming;
        }

        return SelfGrantAsync();
    }

    /// <inheritdoc />
    public async Task<string?> ArmAsync(long index)
    {
        TimeSpan until;
        lock (_state)
        {
            if (_leaseFree > index || _staysLeaseFree)
                return $"{Boot.Node} has been disarmed since.";
            _leaseFree = null;
            until = _until;
        }

        try
        {
            // A later daemon must not find the disarm command, so arming is confirmed only after both files are
            // written.
            Task written;
            lock (_fileLock)
                written = _file.WriteAllAsync(Boot.Id, until, grantor: _grantor);
            await written.ConfigureAwait(false);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or TimeoutException)
        {
            return $"{Boot.Node}: cannot record that its lease applies again ({e.Message}); "
                + "it does not confirm this until the write succeeds.";
        }

        lock (_state)
        {
            _armedAt = Math.Max(_armedAt, index);
            _timer.Change(TimeSpan.Zero, Timeout.InfiniteTimeSpan);
        }

        return null;
    }

    /// <summary>Refuses to be armed for the rest of this process. Only then may the watchdog be released.</summary>
    /// <returns>False if the lease applies.</returns>
    internal bool StayLeaseFree()
    {
        lock (_state)
            return _staysLeaseFree = _leaseFree is not null;
    }

    /// <summary>
    /// Has the feeder resume the guests that it has held while this lease-free daemon stalled. Once the watchdog is
    /// released, nothing would.
    /// </summary>
    /// <returns>False if they are still held.</returns>
    internal async Task<bool> EndHoldAsync()
    {
        var deadline = _bootTime() + ResumeTimeout;
        while (Freeze?.Feeder is { Hold.Phase: not HoldPhase.Over } feeder && _bootTime() < deadline)
        {
            await feeder.ReportAsync(Until).ConfigureAwait(false);
            await Task.Delay(FrozenSleep, _time).ConfigureAwait(false);
        }

        return Freeze?.Hold is not { IsInPlace: true };
    }

    // No longer than a normal lease, so that the bound that voters count from this node's reply covers the last one.
    private async Task<string?> SelfGrantAsync()
    {
        TimeSpan until;
        lock (_state)
        {
            if (_leaseFree is null)
                return null;
            until = _bootTime() + _ttl;
        }

        string? problem;
        try
        {
            problem = await HoldAsync(until).ConfigureAwait(false);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            problem = $"{Boot.Node}: {e.Message}";
        }

        if (problem is not null)
            Retry();
        return problem;
    }

    // Retries after the feeder or the disk has failed. If they keep failing, the lease expires like any other.
    private void Retry()
    {
        lock (_state)
        {
            var left = _until - _bootTime();
            if (left > TimeSpan.Zero || _enforced)
            {
                _timer.Change(_enforced ? LongestSleep : SleepFor(left), Timeout.InfiniteTimeSpan);
                return;
            }

            _ = Enforce();
        }
    }

    private void Write(TimeSpan until)
    {
        lock (_fileLock)
            _file.Write(Boot.Id, until, LeaseFreeSince, _grantor);
    }
}

using Akka.Coordination;
using AkkaHa.Devices.Storage.SharedLeases;

namespace AkkaHa.Cluster.Downing.SharedLeases;

/// <summary>
/// A lease kept in a store: acquired by compare-and-set, renewed every heartbeat interval, and dropped on expiry even
/// if the store hangs. Its duration is measured on the monotonic clock from the start of the request, so it always
/// expires here before it expires for others.
/// </summary>
internal abstract class StoredLease : Lease
{
    // Clock drift is far below 5 %. The rest of the margin covers the delay between waking up and acting.
    private const double ValidityFraction = 0.95;

    private readonly Lock _lock = new();
    private readonly ILeaseStore _store;
    private readonly LeaseRuntime _runtime;
    private readonly BlockingQueue _queue;
    private readonly TimeSpan _validity;
    private Hold? _hold;
    private bool _isStopped;

    protected StoredLease(LeaseSettings settings, ILeaseStore store, LeaseRuntime runtime)
        : base(settings)
    {
        _store = store;
        _runtime = runtime;
        _queue = new BlockingQueue(runtime);
        _validity = settings.TimeoutSettings.HeartbeatTimeout * ValidityFraction;
        // If this read fails, the first acquisition repeats it and reports the error.
        _queue.Add(() => Attempt(store.Observe));
    }

    private TimeProvider Time => _runtime.Time;

    private TimeoutSettings Timeouts => Settings.TimeoutSettings;

    /// <inheritdoc/>
    public override bool CheckLease()
    {
        lock (_lock) return _hold is { } hold && Time.GetTimestamp() < hold.Until;
    }

    /// <inheritdoc/>
    public override Task<bool> Acquire() => Acquire(null);

    /// <inheritdoc/>
    public override Task<bool> Acquire(Action<Exception?>? leaseLostCallback)
    {
        var answer = new LeaseAnswer(this, "acquired");
        answer.Run(() =>
        {
            var hold = new Hold(_runtime.NewToken(), leaseLostCallback) { Until = ExpiryFrom(Time.GetTimestamp()) };
            var isAcquired = _store.TryAcquire(Settings.OwnerName, hold.Token, Timeouts.HeartbeatTimeout);
            if (isAcquired && answer.TryComplete(true, () => Begin(hold)))
                return;
            // The store no longer records the previous acquisition.
            Lose(
                CurrentHold(),
                isAcquired
                    ? new LeaseTimeoutException(
                        $"The lease '{Settings.LeaseName}' was reacquired too late and is being released.")
                    : null);
            if (isAcquired)
                ReleaseAbandoned(hold);
            else
                answer.TryComplete(false);
        });
        return answer.Task;
    }

    /// <inheritdoc/>
    public override Task<bool> Release()
    {
        Hold? hold;
        lock (_lock)
        {
            hold = _hold;
            _hold = null;
            hold?.StopTimers();
        }

        // Queued even if nothing is held: an acquisition in flight must be released before this call completes.
        var answer = new LeaseAnswer(this, "released");
        answer.Run(() =>
        {
            var late = TakeHold();
            if (hold is not null)
                _store.Release(Settings.OwnerName, hold.Token);
            if (late is not null)
                _store.Release(Settings.OwnerName, late.Token);
            answer.TryComplete(true);
        });
        return answer.Task;
    }

    /// <summary>Stops renewing, and lets the lease expire.</summary>
    public void Stop()
    {
        lock (_lock) _isStopped = true;
        TakeHold();
    }

    private long ExpiryFrom(long from) => from + (long)(_validity.TotalSeconds * Time.TimestampFrequency);

    private Hold? CurrentHold()
    {
        lock (_lock) return _hold;
    }

    private Hold? TakeHold()
    {
        lock (_lock)
        {
            var hold = _hold;
            _hold = null;
            hold?.StopTimers();
            return hold;
        }
    }

    /// <summary>Marks the lease as held. Call it under the lock.</summary>
    private void Begin(Hold hold)
    {
        _hold?.StopTimers();
        if (_isStopped)
        {
            _hold = null;
            return;
        }

        _hold = hold;
        hold.Keep(Time.CreateTimer(_ => Renew(hold), null, Timeouts.HeartbeatInterval, Timeouts.HeartbeatInterval));
        ScheduleExpiry(hold);
    }

    /// <summary>Expiry has its own timer, because the store may hang.</summary>
    private void ScheduleExpiry(Hold hold)
    {
        var left = Time.GetElapsedTime(Time.GetTimestamp(), hold.Until);
        hold.Keep(Time.CreateTimer(
            _ => CheckExpiry(hold), null, left > TimeSpan.Zero ? left : TimeSpan.Zero, Timeout.InfiniteTimeSpan));
    }

    private void CheckExpiry(Hold hold)
    {
        lock (_lock)
        {
            if (_hold != hold)
                return;
            if (Time.GetTimestamp() < hold.Until)
            {
                ScheduleExpiry(hold);
                return;
            }
        }

        Lose(hold, new LeaseTimeoutException(
            $"The lease '{Settings.LeaseName}' of {Settings.OwnerName} could not be renewed for {_validity} and has "
            + $"expired{(hold.LastFailure is { } failure ? $": {failure.Message}" : ".")}"));
    }

    private void Renew(Hold hold)
    {
        lock (_lock)
        {
            if (_hold != hold || hold.IsRenewing)
                return;
            hold.IsRenewing = true;
        }

        _queue.Add(() =>
        {
            var until = ExpiryFrom(Time.GetTimestamp());
            var isRenewed = false;
            var failure = Attempt(() => isRenewed = _store.TryRenew(Settings.OwnerName, hold.Token, Timeouts.HeartbeatTimeout));
            lock (_lock)
            {
                hold.IsRenewing = false;
                hold.LastFailure = failure;
                if (_hold == hold && isRenewed) hold.Until = until;
            }

            if (failure is not null)
                return;
            if (!isRenewed)
                Lose(hold, null);
            else if (CurrentHold() != hold)
                ReleaseAbandoned(hold);
        });
    }

    /// <summary>
    /// Releases a lease that was acquired or renewed after it was abandoned here. Nothing relies on it.
    /// </summary>
    private void ReleaseAbandoned(Hold hold) => Attempt(() => _store.Release(Settings.OwnerName, hold.Token));

    private void Lose(Hold? hold, Exception? reason)
    {
        lock (_lock)
        {
            if (hold is null || _hold != hold)
                return;
            _hold = null;
            hold.StopTimers();
        }

        if (hold.WhenLost is { } onLost) _runtime.Run(() => onLost(reason));
    }

    private static Exception? Attempt(Action operation)
    {
        try
        {
            operation();
            return null;
        }
        catch (Exception failure)
        {
            return failure;
        }
    }

    /// <summary>The result of one operation. A result that arrives after the timeout is discarded.</summary>
    private sealed class LeaseAnswer(StoredLease lease, string what)
    {
        private readonly TaskCompletionSource<bool> _answer =
            new(TaskCreationOptions.RunContinuationsAsynchronously);

        private bool _isCompleted;
        private ITimer? _timeout;

        public Task<bool> Task => _answer.Task;

        public void Run(Action operation)
        {
            var cancel = lease._queue.Add(() =>
            {
                if (Attempt(operation) is { } failure)
                    Fail(Describe(failure));
            });
            var limit = lease.Timeouts.OperationTimeout;
            var timeout = lease.Time.CreateTimer(
                _ =>
                {
                    cancel();
                    Fail(new LeaseTimeoutException(
                        $"The lease '{lease.Settings.LeaseName}' could not be {what} by {lease.Settings.OwnerName} within {limit}."));
                },
                null,
                limit,
                Timeout.InfiniteTimeSpan);
            lock (lease._lock)
            {
                _timeout = timeout;
                if (_isCompleted)
                    timeout.Dispose();
            }
        }

        /// <summary>
        /// Sets the result unless it is too late. <paramref name="first"/> runs under the lock, before the result is
        /// visible.
        /// </summary>
        public bool TryComplete(bool value, Action? first = null)
        {
            lock (lease._lock)
            {
                if (_isCompleted)
                    return false;
                _isCompleted = true;
                _timeout?.Dispose();
                first?.Invoke();
            }

            _answer.TrySetResult(value);
            return true;
        }

        private void Fail(Exception failure)
        {
            lock (lease._lock)
            {
                if (_isCompleted)
                    return;
                _isCompleted = true;
                _timeout?.Dispose();
            }

            _answer.TrySetException(failure);
        }

        private Exception Describe(Exception failure) => failure as LeaseException
            ?? new LeaseException(
                $"The lease '{lease.Settings.LeaseName}' could not be {what} by {lease.Settings.OwnerName}: {failure.Message}",
                failure);
    }
}

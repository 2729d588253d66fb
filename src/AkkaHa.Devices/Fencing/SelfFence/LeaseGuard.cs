using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing.Hold;

namespace AkkaHa.Devices.Fencing.SelfFence;

/// <inheritdoc cref="ILeaseGuard" />
internal sealed partial class LeaseGuard : ILeaseGuard, IDisposable
{
    private static readonly TimeSpan KillTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan LongestSleep = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan FrozenSleep = TimeSpan.FromMilliseconds(200);

    private readonly Lock _state = new();

    // Serializes changes of the expiry. Otherwise a longer lease in progress could undo a shortening.
    private readonly SemaphoreSlim _expiryLock = new(1, 1);
    private readonly IGuestGate _vmHost;
    private readonly UnheldGuests? _unheld;
    private readonly LeaseOverrun _overrun;
    private readonly ILeaseFile _file;
    private readonly IDeadlineFeeder? _feeder;
    private readonly Func<TimeSpan> _bootTime;
    private readonly Action<string> _report;
    private readonly ITimer _timer;
    private readonly TimeSpan _ttl;
    private readonly SortedSet<string> _killedBeforeFirstLease = new(StringComparer.Ordinal);

    // The expiry of a lease that had already expired when this daemon started; null if it inherited a valid one.
    private readonly TimeSpan? _expiredAtStart;
    private LeaseTerms _terms;
    private TimeSpan _until;
    private readonly TimeProvider _time;
    private readonly CancellationTokenSource _disposed = new();
    private bool _enforced;
    private int _expiryCount;
    private bool _retired;

    /// <summary>
    /// Inherits the lease of an earlier daemon of this boot, if there is one, and starts to enforce it.
    /// </summary>
    /// <param name="boot">The boot.</param>
    /// <param name="terms">The node's self-fence terms.</param>
    /// <param name="vmHost">The owner of the guests.</param>
    /// <param name="file">Stores the lease expiry.</param>
    /// <param name="feeder">The feeder of the watchdog; null without one.</param>
    /// <param name="bootTime">CLOCK_BOOTTIME.</param>
    /// <param name="time">Timers.</param>
    /// <param name="tell">Receives messages for the operator.</param>
    /// <param name="freeze">Decides whether guests outlive the lease; null if they never do.</param>
    public LeaseGuard(
        Boot boot, LeaseTerms terms, IGuestGate vmHost, ILeaseFile file, IDeadlineFeeder? feeder,
        Func<TimeSpan> bootTime, TimeProvider time, Action<string> tell, FreezeKeeper? freeze = null)
    {
        Boot = boot;
        Freeze = freeze;
        _terms = terms;
        _ttl = terms.NodeTtl;
        _vmHost = vmHost;
        _unheld = freeze is null ? null : new UnheldGuests(freeze, vmHost);
        _overrun = freeze?.Overrun ?? new LeaseOverrun(() => TimeSpan.Zero);
        _file = file;
        _feeder = feeder;
        _bootTime = bootTime;
        _report = tell;
        _time = time;
        (_until, _leaseFree, _grantor) = file.Read(boot.Id);
        // However long the daemon was stopped, one late answer of the feeder must not cost the guests.
        if (_leaseFree is not null && _until < bootTime() + _ttl)
            _until = bootTime() + _ttl;
        // Only a grant shows which cluster this daemon is in.
        _otherClusterRefusal = _grantor is not null && _leaseFree is null
            ? $"{Boot.Node} can be disarmed only after its first lease from the voters."
            : null;
        _expiredAtStart = _until <= bootTime() ? _until : null;
        // The callback uses the field, so the timer must not fire before it is assigned.
        _timer = time.CreateTimer(_ => CheckExpiry(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        _timer.Change(TimeSpan.Zero, Timeout.InfiniteTimeSpan);
    }

    /// <inheritdoc />
    public Boot Boot { get; }

    /// <inheritdoc />
    public FreezeKeeper? Freeze { get; }

    /// <inheritdoc />
    public LeaseTerms Terms
    {
        get
        {
            lock (_state)
                return _terms;
        }
    }

    /// <inheritdoc />
    public TimeSpan Until
    {
        get
        {
            lock (_state)
                return _until;
        }
    }

    /// <summary>Applies a self-granted lease, as this node does while the cluster is disarmed.</summary>
    /// <param name="until">Its expiry on CLOCK_BOOTTIME.</param>
    /// <returns>Null if the gate is now open; otherwise the reason, as a sentence.</returns>
    public async Task<string?> HoldAsync(TimeSpan until)
    {
        await _expiryLock.WaitAsync().ConfigureAwait(false);
        try
        {
            return await ApplyLeaseAsync(until).ConfigureAwait(false);
        }
        finally
        {
            _expiryLock.Release();
        }
    }

    /// <inheritdoc />
    public async Task ExtendAsync(TimeSpan until)
    {
        if (_feeder is null && Freeze is not { State.Overrun.Ticks: > 0 })
            return;
        using (var timeout = new CancellationTokenSource(FrozenSleep, _time))
        {
            var turn = _expiryLock.WaitAsync(timeout.Token);
            await turn.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            // If another deadline is being sent, the next heartbeat follows soon enough.
            if (!turn.IsCompletedSuccessfully)
                return;
        }

        try
        {
            await _overrun.SendAsync(_feeder, until > Until ? until : Until).ConfigureAwait(false);
        }
        finally
        {
            _expiryLock.Release();
        }
    }

    /// <inheritdoc />
    public async Task<string?> TakeOverAsync()
    {
        await _expiryLock.WaitAsync().ConfigureAwait(false);
        try
        {
            return await ShortenToTermsAsync().ConfigureAwait(false);
        }
        finally
        {
            _expiryLock.Release();
        }
    }

    private async Task<string?> ApplyLeaseAsync(TimeSpan until)
    {
        lock (_state)
        {
            if (_retired)
                return $"{Boot.Node} has released its lease because its daemon is stopping.";
            if (until < _until)
                until = _until;
        }

        // The watchdog comes first. A gate that stays open past the feeder's deadline would get the node reset, while a
        // gate that opens late costs only a moment.
        if (!await _overrun.SendAsync(_feeder, until).ConfigureAwait(false))
            return $"{Boot.Node}: the watchdog feeder did not accept the deadline; "
                + "the lease is not used until it does.";
        try
        {
            Write(until);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return $"{Boot.Node}: cannot record the lease expiry ({e.Message}); "
                + "the lease is not used until the write succeeds.";
        }

        lock (_state)
        {
            if (_retired)
                return $"{Boot.Node} has released its lease because its daemon is stopping.";
            if (until > _until)
                _until = until;
            // If guests are being killed, that finishes first. The gate reopens afterwards.
            var isOpen = _vmHost.OpenGate(_until);
            if (isOpen)
                _enforced = false;
            _timer.Change(SleepFor(_until - _bootTime()), Timeout.InfiniteTimeSpan);
            return isOpen
                ? null
                : $"{Boot.Node}: its start gate stays closed; the lease has expired, "
                    + "or earlier guests have not stopped yet.";
        }
    }

    private async Task<string?> ShortenToTermsAsync()
    {
        var until = _bootTime() + _ttl;
        if (Until <= until)
            return null;
        // Update the feeder and the file first, so that after a crash neither holds a longer lease than this process.
        if (await PersistShorterLeaseAsync(until).ConfigureAwait(false) is { } problem)
            return $"{Boot.Node}: the previous daemon's longer lease cannot be shortened ({problem}).";
        lock (_state)
        {
            _until = until;
            _timer.Change(TimeSpan.Zero, Timeout.InfiniteTimeSpan);
        }

        return null;
    }

    /// <inheritdoc />
    public async Task<string?> PrepareRestartAsync(TimeSpan ttl)
    {
        // Raise the feeder's limit, which otherwise keeps a late deadline of this daemon from extending the next
        // daemon's short leases.
        var limit = ttl + _ttl + (Freeze?.LongestOverrun ?? TimeSpan.Zero);
        if (_feeder is not null && !await _feeder.AllowAsync(limit).ConfigureAwait(false))
            return $"{Boot.Node}: the watchdog feeder did not accept a longer lease.";
        lock (_state)
            _terms = _terms with { NodeTtl = ttl, RestartsAt = _bootTime() };
        return null;
    }

    /// <inheritdoc />
    public async Task<bool> RetireAsync()
    {
        if ((await _vmHost.ListAsync().ConfigureAwait(false)).Count > 0)
            return false;
        lock (_state)
            _retired = true;
        Freeze?.Notices.IsRetired = true;
        var closed = await _vmHost.CloseGateAsync("the daemon is being stopped", KillTimeout).ConfigureAwait(false);
        return closed.AllDead;
    }

    /// <inheritdoc />
    public IReadOnlyList<string> TakeKilledBeforeFirstLease()
    {
        lock (_state)
        {
            while (Freeze?.Notices.KilledAtStart.TryDequeue(out var copy) == true)
                _killedBeforeFirstLease.Add(copy);
            List<string> killed = [.. _killedBeforeFirstLease];
            _killedBeforeFirstLease.Clear();
            return killed;
        }
    }

    /// <inheritdoc />
    public async Task DisarmAsync()
    {
        if (_feeder is not null && await _feeder.DisarmAsync().ConfigureAwait(false) is { } problem)
            _report(
                $"{Boot.Node}: the watchdog could not be disarmed: {problem}. "
                + "It is still fed as long as no guest runs here.");
    }

    /// <summary>Called when the process exits. The guests and the watchdog keep running.</summary>
    public void Dispose()
    {
        if (_disposed.IsCancellationRequested)
            return;
        _disposed.Cancel();
        _timer.Dispose();
        _expiryLock.Dispose();
        _disposed.Dispose();
    }

    private async Task<string?> PersistShorterLeaseAsync(TimeSpan until)
    {
        if (!await _overrun.SendAsync(_feeder, until).ConfigureAwait(false))
            return "the watchdog feeder did not accept the new deadline";
        try
        {
            Task written;
            lock (_fileLock)
                written = _file.WriteAllAsync(Boot.Id, until, LeaseFreeSince, _grantor);
            await written.ConfigureAwait(false);
            return null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or TimeoutException)
        {
            return e.Message;
        }
    }

    private void CheckExpiry()
    {
        lock (_state)
        {
            if (_leaseFree is not null && !_retired)
            {
                _ = SelfGrantAsync();
                return;
            }

            var left = _until - _bootTime();
            if (left > TimeSpan.Zero || _enforced)
            {
                if (!_enforced)
                    _timer.Change(SleepFor(left), Timeout.InfiniteTimeSpan);
                return;
            }

            if (_retired || Freeze is not { SparesGuests: true })
            {
                _ = Enforce();
                return;
            }

            _ = _unheld!.KillAsync();
            _timer.Change(FrozenSleep, Timeout.InfiniteTimeSpan);
        }
    }

    // Runs from the expiry until the next lease. The other nodes treat this one as empty, so a guest that is started
    // here manually may start elsewhere at any moment.
    // It must begin under the lock. Otherwise a new lease could open the gate just before it is closed, and guests
    // started under that lease would be killed.
    private async Task Enforce()
    {
        _enforced = true;
        var expiry = ++_expiryCount;
        await KillAllAsync(CloseAsync("the lease of this node has expired")).ConfigureAwait(false);
        while (!_disposed.IsCancellationRequested && IsWithoutLeaseSince(expiry))
        {
            await Task.Delay(LongestSleep, _time, _disposed.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (await IsAnyGuestAliveAsync().ConfigureAwait(false) && CloseAgain(expiry) is { } closing)
                await KillAllAsync(closing).ConfigureAwait(false);
        }
    }

    // Repeats until all guests are dead, even if the lease returns: a kill cannot be undone, so it is completed.
    private async Task KillAllAsync(Task<GateClosed> closing)
    {
        var isBeforeFirstLease = Until == _expiredAtStart;
        var reason = Freeze?.StopReason;
        var reported = new HashSet<string>(StringComparer.Ordinal);
        while (true)
        {
            var closed = await closing.ConfigureAwait(false);
            if (closed.Killed.Count > 0 || !closed.AllDead)
                _report($"{Boot.Node}: {closed.Detail}{(closed.Killed.Count > 0 ? $" ({string.Join(", ", closed.Killed)})" : "")}");
            lock (_state)
                _killedBeforeFirstLease.UnionWith(isBeforeFirstLease ? closed.Killed : []);
            foreach (var guest in isBeforeFirstLease ? [] : closed.Killed.Where(reported.Add))
                Freeze?.Notices.Killed.Enqueue((guest, reason!));
            if (closed.HaveGuestsEnded)
                return;
            closing = CloseAsync("the lease of this node has expired");
        }
    }

    private bool IsWithoutLeaseSince(int expiry)
    {
        lock (_state)
            return _enforced && _expiryCount == expiry;
    }

    // Under the lock, so that a new lease cannot open the gate for guests that would then be killed.
    private Task<GateClosed>? CloseAgain(int expiry)
    {
        lock (_state)
            return _enforced && _expiryCount == expiry ? CloseAsync("a guest was started here though this node has no lease") : null;
    }

    private async Task<bool> IsAnyGuestAliveAsync()
    {
        try
        {
            // Some hypervisors list only what they have started.
            return (await _vmHost.ListAsync().ConfigureAwait(false)).Any(IsFenced)
                || (await _vmHost.FindStrangersAsync().ConfigureAwait(false)).Any(IsFenced);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return false;
        }
    }

    private bool IsFenced(RunningGuest guest) => guest.Id is { } id && Freeze?.State.Spared.Contains(id) != true;

    private async Task<GateClosed> CloseAsync(string reason)
    {
        try
        {
            return await _vmHost.CloseGateAsync(reason, KillTimeout, Freeze?.State.Spared).ConfigureAwait(false);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return new GateClosed(
                false, [], $"could not kill the guests after the lease expired; retrying: {e.Message}");
        }
    }

    // Sleeps are capped, because the timer's clock may pause while the host is suspended. The lease's clock does not.
    private static TimeSpan SleepFor(TimeSpan left) =>
        left <= TimeSpan.Zero ? TimeSpan.Zero : left < LongestSleep ? left : LongestSleep;
}

using AkkaHa.Core.Leases;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing.Hold;
using AkkaHa.Devices.Fencing.SelfFence;
using AkkaHa.Devices.Fencing.Watchdog;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Devices;

/// <summary>
/// A machine's watchdog and its feeder, which both outlive the daemon. The feeder follows <see cref="FeedDecision"/> at
/// regular ticks. Only the ticks at which the decision can change are simulated.
/// </summary>
internal sealed class SimulatedWatchdog(Machine machine, Coroutines loop) : IHoldFeeder
{
    private TimeSpan _timeout;
    private TimeSpan _interval;
    private TimeSpan _armedAt;
    private TimeSpan _deadline;
    private TimeSpan _extension;
    private TimeSpan _lastDeadlineAt;
    private TimeSpan _withheldUntil;
    private DaemonStandIn? _standIn;
    private HoldKeeper? _hold;
    private bool _isUnfed;
    private int _resetGeneration;
    private int _checkGeneration;

    public bool IsArmed { get; private set; }

    public SimulatedHoldHost HoldHost { get; private set; } = new(machine);

    public GuestHold? Hold { get; private set; }

    public bool? CanHold { get; set; } = true;

    /// <summary>Whether a drill keeps its feeder from feeding it, and from writing the heartbeat.</summary>
    public bool IsWithheld => machine.BootTime < _withheldUntil;

    /// <summary>Whether it expires without resetting the machine.</summary>
    public bool IsBroken { get; set; }

    public bool CanHoldAll(IReadOnlySet<ResourceId> guests) => machine.Guests.Values
        .All(guest => !guests.Contains(guest.Id) || SimulatedHoldHost.IsHoldable(machine, guest));

    public Task ReportAsync(TimeSpan leaseUntil)
    {
        _hold?.Hear(leaseUntil);
        return Task.CompletedTask;
    }

    /// <summary>Arms it unless an earlier daemon of this boot has.</summary>
    public void Arm(TimeSpan timeout)
    {
        if (IsArmed)
            return;
        IsArmed = true;
        _timeout = timeout;
        _interval = FeederSettings.FeedIntervalOf(timeout);
        _armedAt = machine.World.Elapsed;
        _deadline = _extension = _lastDeadlineAt = _withheldUntil = TimeSpan.Zero;
        var boot = machine.Boot;
        StandIn(_standIn = new DaemonStandIn(
            machine.FreezeStore, name => new SimulatedHeartbeatArea(machine, loop, name), () => machine.BootTime,
            until => _extension = machine.Boot == boot && until > _extension ? until : _extension));
        _hold = new HoldKeeper(HoldHost, _standIn.Load, hold => Hold = hold, () => machine.BootTime);
        _isUnfed = false;
        ScheduleCheck(_interval);
    }

    /// <summary>Sets the expiry of the lease, on CLOCK_BOOTTIME.</summary>
    public void SendDeadline(TimeSpan until)
    {
        var isCut = until < _deadline;
        _deadline = until;
        _lastDeadlineAt = machine.BootTime;
        _hold?.Hear();
        // The next check was scheduled for the expiry of the longer lease.
        if (isCut && IsArmed)
            ScheduleCheck(TimeSpan.Zero);
    }

    /// <summary>Gives a feeder without a deadline the lease that an earlier daemon has left.</summary>
    public void Inherit(TimeSpan until)
    {
        if (_deadline == TimeSpan.Zero && until > machine.BootTime)
            SendDeadline(until);
    }

    public void Withhold(TimeSpan lasts)
    {
        _withheldUntil = machine.BootTime + lasts;
        _standIn?.Silence(lasts);
        ScheduleCheck(TimeSpan.Zero);
    }

    /// <summary>Disarms it, unless the machine has guests.</summary>
    public void Disarm()
    {
        if (HoldHost.IsEmpty())
            Stop();
    }

    /// <summary>Stops the watchdog, as at the end of a boot.</summary>
    public void Stop()
    {
        IsArmed = false;
        (HoldHost, _hold, Hold) = (new(machine), null, null);
        _resetGeneration++;
        _checkGeneration++;
    }

    /// <summary>The host was suspended or resumed, and its feeder with it. The hardware timer keeps running.</summary>
    public void HostChanged()
    {
        if (!IsArmed)
            return;
        if (machine.IsPaused)
            StopFeeding();
        ScheduleCheck(TimeSpan.Zero);
    }

    private void StandIn(DaemonStandIn standIn) => loop.After(FreezeKeeper.Interval, () => loop.Run(() =>
    {
        if (!IsArmed || standIn != _standIn)
            return Task.CompletedTask;
        if (!machine.IsPaused)
            standIn.Tick(_lastDeadlineAt);
        StandIn(standIn);
        return Task.CompletedTask;
    }));

    private void Check()
    {
        var now = machine.BootTime;
        if (machine.IsPaused)
            return;
        var until = _deadline > _extension ? _deadline : _extension;
        var isHeld = now >= until && _hold!.Enforce();
        var decision = FeedDecision.Of(now.Ticks * 100, until.Ticks * 100, HoldHost.IsEmpty, isHeld);
        _hold!.Follow(now < until);
        if (!decision.IsFed || now < _withheldUntil)
        {
            StopFeeding();
            ScheduleCheck(_interval);
            return;
        }

        if (_isUnfed)
        {
            _isUnfed = false;
            _resetGeneration++;
        }

        // The decision cannot change while the lease is valid.
        ScheduleCheck(now < _deadline && Hold is null ? machine.InWorldTime(_deadline - now) : _interval);
    }

    private void StopFeeding()
    {
        if (_isUnfed)
            return;
        _isUnfed = true;
        // Many drivers reset only on the second expiry, which is why the self-fence bound counts the timeout twice.
        var fires = TickTime(0, -1) + (_timeout * (1 + machine.Chance.NextDouble()));
        var generation = ++_resetGeneration;
        loop.After(fires - machine.World.Elapsed, () =>
        {
            if (generation != _resetGeneration || IsBroken)
                return;
            if (machine.BootTime >= _withheldUntil)
                machine.World.Oracles.Availability.WatchdogFires(machine);
            machine.Reset("its watchdog was not fed");
        });
    }

    private void ScheduleCheck(TimeSpan delay)
    {
        var generation = ++_checkGeneration;
        loop.After(TickTime(delay.Ticks, 0) - machine.World.Elapsed, () =>
        {
            if (generation == _checkGeneration)
                Check();
        });
    }

    /// <summary>The time of the first feeder tick at or after a delay, shifted by a number of ticks.</summary>
    private TimeSpan TickTime(long delayTicks, int offset)
    {
        var since = (machine.World.Elapsed - _armedAt).Ticks + delayTicks;
        var number = (since + _interval.Ticks - 1) / _interval.Ticks;
        return _armedAt + (_interval * Math.Max(0, number + offset));
    }
}

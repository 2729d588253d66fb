using AkkaHa.Devices.SelfFence;
using AkkaHa.Devices.Watchdog;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Devices;

/// <summary>
/// A machine's watchdog and its feeder, which both outlive the daemon. The feeder follows <see cref="FeedDecision"/> at
/// regular ticks. Only the ticks at which the decision can change are simulated.
/// </summary>
internal sealed class SimulatedWatchdog(Machine machine, Coroutines loop)
{
    private TimeSpan _timeout;
    private TimeSpan _interval;
    private TimeSpan _armedAt;
    private TimeSpan _deadline;
    private TimeSpan _extension;
    private TimeSpan _daemonHeardAt;
    private DaemonStandIn? _standIn;
    private bool _starves;
    private int _life;
    private int _looks;

    public bool IsArmed { get; private set; }

    /// <summary>Arms it unless an earlier daemon of this boot has.</summary>
    public void Arm(TimeSpan timeout)
    {
        if (IsArmed)
            return;
        IsArmed = true;
        _timeout = timeout;
        _interval = FeederSettings.FeedIntervalOf(timeout);
        _armedAt = machine.World.Elapsed;
        _deadline = _extension = _daemonHeardAt = TimeSpan.Zero;
        var boot = machine.Boot;
        StandIn(_standIn = new DaemonStandIn(
            machine.FreezeStore, name => new SimulatedHeartbeatArea(machine, loop, name), () => machine.BootTime,
            until => _extension = machine.Boot == boot && until > _extension ? until : _extension));
        _starves = false;
        LookAfter(_interval);
    }

    /// <summary>Sets the expiry of the lease, on CLOCK_BOOTTIME.</summary>
    public void SendDeadline(TimeSpan until)
    {
        var isCut = until < _deadline;
        _deadline = until;
        _daemonHeardAt = machine.BootTime;
        // The next check was scheduled for the expiry of the longer lease.
        if (isCut && IsArmed)
            LookAfter(TimeSpan.Zero);
    }

    /// <summary>Disarms it, unless the machine has guests.</summary>
    public void Disarm()
    {
        if (machine.Guests.Count == 0)
            End();
    }

    /// <summary>Stops the watchdog, as at the end of a boot.</summary>
    public void End()
    {
        IsArmed = false;
        _life++;
        _looks++;
    }

    /// <summary>The host was suspended or resumed, and its feeder with it. The hardware timer keeps running.</summary>
    public void HostChanged()
    {
        if (!IsArmed)
            return;
        if (machine.IsPaused)
            Starve();
        LookAfter(TimeSpan.Zero);
    }

    private void StandIn(DaemonStandIn standIn) => loop.After(FreezeKeeper.Interval, () => loop.Run(() =>
    {
        if (!IsArmed || standIn != _standIn)
            return Task.CompletedTask;
        if (!machine.IsPaused)
            standIn.Tick(_daemonHeardAt);
        StandIn(standIn);
        return Task.CompletedTask;
    }));

    private void Look()
    {
        var now = machine.BootTime;
        if (machine.IsPaused)
            return;
        var decision = FeedDecision.Of(
            now.Ticks * 100, Math.Max(_deadline.Ticks, _extension.Ticks) * 100, () => machine.Guests.Count == 0);
        if (!decision.IsFed)
        {
            Starve();
            LookAfter(_interval);
            return;
        }

        if (_starves)
        {
            _starves = false;
            _life++;
        }

        // The decision cannot change while the lease is valid.
        LookAfter(now < _deadline ? machine.InWorldTime(_deadline - now) : _interval);
    }

    private void Starve()
    {
        if (_starves)
            return;
        _starves = true;
        // Many drivers reset only on the second expiry, which is why the self-fence bound counts the timeout twice.
        var fires = Moment(0, -1) + (_timeout * (1 + machine.Chance.NextDouble()));
        var life = ++_life;
        loop.After(fires - machine.World.Elapsed, () =>
        {
            if (life != _life)
                return;
            machine.World.Oracles.Availability.WatchdogFires(machine);
            machine.Reset("its watchdog was not fed");
        });
    }

    private void LookAfter(TimeSpan delay)
    {
        var look = ++_looks;
        loop.After(Moment(delay.Ticks, 0) - machine.World.Elapsed, () =>
        {
            if (look == _looks)
                Look();
        });
    }

    /// <summary>The time of the first feeder tick at or after a delay, shifted by a number of ticks.</summary>
    private TimeSpan Moment(long delayTicks, int places)
    {
        var since = (machine.World.Elapsed - _armedAt).Ticks + delayTicks;
        var number = (since + _interval.Ticks - 1) / _interval.Ticks;
        return _armedAt + (_interval * Math.Max(0, number + places));
    }
}

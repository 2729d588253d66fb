using AkkaHa.Devices.SelfFence;
using AkkaHa.Devices.Watchdog;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Devices;

/// <summary>
/// The watchdog of a machine and the feeder that holds it for the whole boot: neither stops with the daemon. It is fed at regular moments as
/// <see cref="FeedDecision"/> says; only those at which that can change are steps of the run.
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

    /// <summary>The lease ends then, on CLOCK_BOOTTIME.</summary>
    public void SendDeadline(TimeSpan until)
    {
        var isCut = until < _deadline;
        _deadline = until;
        _daemonHeardAt = machine.BootTime;
        // The next look is where the longer lease would have ended.
        if (isCut && IsArmed)
            LookAfter(TimeSpan.Zero);
    }

    /// <summary>It is let go of if no guest lives here.</summary>
    public void Disarm()
    {
        if (machine.Guests.Count == 0)
            End();
    }

    /// <summary>The boot is over.</summary>
    public void End()
    {
        IsArmed = false;
        _life++;
        _looks++;
    }

    /// <summary>The host stands still or goes on, and its feeder with it; the timer of the hardware runs on.</summary>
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
        var decision = FeedDecision.Of(now.Ticks * 100, Math.Max(_deadline.Ticks, _extension.Ticks) * 100, () => machine.Guests.Count == 0);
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

        // While the lease runs there is nothing to decide.
        LookAfter(now < _deadline ? machine.InWorldTime(_deadline - now) : _interval);
    }

    private void Starve()
    {
        if (_starves)
            return;
        _starves = true;
        // Many drivers reset only when their timer has run out twice, which is why the self-fence bound counts it twice.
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

    /// <summary>The first of the regular moments that is not before then, or one some places beside it.</summary>
    private TimeSpan Moment(long delayTicks, int places)
    {
        var since = (machine.World.Elapsed - _armedAt).Ticks + delayTicks;
        var number = (since + _interval.Ticks - 1) / _interval.Ticks;
        return _armedAt + (_interval * Math.Max(0, number + places));
    }
}

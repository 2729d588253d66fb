using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing.Hold;
using AkkaHa.Devices.Fencing.SelfFence;
using AkkaHa.Node;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Devices;

/// <summary>
/// Enforces a machine's lease inside its daemon's process, and stops with that process. The expiry time is stored in
/// the machine, like the lease file on a real host.
/// </summary>
internal sealed class SimulatedLeaseGuard : ILeaseGuard
{
    private static readonly TimeSpan KillTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan UnmanagedScanInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan FreezeCheckInterval = TimeSpan.FromMilliseconds(200);

    private readonly Machine _machine;
    private readonly SimulatedVmHost _vmHost;
    private readonly Coroutines _process;
    private readonly UnheldGuests _unheld;
    private readonly TimeSpan _ttl;
    private readonly List<string> _killedBeforeFirstLease = [];
    private readonly TimeSpan? _expiredAtStart;
    private bool _enforcing;
    private TimeSpan _nextCheckAt = TimeSpan.MaxValue;
    private bool _retired;

    public SimulatedLeaseGuard(Machine machine, SimulatedVmHost vmHost, Coroutines process, LeaseTerms terms)
    {
        _machine = machine;
        _vmHost = vmHost;
        _process = process;
        Terms = terms;
        _ttl = terms.NodeTtl;
        Boot = machine.Boot;
        _expiredAtStart = machine.LeaseUntil <= machine.BootTime ? machine.LeaseUntil : null;
        machine.Watchdog.SendDeadline(machine.LeaseUntil);
        process.Post(_ => CheckLease(), null);

        var world = machine.World;
        string[] storages = world.Settings.HasSecondStorage ? [SimulatedHeartbeatArea.First, SimulatedHeartbeatArea.Second]
            : world.Settings.HasHeartbeatArea ? [SimulatedHeartbeatArea.First] : [];
        var areas = storages.Select(name => new SimulatedHeartbeatArea(machine, process, name));
        var settings = FreezeSetup.Of(world.Configuration.SettingsOf(machine.Name), Boot, terms) with { Directories = storages };
        Freeze = new FreezeKeeper(settings, machine.FreezeStore, new(areas, () => Now, machine.Chance.NextGuid), () => Now)
        {
            Feeder = machine.Watchdog.IsArmed ? machine.Watchdog : null,
        };
        _unheld = new UnheldGuests(Freeze, vmHost);
        process.Post(_ => Tick(new FrozenGuests(Freeze, this, vmHost, () => Now)), null);
    }

    public Boot Boot { get; }

    public FreezeKeeper Freeze { get; }

    public LeaseTerms Terms { get; private set; }

    public TimeSpan Until => _machine.LeaseUntil;

    private TimeSpan Now => _machine.BootTime;

    // All simulated nodes have the same settings, so none founds a second cluster.
    Task<string?> ILeaseGuard.HoldAsync(TimeSpan until, Configuration grantedBy) => HoldAsync(until);

    public Task<string?> HoldAsync(TimeSpan until)
    {
        if (_retired)
            return Task.FromResult<string?>($"{Boot.Node} has let its lease go.");
        if (until > _machine.LeaseUntil)
            _machine.LeaseUntil = until;
        // The watchdog is updated first, as in the real guard.
        _machine.Watchdog.SendDeadline(_machine.LeaseUntil);
        ScheduleCheck();
        return Task.FromResult(_vmHost.OpenGate(until) ? null : $"{Boot.Node}: the gate of its VM host stays closed.");
    }

    public Task ExtendAsync(TimeSpan until)
    {
        _machine.Watchdog.SendDeadline(until > Until ? until : Until);
        return Task.CompletedTask;
    }

    public long? LeaseFreeSince => _machine.LeaseFreeSince;

    public long ArmedAt { get; private set; } = -1;

    public Task<string?> GoLeaseFreeAsync(long disarming)
    {
        if (_retired || disarming < ArmedAt)
            return Task.FromResult<string?>($"{Boot.Node} was armed after that disarming.");
        if (Freeze.Hold is { IsInPlace: true })
            return Task.FromResult<string?>($"{Boot.Node} holds its guests.");
        _machine.LeaseFreeSince = disarming;
        return HoldAsync(Now + _ttl);
    }

    public Task<string?> ArmAsync(long index)
    {
        if (_machine.LeaseFreeSince > index)
            return Task.FromResult<string?>($"{Boot.Node} was disarmed after that.");
        ArmedAt = Math.Max(ArmedAt, index);
        if (_machine.LeaseFreeSince is null)
            return Task.FromResult<string?>(null);
        _machine.LeaseFreeSince = null;
        return HoldAsync(Now + _ttl);
    }

    public Task<string?> TakeOverAsync()
    {
        _machine.IsRestarting = false;
        if (_machine.LeaseUntil > Now + _ttl)
        {
            _machine.LeaseUntil = Now + _ttl;
            _machine.Watchdog.SendDeadline(_machine.LeaseUntil);
            ScheduleCheck();
        }

        return Task.FromResult<string?>(null);
    }

    public Task<string?> PrepareRestartAsync(TimeSpan ttl)
    {
        Terms = Terms with { NodeTtl = ttl, RestartsAt = Now };
        _machine.IsRestarting = true;
        return Task.FromResult<string?>(null);
    }

    public Task<bool> RetireAsync() => _process.Run(async () =>
    {
        if (_vmHost.HasGuests)
            return false;
        _retired = Freeze.Notices.IsRetired = true;
        return (await _vmHost.CloseGateAsync("the daemon is being stopped", KillTimeout)).AllDead;
    });

    public IReadOnlyList<string> TakeKilledBeforeFirstLease()
    {
        while (Freeze.Notices.KilledAtStart.TryDequeue(out var copy))
            _killedBeforeFirstLease.Add(copy);
        List<string> killed = [.. _killedBeforeFirstLease];
        _killedBeforeFirstLease.Clear();
        return killed;
    }

    public Task DisarmAsync()
    {
        _machine.Watchdog.Disarm();
        return Task.CompletedTask;
    }

    private void Tick(FrozenGuests guests)
    {
        _ = _process.Run(guests.TickAsync);
        _process.After(FreezeKeeper.Interval, () => Tick(guests));
    }

    private void ScheduleCheck()
    {
        var left = _machine.LeaseUntil - Now;
        if (_enforcing || (left <= TimeSpan.Zero && !_vmHost.IsGateOpen))
            return;
        // A lease-free node renews its own lease before it expires.
        if (_machine.LeaseFreeSince is not null && !_retired)
            left /= 2;
        // An earlier check reschedules itself if the lease was extended. A later one would miss a shortened lease.
        var at = Now + left;
        if (_nextCheckAt <= at)
            return;
        _nextCheckAt = at;
        _process.After(left > TimeSpan.Zero ? _machine.InWorldTime(left) : TimeSpan.Zero, () =>
        {
            if (_nextCheckAt == at)
                _nextCheckAt = TimeSpan.MaxValue;
            CheckLease();
        });
    }

    // Kills guests that are started manually before the node has a lease again.
    private void KillUnmanaged() => _process.After(UnmanagedScanInterval, () =>
    {
        if (_vmHost.IsGateOpen || _enforcing)
            return;
        if (_vmHost.HasGuests)
            CheckLease();
        else
            KillUnmanaged();
    });

    private void CheckLease()
    {
        if (_enforcing)
            return;
        if (_machine.LeaseFreeSince is not null && !_retired)
        {
            HoldAsync(Now + _ttl);
            return;
        }

        if (Now < _machine.LeaseUntil)
        {
            ScheduleCheck();
            return;
        }

        if (!_retired && Freeze.SparesGuests)
        {
            _ = _process.Run(_unheld.KillAsync);
            _process.After(FreezeCheckInterval, CheckLease);
            return;
        }

        _enforcing = true;
        _ = _process.Run(async () =>
        {
            GateClosed closed;
            do
            {
                closed = await _vmHost.CloseGateAsync("the lease of this node has ended", KillTimeout);
                _killedBeforeFirstLease.AddRange(_machine.LeaseUntil == _expiredAtStart ? closed.Killed : []);
                foreach (var guest in _machine.LeaseUntil == _expiredAtStart ? [] : closed.Killed)
                    Freeze.Notices.Killed.Enqueue((guest, Freeze.StopReason));
            }
            while (!closed.AllDead);
            _enforcing = false;
            ScheduleCheck();
            KillUnmanaged();
        });
    }
}

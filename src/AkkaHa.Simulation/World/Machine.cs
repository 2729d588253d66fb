using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Hypervisors.ByHand;
using AkkaHa.Simulation.Devices;
using AkkaHa.Simulation.Persistence;

namespace AkkaHa.Simulation.World;

/// <summary>A machine: power, boots, the processes of guests, a disk, a power device, and the node's daemon.</summary>
internal sealed class Machine
{
    private readonly double _clockRate;
    private readonly HashSet<int> _outletsOff = [];
    private readonly HashSet<Guest> _startCalls = [];
    private BootId? _firstBoot;
    private int _boots;
    private int _processIds = 100;
    private TimeSpan _bootedAt;
    private long _lastBoottime;
    private Action? _onDaemonEnded;

    public Machine(SimulatedWorld world, NodeName name)
    {
        World = world;
        Name = name;
        Identity = $"machine-{name}";
        Chance = new Chance(world.Settings.Seed, $"machine {name}");
        Disk = new SimulatedDisk(name.Value, new Chance(world.Settings.Seed, $"disk {name}"), world.Trace)
        {
            Durable = e => world.Oracles.Durable(this, e),
        };
        Bmc = new PowerControl(this, world.Loop, $"bmc-{name}", () => Stranger ?? ((BmcWiredTo ?? this).IsOn ? PowerState.On : PowerState.Off), wanted =>
        {
            if (Stranger is null)
                (BmcWiredTo ?? this).Turn(wanted);
            else
                Stranger = wanted;
        });
        Outlets = [Outlet(0), Outlet(1)];
        RunDown = new Chance(world.Settings.Seed, $"supplies {name}").Span(TimeSpan.Zero, TimeSpan.FromSeconds(2.5));
        Watchdog = new SimulatedWatchdog(this, world.Loop);
        _clockRate = 1 + (world.Settings.ClockDrift * Chance.NextDouble());
    }

    public SimulatedWorld World { get; }

    public NodeName Name { get; }

    public Chance Chance { get; }

    public SimulatedDisk Disk { get; }

    public PowerControl Bmc { get; }

    public SystemUuid? SystemUuid => World.Settings.HasSystemUuids
        ? SystemUuid.Parse(
            FormattableString.Invariant($"4c4c4544004235108053b4c04f46{World.Settings.Nodes.IndexOf(Name):x4}"))
        : null;

    /// <summary>Whether a firewall rejects connections to it while it does not answer.</summary>
    public bool IsBehindRejectingFirewall { get; set; }

    /// <summary>The machine whose power <see cref="Bmc"/> really switches; null where that is this one.</summary>
    public Machine? BmcWiredTo { get; set; }

    /// <summary>The power of the machine outside the cluster that <see cref="Bmc"/> switches instead; null where it switches none.</summary>
    public PowerState? Stranger { get; set; }

    /// <summary>It has two power supplies, each on an outlet of another PDU: off is only what has neither.</summary>
    public ImmutableArray<PowerControl> Outlets { get; }

    /// <summary>For each of its two outlets the machine that it feeds, where cords are exchanged.</summary>
    public Machine?[] OutletsFeed { get; } = new Machine?[2];

    /// <summary>How long it runs on when both of its outlets read off.</summary>
    public TimeSpan RunDown { get; set; }

    public SimulatedWatchdog Watchdog { get; }

    public SortedDictionary<ResourceId, Guest> Guests { get; } = [];

    /// <summary>Its daemon's process; null where none runs.</summary>
    public Daemon? Daemon { get; private set; }

    public bool IsOn { get; private set; }

    /// <summary>It has no mains: whoever presses its power button presses in vain, and a power device without own power is dead.</summary>
    public bool MainsCut { get; private set; }

    /// <summary>An operator relies on it that this machine is off, and has pulled its plugs.</summary>
    public bool IsUnplugged { get; private set; }

    /// <summary>The whole host stands still: its processes and guests, not the hardware's watchdog.</summary>
    public bool IsPaused { get; private set; }

    /// <summary>It is switched off by its power device or by an operator, and stays so until it is switched on.</summary>
    public bool StaysOff { get; private set; }

    /// <summary>An operator does not want its daemon to run.</summary>
    public bool DaemonHeld { get; set; }

    /// <summary>The host goes down as soon as its daemon has ended.</summary>
    public bool IsGoingDown => _onDaemonEnded is not null;

    /// <summary>Its mailbox on the SBD disks.</summary>
    public Mailbox Mailbox => field ??= new Mailbox(this);

    public SimulatedHostJobs Jobs => field ??= new SimulatedHostJobs(this);

    /// <summary>How it sees the shared storage.</summary>
    public StorageState Storage { get; set; }

    public StorageState SecondStorage { get; set; }

    public SimulatedFreezeStore FreezeStore { get; } = new();

    public SimulatedConfigHost Config => field ??= new(this);

    public bool StartsFail { get; set; }

    public bool StopsHang { get; set; }

    /// <summary>Processes hang in the kernel; those that were killed meanwhile end when they hang no more.</summary>
    public bool KillsHang
    {
        get;
        set
        {
            field = value;
            foreach (var guest in Guests.Values.Where(g => g.IsKilled && !value).ToList())
                EndGuest(guest, GuestExitReason.Killed, "it was killed at last");
        }
    }

    public bool HandOversBreak { get; set; }

    /// <summary>What runs its guests gives no answer. They can still be killed, as processes.</summary>
    public bool IsHypervisorSilent { get; set; }

    /// <summary>The disks that a process writes which is no guest of HA, as a rescue system does. Only the loss of power ends it.</summary>
    public HashSet<string> AttachedDisks { get; } = [];

    /// <summary>Whether a disk of a guest is among the <see cref="AttachedDisks"/>.</summary>
    public bool Rescues(VmDefinition guest) => guest.Disks.Any(disk => AttachedDisks.Contains(disk.Path));

    /// <summary>Whether this machine reaches none of the power devices, which are well.</summary>
    public bool IsFencePathCut { get; set; }

    public Boot Boot => new(Name, _boots == 1 && _firstBoot is { } first ? first : new BootId(FormattableString.Invariant($"b{_boots}-{Name}")));

    /// <summary>What a clone of it would not have as well.</summary>
    public string Identity { get; private set; }

    /// <summary>The end of this boot's lease on CLOCK_BOOTTIME; survives its daemon.</summary>
    public TimeSpan LeaseUntil { get; set; }

    /// <summary>Whether that lease may be one for the restart of its daemon.</summary>
    public bool IsRestarting { get; set; }

    /// <summary>The disarming under which this boot's guests need no lease; survives its daemon, too.</summary>
    public long? LeaseFreeSince { get; set; }

    /// <summary>What its daemons have kept of the migrations away from this boot.</summary>
    public ImmutableSortedDictionary<ResourceId, Leaving> Departures { get; set; } = ImmutableSortedDictionary<ResourceId, Leaving>.Empty;

    /// <summary>CLOCK_BOOTTIME, which runs a little faster or slower on each machine.</summary>
    public TimeSpan BootTime => (World.Elapsed - _bootedAt) * _clockRate;

    /// <summary>Grows with every call within a boot, as CLOCK_BOOTTIME in nanoseconds does between two processes.</summary>
    public long BoottimeNanos() => _lastBoottime = Math.Max(_lastBoottime + 1, BootTime.Ticks * 100);

    /// <summary>How long a span of this machine's clock takes; a little more, so that it has passed then.</summary>
    public TimeSpan InWorldTime(TimeSpan bootTime) => (bootTime / _clockRate) + TimeSpan.FromTicks(1);

    public void PowerOn()
    {
        StaysOff = false;
        _outletsOff.Clear();
        if (IsOn || MainsCut)
            return;
        IsOn = true;
        _boots++;
        _bootedAt = World.Elapsed;
        _lastBoottime = 0;
        LeaseUntil = TimeSpan.Zero;
        LeaseFreeSince = null;
        FreezeStore.Clear();
        Departures = Departures.Clear();
        IsRestarting = false;
        World.Network.PowerOn(Name.Value);
        World.Oracles.TopologyChanged();
        var boot = _boots;
        World.Trace.Add(Name.Value, $"power on, boot {boot}");
        // No two machines are equally fast.
        World.Loop.After(World.Settings.BootTime * (0.9 + 0.2 * Chance.NextDouble()), () =>
        {
            if (IsOn && _boots == boot)
                StartDaemon();
        });
    }

    /// <summary>It is on since before the world began, as a log knows it; its daemon is started now.</summary>
    /// <param name="boot">The boot that the log admits.</param>
    /// <param name="identity">The identity that is pinned there.</param>
    /// <param name="upSince">How long that boot has lasted.</param>
    /// <param name="lease">How long its lease still lasts.</param>
    /// <param name="guests">What runs there.</param>
    public void BeginAs(BootId boot, string identity, TimeSpan upSince, TimeSpan lease, IEnumerable<(VmDefinition Definition, Token Token)> guests)
    {
        (_firstBoot, Identity, IsOn, _boots) = (boot, identity, true, 1);
        _bootedAt = World.Elapsed - upSince;
        LeaseUntil = BootTime + lease;
        World.Network.PowerOn(Name.Value);
        foreach (var (definition, token) in guests)
            Continue(Spawn(definition, token));
        StartDaemon();
    }

    /// <summary>Another machine takes its name and address, as one that was replaced and is switched on again.</summary>
    public void SwapFor(string identity)
    {
        CutPower("another machine takes its place");
        Identity = identity;
        PowerOn();
    }

    public void PowerOff(string why)
    {
        StaysOff = true;
        CutPower(why);
        // Somebody comes, looks, and switches it on again.
        if (World.Settings.RepairAfter is { } repair)
        {
            World.Loop.After(repair * (0.5 + Chance.NextDouble()), () =>
            {
                if (StaysOff)
                    PowerOn();
            });
        }
    }

    public void CutMains()
    {
        MainsCut = true;
        CutPower("its mains are cut");
    }

    public void Unplug()
    {
        IsUnplugged = true;
        CutMains();
    }

    public void PlugIn()
    {
        IsUnplugged = false;
        RestoreMains();
        PowerOn();
    }

    public void RestoreMains()
    {
        if (!MainsCut || IsUnplugged)
            return;
        MainsCut = false;
        if (!StaysOff)
            PowerOn();
    }

    /// <summary>The kernel starts over without warning (a watchdog, a panic).</summary>
    public void Reset(string why)
    {
        if (!IsOn)
            return;
        CutPower(why);
        PowerOn();
    }

    public void StartDaemon()
    {
        if (!IsOn || Daemon is not null || DaemonHeld)
            return;
        Daemon = new Daemon(this);
        World.Trace.Add(Name.Value, "daemon starts");
        World.Oracles.TopologyChanged();
        Daemon.Start();
        if (IsPaused)
            Daemon.Freeze();
    }

    /// <summary>The daemon is stopped in good order and not started again before it is wanted.</summary>
    public void HoldDaemon()
    {
        DaemonHeld = true;
        Daemon?.Stop(restartAfter: null);
    }

    /// <summary>The host goes down in good order: its daemon first, then what still runs. A reboot comes up again, else it stays off.</summary>
    public void Shutdown(bool isReboot)
    {
        World.Trace.Add(Name.Value, isReboot ? "reboots" : "shuts down");
        DaemonHeld = true;
        void GoDown()
        {
            DaemonHeld = false;
            PowerOff("it shut down");
            if (isReboot)
                PowerOn();
        }

        if (Daemon is not { } daemon)
        {
            GoDown();
            return;
        }

        _onDaemonEnded = GoDown;
        daemon.Stop(restartAfter: null);
    }

    /// <summary>The daemon's process dies; its guests live on, and it is started again after a while.</summary>
    public void CrashDaemon(TimeSpan restartAfter)
    {
        if (Daemon is null)
            return;
        World.Trace.Add(Name.Value, "daemon killed");
        Daemon.Kill();
        Daemon = null;
        Disk.Interrupt();
        World.Network.Kill(Name.Value);
        World.Oracles.TopologyChanged();
        RestartDaemonAfter(restartAfter);
    }

    /// <summary>The daemon's process ended by itself.</summary>
    public void DaemonEnded(Daemon daemon, TimeSpan? restartAfter)
    {
        if (Daemon != daemon)
            return;
        World.Trace.Add(Name.Value, "daemon ended");
        daemon.Kill();
        Daemon = null;
        World.Network.Kill(Name.Value);
        World.Oracles.TopologyChanged();
        if (restartAfter is { } pause)
            RestartDaemonAfter(pause);
        var then = _onDaemonEnded;
        _onDaemonEnded = null;
        then?.Invoke();
    }

    /// <summary>The daemon's process stands still.</summary>
    public void Freeze()
    {
        Daemon?.Freeze();
        World.Oracles.TopologyChanged();
    }

    public void Thaw()
    {
        if (IsPaused || Daemon is not { IsFrozen: true })
            return;
        World.Oracles.Thawed(Name);
        Daemon.Thaw();
        World.Oracles.TopologyChanged();
    }

    /// <summary>The host stands still.</summary>
    public void Pause()
    {
        if (!IsOn || IsPaused)
            return;
        IsPaused = true;
        Watchdog.HostChanged();
        Freeze();
    }

    /// <summary>The host goes on, unless its watchdog has reset it.</summary>
    public void Resume()
    {
        if (!IsPaused)
            return;
        IsPaused = false;
        Watchdog.HostChanged();
        Thaw();
    }

    public Guest Spawn(VmDefinition definition, Token token)
    {
        var guest = new Guest(definition, token, Boot, ++_processIds, World.Elapsed);
        Guests.Add(definition.Id, guest);
        return guest;
    }

    public void Continue(Guest guest)
    {
        (guest.State, guest.IsLeftPaused) = (RunState.Running, false);
        World.Trace.Add(Name.Value, $"{guest.Id} runs");
        World.Oracles.GuestRuns(this, guest);
    }

    /// <summary>A command of this host is called to let a guest run. What it does goes on when its caller dies.</summary>
    public void CallStart(Guest guest, TimeSpan lasts)
    {
        _startCalls.Add(guest);
        World.Loop.After(lasts, () => EndCall(guest));
    }

    public void EndGuest(Guest guest, GuestExitReason reason, string detail)
    {
        BreakStartOff(guest);
        if (!Guests.Remove(guest.Id))
            return;
        World.Trace.Add(Name.Value, $"{guest.Id} ended: {detail}");
        World.Oracles.GuestEnds(this, guest);
        Daemon?.VmHost.Tell(new GuestExit(guest.Definition.GuestName, guest.Definition.Uuid, guest.ProcessId, guest.HasLeft ? GuestExitReason.MigratedAway : reason, $"{guest.Id}: {detail}"));
    }

    /// <summary>All that works on the start is ended, not the command alone.</summary>
    private void BreakStartOff(Guest guest) => _startCalls.Remove(guest);

    private void EndCall(Guest guest)
    {
        if (!_startCalls.Contains(guest))
            return;
        if (IsPaused)
        {
            CallStart(guest, TimeSpan.FromMilliseconds(100));
            return;
        }

        _startCalls.Remove(guest);
        // Whoever was not ended lets the guest run, whatever was said of it meanwhile.
        if (Guests.TryAdd(guest.Id, guest) || Guests[guest.Id] == guest)
            Continue(guest);
    }

    private void Turn(PowerState wanted)
    {
        if (wanted == PowerState.Off)
            PowerOff("its power device switched it off");
        else if (_outletsOff.Count < 2)
            PowerOn();
    }

    private PowerControl Outlet(int number) => new(
        this, World.Loop, FormattableString.Invariant($"pdu{number + 1}-{Name}"), () => (OutletsFeed[number] ?? this)._outletsOff.Contains(number) ? PowerState.Off : PowerState.On,
        wanted => (OutletsFeed[number] ?? this).Feed(number, wanted));

    private void Feed(int supply, PowerState wanted)
    {
        if (wanted == PowerState.On)
        {
            _outletsOff.Remove(supply);
        }
        else if (_outletsOff.Add(supply) && _outletsOff.Count == 2)
        {
            World.Loop.After(RunDown, () =>
            {
                if (_outletsOff.Count == 2)
                    PowerOff("both of its outlets are off");
            });
        }
    }

    private void RestartDaemonAfter(TimeSpan pause)
    {
        var boot = _boots;
        World.Loop.After(pause, () =>
        {
            if (_boots == boot)
                StartDaemon();
        });
    }

    private void CutPower(string why)
    {
        if (!IsOn)
            return;
        IsOn = false;
        IsPaused = false;
        Watchdog.End();
        World.Trace.Add(Name.Value, $"power off: {why}");
        Daemon?.Kill();
        Daemon = null;
        Disk.Interrupt();
        World.Network.PowerOff(Name.Value);
        _startCalls.Clear();
        AttachedDisks.Clear();
        foreach (var guest in Guests.Values)
            World.Oracles.GuestEnds(this, guest);
        Guests.Clear();
        World.Oracles.TopologyChanged();
    }
}

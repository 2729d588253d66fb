using System.Collections.Immutable;
using AkkaHa.Cluster.Lrm;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Simulation.Devices;
using AkkaHa.Simulation.Persistence;

namespace AkkaHa.Simulation.World;

/// <summary>A simulated host with its power, boots, guests, disk, power devices and daemon.</summary>
internal sealed class Machine
{
    // Above the kernel's highest process id, so that the real VM host can never find or signal a real process.
    private const int ProcessIdsAbove = 4_194_304;

    private readonly double _clockRate;
    private readonly HashSet<int> _outletsOff = [];
    private readonly HashSet<Guest> _startCalls = [];
    private BootId? _firstBoot;
    private int _boots;
    private int _processIds = ProcessIdsAbove;
    private TimeSpan _bootedAt;
    private long _lastBoottime;
    private Action? _onDaemonExited;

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
        PowerState ReadPower() => ForeignBmcPower
            ?? ((BmcWiredTo ?? this) is { IsOn: true } or { HasPanicked: true } ? PowerState.On : PowerState.Off);
        Bmc = new PowerControl(this, world.Loop, $"bmc-{name}", ReadPower, wanted =>
        {
            if (ForeignBmcPower is null)
                (BmcWiredTo ?? this).SetPower(wanted);
            else
                ForeignBmcPower = wanted;
        });
        Outlets = [Outlet(0), Outlet(1)];
        RunDown = new Chance(world.Settings.Seed, $"supplies {name}").Span(TimeSpan.Zero, TimeSpan.FromSeconds(2.5));
        Watchdog = new SimulatedWatchdog(this, world.Loop);
        RunDirectory = new SimulatedRunDirectory(this);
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

    public TimeSpan ClockSkew { get; private set; }

    /// <summary>Whether a firewall rejects connections to it while it does not answer.</summary>
    public bool IsBehindRejectingFirewall { get; set; }

    /// <summary>The machine that <see cref="Bmc"/> really controls; null if it is this one.</summary>
    public Machine? BmcWiredTo { get; set; }

    /// <summary>The power of the machine outside the cluster that <see cref="Bmc"/> controls instead, if any.</summary>
    public PowerState? ForeignBmcPower { get; set; }

    /// <summary>One outlet on each of two PDUs. The machine loses power only when both are off.</summary>
    public ImmutableArray<PowerControl> Outlets { get; }

    /// <summary>The machine that each outlet really feeds, if cords are swapped.</summary>
    public Machine?[] OutletsFeed { get; } = new Machine?[2];

    /// <summary>How long it keeps running after both outlets are off.</summary>
    public TimeSpan RunDown { get; set; }

    public SimulatedWatchdog Watchdog { get; }

    public SortedDictionary<ResourceId, Guest> Guests { get; } = [];

    /// <summary>The guests that the lease binds: all but those that the saved terms spare.</summary>
    public IEnumerable<Guest> FencedGuests => FreezeStore.Load()?.State.Spared is { IsEmpty: false } spared
        ? Guests.Values.Where(guest => !spared.Contains(guest.Id))
        : Guests.Values;

    /// <summary>The guests whose last process here ended with a save, each with that process.</summary>
    public Dictionary<ResourceId, Guest> Saved { get; } = [];

    /// <summary>Null while no daemon runs.</summary>
    public Daemon? Daemon { get; private set; }

    public bool IsOn { get; private set; }

    /// <summary>It runs nothing and is not <see cref="IsOn"/>, but its BMC reads on.</summary>
    public bool HasPanicked { get; private set; }

    /// <summary>Whether it has power, but has not mounted its storages yet.</summary>
    public bool IsBooting { get; private set; }

    /// <summary>
    /// Without mains power it cannot be powered on, and a power device without its own supply is dead.
    /// </summary>
    public bool MainsCut { get; private set; }

    /// <summary>An operator has unplugged it, and relies on it staying off.</summary>
    public bool IsUnplugged { get; private set; }

    /// <summary>The whole host is suspended, including its guests but not its hardware watchdog.</summary>
    public bool IsPaused { get; private set; }

    /// <summary>It was powered off deliberately, so it stays off when mains power returns.</summary>
    public bool StaysOff { get; private set; }

    /// <summary>An operator keeps its daemon from starting.</summary>
    public bool DaemonHeld { get; set; }

    /// <summary>Whether an outlet still feeds it.</summary>
    public bool HasMains => _outletsOff.Count < Outlets.Length;

    /// <summary>The cluster has accepted the stop of its daemon, and no other has started since.</summary>
    public bool HasStoppedInOrder { get; set; }

    /// <summary>The host shuts down as soon as its daemon has exited.</summary>
    public bool IsGoingDown => _onDaemonExited is not null;

    public Mailbox Mailbox => field ??= new Mailbox(this);

    public SimulatedStartGuard StartGuard => field ??= new(this);

    public SimulatedEventLog EventLog => field ??= new(this);

    /// <summary>Whether a panic starts a crash kernel, which needs the grace period.</summary>
    public bool HasCrashKernel { get; set; }

    public SimulatedHostJobs Jobs => field ??= new SimulatedHostJobs(this);

    public SimulatedShutdownHost ShutdownHost => field ??= new(this);

    public SimulatedRehearsalHost Rehearsals => field ??= new(this);

    /// <summary>The guests that were created with the hypervisor's tools, as it offers them to HA.</summary>
    public List<FoundGuest> Created { get; } = [];

    public StorageState Storage { get; set; }

    /// <summary>What it finds at the path of the shared storage.</summary>
    public StorageContent Mounted { get => field ?? World.Share; set; }

    /// <summary>The file in which its daemons remember the storage's marks.</summary>
    public string SavedMarks { get; set; } = "";

    public StorageState SecondStorage { get; set; }

    /// <summary>How its writes to the heartbeat areas fare where its reads succeed.</summary>
    public StorageState HeartbeatWrites { get; set; }

    /// <summary>Whether the storage refuses the daemon's probe, although it serves the guests.</summary>
    public bool IsProbeRefused { get; set; }

    public bool WritesFail { get; set; }

    public bool IsUplinkDown { get; set; }

    public SimulatedFreezeStore FreezeStore { get; } = new();

    public SimulatedConfigHost Config => field ??= new(this);

    public bool StartsFail { get; set; }

    public bool StopsHang { get; set; }

    /// <summary>Processes hang in the kernel. Those that are killed meanwhile exit when the hang ends.</summary>
    public bool KillsHang
    {
        get;
        set
        {
            field = value;
            foreach (var guest in Guests.Values.Where(g => g.IsKilled && !value).ToList())
                ExitGuest(guest, GuestExitReason.Killed, "it was killed at last");
        }
    }

    public bool HandOversBreak { get; set; }

    /// <summary>The hypervisor does not answer. Guest processes can still be killed.</summary>
    public bool IsHypervisorSilent { get; set; }

    /// <summary>The hypervisor answers, but starts nothing. A trial start shows that.</summary>
    public bool IsHypervisorBroken { get; set; }

    /// <summary>
    /// The disks written by a process outside HA, such as a rescue system. Only a power loss kills it.
    /// </summary>
    public HashSet<string> AttachedDisks { get; } = [];

    public bool Rescues(VmDefinition guest) => guest.Disks.Any(disk => AttachedDisks.Contains(disk.Path));

    /// <summary>Whether this machine cannot reach any power device, although they work.</summary>
    public bool IsFencePathCut { get; set; }

    public Boot Boot => new(
        Name,
        _boots == 1 && _firstBoot is { } first ? first : new BootId(FormattableString.Invariant($"b{_boots}-{Name}")));

    /// <summary>The machine id, which distinguishes it from a clone.</summary>
    public string Identity { get; private set; }

    public SimulatedRunDirectory RunDirectory { get; private set; }

    /// <summary>The recorded expiry of this boot's lease on CLOCK_BOOTTIME.</summary>
    public TimeSpan LeaseUntil => RunDirectory.Lease.Until;

    /// <summary>Whether that lease may be a restart lease.</summary>
    public bool IsRestarting => RunDirectory.IsRestartLease;

    /// <summary>The recorded log index of the disarming that made this boot lease-free.</summary>
    public long? LeaseFreeSince => RunDirectory.Lease.LeaseFreeSince;

    /// <summary>CLOCK_BOOTTIME, which runs a little faster or slower on each machine.</summary>
    public TimeSpan BootTime => (World.Elapsed - _bootedAt) * _clockRate;

    /// <summary>
    /// CLOCK_BOOTTIME in nanoseconds. It strictly increases within a boot, as it does between two processes.
    /// </summary>
    public long BoottimeNanos() => _lastBoottime = Math.Max(_lastBoottime + 1, BootTime.Ticks * 100);

    /// <summary>
    /// Converts a span on this machine's clock to world time, rounded up so that it has fully passed.
    /// </summary>
    public TimeSpan InWorldTime(TimeSpan bootTime) => (bootTime / _clockRate) + TimeSpan.FromTicks(1);

    public void PowerOn()
    {
        StaysOff = false;
        _outletsOff.Clear();
        if (IsOn || HasPanicked || MainsCut)
            return;
        IsOn = IsBooting = true;
        _boots++;
        _bootedAt = World.Elapsed;
        _lastBoottime = 0;
        RunDirectory = new SimulatedRunDirectory(this);
        FreezeStore.Clear();
        EventLog.NoteBoot();
        World.Network.PowerOn(Name.Value);
        World.Oracles.TopologyChanged();
        var boot = _boots;
        World.Trace.Add(Name.Value, $"power on, boot {boot}");
        // Boot times vary.
        World.Loop.After(World.Settings.BootTime * (0.9 + 0.2 * Chance.NextDouble()), () =>
        {
            if (!IsOn || _boots != boot)
                return;
            IsBooting = false;
            World.Nfs?.DropLocks(this);
            StartGuard.OnBooted();
            StartDaemon();
        });
    }

    /// <summary>
    /// Starts as a running machine with the boot, identity and guests that an existing log records, and starts its
    /// daemon. <paramref name="lease"/> is the remaining time of its lease.
    /// </summary>
    public void BeginAs(
        BootId boot, string identity, TimeSpan upSince, TimeSpan lease,
        IEnumerable<(VmDefinition Definition, Token Token)> guests)
    {
        (_firstBoot, Identity, IsOn, _boots) = (boot, identity, true, 1);
        _bootedAt = World.Elapsed - upSince;
        RunDirectory.Write(boot, BootTime + lease);
        World.Network.PowerOn(Name.Value);
        foreach (var (definition, token) in guests)
            Continue(Spawn(definition, token));
        StartDaemon();
    }

    /// <summary>Another machine takes its name and address, as when a replaced host is powered on again.</summary>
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
        // An operator powers it on again later.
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

    /// <summary>The kernel logs a panic and halts.</summary>
    public void Panic()
    {
        if (!IsOn)
            return;
        EventLog.NotePanic();
        CutPower("its kernel panics");
        HasPanicked = true;
    }

    /// <summary>A hard reset, as by a watchdog or a kernel panic.</summary>
    public void Reset(string why)
    {
        if (!IsOn && !HasPanicked)
            return;
        CutPower(why);
        PowerOn();
    }

    /// <summary>Makes the wall clock wrong by this much, or right again.</summary>
    public void SetClockSkew(TimeSpan skew)
    {
        ClockSkew = skew;
        Daemon?.ShiftWallClock(skew - Daemon.WallClockOffset);
    }

    public void StartDaemon()
    {
        if (!IsOn || Daemon is not null || DaemonHeld)
            return;
        HasStoppedInOrder = false;
        Daemon = new Daemon(this);
        Daemon.ShiftWallClock(ClockSkew);
        World.Trace.Add(Name.Value, "daemon starts");
        World.Oracles.TopologyChanged();
        Daemon.Start();
        if (IsPaused)
            Daemon.Suspend();
    }

    /// <summary>Stops the daemon cleanly, and keeps it from restarting.</summary>
    public void HoldDaemon()
    {
        DaemonHeld = true;
        Daemon?.Stop(restartAfter: null);
    }

    /// <summary>Shuts down or reboots cleanly: first the daemon stops, then the remaining guests.</summary>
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

        _onDaemonExited = GoDown;
        daemon.Stop(restartAfter: null);
    }

    /// <summary>Kills the daemon and restarts it later. Its guests keep running.</summary>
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

    /// <summary>Called when the daemon has exited by itself.</summary>
    public void DaemonExited(Daemon daemon, TimeSpan? restartAfter)
    {
        if (Daemon != daemon)
            return;
        World.Trace.Add(Name.Value, "daemon ended");
        daemon.Kill();
        Daemon = null;
        if (LeaseFreeSince is not null && Watchdog.Hold is not { IsInPlace: true })
            Watchdog.Stop();
        World.Network.Kill(Name.Value);
        World.Oracles.TopologyChanged();
        if (restartAfter is { } pause)
            RestartDaemonAfter(pause);
        var then = _onDaemonExited;
        _onDaemonExited = null;
        then?.Invoke();
    }

    public void SuspendDaemon()
    {
        Daemon?.Suspend();
        World.Oracles.TopologyChanged();
    }

    public void ResumeDaemon()
    {
        if (IsPaused || Daemon is not { IsSuspended: true })
            return;
        World.Oracles.Resumed(Name);
        Daemon.Resume();
        World.Oracles.TopologyChanged();
    }

    /// <summary>Suspends the whole host.</summary>
    public void Pause()
    {
        if (!IsOn || IsPaused)
            return;
        IsPaused = true;
        Watchdog.HostChanged();
        SuspendDaemon();
    }

    /// <summary>Resumes the host, unless its watchdog has reset it.</summary>
    public void Resume()
    {
        if (!IsPaused)
            return;
        IsPaused = false;
        Watchdog.HostChanged();
        ResumeDaemon();
    }

    public Guest Spawn(VmDefinition definition, Token token)
    {
        var guest = new Guest(definition, token, Boot, ++_processIds, World.Elapsed);
        Guests.Add(definition.Id, guest);
        Daemon?.Driver.Saved.Release(definition.Id, guest.ProcessId);
        return guest;
    }

    /// <summary>Starts a guest that HA does not know. Its disk is on the storage, so it can be added.</summary>
    public void Create(FoundGuest guest)
    {
        var disk = new DiskDefinition("shared", SharedDisks.File(VmDefinition.NameOf(guest.Definition.Id)));
        guest = guest with { Definition = guest.Definition with { Disks = [disk] } };
        Created.Add(guest);
        Continue(Spawn(VmDefinitions.Of(guest.Definition), Token.None));
    }

    public void Continue(Guest guest)
    {
        (guest.State, guest.IsLeftPaused, guest.Pause) = (RunState.Running, false, Standstill.None);
        if (guest.IsHeld)
            return;
        World.Trace.Add(Name.Value, $"{guest.Id} runs");
        // The real driver learns this from the guest's definition. It does not end what a daemon holds.
        foreach (var machine in World.Machines.Values)
            machine.Saved.Remove(guest.Id);
        World.Oracles.GuestRuns(this, guest);
    }

    /// <summary>Runs a command that starts a guest. It continues if its caller dies.</summary>
    public void CallStart(Guest guest, TimeSpan lasts)
    {
        _startCalls.Add(guest);
        World.Loop.After(lasts, () => EndCall(guest));
    }

    public void ExitGuest(Guest guest, GuestExitReason reason, string detail)
    {
        InterruptStart(guest);
        if (!Guests.Remove(guest.Id))
            return;
        World.Trace.Add(Name.Value, $"{guest.Id} ended: {detail}");
        World.Oracles.GuestExits(this, guest);
        if (reason == GuestExitReason.Killed)
            World.Oracles.GuestKilled(this, guest, detail);
        Daemon?.Driver.ReportExit(new GuestExit(
            guest.Definition.GuestName, guest.Definition.Uuid, guest.ProcessId,
            guest.MayHaveMigrated ? GuestExitReason.MigratedAway : reason, $"{guest.Id}: {detail}"));
    }

    /// <summary>Ends the guest's process, and keeps its memory.</summary>
    public void Save(Guest guest)
    {
        Guests.Remove(guest.Id);
        Saved[guest.Id] = guest;
        World.Trace.Add(Name.Value, $"{guest.Id} is saved");
        World.Oracles.GuestExits(this, guest);
        Daemon?.Driver.Saved.Hold(guest.Id);
        Daemon?.Driver.ReportOperation();
    }

    /// <summary>Kills every process that works on the start, not only the command.</summary>
    private void InterruptStart(Guest guest) => _startCalls.Remove(guest);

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
        // A surviving start process runs the guest, even if it was reported as stopped meanwhile.
        if (Guests.TryAdd(guest.Id, guest) || Guests[guest.Id] == guest)
            Continue(guest);
    }

    private void SetPower(PowerState wanted)
    {
        if (wanted == PowerState.Off)
            PowerOff("its power device switched it off");
        else if (_outletsOff.Count < 2)
            PowerOn();
    }

    private PowerControl Outlet(int number) => new(
        this, World.Loop, FormattableString.Invariant($"pdu{number + 1}-{Name}"),
        () => (OutletsFeed[number] ?? this)._outletsOff.Contains(number) ? PowerState.Off : PowerState.On,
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
        HasPanicked = false;
        if (!IsOn)
            return;
        IsOn = false;
        IsPaused = HasStoppedInOrder = false;
        Watchdog.Stop();
        World.Trace.Add(Name.Value, $"power off: {why}");
        Daemon?.Kill();
        Daemon = null;
        Disk.Interrupt();
        World.Network.PowerOff(Name.Value);
        _startCalls.Clear();
        World.Nfs?.OnPowerCut(this);
        World.Ceph?.OnPowerCut();
        AttachedDisks.Clear();
        foreach (var guest in Guests.Values)
        {
            World.Oracles.GuestExits(this, guest);
            World.Oracles.Regret?.Killed(this, guest, why);
        }

        Guests.Clear();
        Saved.Clear();
        World.Oracles.TopologyChanged();
    }
}

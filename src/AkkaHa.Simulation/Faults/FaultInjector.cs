using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing;
using AkkaHa.Simulation.Devices;
using AkkaHa.Simulation.Network;
using AkkaHa.Simulation.Persistence;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Faults;

/// <summary>Injects and ends faults, and heals everything at the end of the safety phase.</summary>
internal sealed class FaultInjector(SimulatedWorld world)
{
    private static readonly LinkQuality Late = LinkQuality.Lan with
    {
        MinimumDelay = TimeSpan.FromMilliseconds(50),
        MaximumDelay = TimeSpan.FromMilliseconds(900),
    };

    private readonly JournalDamage _journals = new(world);
    private bool _healed;

    /// <summary>The share of frames that <see cref="FaultKind.Loss"/> drops, from 0 to 1.</summary>
    public double LossOfLinks { get; init; } = 0.3;

    public SortedDictionary<FaultKind, int> Injected { get; } = [];

    public void Schedule(Fault fault) => world.Loop.After(TimeSpan.FromSeconds(fault.AtSeconds), () =>
    {
        if (_healed)
            return;
        world.Trace.Add("FAULT", fault.ToString());
        Injected[fault.Kind] = Injected.GetValueOrDefault(fault.Kind) + 1;
        world.Oracles.Availability.Disturbed(fault.Kind);
        world.Oracles.Regret?.GapBegins(TimeSpan.FromSeconds(fault.LastsSeconds));
        var end = Begin(fault);
        world.Loop.After(TimeSpan.FromSeconds(fault.LastsSeconds), () =>
        {
            if (_healed)
                return;
            if (end is not null)
                world.Trace.Add("FAULT", $"{fault.Kind} {string.Join(",", fault.Nodes)} ends");
            end?.Invoke();
        });
    });

    /// <summary>Ends every fault and powers on all machines.</summary>
    public void Heal()
    {
        _healed = true;
        world.Trace.Add("FAULT", "all is healed");
        world.Links.RestoreAll();
        foreach (var machine in world.Machines.Values)
        {
            machine.Disk.Health = DiskHealth.Healthy;
            machine.Bmc.Health = machine.Outlets[0].Health = machine.Outlets[1].Health = ControlHealth.Healthy;
            (machine.BmcWiredTo, machine.ForeignBmcPower) = (null, null);
            machine.Storage = machine.HeartbeatWrites = StorageState.Healthy;
            machine.Mounted = world.Share;
            machine.Mailbox.IsReadable = true;
            machine.IsHypervisorSilent = machine.IsFencePathCut = machine.DaemonHeld = false;
            machine.StartsFail = machine.StopsHang = machine.KillsHang = machine.HandOversBreak = false;
            machine.SetClockSkew(TimeSpan.Zero);
            machine.Resume();
            machine.WritesFail = machine.IsUplinkDown = machine.IsHypervisorBroken = false;
            ResumeGuests(machine);
            machine.ResumeDaemon();
            ResetAfterPanic(machine);
            machine.RestoreMains();
            machine.PowerOn();
            machine.StartDaemon();
        }
    }

    private static void ResetAfterPanic(Machine machine)
    {
        if (machine.HasPanicked)
            machine.Reset("it reboots after its panic");
    }

    private static void PauseGuests(Machine machine, Standstill cause)
    {
        foreach (var guest in machine.Guests.Values.Where(guest => guest is { State: RunState.Running, SendsTo: null }))
            (guest.State, guest.Pause) = (RunState.Paused, cause);
    }

    private static void ResumeGuests(Machine machine)
    {
        foreach (var guest in machine.Guests.Values.Where(g => g is { State: RunState.Paused, Pause: Standstill.Paused }))
            machine.Continue(guest);
    }

    private Action? Begin(Fault fault)
    {
        var nodes = fault.Nodes.Select(world.NodeOf).ToList();
        var machine = world.Machine(nodes[0]);
        switch (fault.Kind)
        {
            case FaultKind.PowerCut:
                machine.CutMains();
                return machine.RestoreMains;
            case FaultKind.ZoneLoss:
                return nodes.Select(world.Machine).Select(CutWithDevices).Aggregate((all, next) => all + next);
            case FaultKind.Reset when world.Settings.HasEventLogs:
                machine.Panic();
                return () => ResetAfterPanic(machine);
            case FaultKind.Reset:
                machine.Reset("its kernel panics");
                return null;
            case FaultKind.DaemonCrash:
                machine.CrashDaemon(TimeSpan.FromSeconds(fault.LastsSeconds));
                return null;
            case FaultKind.RecordsLost:
                machine.CrashDaemon(TimeSpan.FromSeconds(fault.LastsSeconds));
                machine.FreezeStore.Clear();
                // A manually started or migrated copy never had a record, and the hypervisor still lists it.
                foreach (var guest in machine.Guests.Values.Where(g => g.Token > Token.None))
                    guest.IsForgotten = true;
                return null;
            case FaultKind.DaemonRestart:
                machine.Daemon?.Stop(TimeSpan.FromSeconds(fault.LastsSeconds));
                return null;
            case FaultKind.DaemonStop:
                machine.Daemon?.Stop(TimeSpan.FromSeconds(fault.LastsSeconds), isAnnounced: true);
                return null;
            case FaultKind.Freeze:
                machine.SuspendDaemon();
                return machine.ResumeDaemon;
            case FaultKind.HostPause:
                machine.Pause();
                return Isolate(nodes[0]) + machine.Resume;
            case FaultKind.CableOut:
                return Isolate(nodes[0]) + Storage(machine, StorageState.Hanging);
            case FaultKind.HostReboot:
                if (machine.IsOn)
                    machine.Shutdown(isReboot: true);
                return null;
            case FaultKind.Partition:
                return CutAll(
                    from one in nodes
                    from other in world.Machines.Keys.Except(nodes)
                    from direction in Both(one, other)
                    select direction);
            case FaultKind.OneWay:
                return CutAll(nodes.Count > 1
                    ? [(nodes[0], nodes[1])]
                    : world.Machines.Keys.Where(n => n != nodes[0]).Select(n => (nodes[0], n)));
            case FaultKind.LinkCut:
                return CutAll(Both(nodes[0], nodes[1]));
            case FaultKind.Flap:
                Flap(nodes[0], nodes[1], world.Elapsed + TimeSpan.FromSeconds(fault.LastsSeconds));
                return null;
            case FaultKind.Loss:
                return Degrade(nodes[0], LinkQuality.Lan with { Loss = LossOfLinks });
            case FaultKind.Delay:
                return Degrade(nodes[0], Late);
            case FaultKind.Echo:
                return Degrade(nodes[0], LinkQuality.Lan with { Echo = 0.2, EchoWithin = TimeSpan.FromSeconds(fault.LastsSeconds) });
            case FaultKind.BrokenConnections:
                foreach (var other in world.Machines.Keys.Where(n => n != nodes[0]))
                    world.Network.BreakWithLateFrames(
                        nodes[0].Value, other.Value,
                        world.Chance.Span(TimeSpan.FromMilliseconds(1), TimeSpan.FromSeconds(fault.LastsSeconds)));
                return null;
            case FaultKind.DiskSlow:
                return Disk(machine, DiskHealth.Slow);
            case FaultKind.DiskFull:
                return Disk(machine, DiskHealth.Full);
            case FaultKind.DiskBroken:
                return Disk(machine, DiskHealth.Broken);
            case FaultKind.DiskReplaced:
                machine.CutMains();
                machine.Disk.Wipe();
                return machine.RestoreMains;
            case FaultKind.JournalDamaged or FaultKind.JournalLosesTail or FaultKind.JournalAltered:
            case FaultKind.JournalRots:
                _journals.Inject(fault.Kind, machine, TimeSpan.FromSeconds(fault.LastsSeconds));
                return null;
            case FaultKind.BmcSlow:
                return PowerDevice(machine.Bmc, ControlHealth.Slow);
            case FaultKind.BmcDead:
                return PowerDevice(machine.Bmc, ControlHealth.Dead);
            case FaultKind.BmcLate:
                return PowerDevice(machine.Bmc, ControlHealth.Late);
            case FaultKind.BmcLying:
                return PowerDevice(machine.Bmc, ControlHealth.Lying);
            case FaultKind.BmcReset:
                return PowerDevice(machine.Bmc, ControlHealth.Starting);
            case FaultKind.BmcsCrossed:
                (machine.BmcWiredTo, world.Machine(nodes[1]).BmcWiredTo) = (world.Machine(nodes[1]), machine);
                return () => machine.BmcWiredTo = world.Machine(nodes[1]).BmcWiredTo = null;
            case FaultKind.BmcOfStranger:
                machine.ForeignBmcPower = PowerState.On;
                return () => machine.ForeignBmcPower = null;
            case FaultKind.PduDead:
                return PowerDevice(machine.Outlets[world.Chance.Below(2)], ControlHealth.Dead);
            case FaultKind.SbdHangs:
                machine.Mailbox.IsReadable = false;
                return () => machine.Mailbox.IsReadable = true;
            case FaultKind.OldShare:
                return MountOldCopy(machine, fault.IsNeverThird);
            case FaultKind.HeartbeatWritesFail or FaultKind.HeartbeatWritesHang:
                machine.HeartbeatWrites =
                    fault.Kind == FaultKind.HeartbeatWritesFail ? StorageState.Failing : StorageState.Hanging;
                return () => machine.HeartbeatWrites = StorageState.Healthy;
            case FaultKind.StorageFails:
                return Storage(machine, StorageState.Failing);
            case FaultKind.StorageHangs:
                return Storage(machine, StorageState.Hanging);
            case FaultKind.Upgrade:
                Upgrade(TimeSpan.FromSeconds(fault.LastsSeconds) / world.Machines.Count);
                return null;
            case FaultKind.GuestCrash:
                foreach (var guest in machine.Guests.Values.ToList())
                    machine.ExitGuest(guest, GuestExitReason.Crashed, "it crashed");
                return null;
            case FaultKind.WritesFail:
                machine.WritesFail = true;
                PauseGuests(machine, Standstill.DiskError);
                return () => machine.WritesFail = false;
            case FaultKind.GuestsPaused:
                PauseGuests(machine, Standstill.Paused);
                return () => ResumeGuests(machine);
            case FaultKind.UplinkDown:
                machine.IsUplinkDown = true;
                return () => machine.IsUplinkDown = false;
            case FaultKind.StartsFail:
                machine.StartsFail = true;
                return () => machine.StartsFail = false;
            case FaultKind.StopsHang:
                machine.StopsHang = true;
                return () => machine.StopsHang = false;
            case FaultKind.KillsHang:
                machine.KillsHang = true;
                return () => machine.KillsHang = false;
            case FaultKind.HandOversBreak:
                machine.HandOversBreak = true;
                return () => machine.HandOversBreak = false;
            case FaultKind.HypervisorSilent:
                machine.IsHypervisorSilent = true;
                return () => machine.IsHypervisorSilent = false;
            case FaultKind.HypervisorBroken:
                machine.IsHypervisorBroken = true;
                return () => machine.IsHypervisorBroken = false;
            case FaultKind.FencePathCut:
                machine.IsFencePathCut = true;
                return () => machine.IsFencePathCut = false;
            case FaultKind.ClockJump:
                machine.Daemon?.ShiftWallClock(TimeSpan.FromSeconds(world.Chance.Between(-7200, 7200)));
                return null;
            default:
                throw new ArgumentOutOfRangeException(nameof(fault), fault.Kind, "a kind of fault that is not known");
        }
    }

    private static IEnumerable<(NodeName From, NodeName To)> Both(NodeName one, NodeName other) => [(one, other), (other, one)];

    private Action Isolate(NodeName node) =>
        CutAll(world.Machines.Keys.Where(other => other != node).SelectMany(other => Both(node, other)));

    private Action CutAll(IEnumerable<(NodeName From, NodeName To)> directions)
    {
        var cut = directions.ToList();
        foreach (var (from, to) in cut)
            world.Links.Cut(from, to);
        return () =>
        {
            foreach (var (from, to) in cut)
                world.Links.Restore(from, to);
        };
    }

    private Action Degrade(NodeName node, LinkQuality quality)
    {
        void Set(LinkQuality now)
        {
            foreach (var other in world.Machines.Keys.Where(n => n != node))
            {
                world.Links.Degrade(node, other, now);
                world.Links.Degrade(other, node, now);
            }
        }

        Set(quality);
        return () => Set(LinkQuality.Lan);
    }

    private void Flap(NodeName one, NodeName other, TimeSpan until)
    {
        if (_healed || world.Elapsed >= until)
            return;
        var restore = CutAll(Both(one, other));
        world.Loop.After(world.Chance.Span(TimeSpan.FromSeconds(0.2), TimeSpan.FromSeconds(5)), () =>
        {
            restore();
            world.Loop.After(world.Chance.Span(TimeSpan.FromSeconds(0.2), TimeSpan.FromSeconds(5)), () => Flap(one, other, until));
        });
    }

    private static Action Disk(Machine machine, DiskHealth health)
    {
        machine.Disk.Health = health;
        return () => machine.Disk.Health = DiskHealth.Healthy;
    }

    private static Action CutWithDevices(Machine machine)
    {
        var revive = machine.Outlets.Append(machine.Bmc).Select(device => PowerDevice(device, ControlHealth.Dead))
            .Aggregate((all, next) => all + next);
        machine.CutMains();
        return revive + machine.RestoreMains;
    }

    private static Action PowerDevice(PowerControl control, ControlHealth health)
    {
        control.Health = health;
        return () => control.Health = ControlHealth.Healthy;
    }

    private Action MountOldCopy(Machine machine, bool isNeverThird)
    {
        var (copy, isOver) = (world.Oracles.Data.Copy(world.Share), false);
        world.Loop.After(TimeSpan.FromSeconds(30), () =>
        {
            if (isOver || _healed)
                return;
            machine.Mounted = copy;
            machine.Reset("it reboots with an outdated mount");
            if (isNeverThird)
                world.When(() => isOver || IsThirdFailure(), TimeSpan.MaxValue, _ => End());
        });
        return End;

        void End() => (machine.Mounted, isOver) = (world.Share, true);

        // Outside the fault model: no other host reads the share, some for lack of a daemon, and the rest of storage.
        bool IsThirdFailure()
        {
            var others = world.Machines.Values.Where(other => other != machine).ToList();
            var running = others.FindAll(other => other.Daemon is not null);
            return running.Count > 0 && running.Count < others.Count
                && running.TrueForAll(other => other.Storage != StorageState.Healthy);
        }
    }

    private static Action Storage(Machine machine, StorageState state)
    {
        machine.Storage = state;
        return () => machine.Storage = StorageState.Healthy;
    }

    private void Upgrade(TimeSpan each)
    {
        var number = 0;
        foreach (var machine in world.Machines.Values)
        {
            world.Loop.After(each * number++, () =>
            {
                if (!_healed)
                    machine.Daemon?.Stop(each / 4);
            });
        }
    }
}

using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Devices.Events;
using AkkaHa.Protocol.Operator;
using AkkaHa.Simulation.Devices;
using AkkaHa.Simulation.Faults;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Oracles;

/// <summary>
/// A1: a node stops a healthy guest by itself only if it is denied, or can neither find out whether it is nor hold the
/// guest. It raises an alert for each. A node with power is not declared lost before its grace has passed.
/// </summary>
internal sealed class AvailabilityOracle(OracleBoard board, SimulatedWorld world)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan AlertTimeout = TimeSpan.FromSeconds(30);
    // A kill or a reset follows its cause by up to an extension and two watchdog timeouts.
    private static readonly TimeSpan Aftermath = TimeSpan.FromSeconds(16);
    // The feeder also gives held guests time to exit.
    private static readonly TimeSpan HoldAftermath = Aftermath + TimeSpan.FromSeconds(30);
    // The feeder notices a guest's exit at its next tick, and this oracle at its next poll.
    private static readonly TimeSpan FeedDelay = TimeSpan.FromSeconds(1) + Interval;

    private sealed record Kill(Machine Machine, Daemon? Daemon, string Guest);

    private readonly Dictionary<NodeName, TimeSpan> _excusedAt = [];
    private readonly Dictionary<NodeName, TimeSpan> _cannotHoldAt = [];
    private readonly Dictionary<NodeName, TimeSpan> _unholdableAt = [];
    private readonly Dictionary<NodeName, TimeSpan> _nothingHeldAt = [];
    private readonly Dictionary<NodeName, TimeSpan> _daemonRanAt = [];
    private readonly Dictionary<Kill, TimeSpan> _unreported = [];
    private readonly HashSet<Boot> _denied = [];
    private TimeSpan _nextPoll;
    private TimeSpan? _firstFault;
    private bool _mayReadOff;

    public List<StoredEvent> Alerts { get; } = [];

    /// <summary>Whether the receiver of alerts is down.</summary>
    public bool RefusesAlerts { get; set; }

    public void Alerted(NodeName node, StoredEvent alert)
    {
        Alerts.Add(alert);
        board.QuietDay?.Alerted(alert);
        if (alert.Kind == EventKinds.GuestKilled)
            _unreported.Remove(new Kill(world.Machine(node), world.Machine(node).Daemon, alert.Subject));
    }

    /// <summary>A fault begins. Without a kind, a link or a daemon has changed.</summary>
    public void Disturbed(FaultKind? kind = null)
    {
        if (kind is not null || world.Machines.Values.Any(machine => machine.Guests.Count > 0))
            _firstFault ??= world.Elapsed;
        _mayReadOff |= kind is FaultKind.BmcReset or FaultKind.BmcsCrossed or FaultKind.BmcOfStranger;
    }

    public void GateKills(Machine machine, Guest guest)
    {
        Check(machine, guest, "kills", CouldHold(machine, guest));
        if (guest.State == RunState.Running && !machine.KillsHang)
            _unreported.TryAdd(new Kill(machine, machine.Daemon, guest.Id.ToString()), world.Elapsed);
    }

    /// <summary>A single guest is killed. For one that is held, only an order from before the hold is a reason.</summary>
    public void Kills(Machine machine, Guest guest)
    {
        var record = board.State.Resources.GetValueOrDefault(guest.Id);
        if (guest.IsHeld && record is { IsWanted: true, Actual: ActualState.Started })
            Check(machine, guest, "kills", CouldHold(machine, guest));
    }

    public void WatchdogFires(Machine machine)
    {
        // One guest that is neither held nor gone is reason enough.
        var couldHoldAll = CouldHoldAll(machine)
            && world.Elapsed - _unholdableAt.GetValueOrDefault(machine.Name) > FeedDelay;
        foreach (var guest in machine.Guests.Values)
            Check(machine, guest, "is reset by its watchdog under", couldHoldAll);
    }

    public void Lost(LoseNode loss)
    {
        var machine = world.Machine(loss.Boot.Node);
        var grace = world.Configuration.SettingsOf(machine.Name).Timing.SilentGrace - TimeSpan.FromSeconds(1);
        var isOrdered = loss.Fences || board.State.Nodes.GetValueOrDefault(machine.Name)?.Leaving is not null;
        var mayReadOff = _mayReadOff || machine is not { BmcWiredTo: null, ForeignBmcPower: null };
        if (world.Elapsed - _firstFault < grace && !isOrdered && !mayReadOff)
        {
            foreach (var guest in machine.Guests.Values)
                Check(machine, guest, "is declared lost before its grace has passed, with", couldHold: false);
        }

        // A restored log may lack the stop.
        var isStopped = machine is { HasStoppedInOrder: true, Daemon: null } && board.State.GapEpoch == 0;
        if (isStopped && machine.Boot == loss.Boot && !loss.Fences && !mayReadOff && machine.HasMains)
            board.Violated("A1", $"{machine.Name} is lost, although its daemon was stopped in order: {loss.Reason}.");
        _denied.Add(loss.Boot);
    }

    public void Poll()
    {
        if (world.Elapsed < _nextPoll)
            return;
        _nextPoll = world.Elapsed + Interval;
        foreach (var machine in world.Machines.Values)
        {
            if (machine.Daemon is { IsSuspended: false })
                _daemonRanAt[machine.Name] = world.Elapsed;
            // The filter of a hold keeps the node from its heartbeat, so the cause of the hold lasts with it.
            var isHolding = machine.Guests.Values.Any(guest => guest.IsHeld);
            if (MustStop(machine) || (isHolding && WasJustExcused(machine)))
                _excusedAt[machine.Name] = world.Elapsed;
            if (!isHolding)
                _nothingHeldAt[machine.Name] = world.Elapsed;
            if (CannotHold(machine))
                _cannotHoldAt[machine.Name] = world.Elapsed;
            if (isHolding && !CouldHoldAll(machine))
                _unholdableAt[machine.Name] = world.Elapsed;
        }

        foreach (var (kill, at) in _unreported.ToList())
        {
            // An alert is lost with the process that was to raise it.
            if (kill.Daemon is not { IsDead: false, IsSuspended: false } || kill.Machine.KillsHang)
                _unreported.Remove(kill);
            else if (world.Elapsed - at > AlertTimeout)
                board.Violated("A1", $"{kill.Machine.Name} has killed {kill.Guest} without an alert.");
        }
    }

    private void Check(Machine machine, Guest guest, string act, bool couldHold)
    {
        board.Checked();
        var isOwned = board.State.Resources.GetValueOrDefault(guest.Id)?.Owner?.Boot == machine.Boot;
        var isExcused = MustStop(machine) || WasJustExcused(machine);
        if (guest is { State: RunState.Running, IsKilled: false } && isOwned && (!isExcused || couldHold))
            board.Violated("A1", $"{machine.Name} {act} the healthy guest {guest.Id}, which no other node may run.");
    }

    private bool WasJustExcused(Machine machine) =>
        world.Elapsed - _excusedAt.GetValueOrDefault(machine.Name) < Aftermath;

    private bool CouldHoldAll(Machine machine) => machine.FencedGuests.All(guest => CouldHold(machine, guest));

    private bool CouldHold(Machine machine, Guest guest) =>
        !CannotHold(machine) && world.Elapsed - _cannotHoldAt.GetValueOrDefault(machine.Name) >= HoldAftermath
        && (guest.IsHeld || (SimulatedHoldHost.CanHold(machine, guest) && IsPermitted(machine, guest)));

    private static bool IsPermitted(Machine machine, Guest guest) =>
        machine.FreezeStore.Load()?.State.Permit is { } permit
        && permit.Guests.Contains(guest.Id) && !permit.Migrating.Contains(guest.Id);

    private bool CannotHold(Machine machine)
    {
        var settings = world.Configuration.SettingsOf(machine.Name);
        var hasTerms = machine.FreezeStore.Load()?.State is { Permit.Terms.Holds: true, Proposed.Holds: true };
        var heldFor = world.Elapsed - _nothingHeldAt.GetValueOrDefault(machine.Name);
        var daemonDownFor = world.Elapsed - _daemonRanAt.GetValueOrDefault(machine.Name);
        return !hasTerms || IsDenied(machine) || machine.IsPaused || machine.Watchdog.HoldHost.IsFilterBroken
            || board.State.GapEpoch > 0
            || heldFor > settings.Lease.HoldLimit - ClockMargin(settings.Lease.HoldLimit)
            || daemonDownFor > settings.ReturnGrace - ClockMargin(settings.ReturnGrace);
    }

    // Clocks drift, and a daemon's last sign of life may be a renewal period old.
    private static TimeSpan ClockMargin(TimeSpan span) => (span / 50) + TimeSpan.FromSeconds(3);

    private bool IsDenied(Machine machine)
    {
        var isOnline = board.State.Nodes.GetValueOrDefault(machine.Name) is { IsOnline: true }
            && !board.State.LeftOut.Contains(machine.Name);
        // It may have been readmitted without knowing it yet.
        var knowsDenial = machine.FreezeStore.Load()?.State.DeniedAsOf is not null && _denied.Contains(machine.Boot);
        return !isOnline || knowsDenial;
    }

    private bool MustStop(Machine machine)
    {
        var saved = machine.FreezeStore.Load()?.State;
        if (IsDenied(machine) || saved is not { Permit.Terms.KeepsGuests: true, Proposed.KeepsGuests: true })
            return true;

        var daemonGrace = world.Configuration.SettingsOf(machine.Name).ReturnGrace;
        var usesSecond = machine.Guests.Values
            .Any(guest => guest.Definition.Disks.Any(disk => disk.Storage == SimulatedHeartbeatArea.Second));
        var isHealthy = machine is { Storage: StorageState.Healthy, IsPaused: false }
            && machine is { HeartbeatWrites: StorageState.Healthy, Watchdog.IsWithheld: false }
            && (!usesSecond || machine.SecondStorage == StorageState.Healthy)
            && (world.HeartbeatAreas.Count > 0 || world.HeartbeatLun is { HasArea: true })
            && world.Elapsed - _daemonRanAt.GetValueOrDefault(machine.Name) < daemonGrace;
        return machine.Watchdog.IsArmed && !isHealthy;
    }
}

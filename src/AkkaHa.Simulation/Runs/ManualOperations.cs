using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Simulation.Devices;
using AkkaHa.Simulation.Faults;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Runs;

/// <summary>
/// An administrator who migrates and starts guests with the hypervisor's own tools, bypassing HA. A migration's target
/// resumes before its source exits, and only some hypervisors report that this exit was not a crash.
/// </summary>
internal sealed class ManualOperations(SimulatedWorld world, OperatorClient client, FaultInjector faults)
{
    private const double ShareMovedOn = 0.3;
    private const double ShareLeftPaused = 0.3;
    private const double ShareSilenced = 0.7;

    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(30);
    private static readonly FaultKind[] Silences =
        [FaultKind.Partition, FaultKind.Freeze, FaultKind.DaemonCrash, FaultKind.DaemonRestart];

    private readonly Chance _chance = new(world.Settings.Seed, "hand moves");
    private readonly Chance _exitReports = new(world.Settings.Seed, "ends of hand moves");
    private readonly Chance _clients = new(world.Settings.Seed, "clients of hand moves");

    /// <summary>Migrates a guest while HA manages it.</summary>
    public void Move(ResourceId id, NodeName to) => Begin(id, to, () => { });

    /// <summary>Sets the guest to <c>ignored</c>, migrates it, and sets it to <c>started</c> again.</summary>
    public void MoveIgnored(NodeName through, ResourceId id, NodeName to) =>
        client.Submit(through, new SetRequested(id, RequestedState.Ignored), refusal =>
        {
            if (refusal is null)
                Begin(id, to, () => client.Submit(through, new SetRequested(id, RequestedState.Started)));
        });

    /// <summary>
    /// Stops the guest through HA, starts it manually, and requests <c>started</c> before or after HA has found it.
    /// </summary>
    public void Start(NodeName through, ResourceId id, NodeName on)
    {
        if (FindCopy(id) is not { } guest)
            return;
        client.Submit(through, new SetRequested(id, RequestedState.Stopped), refusal =>
        {
            if (refusal is null)
                StartOnceStopped(through, guest, on);
        });
    }

    /// <summary>
    /// Stops the guest through HA while a node loses power or shuts down. Once the log shows that node as off, powers
    /// it on without its daemon, starts the guest there, and requests <c>started</c>.
    /// </summary>
    public void StartWithoutDaemon(NodeName through, ResourceId id, NodeName on, bool isShutDown)
    {
        var host = world.Machine(on);
        if (FindCopy(id) is not { } guest || through == on || !CanHost(host, guest))
            return;
        var boot = host.Boot;
        client.Submit(through, new SetRequested(id, RequestedState.Stopped));
        if (isShutDown)
            ShutDown(through, host);
        else
            host.PowerOff("somebody has pressed its button");
        world.When(() => FindCopy(id) is null && !host.IsOn && IsProven(boot), StopTimeout, isProven =>
        {
            if (isProven && host is { IsOn: false, MainsCut: false } && host.Boot == boot && IsLeftStopped(id))
            {
                PowerOnWithoutDaemon(host);
                StartManually(host, guest);
            }

            RequestStartSoon(through, id);
        });
    }

    /// <summary>
    /// Powers a node off. Once it is fenced, powers it on without its daemon and migrates the guest there.
    /// </summary>
    public void MoveWithoutDaemon(ResourceId id, NodeName to)
    {
        var host = world.Machine(to);
        if (FindCopy(id) is not { } guest || !CanHost(host, guest))
            return;
        var boot = host.Boot;
        host.PowerOff("somebody has pressed its button");
        world.When(() => !host.IsOn && IsProven(boot), StopTimeout, isProven =>
        {
            if (!isProven || host.MainsCut || host.Boot != boot)
                return;
            PowerOnWithoutDaemon(host);
            Begin(id, to, () => { }, checksTarget: false);
        });
    }

    /// <summary>
    /// Stops the guest through HA and attaches its disks to a running guest, as for a repair. Requests <c>started</c>
    /// before the disks are detached.
    /// </summary>
    public void LendDisks(NodeName through, ResourceId id, NodeName on)
    {
        if (FindCopy(id) is not { } guest)
            return;
        client.Submit(through, new SetRequested(id, RequestedState.Stopped));
        world.When(() => FindCopy(id) is null, StopTimeout, isStopped =>
        {
            var host = world.Machine(on);
            if (isStopped && CanLendDisks(guest, host)
                && host.Guests.Values.FirstOrDefault(g => g is { State: RunState.Running, CanBorrow: true }) is { } repairer)
            {
                world.Trace.Add("operator", $"the disks of {id} are attached by hand to {repairer.Id} on {on}");
                repairer.Attached.AddRange(guest.Definition.Disks);
                if (_chance.Is(ShareMovedOn))
                    world.Loop.After(
                        _chance.Span(TimeSpan.FromSeconds(5), TimeSpan.FromSeconds(15)),
                        () => Move(repairer.Id, through));
                world.Loop.After(_chance.Span(TimeSpan.FromSeconds(10), TimeSpan.FromSeconds(40)), repairer.Attached.Clear);
            }

            RequestStartSoon(through, id);
        });
    }

    /// <summary>
    /// Stops the guest through HA and gives its disks to a rescue system, which no lease controls. Requests
    /// <c>started</c> while that still writes. The node may go silent before or after it has reported the writer.
    /// </summary>
    public void Rescue(NodeName through, ResourceId id, NodeName on)
    {
        if (FindCopy(id) is not { } guest)
            return;
        var host = world.Machine(on);
        client.Submit(through, new SetRequested(id, RequestedState.Stopped));
        world.When(() => FindCopy(id) is null, StopTimeout, isStopped =>
        {
            if (isStopped && CanLendDisks(guest, host))
            {
                world.Trace.Add("operator", $"a rescue system on {on} writes the disks of {id}");
                var disks = guest.Definition.Disks.Select(disk => disk.Path).ToList();
                host.AttachedDisks.UnionWith(disks);
                world.Loop.After(
                    _chance.Span(TimeSpan.FromSeconds(20), TimeSpan.FromSeconds(60)),
                    () => host.AttachedDisks.ExceptWith(disks));
                if (_chance.Is(ShareSilenced))
                    faults.Schedule(new Fault(_chance.Of(Silences), _chance.NextDouble() * 10, 30, [on.Value]));
            }

            RequestStartSoon(through, id);
        });
    }

    private bool CanLendDisks(Guest guest, Machine host) =>
        IsLeftStopped(guest.Id) && !IsLent(guest) && CanHost(host, guest);

    private void RequestStartSoon(NodeName through, ResourceId id) => world.Loop.After(
        _chance.Span(TimeSpan.Zero, TimeSpan.FromSeconds(5)),
        () => client.Submit(through, new SetRequested(id, RequestedState.Started)));

    private void PowerOnWithoutDaemon(Machine host)
    {
        host.DaemonHeld = true;
        host.PowerOn();
        world.Loop.After(_chance.Span(TimeSpan.FromSeconds(10), TimeSpan.FromSeconds(30)), () =>
        {
            host.DaemonHeld = false;
            host.StartDaemon();
        });
    }

    private void ShutDown(NodeName through, Machine host)
    {
        var boot = host.Boot;
        client.Submit(through, new BeginLeave(host.Name, LeaveKind.Shutdown));
        world.When(() => host.Guests.Count == 0, StopTimeout / 3, _ =>
        {
            if (host.IsOn && host.Boot == boot)
                host.Shutdown(isReboot: false);
        });
    }

    private bool IsProven(Boot boot) => world.Oracles.Log.CommittedEntries.Any(e =>
        (e.Command is ProveBoot proven && proven.Proof.Boot == boot)
        || (e.Command is LeaveNode left && left.Report.Session.Boot == boot));

    private Guest? FindCopy(ResourceId id) =>
        world.Machines.Values.Select(m => m.Guests.GetValueOrDefault(id)).FirstOrDefault(guest => guest is not null);

    // Another operator may have requested a start meanwhile. Then the guest is left alone.
    private bool IsLeftStopped(ResourceId id) => world.Oracles.Log.Requested.GetValueOrDefault(id) == RequestedState.Stopped;

    // An operator knows about disks that they have lent out. A second writer that they create is not HA's fault.
    private bool IsLent(Guest stopped) => world.Machines.Values.Any(m =>
        m.Rescues(stopped.Definition) || m.Guests.Values.Any(other => other.Disks.Intersect(stopped.Disks).Any()));

    private void StartManually(Machine host, Guest stopped)
    {
        if (IsLent(stopped))
            return;
        world.Trace.Add("operator", $"{stopped.Id} is started by hand on {host.Name}");
        var guest = host.Spawn(stopped.Definition, Token.None);
        // With command drivers, only a search finds it.
        guest.IsForgotten = world.Settings.StartsByCommand;
        host.Continue(guest);
    }

    private void StartOnceStopped(NodeName through, Guest stopped, NodeName on) =>
        world.When(() => FindCopy(stopped.Id) is null, StopTimeout, isStopped =>
        {
            if (isStopped && IsLeftStopped(stopped.Id) && CanHost(world.Machine(on), stopped, hasLease: false))
                StartManually(world.Machine(on), stopped);

            // A node without a lease needs a moment to kill the guest, which could start elsewhere meanwhile.
            // The manual warns of this.
            var wait = world.Machine(on).Daemon?.VmHost.IsGateOpen == true ? TimeSpan.Zero : TimeSpan.FromSeconds(10);
            world.Loop.After(wait + _chance.Span(TimeSpan.Zero, TimeSpan.FromSeconds(20)), () =>
            {
                client.Submit(through, new SetRequested(stopped.Id, RequestedState.Started));
                // A silent node matters only at this moment, when HA asks it for the guest.
                if (_chance.Is(0.5))
                    faults.Schedule(new Fault(_chance.Of(Silences), _chance.NextDouble() * 0.2, 20, [on.Value]));
            });
        });

    private void Begin(ResourceId id, NodeName to, Action then, bool checksTarget = true)
    {
        var source = world.Machines.Values.FirstOrDefault(
            m => m.Guests.GetValueOrDefault(id)
                is { Executes: true, Stage: MigrationStage.None, Operation: null });
        if (source is null || (checksTarget && !CanHost(world.Machine(to), source.Guests[id])))
        {
            then();
            return;
        }

        var guest = source.Guests[id];
        var target = world.Machine(to);
        var copy = target.Spawn(guest.Definition, Token.None);
        copy.State = RunState.Incoming;
        copy.Attached = guest.Attached;
        copy.IsForgotten = world.Settings.StartsByCommand;
        world.Trace.Add("operator", $"{id} is moved by hand from {source.Name} to {to}");
        world.Loop.After(_chance.Span(TimeSpan.FromSeconds(0.5), TimeSpan.FromSeconds(5)), () =>
        {
            var canSwitchOver = IsAlive(source, guest) && IsAlive(target, copy)
                && guest is { Executes: true, Stage: MigrationStage.None, Operation: null };
            if (canSwitchOver)
                SwitchOver(source, guest, target, copy,
                    isReported: checksTarget && !world.Settings.StartsByCommand && _exitReports.Is(0.5));
            else if (IsAlive(target, copy))
                target.ExitGuest(copy, GuestExitReason.Crashed, "nobody sends it any more");
            then();
        });
    }

    private void SwitchOver(Machine source, Guest guest, Machine target, Guest copy, bool isReported)
    {
        guest.State = RunState.Paused;
        target.Continue(copy);
        // If virsh dies now, libvirt keeps the source paused until an operator destroys it.
        guest.IsLeftPaused = isReported && _clients.Is(ShareLeftPaused);
        var left = guest.IsLeftPaused ? _clients.Span(TimeSpan.FromSeconds(5), TimeSpan.FromSeconds(30)) : TimeSpan.Zero;
        world.Loop.After(left + _chance.Span(TimeSpan.FromMilliseconds(1), TimeSpan.FromMilliseconds(400)), () =>
        {
            if (IsAlive(source, guest))
                source.ExitGuest(guest, isReported ? GuestExitReason.MigratedAway : GuestExitReason.Crashed, "its process ended");
        });
        if (_chance.Is(ShareMovedOn) && world.Machines.Values.FirstOrDefault(m => m != source && CanHost(m, copy)) is { } next)
            MoveOn(copy.Id, target, next);
    }

    /// <summary>
    /// Migrates the guest onward at once, while the intermediate node's daemon is suspended. That node answers "not
    /// here" after the guest has left, and the next node did so before it arrived.
    /// </summary>
    private void MoveOn(ResourceId id, Machine through, Machine to)
    {
        faults.Schedule(new Fault(FaultKind.Freeze, 0, 1 + (_chance.NextDouble() * 3), [through.Name.Value]));
        world.Loop.After(_chance.Span(TimeSpan.FromSeconds(0.4), TimeSpan.FromSeconds(1)), () => Move(id, to.Name));
    }

    // An operator checks that a node is healthy and has room before sending it a guest.
    private bool CanHost(Machine machine, Guest guest, bool hasLease = true) =>
        machine is { IsOn: true, IsPaused: false, Daemon: { IsSuspended: false } daemon }
        && (daemon.VmHost.IsGateOpen || !hasLease)
        && !machine.Guests.ContainsKey(guest.Id) && IsAllowedOn(machine, guest) && HasRoom(machine, guest);

    private bool IsAllowedOn(Machine machine, Guest guest) =>
        !world.Settings.Arbiters.Contains(machine.Name) && world.Oracles.Log.MayRunOn(guest.Id, machine.Name);

    // A saved guest is about to take its memory again.
    private bool HasRoom(Machine machine, Guest guest) =>
        machine.Guests.Values.Concat(machine.Saved.Values).Append(guest).DistinctBy(g => g.Id)
            .Sum(g => g.Definition.MemoryMib)
        <= world.Settings.MemoryOf.GetValueOrDefault(machine.Name, world.Settings.MemoryMib);

    private static bool IsAlive(Machine machine, Guest guest) => machine.Guests.GetValueOrDefault(guest.Id) == guest;
}

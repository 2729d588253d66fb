using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Simulation.Devices;
using AkkaHa.Simulation.Faults;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Runs;

/// <summary>
/// An administrator who moves and starts guests with the hypervisor's own tools, past HA. The destination of a move goes on before the source's process ends,
/// and only some hypervisors tell the source's node that this end was no crash.
/// </summary>
internal sealed class HandMoves(SimulatedWorld world, OperatorClient client, FaultInjector faults)
{
    private const double ShareMovedOn = 0.3;
    private const double ShareLeftPaused = 0.3;
    private const double ShareSilenced = 0.7;

    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(30);
    private static readonly FaultKind[] Silences = [FaultKind.Partition, FaultKind.Freeze, FaultKind.DaemonCrash, FaultKind.DaemonRestart];

    private readonly Chance _chance = new(world.Settings.Seed, "hand moves");
    private readonly Chance _telling = new(world.Settings.Seed, "ends of hand moves");
    private readonly Chance _clients = new(world.Settings.Seed, "clients of hand moves");

    /// <summary>Moves a guest at once, as people do who forget that HA watches it.</summary>
    public void Move(ResourceId id, NodeName to) => Begin(id, to, () => { });

    /// <summary>Has HA ignore the guest first, moves it, and has HA watch it again.</summary>
    public void MoveIgnored(NodeName through, ResourceId id, NodeName to) =>
        client.Submit(through, new SetRequested(id, RequestedState.Ignored), refusal =>
        {
            if (refusal is null)
                Begin(id, to, () => client.Submit(through, new SetRequested(id, RequestedState.Started)));
        });

    /// <summary>Has HA stop the guest, starts it elsewhere, and has HA run it again: before HA has seen it, or after.</summary>
    public void Start(NodeName through, ResourceId id, NodeName on)
    {
        if (Copy(id) is not { } guest)
            return;
        client.Submit(through, new SetRequested(id, RequestedState.Stopped), refusal =>
        {
            if (refusal is null)
                StartOnceStopped(through, guest, on);
        });
    }

    /// <summary>
    /// Has HA stop the guest while a node loses its power, or is shut down in order. Once the log takes that for off, somebody switches it on, its daemon does not come up,
    /// and the guest is started there. Then HA is to run it again.
    /// </summary>
    public void StartWithoutDaemon(NodeName through, ResourceId id, NodeName on, bool isShutDown)
    {
        var host = world.Machine(on);
        if (Copy(id) is not { } guest || through == on || !Takes(host, guest))
            return;
        var boot = host.Boot;
        client.Submit(through, new SetRequested(id, RequestedState.Stopped));
        if (isShutDown)
            ShutDown(through, host);
        else
            host.PowerOff("somebody has pressed its button");
        world.When(() => Copy(id) is null && !host.IsOn && IsProven(boot), StopTimeout, isProven =>
        {
            if (isProven && host is { IsOn: false, MainsCut: false } && host.Boot == boot && IsLeftStopped(id))
            {
                PowerOnWithoutDaemon(host);
                StartByHand(host, guest);
            }

            world.Loop.After(_chance.Span(TimeSpan.Zero, TimeSpan.FromSeconds(5)), () => client.Submit(through, new SetRequested(id, RequestedState.Started)));
        });
    }

    /// <summary>A node loses its power and is fenced. Somebody switches it on, its daemon does not come up, and the guest is moved there.</summary>
    public void MoveWithoutDaemon(ResourceId id, NodeName to)
    {
        var host = world.Machine(to);
        if (Copy(id) is not { } guest || !Takes(host, guest))
            return;
        var boot = host.Boot;
        host.PowerOff("somebody has pressed its button");
        world.When(() => !host.IsOn && IsProven(boot), StopTimeout, isProven =>
        {
            if (!isProven || host.MainsCut || host.Boot != boot)
                return;
            PowerOnWithoutDaemon(host);
            Begin(id, to, () => { }, isLookedAt: false);
        });
    }

    /// <summary>Has HA stop the guest, and attaches its disks to one that runs on a node, as for a repair. HA is to run it again before somebody thinks of detaching them.</summary>
    public void LendDisks(NodeName through, ResourceId id, NodeName on)
    {
        if (Copy(id) is not { } guest)
            return;
        client.Submit(through, new SetRequested(id, RequestedState.Stopped));
        world.When(() => Copy(id) is null, StopTimeout, isStopped =>
        {
            if (isStopped && IsLeftStopped(id) && !IsLent(guest) && Takes(world.Machine(on), guest) && world.Machine(on).Guests.Values.FirstOrDefault(g => g.State == RunState.Running) is { } repairer)
            {
                world.Trace.Add("operator", $"the disks of {id} are attached by hand to {repairer.Id} on {on}");
                repairer.Attached.AddRange(guest.Definition.Disks);
                if (_chance.Is(ShareMovedOn))
                    world.Loop.After(_chance.Span(TimeSpan.FromSeconds(5), TimeSpan.FromSeconds(15)), () => Move(repairer.Id, through));
                world.Loop.After(_chance.Span(TimeSpan.FromSeconds(10), TimeSpan.FromSeconds(40)), repairer.Attached.Clear);
            }

            world.Loop.After(_chance.Span(TimeSpan.Zero, TimeSpan.FromSeconds(5)), () => client.Submit(through, new SetRequested(id, RequestedState.Started)));
        });
    }

    /// <summary>
    /// Has HA stop the guest, and gives its disks to a rescue system on a node, which no lease ends. HA is to run the guest again while that still works, and the node may fall
    /// silent before or after it has told of the writer.
    /// </summary>
    public void Rescue(NodeName through, ResourceId id, NodeName on)
    {
        if (Copy(id) is not { } guest)
            return;
        var host = world.Machine(on);
        client.Submit(through, new SetRequested(id, RequestedState.Stopped));
        world.When(() => Copy(id) is null, StopTimeout, isStopped =>
        {
            if (isStopped && IsLeftStopped(id) && !IsLent(guest) && Takes(host, guest))
            {
                world.Trace.Add("operator", $"a rescue system on {on} writes the disks of {id}");
                var disks = guest.Definition.Disks.Select(disk => disk.Path).ToList();
                host.AttachedDisks.UnionWith(disks);
                world.Loop.After(_chance.Span(TimeSpan.FromSeconds(20), TimeSpan.FromSeconds(60)), () => host.AttachedDisks.ExceptWith(disks));
                if (_chance.Is(ShareSilenced))
                    faults.Schedule(new Fault(_chance.Of(Silences), _chance.NextDouble() * 10, 30, [on.Value]));
            }

            world.Loop.After(_chance.Span(TimeSpan.Zero, TimeSpan.FromSeconds(5)), () => client.Submit(through, new SetRequested(id, RequestedState.Started)));
        });
    }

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

    private bool IsProven(Boot boot) =>
        world.Oracles.Log.CommittedEntries.Any(e => (e.Command is ProveBoot proven && proven.Proof.Boot == boot) || (e.Command is LeaveNode left && left.Report.Session.Boot == boot));

    private Guest? Copy(ResourceId id) => world.Machines.Values.Select(m => m.Guests.GetValueOrDefault(id)).FirstOrDefault(guest => guest is not null);

    // Somebody else may have had HA start it meanwhile: then it is left alone.
    private bool IsLeftStopped(ResourceId id) => world.Oracles.Log.Requested.GetValueOrDefault(id) == RequestedState.Stopped;

    // Who has lent its disks to another guest knows that. HA has no part in a second writer that the same person makes.
    private bool IsLent(Guest stopped) => world.Machines.Values.Any(m => m.Rescues(stopped.Definition) || m.Guests.Values.Any(other => other.Disks.Intersect(stopped.Disks).Any()));

    private void StartByHand(Machine host, Guest stopped)
    {
        if (IsLent(stopped))
            return;
        world.Trace.Add("operator", $"{stopped.Id} is started by hand on {host.Name}");
        var guest = host.Spawn(stopped.Definition, Token.None);
        // Commands show it only to who asks for it.
        guest.IsForgotten = world.Settings.StartsByCommand;
        host.Continue(guest);
    }

    private void StartOnceStopped(NodeName through, Guest stopped, NodeName on) => world.When(() => Copy(stopped.Id) is null, StopTimeout, isStopped =>
    {
        if (isStopped && IsLeftStopped(stopped.Id) && Takes(world.Machine(on), stopped, hasLease: false))
            StartByHand(world.Machine(on), stopped);

        // Where the node has no lease it takes a moment to end the guest, and nothing keeps that from running elsewhere: the manual warns of it.
        var wait = world.Machine(on).Daemon?.VmHost.IsGateOpen == true ? TimeSpan.Zero : TimeSpan.FromSeconds(10);
        world.Loop.After(wait + _chance.Span(TimeSpan.Zero, TimeSpan.FromSeconds(20)), () =>
        {
            client.Submit(through, new SetRequested(stopped.Id, RequestedState.Started));
            // Only in this moment does it matter that the node cannot say what it runs.
            if (_chance.Is(0.5))
                faults.Schedule(new Fault(_chance.Of(Silences), _chance.NextDouble() * 0.2, 20, [on.Value]));
        });
    });

    private void Begin(ResourceId id, NodeName to, Action then, bool isLookedAt = true)
    {
        if (world.Machines.Values.FirstOrDefault(m => m.Guests.GetValueOrDefault(id) is { State: RunState.Running, Stage: MigrationStage.None }) is not { } source
            || (isLookedAt && !Takes(world.Machine(to), source.Guests[id])))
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
            if (IsThere(source, guest) && guest is { State: RunState.Running, Stage: MigrationStage.None } && IsThere(target, copy))
                SwitchOver(source, guest, target, copy, isTold: isLookedAt && !world.Settings.StartsByCommand && _telling.Is(0.5));
            else if (IsThere(target, copy))
                target.EndGuest(copy, GuestExitReason.Crashed, "nobody sends it any more");
            then();
        });
    }

    private void SwitchOver(Machine source, Guest guest, Machine target, Guest copy, bool isTold)
    {
        guest.State = RunState.Paused;
        target.Continue(copy);
        // Where its virsh dies now, libvirt keeps the source until a person destroys it.
        guest.IsLeftPaused = isTold && _clients.Is(ShareLeftPaused);
        var left = guest.IsLeftPaused ? _clients.Span(TimeSpan.FromSeconds(5), TimeSpan.FromSeconds(30)) : TimeSpan.Zero;
        world.Loop.After(left + _chance.Span(TimeSpan.FromMilliseconds(1), TimeSpan.FromMilliseconds(400)), () =>
        {
            if (IsThere(source, guest))
                source.EndGuest(guest, isTold ? GuestExitReason.MigratedAway : GuestExitReason.Crashed, "its process ended");
        });
        if (_chance.Is(ShareMovedOn) && world.Machines.Values.FirstOrDefault(m => m != source && Takes(m, copy)) is { } next)
            MoveOn(copy.Id, target, next);
    }

    /// <summary>
    /// Somebody moves the guest on at once, while the daemon of the node that it passes through stands still. That one says that it is not there once it has left, and the next
    /// node has said so before it came.
    /// </summary>
    private void MoveOn(ResourceId id, Machine through, Machine to)
    {
        faults.Schedule(new Fault(FaultKind.Freeze, 0, 1 + (_chance.NextDouble() * 3), [through.Name.Value]));
        world.Loop.After(_chance.Span(TimeSpan.FromSeconds(0.4), TimeSpan.FromSeconds(1)), () => Move(id, to.Name));
    }

    // People look whether the node is well and has room before they send it a guest.
    private bool Takes(Machine machine, Guest guest, bool hasLease = true) =>
        machine is { IsOn: true, IsPaused: false, Daemon: { IsFrozen: false } daemon } && (daemon.VmHost.IsGateOpen || !hasLease)
        && !machine.Guests.ContainsKey(guest.Id) && !world.Settings.Arbiters.Contains(machine.Name) && world.Oracles.Log.MayRunOn(guest.Id, machine.Name)
        && machine.Guests.Values.Sum(g => g.Definition.MemoryMib) + guest.Definition.MemoryMib <= world.Settings.MemoryOf.GetValueOrDefault(machine.Name, world.Settings.MemoryMib);

    private static bool IsThere(Machine machine, Guest guest) => machine.Guests.GetValueOrDefault(guest.Id) == guest;
}

using System.Collections.Immutable;
using Akka.Actor;
using AkkaHa.Cluster;
using AkkaHa.Cluster.ConfigSync;
using AkkaHa.Cluster.Events;
using AkkaHa.Core.Model;
using AkkaHa.Core.Node;
using AkkaHa.Devices.Fencing;
using AkkaHa.Devices.Fencing.SelfFence;
using AkkaHa.Devices.Host;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Node;
using AkkaHa.Node.Reload;
using AkkaHa.Node.Settings;
using AkkaHa.Simulation.Devices;
using AkkaHa.Simulation.Engine;
using AkkaHa.Simulation.Network;
using AkkaHa.Simulation.Persistence;

namespace AkkaHa.Simulation.World;

/// <summary>
/// A node's daemon process. Like <see cref="NodeDaemon"/>, it runs the real VM host and lease guard, and the real
/// actors in successive actor systems, but on simulated devices.
/// </summary>
internal sealed class Daemon
{
    private static readonly TimeSpan IncarnationPause = TimeSpan.FromMilliseconds(300);

    // Much shorter than on a real node, so that checks fall within a run.
    private static readonly TimeSpan JournalCheckInterval = TimeSpan.FromSeconds(45);

    private readonly Machine _machine;
    private readonly Concerns _concerns;
    private readonly StandbyChecks? _checks;
    private readonly SimulatedProcess _process;
    private readonly Coroutines _devices;
    private readonly ConfigStore? _store;
    private NodeContext? _context;
    private SimulatedAlert? _alerts;
    private ActorSystem? _system;
    private IActorRef? _operator;
    private bool _stopping;

    public Daemon(Machine machine)
    {
        _machine = machine;
        _process = machine.World.EventLoop.StartProcess(machine.Name.Value);
        _devices = new Coroutines(_process);
        var settings = machine.World.Configuration.SettingsOf(machine.Name);
        Settings = machine.World.Settings.SharesConfig ? machine.Config.Load() : settings;
        _store = machine.World.Settings.SharesConfig ? new ConfigStore(Settings, machine.Config) : null;
        var kernel = new SimulatedKernel(machine);
        var host = new HostSystem(_process.Time, () => machine.BootTime, kernel, kernel, machine.RunDirectory);
        var (guests, drivers) = HostGuests(host);
        (VmHost, Driver) = (guests, drivers[0]);
        _checks = machine.World.Settings.ChecksStandbys ? new(machine, this, drivers, _process.Time) : null;
        _concerns = new(() => []) { HasPeriodicChecks = false, OfHost = () => _checks?.Problems ?? [] };
        Guard = GuardLease(host, settings);
    }

    public NodeSettings Settings { get; private set; }

    public VmHost VmHost { get; }

    /// <summary>The default driver, which also reports the machine's events.</summary>
    public SimulatedDriver Driver { get; }

    public LeaseGuard Guard { get; }

    public MigrationDeadline MigrationDeadline { get; } = new();

    public bool IsSuspended => _process.IsSuspended;

    public TimeSpan WallClockOffset => _process.WallClockOffset;

    public bool IsDead => _process.IsDead;

    public void Start()
    {
        if (_machine.World.Settings.HasSbd)
            _machine.Mailbox.Begin(_devices);
        _devices.Post(_ => StartIncarnation(), null);
        if (_checks is not null)
            _devices.Post(_ => _checks.Start(), null);
    }

    /// <summary>Runs an action later, if this process is still alive.</summary>
    public void After(TimeSpan delay, Action<Coroutines> action) => _devices.After(delay, () => action(_devices));

    public void Reload(NodeSettings settings)
    {
        (Settings, _context) = (settings, Context(settings));
        _system?.EventStream.Publish(new SettingsReloaded(HasNewFenceDevices: true));
    }

    /// <summary>Delivers a message to a top-level actor, as if from a node that no longer answers.</summary>
    public void Tell(string actor, object message) =>
        _system!.ActorSelection($"/user/{actor}").Tell(message, _system.DeadLetters);

    public void EndIncarnation() => CoordinatedShutdown.Get(_system!).Run(CoordinatedShutdown.ClrExitReason.Instance);

    public void Kill() => _process.Kill();

    public void Suspend() => _process.Suspend();

    public void Resume() => _process.Resume();

    public void ShiftWallClock(TimeSpan by) => _process.ShiftWallClock(by);

    /// <summary>
    /// Stops cleanly, as on SIGTERM, and leaves the guests running. With a null delay it is not restarted. It takes
    /// the stop for a restart, unless that is to be announced to the cluster.
    /// </summary>
    public void Stop(TimeSpan? restartAfter, bool isAnnounced = false)
    {
        if (_stopping)
            return;
        _stopping = true;
        _machine.World.Trace.Add(_machine.Name.Value, "daemon stops");
        _devices.Post(
            _ =>
            {
                var ended = _system is { } system
                    ? _devices.Run(() => ShutDown(system, isAnnounced))
                    : Task.CompletedTask;
                ended.ContinueWith(
                    _ => _machine.World.Loop.Post(_ => _machine.DaemonExited(this, restartAfter), null),
                    CancellationToken.None, TaskContinuationOptions.None, _process.TaskScheduler);
            },
            null);
    }

    /// <summary>Sends an operator's request to the node's gateway. Returns false if nothing is listening.</summary>
    public bool Ask(object request, Action<object> onReply)
    {
        if (_operator is null || IsDead)
            return false;
        _operator.Tell(new OperatorEndpoint.Request(request, onReply));
        return true;
    }

    private (VmHost, List<SimulatedDriver>) HostGuests(HostSystem system)
    {
        var world = _machine.World.Settings;
        List<SimulatedDriver> drivers = [.. world.Drivers.Select<string, SimulatedDriver>(kind => world.StartsByCommand
            ? new SimulatedCommands(kind, _machine, _devices)
            : new SimulatedQemu(kind, _machine, _devices))];
        var host = new VmHost(
            DriverSet.Of(drivers), system, new SimulatedOwnership(_machine, _devices), volumes: null,
            _machine.RunDirectory.OpenDepartures());
        host.Recall();
        return (host, drivers);
    }

    private LeaseGuard GuardLease(HostSystem system, NodeSettings settings)
    {
        var (world, ttl) = (_machine.World, settings.Lease.NodeTtl);
        var watchdog = settings.Watchdog.Device is not null && !settings.Self.IsArbiter ? _machine.Watchdog : null;
        watchdog?.Arm(settings.Watchdog.Timeout);
        var terms = watchdog is null
            ? new(ttl, TimeSpan.Zero, false)
            : new LeaseTerms(ttl, settings.Watchdog.Timeout, true);
        string[] storages = world.Settings.HasSecondStorage
            ? [SimulatedHeartbeatArea.First, SimulatedHeartbeatArea.Second]
            : world.Settings.HasHeartbeatArea ? [SimulatedHeartbeatArea.First] : [];
        var areas = storages.Select(name => new SimulatedHeartbeatArea(_machine, _devices, name));
        var stage = new LeaseStage(
            system, _machine.RunDirectory, _machine.FreezeStore, new(areas, system.BootTime, _machine.Chance.NextGuid),
            watchdog is null ? null : new SimulatedFeederClient(_machine, _devices, settings.Lease.DeadlineLimit),
            watchdog)
        {
            FeederWritesFirst = watchdog is not null && !world.Settings.HasOldFeeders,
            FeederSpares = watchdog is not null && !world.Settings.HasOldFeeders,
        };
        var freeze = FreezeSetup.Of(settings, _machine.Boot, terms) with { Directories = storages };
        var guard = stage.Guard(VmHost, freeze, terms, text => world.Trace.Add(_machine.Name.Value, text));
        watchdog?.Inherit(guard.Until);
        _ = stage.Beat(VmHost, guard);
        return guard;
    }

    private async Task ShutDown(ActorSystem system, bool isAnnounced)
    {
        var isArbiter = _machine.World.Settings.Arbiters.Contains(_machine.Name);
        var isLogged = !isArbiter && (await CleanLeave.TryAsync(system)).IsCommitted;
        if (isLogged)
        {
            _machine.World.Trace.Add(_machine.Name.Value, "has left cleanly");
            await Guard.DisarmAsync();
        }

        var boot = isArbiter || isLogged ? (Boot?)null : _machine.Boot;
        var stop = isAnnounced ? await OrderlyStop.TryAsync(system, boot) : null;
        if (stop is not null)
            _machine.World.Trace.Add(_machine.Name.Value, $"has announced its stop: {stop.Failure ?? "accepted"}");
        _machine.HasStoppedInOrder = stop == StopAnswer.Accepted && !isLogged;
        var isDisarmed = stop is not null && _machine.LeaseFreeSince is not null;
        if (!isLogged && !isDisarmed && !_machine.IsGoingDown && (await VmHost.ListAsync()).Count > 0)
        {
            var restartTtl = _machine.World.Configuration.SettingsOf(_machine.Name).Lease.RestartTtl;
            isLogged = await RestartLeases.TryAsync(system, Guard, restartTtl);
            _machine.World.Trace.Add(_machine.Name.Value, isLogged ? "has a lease for its restart" : "has no lease for its restart");
            if (!isLogged)
                _machine.World.Oracles.QuietDay?.HasNoRestartLease(_machine);
        }

        var maxWait = _machine.IsGoingDown ? TimeSpan.Zero : LastVote.MaxWait;
        var dependents = stop == StopAnswer.Accepted ? [] : await LastVote.AwaitAsync(system, isLogged, maxWait);
        if (!dependents.IsEmpty)
            _machine.World.Trace.Add(_machine.Name.Value, $"leaves {string.Join(", ", dependents)} without a majority");

        if (Guard.LeaseFreeSince is not null)
            await Guard.EndHoldAsync();
        await CoordinatedShutdown.Get(system).Run(CoordinatedShutdown.ClrExitReason.Instance);
    }

    private void StartIncarnation()
    {
        if (_stopping)
            return;
        var world = _machine.World;
        if (_store is not null && _machine.Config.IsRetired)
        {
            _devices.After(IncarnationPause, StartIncarnation);
            return;
        }

        var node = _context = Context(Settings);
        if (_store is not null)
            node = node with { ConfigStore = _store, Reloaded = () => _context };
        try
        {
            var setup = BootstrapSetup.Create().WithConfig(world.Configuration.Of(_machine.Name))
                .And(new NodeSetup(node))
                .And(new ProcessSetup(_process))
                .And(new NetworkSetup(world.Network))
                .And(new SimulatedDiskSetup(_machine.Disk, _devices))
                .And(new TraceSetup(world.Trace, _machine.Name.Value));
            _system = ActorSystem.Create(AkkaConfiguration.SystemName, setup);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            world.Trace.Add(_machine.Name.Value, $"no actor system: {e.Message}");
            _devices.After(IncarnationPause, StartIncarnation);
            return;
        }

        world.Trace.Add(_machine.Name.Value, "actor system starts");
        var system = _system;
        NodeActors.Start(system, node);
        _operator = system.ActorOf(Props.Create(() => new OperatorEndpoint()), "operator");
        system.WhenTerminated.ContinueWith(
            _ => Ended(system), CancellationToken.None, TaskContinuationOptions.None, _process.TaskScheduler);
    }

    private SimulatedMarkStore Marks => field ??= new(_machine, _devices);

    private SimulatedJournalFiles Journal => field ??= new(_machine);

    private NodeContext Context(NodeSettings settings)
    {
        var world = _machine.World;
        var node = NodeContexts.Of(settings, new NodeHost(
            _machine.Boot, _machine.BoottimeNanos, _machine.Identity, VmHost, Guard, "simulated",
            FenceLevels().RemoveRange(world.Machines.Keys.Except(settings.Nodes.Keys)),
            _machine.Chance.NextGuid, () => (long)(_machine.Chance.NextBits() >> 1))) with
        {
            MigratesLive = !_machine.World.Settings.StartsByCommand,
            Migration = settings.Hypervisor.Migration,
            MigrationDeadline = MigrationDeadline,
            SystemUuid = _machine.SystemUuid,
            HasManualTools = world.Settings.HasManualTools,
            Witness = new SimulatedLinkWitness(_machine, settings.Timing.AcceptablePause),
            HostProbe = new SimulatedHostProbe(_machine, _devices),
            DiskSight = new SimulatedDiskSight(_machine, _devices),
            Faults = new SimulatedNodeFaults(_machine),
            HostJobs = _machine.Jobs,
            ShutdownHost = _machine.ShutdownHost,
            Rehearsals = _machine.Rehearsals,
            LoadMeter = _machine.World.Settings is { MeasuresLoad: true } or { MeasuresMemory: true }
                ? new SimulatedLoadMeter(_machine)
                : null,
            Alert = _alerts ??= new SimulatedAlert(world, settings.Alerts!.Events),
            Concerns = _concerns,
            NfsLocks = world.Nfs?.LocksOf(_machine, _devices),
            Ceph = world.Ceph?.HostOf(_machine, _devices),
            AwaitsCrashDump = () => _machine.HasCrashKernel,
            Replicas = () => world.Replicated?.ReplicasOn(_machine),
            OnIntervention = world.Interventions.Add,
            Uplinks = world.Settings.HasUplinks ? Driver : null,
        };
        if (world.Settings.HasStorage)
            node = node with { Storages = [new SimulatedStorageProbe(_machine, _devices)], Marks = Marks };
        if (world.Settings.HasStorageFence)
        {
            var manager = node.Manager with { FencingStorages = ["shared"] };
            node = node with { StorageFence = new SimulatedStorageFence(_machine, _devices), Manager = manager };
        }

        node = world.Settings.ChecksJournals
            ? node with { Journal = Journal, Log = node.Log with { CheckEvery = JournalCheckInterval } }
            : node with { Log = node.Log with { CheckEvery = null } };
        if (world.Settings.EntriesPerMessage is { } entries)
            node = node with { Log = node.Log with { MaxEntriesPerMessage = entries } };
        return _checks?.AddTo(node) ?? node;
    }

    private void Ended(ActorSystem system)
    {
        if (_system != system)
            return;
        _machine.World.Trace.Add(_machine.Name.Value, "actor system ended");
        _operator = null;
        _system = null;
        _devices.After(IncarnationPause, StartIncarnation);
    }

    private ImmutableSortedDictionary<NodeName, ImmutableList<ImmutableList<IFenceDevice>>> FenceLevels() =>
        _machine.World.Machines.ToImmutableSortedDictionary(m => m.Key, m => LevelsOf(m.Value, _machine.World.Settings));

    private ImmutableList<ImmutableList<IFenceDevice>> LevelsOf(Machine target, WorldSettings settings)
    {
        var levels = ImmutableList<ImmutableList<IFenceDevice>>.Empty;
        if (settings.HasBmcs && settings.Fenceable?.Contains(target.Name) != false)
            levels = levels.Add([new SimulatedPowerDevice(_machine, target.Bmc)]);
        if (settings.HasPdus)
            levels = levels.Insert(
                settings.ArePdusFirst ? 0 : levels.Count,
                [.. target.Outlets.Select(outlet => new SimulatedPowerDevice(_machine, outlet))]);
        return settings.HasSbd ? levels.Add([new SimulatedSbdDevice(_machine, target)]) : levels;
    }
}

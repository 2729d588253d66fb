using System.Collections.Immutable;
using System.Globalization;
using System.Security.Cryptography;
using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Event;
using Akka.Persistence.Sql.Config;
using AkkaHa.Cluster;
using AkkaHa.Cluster.ConfigSync;
using AkkaHa.Cluster.Drivers;
using AkkaHa.Cluster.Events;
using AkkaHa.Cluster.Fencing;
using AkkaHa.Cluster.Supervision;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.State;
using AkkaHa.Devices.Canary;
using AkkaHa.Devices.Drivers;
using AkkaHa.Devices.Drivers.Qmp;
using AkkaHa.Devices.Drivers.Rehearsals;
using AkkaHa.Devices.Drivers.Unmanaged;
using AkkaHa.Devices.Events;
using AkkaHa.Devices.Fencing;
using AkkaHa.Devices.Fencing.SelfFence;
using AkkaHa.Devices.Guard;
using AkkaHa.Devices.Host;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Hypervisors.ByHand;
using AkkaHa.Devices.Hypervisors.Volumes;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Network;
using AkkaHa.Devices.SelfFence;
using AkkaHa.Devices.Storage;
using AkkaHa.Devices.Storage.Ceph;
using AkkaHa.Devices.Storage.Fingerprints;
using AkkaHa.Devices.Storage.Marks;
using AkkaHa.Devices.Storage.Nfs;
using AkkaHa.Node.Checks;
using AkkaHa.Node.Credentials;
using AkkaHa.Node.Diagnostics;
using AkkaHa.Node.Guard;
using AkkaHa.Node.Reload;
using AkkaHa.Node.Remoting;
using AkkaHa.Node.Settings;
using AkkaHa.Node.State;
using AkkaHa.Protocol.Operator;
using Microsoft.Extensions.Logging;

namespace AkkaHa.Node;

/// <summary>
/// Runs a node. It owns the VM host for the life of the process, and runs one actor system (an incarnation) at a time.
/// An incarnation terminates when it is downed, quarantined or too long without quorum; the next one rejoins.
/// </summary>
internal sealed class NodeDaemon
{
    private static readonly TimeSpan IncarnationPause = TimeSpan.FromMilliseconds(300);
    private static readonly TimeSpan HypervisorPause = TimeSpan.FromSeconds(5);

    // Short, because the node no longer renews its lease: the next daemon must start before the lease expires.
    private static readonly TimeSpan StuckTimeout = TimeSpan.FromSeconds(1);

    private NodeSettings _settings;
    private readonly DeviceFactory _devices;
    private readonly TimeProvider _time;
    private readonly ILogger _log = NodeLog.StandardError;
    private readonly ActorSystemSetup _logging = ActorSystemSetup.Create(QuietRemoting.Setup);

    // Shared by all incarnations, so that a new one waits for a write that hangs in the previous one.
    private readonly Lazy<DataOptionsSetup> _journal;

    /// <summary>Creates a node. Nothing starts before <see cref="RunAsync"/>.</summary>
    public NodeDaemon(NodeSettings settings, DeviceFactory devices, TimeProvider time)
    {
        _settings = settings;
        _devices = devices;
        _time = time;
        _journal = new(() => StateJournal.Setup(StateStore.JournalIn(settings.DataDirectory)));
    }

    /// <summary>Creates a node that logs to its host's loggers instead of the console.</summary>
    public NodeDaemon(NodeSettings settings, DeviceFactory devices, TimeProvider time, ILoggerFactory loggers)
        : this(settings, devices, time)
    {
        loggers = Gateway.RecentLog.Beside(loggers, time);
        _log = loggers.CreateLogger<NodeDaemon>();
        _logging = _logging.And(new LoggerSetup(loggers));
        devices.Log = loggers.CreateLogger("AkkaHa.Devices");
    }

    /// <summary>The entry point to the node for other code in this process.</summary>
    public NodeGateway Gateway { get; } = new();

    /// <summary>Whether no resource of the node can outlive its process.</summary>
    private bool AreGuestsInProcess => _settings.Drivers.All(driver => driver.IsInProcess);

    // The last host of a cluster has no quorum to which it could announce its shutdown.
    private string ShutdownFile => Path.Combine(_settings.DataDirectory, "shut-down-boot");

    /// <summary>Runs the node until it is canceled. Guests keep running.</summary>
    /// <exception cref="InvalidOperationException">
    /// The node cannot start: its lock is held, its port is in use, or host files cannot be read.
    /// </exception>
    public async Task RunAsync(CancellationToken stop)
    {
        using var daemonLock = DaemonLock.Take(_settings.DataDirectory);
        var uninstall = new HostUninstall(_settings, Gateway, _devices.Tools, _time, _log.Warn);
        if (!uninstall.IsDone)
            await RunNodeAsync(uninstall, stop).ConfigureAwait(false);
        if (uninstall.IsDone)
            await uninstall.FinishAsync(stop).ConfigureAwait(false);
    }

    private async Task RunNodeAsync(HostUninstall uninstall, CancellationToken stop)
    {
        _settings = new TlsMemory(_settings.DataDirectory).Keep(_settings, _log.Warn);
        if (TlsRequirement.Problem(_settings) is { } open)
            throw new InvalidOperationException($"{_settings.Node} cannot start: {open}");
        CloseDirectories();
        var credentials = _settings.Tls is null
            ? null
            : new NodeCredentials(() => _settings, Gateway, _time, _log.Warn);
        Gateway.Access = credentials?.List;
        var names = new NameMonitor(_settings.Node, Path.Combine(_settings.DataDirectory, "addresses"));
        _ = names.RunAsync(() => _settings.Nodes.Values.Select(node => node.Host), _time, stop);
        // First, because probe replies show the other nodes that a crashed daemon is back and need not be fenced.
        await using var links = await _devices.LinksAsync(_settings, stop).ConfigureAwait(false);
        await using var probe = links is null ? _devices.Probe(_settings) : null;
        _ = JournalWarmUp.Start();
        var journal = StateStore.JournalIn(_settings.DataDirectory);
        if (StateFile.EnableWriteAheadLog(journal) is { } problem)
            _log.Warn(
                $"{journal} has no write-ahead log, so a power failure can lose the latest writes of "
                + $"{_settings.Node}. Fix the cause and restart the daemon: {problem}");
        if (await DeviceFactory.FenceAddressClashAsync(_settings, stop).ConfigureAwait(false) is { } clash)
            throw new InvalidOperationException($"{_settings.Node} cannot start: {clash}");
        // In the background, because running guests are waiting for their lease.
        var unitIsChecked = LogUnitProblemsAsync(stop);
        var boot = new Boot(_settings.Node, HostFacts.ReadBootId(_settings.BootIdFile));
        var bootDirectory = BootDirectory.Create(_settings.DataDirectory, boot.Id);
        var live = new LiveDevices(_settings, _devices, _time);
        await using var hypervisor = _devices.Hypervisor(_settings, live.AllStorages, Gateway.HasMemberBelow);
        var place = new GuestSettingsRecord(_settings.DataDirectory);
        if (!_settings.Self.IsArbiter)
            place.Record(boot.Id, string.Join('+', _settings.Hypervisor.Types), _settings.Hypervisor.RunDirectory, boot.Node);
        else if (place.ArbiterProblem(boot.Id, _settings.Hypervisor.RunDirectory, boot.Node) is { } guests)
            throw new InvalidOperationException(guests);
        var diskInspector = _devices.DiskSight(_settings, live.AllStorages);
        var (storages, storageDeadline) = (live.OwnStorages, _settings.StorageProbing.Deadline);
        var canaries = new CanaryReader(storageDeadline, _time) { Storages = storages };
        var maintenanceLog = Path.Combine(_settings.DataDirectory, "maintenance.log");
        var jobs = new HostJobs(() => _settings.Maintenance, bootDirectory, maintenanceLog, _time);
        var shutdownHost =
            new ShutdownHost(() => _settings.Maintenance, Path.Combine(bootDirectory, "shutdown"), _devices.Tools);
        var ownership = new DiskOwnership(boot, storages, storageDeadline, _time)
        {
            StaleLocks = new StaleRbdLocks(storages, storageDeadline, _time, _log.Warn),
        };
        var pendingStarts = new PendingStarts(_settings.Hypervisor.RunDirectory);
        var volumes = new SharedVolumes(_settings.DefaultDriver.ActivatesVolumes ? [] : storages, _devices.Tools)
        {
            Activated = new(Path.Combine(_settings.Hypervisor.RunDirectory, "volumes")),
            IsStartPending = id => pendingStarts.List().Any(start => start.Id == id),
        };
        using var released = hypervisor.Watch(
            exit => _ = exit is { Id: { } id, Successor: null } ? volumes.EndedAsync(id) : Task.CompletedTask);
        var migratedAway = OutgoingMigrationFile.Open(_settings.Hypervisor.RunDirectory, (bootDirectory, _time));
        var rehearsals = Rehearsals(hypervisor);
        rehearsals.Recover();
        var vmHost = new VmHost(
            hypervisor, _time, ownership: ownership,
            known: new TraitFile(_settings.Hypervisor.RunDirectory, (bootDirectory, _time)),
            volumes: volumes, departures: migratedAway)
        {
            PendingStarts = pendingStarts,
            Rehearsals = rehearsals,
            Hold = new(_settings.Hypervisor.RunDirectory),
        };
        vmHost.Recall();
        // Awaited later: the query is slow on a busy host, and running guests are waiting for their lease.
        var capabilitiesQuery = vmHost.CapabilitiesAsync(stop);
        using var checker = _devices.GuestChecker(_settings, vmHost.Control);
        var leaseFile = new LeaseFile(_settings.Hypervisor.RunDirectory, new LeaseCopy(bootDirectory, _time));
        var isLeaseFree = leaseFile.Read(boot.Id).LeaseFreeSince is not null;
        var feeder = _settings.Self.IsArbiter
            ? null
            : await _devices.WatchdogAsync(_settings, isLeaseFree, stop).ConfigureAwait(false);
        var watchdog = feeder is null ? null : (await feeder.TryStatusAsync(stop).ConfigureAwait(false))?.Identity;
        var reason = feeder is null ? null : _settings.Watchdog.Doubt(watchdog);
        Problem[] watchdogProblems = feeder is not null && _settings.Watchdog.WhyNoReset(watchdog) is { } noReset
            ? [new(ProblemKinds.WatchdogNoReset, boot.Node.Value, $"{boot.Node}: {noReset}") { Node = boot.Node }]
            : [];
        if (reason is not null)
            _log.Warn($"{_settings.Node}: its watchdog is active, but provides no time proof: {reason}");
        var armed = feeder?.ArmedTimeout ?? TimeSpan.Zero;
        if (feeder is not null && armed != _settings.Watchdog.Timeout)
        {
            _log.Warn(string.Create(
                CultureInfo.InvariantCulture,
                $"{_settings.Node}: its watchdog has a timeout of {armed.TotalSeconds:0} s, "
                + $"not the {_settings.Watchdog.Timeout.TotalSeconds:0} s of akkaha.watchdog.timeout. Either the "
                + $"driver supports no shorter timeout, or an earlier daemon armed it with another. In that case the "
                + $"setting applies after a reboot, or after stopping the daemon while no guest is running here."));
        }

        var terms = new LeaseTerms(_settings.Lease.NodeTtl, armed, feeder is not null && reason is null);
        var freeze = FreezeSetup.Keeper(_settings, boot, terms, feeder, _time, NewUuid);
        using var guard = new LeaseGuard(
            boot, terms, vmHost, leaseFile, feeder, HostClock.BootTime, _time, _log.Warn, freeze);
        await using var watchdogRelease = new WatchdogRelease(guard, feeder);
        if (feeder is not null)
            await feeder.InheritAsync(guard.Until, stop).ConfigureAwait(false);
        var unfencing = new Unfencing(
            boot,
            new(() => live.Fences, vmHost.IsEmptyAsync, vmHost.IsStarting, HostClock.BootTime,
                () => guard.Until - terms.NodeTtl),
            _time, _log.Warn, () => Gateway.Publish(new ReservationChanged()));
        vmHost.Unfencing = unfencing;
        _ = unfencing.RetryAsync(stop);
        var frozen = new FrozenGuests(freeze, guard, vmHost, HostClock.BootTime);
        await using var heartbeat = _time.CreateTimer(_ => _ = frozen.TickAsync(), null, TimeSpan.Zero, FreezeKeeper.Interval);
        var capabilities = await capabilitiesQuery.ConfigureAwait(false);
        var capabilitiesPoll = PollCapabilitiesAsync();
        var events = new SqliteEventStore(Path.Combine(_settings.DataDirectory, "events.db"), _settings.EventRetention, _time);
        var migrationHost = _settings.Network.MigrationHost(_settings.Self);
        await using var sentry = _devices.Sentry(_settings, vmHost);
        await using var startGuard = _settings.StartGuard(_time) is { } hook
            ? new GuardService(
                boot, _settings.ForDrivers.GuardFiles, hook, vmHost,
                () => [.. storages.Where(s => s.IsShared && Path.IsPathRooted(s.Path)).Select(s => s.Path)],
                Gateway, _time)
            : null;
        var systemUuid = HostFacts.ReadSystemUuid(_settings.SystemUuidFile);
        var sources = DriverSet.Members(hypervisor).Select(driver => driver.Definitions).OfType<IDiskSources>();
        await using var drivers = new DriverServices(
            new(_settings.Node, storages, Gateway.AskAsync, Gateway.Record, _time)
            {
                IsArmed = () => guard.LeaseFreeSince is null,
            },
            hypervisor,
            vmHost,
            new DiskFingerprinter(storages, sources.FirstOrDefault(), _settings.DataDirectory, _devices.Tools, _time));
        var marks = new MarkStore(Path.Combine(_settings.DataDirectory, "marks.json"), _time);
        var reports = DriverSet.Members(hypervisor).OfType<IDriverReports>().ToList();
        using var alerts = new LiveAlerts(_devices, _time, _log.Warn);
        alerts.Configure(_settings);
        var uplinks = new UplinkCheck(reports, new Uplinks(), _time);
        var nfs = new NfsLocks(storages, _time);
        var ceph = new CephHost(storages, new CephScanner(), _time);
        var lastShutDownBoot = HintFile.Read(ShutdownFile);
        var concerns = new Concerns(_settings.Tls is null ? () => [] : new CertificateCheck(_settings, _time).All)
        {
            OfGuard = () => startGuard?.Problems ?? [],
            OfGuests = () => reports.SelectMany(driver => driver.Warnings(_settings.Node)),
            OfHost = () =>
            [
                .. drivers.Problems, .. names.Problems, .. alerts.ProblemsOf(boot.Node), .. watchdogProblems,
                .. nfs.Mounted.Select(on => NfsLockCheck.Of(_settings, live.Fences).ProblemOf(on.Storage, on.Mount))
                    .OfType<Problem>(),
                .. links?.ProblemsOf(boot.Node) ?? probe?.ProblemsOf(boot.Node) ?? [],
            ],
        };
        var reloadable = Reloadable();
        var configHost = new DaemonConfigHost(_settings, _devices, _time, Reload);
        var configStore = new ConfigStore(_settings, configHost);
        if (_settings.DefaultDriver.Setup is IClusterPlatform platform && !_settings.Self.IsArbiter)
            _ = new PlatformStorageMonitor(platform, configStore, _time).RunAsync(stop);
        var report = new NodeDiagnostics(() => _settings, Gateway, _devices.Tools, _time);
        _ = credentials?.RenewWhenDueAsync(stop);
        var history = DriverSet.Members(hypervisor).OfType<IPlatformHistory>().FirstOrDefault();
        var parts = new HostUninstall.Parts(guard, feeder, drivers.AwaitReleaseAsync, configHost.Retire);
        _ = DaemonExit.MixedStop(_settings, guard, _time)
            .ArmAsync((request, timeout) => Gateway.AskAsync(request, timeout, stop), stop);
        var isFirst = true;
        while (!stop.IsCancellationRequested && !File.Exists(configHost.RemovalMarker))
        {
            var context = Reloadable() with
            {
                Reloaded = () => reloadable,
                ConfigStore = configStore,
                Credentials = credentials,
                AnswerHostRequest = request => request switch
                {
                    DiagnosticsRequest diagnostics => report.AnswerAsync(diagnostics),
                    UninstallRequest order => uninstall.AnswerAsync(order, parts),
                    _ => credentials?.AnswerAsync(request)
                        ?? throw new InvalidOperationException("akkaha.tls is not set."),
                },
                AwaitRelease = drivers.AwaitReleaseAsync,
                SendDisks = limit => drivers.SendDisksAsync(_log.Warn, limit),
                OnIntervention =
                    history is null ? null : done => history.Add(done, _settings.Api.PageOf(_settings.Self.Host)),
                MigratesLive = capabilities.LiveMigration,
                HasManualTools = hypervisor is not QmpHypervisor && !AreGuestsInProcess,
                GuestDefaults = () => (capabilities.Machine, capabilities.Cpu),
                Events = events,
                HostJobs = jobs,
                ShutdownHost = shutdownHost,
                Rehearsals = rehearsals,
                LoadMeter = new LoadMeter(_settings.Node, _time),
                Checklist = new DaemonChecklist(() => _settings, Gateway, _devices.Tools, _time).GetAsync,
                DiskCheck = _devices.DiskCheck(),
                DiskSight = diskInspector,
                Canaries = canaries,
                DiskOwnership = ownership,
                StorageFence = new CephFence(storages, _time),
                SystemUuid = systemUuid,
                Migration = _settings.Hypervisor.Migration,
                MigrationHost = migrationHost,
                GuestChecker = checker,
                Sentry = sentry,
                Concerns = concerns,
                Alert = alerts,
                Uplinks = uplinks,
                NfsLocks = nfs,
                Ceph = ceph,
                OnCommitted = unfencing.Follow,
                HostCpus = Environment.ProcessorCount,
                AwaitsCrashDump = () => _settings.WaitsForCrashDump && KernelPanic.IsCrashKernelLoaded,
                LastShutDownBoot = lastShutDownBoot,
                CannotRun = () => drivers.CannotRun,
                CannotReceive = () => drivers.CannotReceive,
                Disks = () => drivers.Disks,
                Marks = marks,
                Replicas = () => reports.Select(driver => driver.Replicas).FirstOrDefault(found => found is not null),
                ReplicaDeadlines =
                    () => reports.Select(driver => driver.ReplicaDeadlines).FirstOrDefault(found => found is not null),
                Witness = (ILinkWitness?)links ?? probe,
            };
            await RunIncarnation(context, configHost, isFirst, stop).ConfigureAwait(false);
            isFirst = false;
            await Task.Delay(IncarnationPause, _time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        heartbeat.Change(Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        freeze.Heartbeat.Close();
        await alerts.DrainAsync().ConfigureAwait(false);
        await uninstall.ReleaseAsync(parts).ConfigureAwait(false);
        if (uninstall.IsDone)
            return;
        if (!stop.IsCancellationRequested)
        {
            // If the process exited, systemd would keep restarting it.
            _log.Warn($"{_settings.Node} was removed from the cluster, and stays idle while {configHost.RemovalMarker} "
                + "exists. Run: systemctl disable --now akkaha");
            await Task.Delay(Timeout.InfiniteTimeSpan, _time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        await Task.WhenAll(unitIsChecked, capabilitiesPoll).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        NodeContext Reloadable() => live.AddTo(Context(boot, vmHost, guard, live.Fences, capabilities.Description));

        void Reload(NodeSettings next)
        {
            var hasNewFences = live.Reload(next);
            alerts.Configure(next);
            ownership.Reconfigure(storages);
            FreezeSetup.Reconfigure(guard, _settings, next, _time);
            probe?.SetPeers(DeviceFactory.PeersOf(next));
            links?.SetPeers(next.Network.Links(next.Self, next.Nodes.Values)!.Peers);
            Gateway.Reloaded = _settings = next;
            reloadable = Reloadable();
            Gateway.Publish(new SettingsReloaded(hasNewFences));
        }

        async Task PollCapabilitiesAsync()
        {
            while (_settings.DefaultDriver.ReportsDefaultsLate && capabilities.Machine is null)
            {
                await Task.Delay(HypervisorPause, _time, stop).ConfigureAwait(false);
                capabilities = await vmHost.CapabilitiesAsync(stop).ConfigureAwait(false);
            }
        }
    }

    // Only a warning, because running guests are waiting for their lease.
    private void CloseDirectories()
    {
        string[] run = _settings.Self.IsArbiter ? [] : [_settings.Hypervisor.RunDirectory];
        foreach (var directory in run.Append(_settings.DataDirectory))
        {
            if (PrivateDirectory.Close(directory, _settings.PathsOfOthers) is { } problem)
                _log.Warn($"{_settings.Node}: other users may be able to read {directory}: {problem}");
        }
    }

    private RehearsalHost Rehearsals(IHypervisor drivers) =>
        new(_settings.Node, drivers, Path.Combine(_settings.DataDirectory, "rehearsal"), _devices.Tools, _time)
        {
            Settings = () => _settings.Rehearsal,
            Address = () => _settings.Network.MigrationHost(_settings.Self),
            Tls = () => _settings.Tls is { } tls ? new(tls.Files, [], _log.Warn) { Access = Gateway.Access } : null,
        };

    private async Task LogUnitProblemsAsync(CancellationToken stop)
    {
        foreach (var problem in await _devices.UnitProblemsAsync(_settings, stop).ConfigureAwait(false))
            _log.Warn(problem);
    }

    private async Task RunIncarnation(NodeContext context, DaemonConfigHost config, bool isFirst, CancellationToken stop)
    {
        ActorSystem system;
        try
        {
            var bootstrap = BootstrapSetup.Create().WithConfig(AkkaConfiguration.Of(_settings));
            var setup = _logging.And(bootstrap).And(new NodeSetup(context)).And(new AccessListSetup(Gateway.Access));
            system = ActorSystem.Create(AkkaConfiguration.SystemName, setup.And(_journal.Value));
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            // Later incarnations retry until the previous one has released the port. The first must report the error.
            if (!isFirst)
                return;
            throw new InvalidOperationException(
                FormattableString.Invariant(
                    $"{_settings.Node} cannot start: it cannot listen on {_settings.Self.Host}:{_settings.Self.Port}. {Root(e).Message}"),
                e);
        }

        var isStuck = false;
        try
        {
            if (_settings.Quorum.Warning is { } warning)
                system.Log.Warning("{0}: {1}", _settings.Node, warning);
            foreach (var settingsWarning in _settings.Warnings.Concat(_settings.Doubts))
                system.Log.Warning("{0}", settingsWarning);
            if (FenceGapCheck.Problem(_settings, context.FenceLevels) is { } gap)
                system.Log.Warning("{0}", gap);
            if (_settings.Tls is null)
                system.Log.Warning(
                    "{0}: akkaha.tls is not set: anyone who can reach port {1} is trusted as a node or an operator",
                    _settings.Node,
                    _settings.Self.Port);
            NodeActors.Start(system, context);
            Gateway.Open(system);
            _settings.Plugins.StartActors(system);
            var stuck = StuckServices.Watch(system, _settings.Node, _settings.Timing.FreezeTolerance);
            var stopping = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            await using var registration = stop.Register(() => stopping.TrySetResult());
            await Task.WhenAny(system.WhenTerminated, stopping.Task, stuck, config.Retired).ConfigureAwait(false);
            var hostShutdown = stop.IsCancellationRequested ? await HostShutdownKindAsync().ConfigureAwait(false) : null;
            if (hostShutdown is { } kind && !system.WhenTerminated.IsCompleted && !_settings.Self.IsArbiter)
                await EvacuateHostAsync(context, kind).ConfigureAwait(false);
            Gateway.Close();
            if (stuck.IsCompletedSuccessfully)
            {
                isStuck = true;
                await TerminateStuck(system, await stuck.ConfigureAwait(false)).ConfigureAwait(false);
                return;
            }

            if (config.Retired.IsCompleted)
            {
                await CoordinatedShutdown.Get(system).Run(CoordinatedShutdown.ClrExitReason.Instance).ConfigureAwait(false);
                if (await context.LeaseGuard.RetireAsync().ConfigureAwait(false))
                    await context.LeaseGuard.DisarmAsync().ConfigureAwait(false);
                config.Write(config.RemovalMarker, []);
            }
            else if (stop.IsCancellationRequested)
            {
                var cause = hostShutdown is null
                    ? await DaemonExitCauseAsync().ConfigureAwait(false)
                    : ExitCause.HostShutdown;
                await new DaemonExit(_settings, system, context.VmHost, context.LeaseGuard, _time, _log)
                    .LeaveAsync(cause).ConfigureAwait(false);
                await CoordinatedShutdown.Get(system).Run(CoordinatedShutdown.ClrExitReason.Instance).ConfigureAwait(false);
            }

            await system.WhenTerminated.ConfigureAwait(false);
        }
        finally
        {
            // Dispose waits for every actor to stop, so a hung one would keep the process from exiting.
            if (!isStuck || system.WhenTerminated.IsCompleted)
                system.Dispose();
        }
    }

    // In-process services stop with the daemon, so they are handed over as in a host shutdown.
    private Task<LeaveKind?> HostShutdownKindAsync() => AreGuestsInProcess
        ? Task.FromResult<LeaveKind?>(LeaveKind.Shutdown)
        : _devices.HostShutdownKindAsync();

    // In-process services end with the daemon. Only a restart lease lets them fail over if it does not return.
    private async Task<ExitCause> DaemonExitCauseAsync() =>
        _settings.Drivers.Any(driver => driver.IsInProcess) || await _devices.IsRestartingAsync().ConfigureAwait(false)
            ? ExitCause.Restart
            : ExitCause.Stop;

    private async Task EvacuateHostAsync(NodeContext context, LeaveKind kind)
    {
        try
        {
            _ = HintFile.WriteAsync(ShutdownFile, context.LeaseGuard.Boot.Id.Value);
            Task<object> Ask(object message, TimeSpan timeout) => Gateway.AskAsync(message, timeout, CancellationToken.None);
            var shutdown = new HostShutdown(_settings.Node, Ask, context.VmHost, _time, _log.Warn)
            {
                SendDisks = context.SendDisks,
            };
            var stopWithin = await shutdown.LongestStopAsync(context.Times.StopTimeoutOf).ConfigureAwait(false);
            var isArmed = context.LeaseGuard.LeaseFreeSince is null;
            await shutdown.AwaitAsync(kind, isArmed, stopWithin, context.MigrationDeadline).ConfigureAwait(false);
        }
        catch (Exception e) when (e is IOException or InvalidOperationException)
        {
            _log.Warn(
                $"{_settings.Node}: cannot list the running guests, so they are not shut down before the "
                + $"host ({e.Message}).");
        }
    }

    /// <summary>
    /// Terminates a stuck actor system, or else fails the daemon: a new incarnation beside a hung thread of the old one
    /// could execute an order twice.
    /// </summary>
    private async Task TerminateStuck(ActorSystem system, string reason)
    {
        _ = CoordinatedShutdown.Get(system).Run(CoordinatedShutdown.ClrExitReason.Instance);
        var first = await Task.WhenAny(system.WhenTerminated, Task.Delay(StuckTimeout, _time)).ConfigureAwait(false);
        if (first != system.WhenTerminated)
        {
            throw new InvalidOperationException(string.Create(
                CultureInfo.InvariantCulture,
                $"{reason}. It also did not stop within {StuckTimeout.TotalSeconds:0} s, so the daemon is exiting. "
                + $"Start the daemon again to adopt the running guests."));
        }
    }

    private NodeContext Context(
        Boot boot, VmHost vmHost, LeaseGuard guard,
        ImmutableSortedDictionary<NodeName, ImmutableList<ImmutableList<IFenceDevice>>> fences, string hypervisor) =>
        NodeContexts.Of(_settings, new NodeHost(
            boot,
            HostClock.BoottimeNanos,
            HostFacts.ReadMachineId(_settings.MachineIdFile),
            vmHost,
            guard,
            hypervisor,
            fences,
            NewUuid,
            () => BitConverter.ToInt64(RandomNumberGenerator.GetBytes(sizeof(long))) & long.MaxValue)
        {
            StopTimeout = _settings.Drivers.Max(driver => driver.StopTimeout),
        });

    private static Guid NewUuid() => new(RandomNumberGenerator.GetBytes(16));

    private static Exception Root(Exception e) => e.InnerException is { } inner ? Root(inner) : e;
}

using System.Globalization;
using System.Security.Cryptography;
using AkkaHa.Cluster;
using AkkaHa.Cluster.ConfigSync;
using AkkaHa.Cluster.Drivers;
using AkkaHa.Cluster.Events;
using AkkaHa.Cluster.Fencing;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Devices.Drills.Canary;
using AkkaHa.Devices.Events;
using AkkaHa.Devices.Fencing;
using AkkaHa.Devices.Fencing.SelfFence;
using AkkaHa.Devices.Fencing.Watchdog;
using AkkaHa.Devices.Host;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Host.Qemu;
using AkkaHa.Devices.Host.Rehearsals;
using AkkaHa.Devices.Host.Unmanaged;
using AkkaHa.Devices.Host.Volumes;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Devices.Linux.Processes;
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
using AkkaHa.Node.Settings;
using AkkaHa.Node.State;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Node;

/// <summary>
/// Builds all that a node keeps across its actor systems. Each stage creates its devices, and registers what they add
/// to the actors' context, how they follow a reload and how they end.
/// </summary>
internal sealed class NodeStages(
    NodeSettings settings, DeviceFactory devices, NodeGateway gateway, TimeProvider time, Action<string> warn,
    CancellationToken stop) : IAsyncDisposable
{
    // For the journal, the events, the storage heartbeat and the probes, on a host that can create no thread.
    private const int SpareThreads = 6;

    private static readonly TimeSpan HypervisorPause = TimeSpan.FromSeconds(5);

    private readonly Stack<object?> _owned = [];
    private readonly List<Func<NodeContext, NodeContext>> _context = [];
    private readonly List<Func<IEnumerable<Problem>>> _problems = [];
    private readonly List<Action<NodeSettings>> _onReload = [];
    private readonly List<Func<Task>> _onExit = [];
    private readonly List<Task> _background = [];
    private Func<NodeContext>? _reloadable;
    private HypervisorCapabilities? _capabilities;

    private sealed record Guests(
        Boot Boot, string BootDirectory, LiveDevices Live, HostSystem System, IHypervisor Drivers, VmHost Host);

    /// <summary>The settings of the last reload.</summary>
    public NodeSettings Settings => settings;

    /// <summary>Ends soon after the node is told to stop.</summary>
    public Task Background => Task.WhenAll(_background);

    public JournalFiles Journal { get; } = new(StateStore.JournalIn(settings.DataDirectory), warn);

    private string RunDirectory => settings.Hypervisor.RunDirectory;

    // The last host of a cluster has no quorum to which it could announce its shutdown.
    public static string ShutdownFileOf(NodeSettings node) => Path.Combine(node.DataDirectory, "shut-down-boot");

    public async Task<DaemonConfigHost> BuildAsync(HostUninstall uninstall)
    {
        // Before their owners rewrite them.
        foreach (var file in DamagedFiles.Find(settings.DataDirectory))
            ReportDamage($"{file} does not match its checksum, so its content is ignored");
        var credentials = Secure();
        // First, because probe replies show the other nodes that a crashed daemon is back and need not be fenced.
        await ProbeNetworkAsync().ConfigureAwait(false);
        await CheckHostAsync().ConfigureAwait(false);
        var guests = HostGuests();
        BlockingThreads.Reserve(SpareThreads);
        // Awaited later: the query is slow on a busy host, and running guests are waiting for their lease.
        var capabilities = guests.Host.CapabilitiesAsync(stop);
        var (guard, feeder) = await GuardLeaseAsync(guests).ConfigureAwait(false);
        _capabilities = await capabilities.ConfigureAwait(false);
        var drivers = ServeDrivers(guests, guard);
        ServeStorages(guests.Live);
        ServeHost(guests);
        var config = FollowSettings(guests, guard);
        AnswerOperators(credentials, uninstall, new(guard, feeder, drivers.AwaitReleaseAsync, config.Retire));
        return config;
    }

    public NodeContext NextContext() => _context.Aggregate(_reloadable!(), (context, add) => add(context));

    /// <summary>Called after the last actor system.</summary>
    public async Task ExitAsync()
    {
        foreach (var step in _onExit)
            await step().ConfigureAwait(false);
    }

    /// <summary>Disposes the devices, the newest first, even if one fails.</summary>
    public async ValueTask DisposeAsync()
    {
        if (!_owned.TryPop(out var device))
            return;
        await using var older = this;
        if (device is IAsyncDisposable disposable)
            await disposable.DisposeAsync().ConfigureAwait(false);
        else
            (device as IDisposable)?.Dispose();
    }

    private NodeCredentials? Secure()
    {
        settings = new TlsMemory(settings.DataDirectory).Keep(settings, warn);
        if (TlsRequirement.Problem(settings) is { } open)
            throw new InvalidOperationException($"{settings.Node} cannot start: {open}");
        string[] run = settings.Self.IsArbiter ? [] : [RunDirectory];
        foreach (var directory in run.Append(settings.DataDirectory))
        {
            // Only a warning, because running guests are waiting for their lease.
            if (PrivateDirectory.Close(directory, settings.PathsOfOthers) is { } problem)
                warn($"{settings.Node}: other users may be able to read {directory}: {problem}");
        }

        var credentials = settings.Tls is null ? null : new NodeCredentials(() => settings, gateway, time, warn);
        gateway.Access = credentials?.List;
        return credentials;
    }

    private async Task ProbeNetworkAsync()
    {
        var names = new NameMonitor(settings.Node, DataFile("addresses"));
        _ = names.RunAsync(() => settings.Nodes.Values.Select(node => node.Host), time, stop);
        var links = Own(await devices.LinksAsync(settings, stop).ConfigureAwait(false));
        var probe = links is null ? Own(devices.Probe(settings)) : null;
        _problems.Add(() => names.Problems);
        _problems.Add(() => links?.ProblemsOf(settings.Node) ?? probe!.ProblemsOf(settings.Node));
        _onReload.Add(next => probe?.SetPeers(DeviceFactory.PeersOf(next)));
        _onReload.Add(next => links?.SetPeers(next.Network.Links(next.Self, next.Nodes.Values)!.Peers));
        var witness = (ILinkWitness?)links ?? probe!;
        _context.Add(context => context with { Witness = witness });

        var peers = DeviceFactory.PeersOf(settings);
        var connections = new ConnectionMonitor(settings.Node, witness, devices.HostProbe(settings).IsBlockedAsync);
        _ = connections.RunAsync(() => peers, time, stop);
        _problems.Add(() => connections.Problems);
        _onReload.Add(next => peers = DeviceFactory.PeersOf(next));
    }

    private async Task CheckHostAsync()
    {
        _ = JournalWarmUp.Start();
        var journal = StateStore.JournalIn(settings.DataDirectory);
        _context.Add(context => context with { Journal = Journal });
        if (Journal.Open() is { } problem)
            warn(
                $"{journal} has no write-ahead log, so a power failure can lose the latest writes of "
                + $"{settings.Node}. Fix the cause and restart the daemon: {problem}");
        if (await DeviceFactory.FenceAddressClashAsync(settings, stop).ConfigureAwait(false) is { } clash)
            throw new InvalidOperationException($"{settings.Node} cannot start: {clash}");
        // In the background, because running guests are waiting for their lease.
        _background.Add(WarnOfUnitAsync());

        async Task WarnOfUnitAsync() =>
            (await devices.UnitProblemsAsync(settings, stop).ConfigureAwait(false)).ToList().ForEach(warn);
    }

    private Guests HostGuests()
    {
        var boot = new Boot(settings.Node, HostFacts.ReadBootId(settings.BootIdFile));
        var bootDirectory = BootDirectory.Create(settings.DataDirectory, boot.Id);
        var live = new LiveDevices(settings, devices, time);
        var drivers = Own(devices.Hypervisor(settings, live.AllStorages, gateway.HasMemberBelow));
        var place = new GuestSettingsRecord(settings.DataDirectory);
        if (!settings.Self.IsArbiter)
            place.Record(boot.Id, string.Join('+', settings.Hypervisor.Types), RunDirectory, boot.Node);
        else if (place.ArbiterProblem(boot.Id, RunDirectory, boot.Node) is { } guests)
            throw new InvalidOperationException(guests);
        var (storages, deadline) = (live.OwnStorages, settings.StorageProbing.Deadline);
        var ownership = new DiskOwnership(boot, storages, deadline, time)
        {
            StaleLocks = new(storages, deadline, time, warn),
        };
        var pendingStarts = new PendingStarts(RunDirectory);
        var volumes = new SharedVolumes(settings.DefaultDriver.ActivatesVolumes ? [] : storages, devices.Tools)
        {
            Activated = new(Path.Combine(RunDirectory, "volumes")),
            IsStartPending = id => pendingStarts.List().Any(start => start.Id == id),
        };
        Own(drivers.Watch(
            exit => _ = exit is { Id: { } id, Successor: null } ? volumes.EndedAsync(id) : Task.CompletedTask));
        var departures = OutgoingMigrationFile.Open(RunDirectory, (bootDirectory, time));
        var rehearsals = new RehearsalHost(settings.Node, drivers, DataFile("rehearsal"), devices.Tools, time)
        {
            Settings = () => settings.Rehearsal,
            Address = () => settings.Network.MigrationHost(settings.Self),
            Tls = () => settings.Tls is { } tls ? new(tls.Files, [], warn) { Access = gateway.Access } : null,
        };
        rehearsals.Recover();
        var system = HostSystem.Of(time, new TraitFile(RunDirectory, (bootDirectory, time)));
        var host = new VmHost(drivers, system, ownership, volumes, departures)
        {
            PendingStarts = pendingStarts,
            Rehearsals = rehearsals,
            Hold = new(RunDirectory),
        };
        host.Recall();
        var checker = Own(devices.GuestChecker(settings, host.Control));
        _onReload.Add(_ => ownership.Reconfigure(storages));
        _context.Add(context => context with
        {
            DiskOwnership = ownership,
            Rehearsals = rehearsals,
            GuestChecker = checker,
        });
        return new(boot, bootDirectory, live, system, drivers, host);
    }

    private async Task<(LeaseGuard Guard, FeederClient? Feeder)> GuardLeaseAsync(Guests guests)
    {
        var (boot, host) = (guests.Boot, guests.Host);
        var copy = new LeaseCopy(guests.BootDirectory, time) { FollowsRenewals = !LeaseCopy.IsPreserved(RunDirectory) };
        var lease = new LeaseFile(RunDirectory, copy);
        var isLeaseFree = lease.Read(boot.Id).LeaseFreeSince is not null;
        var feeder = settings.Self.IsArbiter
            ? null
            : await devices.WatchdogAsync(settings, isLeaseFree, stop).ConfigureAwait(false);
        var terms = feeder is null
            ? new(settings.Lease.NodeTtl, TimeSpan.Zero, false)
            : await TermsAsync(feeder).ConfigureAwait(false);
        var fence = FreezeSetup.Devices(settings, guests.System, lease, feeder, NewUuid);
        var guard = Own(fence.Guard(host, FreezeSetup.Of(settings, boot, terms), terms, warn));
        Own(new WatchdogRelease(guard, feeder));
        if (feeder is not null)
            await feeder.InheritAsync(guard.Until, stop).ConfigureAwait(false);
        var unfencing = new Unfencing(
            boot,
            new(() => guests.Live.Fences, host.IsEmptyAsync, host.IsStarting, HostClock.BootTime,
                () => guard.Until - terms.NodeTtl),
            time, warn, () => gateway.Publish(new ReservationChanged()));
        host.Unfencing = unfencing;
        _ = unfencing.RetryAsync(stop);
        var heartbeat = Own(fence.Beat(host, guard));
        _onReload.Add(next => FreezeSetup.Reconfigure(guard, settings, next, time));
        _context.Add(context => context with { OnCommitted = unfencing.Follow });
        _onExit.Add(() =>
        {
            heartbeat.Change(Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
            fence.Heartbeat.Close();
            return Task.CompletedTask;
        });
        return (guard, feeder);
    }

    private async Task<LeaseTerms> TermsAsync(FeederClient feeder)
    {
        var (node, configured) = (settings.Node, settings.Watchdog);
        var watchdog = (await feeder.TryStatusAsync(stop).ConfigureAwait(false))?.Identity;
        var armed = configured with { Timeout = feeder.ArmedTimeout };
        if (armed.WhyNoReset(watchdog) is { } noReset)
            _problems.Add(() => [new(ProblemKinds.WatchdogNoReset, node.Value, $"{node}: {noReset}") { Node = node }]);
        var reason = armed.Doubt(watchdog);
        if (reason is not null)
            warn($"{node}: its watchdog is active, but provides no time proof: {reason}");
        _problems.Add(() => new ClockSource().ProblemsOf(node));
        var isHalved = feeder.ArmedTimeout == ResetTime.Half(configured.Timeout) && armed.Resets(watchdog).IsHalved;
        if (feeder.ArmedTimeout != configured.Timeout && !isHalved)
        {
            warn(string.Create(
                CultureInfo.InvariantCulture,
                $"{node}: its watchdog has a timeout of {feeder.ArmedTimeout.TotalSeconds:0} s, "
                + $"not the {configured.Timeout.TotalSeconds:0} s of akkaha.watchdog.timeout. Either the "
                + $"driver supports no shorter timeout, or an earlier daemon armed it with another. In that case the "
                + $"setting applies after a reboot, or after stopping the daemon while no guest is running here."));
        }

        // Voters of any version count with this time, so it stands in for the timeout.
        return new(settings.Lease.NodeTtl, armed.Reset(watchdog).Value, reason is null);
    }

    private DriverServices ServeDrivers(Guests guests, LeaseGuard guard)
    {
        _background.Add(PollCapabilitiesAsync(guests.Host));
        var (storages, members) = (guests.Live.OwnStorages, DriverSet.Members(guests.Drivers));
        var sentry = Own(devices.Sentry(settings, guests.Host));
        var startGuard = settings.StartGuard(time) is { } hook
            ? Own(new GuardService(
                guests.Boot, settings.ForDrivers.GuardFiles, hook, guests.Host, storages, gateway, time))
            : null;
        var sources = members.Select(driver => driver.Definitions).OfType<IDiskSources>();
        var drivers = Own(new DriverServices(
            new(settings.Node, storages, gateway.AskAsync, gateway.Record, time)
            {
                IsArmed = () => guard.LeaseFreeSince is null,
                DataDirectory = settings.DataDirectory,
            },
            guests.Drivers,
            guests.Host,
            new DiskFingerprinter(storages, sources.FirstOrDefault(), settings.DataDirectory, devices.Tools, time)));
        var reports = members.OfType<IDriverReports>().ToList();
        var history = members.OfType<IPlatformHistory>().FirstOrDefault();
        var uplinks = new UplinkCheck(reports, new Uplinks(), time);
        var migrationHost = settings.Network.MigrationHost(settings.Self);
        var concerns = new Concerns(settings.Tls is null ? () => [] : new CertificateCheck(settings, time).All)
        {
            OfGuard = () => startGuard?.Problems ?? [],
            OfGuests = () => reports.SelectMany(driver => driver.Warnings(settings.Node)),
            OfHost = () => [.. drivers.Problems, .. _problems.SelectMany(problems => problems())],
        };
        _context.Add(context => context with
        {
            AwaitRelease = drivers.AwaitReleaseAsync,
            SendDisks = limit => drivers.SendDisksAsync(warn, limit),
            PlatformHa = members.Select(driver => (driver.Definitions as ISharedDefinitions)?.Ha).OfType<IPlatformHa>()
                .FirstOrDefault(),
            OnIntervention =
                history is null ? null : done => history.Add(done, settings.Api.PageOf(settings.Self.Host)),
            MigratesLive = _capabilities!.LiveMigration,
            HasManualTools = guests.Drivers is not QmpHypervisor && !settings.Drivers.All(driver => driver.IsInProcess),
            GuestDefaults = () => (_capabilities.Machine, _capabilities.Cpu),
            Migration = settings.Hypervisor.Migration,
            MigrationHost = migrationHost,
            Sentry = sentry,
            Concerns = concerns,
            Uplinks = uplinks,
            CannotRun = () => drivers.CannotRun,
            Standby = () => drivers.Standby,
            CannotReceive = () => drivers.CannotReceive,
            Disks = () => drivers.Disks,
            Replicas = () => reports.Select(driver => driver.Replicas).FirstOrDefault(found => found is not null),
            ReplicaDeadlines =
                () => reports.Select(driver => driver.ReplicaDeadlines).FirstOrDefault(found => found is not null),
        });
        return drivers;
    }

    private async Task PollCapabilitiesAsync(VmHost host)
    {
        while (settings.DefaultDriver.ReportsDefaultsLate && _capabilities!.Machine is null)
        {
            await Task.Delay(HypervisorPause, time, stop).ConfigureAwait(false);
            _capabilities = await host.CapabilitiesAsync(stop).ConfigureAwait(false);
        }
    }

    private void ServeStorages(LiveDevices live)
    {
        var storages = live.OwnStorages;
        var diskInspector = devices.DiskSight(settings, live.AllStorages);
        var canaries = new CanaryReader(settings.StorageProbing.Deadline, time) { Storages = storages };
        var marks = new MarkStore(DataFile("marks.json"), time);
        var (nfs, ceph) = (new NfsLocks(storages, time), new CephHost(storages, new CephScanner(), time));
        _problems.Add(() => nfs.Mounted
            .Select(on => NfsLockCheck.Of(settings, live.Fences).ProblemOf(on.Storage, on.Mount)).OfType<Problem>());
        _context.Add(context => context with
        {
            DiskCheck = devices.DiskCheck(),
            DiskSight = diskInspector,
            Canaries = canaries,
            StorageFence = new CephFence(storages, time),
            NfsLocks = nfs,
            Ceph = ceph,
            Marks = marks,
        });
    }

    private void ServeHost(Guests guests)
    {
        var events = new SqliteEventStore(DataFile("events.db"), settings.EventRetention, time)
        {
            OnDamage = ReportDamage,
        };
        var jobs = new HostJobs(() => settings.Maintenance, guests.BootDirectory, DataFile("maintenance.log"), time);
        var shutdown =
            new ShutdownHost(() => settings.Maintenance, Path.Combine(guests.BootDirectory, "shutdown"), devices.Tools);
        var systemUuid = HostFacts.ReadSystemUuid(settings.SystemUuidFile);
        var lastShutDownBoot = HintFile.Read(ShutdownFileOf(settings));
        var alerts = Own(new LiveAlerts(devices, time, warn));
        alerts.Configure(settings);
        _problems.Add(() => alerts.ProblemsOf(settings.Node));
        _problems.Add(() => TlsRequirement.ProblemsOf(settings));
        _onReload.Add(alerts.Configure);
        _onExit.Add(alerts.DrainAsync);
        _context.Add(context => context with
        {
            Events = events,
            HostJobs = jobs,
            ShutdownHost = shutdown,
            LoadMeter = new LoadMeter(settings.Node, time) { AllowsOvercommit = settings.IsGuestMemoryAuto },
            SystemUuid = systemUuid,
            Alert = alerts,
            HostCpus = Environment.ProcessorCount,
            AwaitsCrashDump = () => settings.WaitsForCrashDump && KernelPanic.IsCrashKernelLoaded,
            LastShutDownBoot = lastShutDownBoot,
        });
    }

    private DaemonConfigHost FollowSettings(Guests guests, LeaseGuard guard)
    {
        _reloadable = () => guests.Live.AddTo(NodeContexts.Of(settings, new NodeHost(
            guests.Boot, HostClock.BoottimeNanos, HostFacts.ReadMachineId(settings.MachineIdFile), guests.Host, guard,
            _capabilities!.Description, guests.Live.Fences, NewUuid,
            () => BitConverter.ToInt64(RandomNumberGenerator.GetBytes(sizeof(long))) & long.MaxValue)
        {
            StopTimeout = settings.Drivers.Max(driver => driver.StopTimeout),
        }));
        var reloaded = _reloadable();
        var config = new DaemonConfigHost(settings, devices, time, next =>
        {
            var hasNewFences = guests.Live.Reload(next);
            _onReload.ForEach(follow => follow(next));
            gateway.Reloaded = settings = next;
            reloaded = _reloadable();
            gateway.Publish(new SettingsReloaded(hasNewFences));
        });
        var store = new ConfigStore(settings, config);
        if (settings.DefaultDriver.Setup is IClusterPlatform platform && !settings.Self.IsArbiter)
            _ = new PlatformStorageMonitor(platform, store, time).RunAsync(stop);
        _context.Add(context => context with { Reloaded = () => reloaded, ConfigStore = store });
        return config;
    }

    private void AnswerOperators(NodeCredentials? credentials, HostUninstall uninstall, HostUninstall.Parts parts)
    {
        var report = new NodeDiagnostics(() => settings, gateway, devices.Tools, time);
        _ = credentials?.RenewWhenDueAsync(stop);
        _ = DaemonExit.MixedStop(settings, parts.Guard, time)
            .ArmAsync((request, timeout) => gateway.AskAsync(request, timeout, stop), stop);
        _onExit.Add(() => uninstall.ReleaseAsync(parts));
        _context.Add(context => context with
        {
            Credentials = credentials,
            Checklist = new DaemonChecklist(() => settings, gateway, devices.Tools, time).GetAsync,
            AnswerHostRequest = request => request switch
            {
                DiagnosticsRequest diagnostics => report.AnswerAsync(diagnostics),
                UninstallRequest order => uninstall.AnswerAsync(order, parts),
                _ => credentials?.AnswerAsync(request) ?? throw new InvalidOperationException("akkaha.tls is not set."),
            },
        });
    }

    private void ReportDamage(string damage)
    {
        var text = $"{settings.Node}: {damage}. Check its disk";
        warn(text);
        _ = RecordAsync();

        async Task RecordAsync()
        {
            await gateway.OpenAsync(stop).ConfigureAwait(false);
            gateway.Record(new(EventKinds.StateDamaged, settings.Node.Value, text));
        }
    }

    private T Own<T>(T device)
    {
        _owned.Push(device);
        return device;
    }

    private string DataFile(string name) => Path.Combine(settings.DataDirectory, name);

    private static Guid NewUuid() => new(RandomNumberGenerator.GetBytes(16));
}

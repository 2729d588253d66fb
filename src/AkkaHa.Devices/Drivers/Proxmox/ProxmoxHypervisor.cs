using System.Collections.Concurrent;
using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Drills;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Devices.Drivers.Proxmox.Copies;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Host.Migration;
using AkkaHa.Devices.Host.Qemu;
using AkkaHa.Devices.Host.Rehearsals;
using AkkaHa.Devices.Host.Standby;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Inventory.Proxmox;
using AkkaHa.Devices.Inventory.Qmp;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;
using AkkaHa.Devices.Storage;

namespace AkkaHa.Devices.Drivers.Proxmox;

/// <summary>Runs the VMs and containers of Proxmox VE in place, through its API and its tools.</summary>
internal sealed class ProxmoxHypervisor
    : IHypervisor, ILiveMigration, IGuestControl, IGuestSearch, IGuestFinder, ICopyFinder, IDriverReports,
        IDiskErrorRecovery, IRehearsalDriver, IPlatformHistory, IUnmanagedCount, IGuestPorts, IPowerOff, ILiveMoveCheck
{
    /// <summary>A file in the run directory that holds the node's name, so that a canary knows where it runs.</summary>
    public const string NodeNameFile = "node-name";

    private static readonly TimeSpan PollTimeout = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan AgentTimeout = TimeSpan.FromSeconds(5);

    private readonly NodeName _node;
    private readonly ConcurrentDictionary<ResourceId, GuestWatcher> _guests = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly ExitWatchers _exits = new();
    private readonly ProxmoxCluster _cluster;
    private readonly ProxmoxReadiness _readiness;
    private readonly ProxmoxLifecycle _lifecycle;
    private readonly ProxmoxMigration _migration;
    private readonly ProxmoxDefinitions _definitions;
    private readonly TaskWriter _tasks;
    private readonly TaskWriter _failures;
    private readonly ProxmoxHelper _helper;

    public ProxmoxHypervisor(
        NodeName node, string runDirectory, ProxmoxHost host, ProxmoxHook hook, IToolRunner tools, TimeProvider time)
    {
        (_node, _cluster) = (node, new(host, tools, time));
        var mover = new ConfigMover(_cluster);
        _readiness = new(_cluster);
        _helper = new(host, runDirectory, time);
        _lifecycle = new(_cluster, _readiness, mover, hook, _helper);
        _migration = new(_cluster, _lifecycle, _helper);
        var check = new UpgradeCheck(node, _cluster, hook);
        _definitions = new(node, _cluster, mover, hook, _helper, check, id => _guests.GetValueOrDefault(id));
        Trial = new ProxmoxTrial(host, tools);
        _tasks = new(_cluster);
        _ = _tasks.RunAsync(_stop.Token);
        // Someone is waiting for these.
        _failures = new(_cluster) { QuietTime = GuestWatcher.PollInterval };
        _ = _failures.RunAsync(_stop.Token);
        _ = check.RunAsync(_stop.Token);
        Directory.CreateDirectory(runDirectory);
        AtomicFile.Write(
            Path.Combine(runDirectory, NodeNameFile), string.Concat(node.Value.Take(Devices.Drills.Canary.CanaryState.WriterLength)));
    }

    public string Kind => DriverDefinition.Proxmox;

    public IDefinitionStore Definitions => _definitions;

    public bool HidesStrangers => false;

    public IStartTrial Trial { get; }

    /// <summary>The address or network for live migrations; null for the one in Proxmox's datacenter.cfg.</summary>
    public string? MigrationNetwork { get => _migration.Network; init => _migration.Network = value; }

    /// <inheritdoc cref="NodeReport.Replicas" />
    public ImmutableSortedDictionary<ResourceId, DateTimeOffset> Replicas => _readiness.Replicas;

    public ImmutableSortedDictionary<ResourceId, DateTimeOffset> ReplicaDeadlines => _readiness.Deadlines;

    public IReadOnlyList<StorageDefinition> Storages { get; init; } = [];

    public bool NeedsTunnel => false;

    private ProxmoxRehearsals Rehearsals => new(_node, _cluster, _readiness, Storages);

    public Task<HypervisorCapabilities> CapabilitiesAsync(CancellationToken cancellationToken = default) =>
        Task.FromResult(new HypervisorCapabilities(LiveMigration: true, AcpiShutdown: true, "Proxmox VE"));

    public void Know(IEnumerable<GuestTraits> guests)
    {
        var managed = guests.Where(guest => guest.Uuid == ProxmoxHost.UuidOf(guest.Id)).Select(g => g.Id).ToList();
        foreach (var id in managed)
        {
            var created = new GuestWatcher(id, _cluster, _exits.Notify);
            if (_guests.TryAdd(id, created))
                _ = created.RunAsync(_stop.Token);
        }

        foreach (var id in _guests.Keys.Except(managed))
        {
            if (_guests.TryRemove(id, out var removed))
                removed.Release();
        }
    }

    public Task<IReadOnlyDictionary<ResourceId, string>> CheckAsync(
        IReadOnlyList<VmDefinition> guests, CancellationToken cancellationToken = default) =>
        _readiness.CheckAsync(guests.Select(guest => guest.Id), cancellationToken);

    public bool IsInDoubt(ResourceId id) => _readiness.IsInDoubt(id);

    public ImmutableSortedDictionary<ResourceId, string> Lacks => _readiness.Lacks;

    public ImmutableSortedDictionary<ResourceId, string> Unjudged => _readiness.Unjudged;

    public Task<IReadOnlyDictionary<ResourceId, string>> CheckLiveMovesAsync(IReadOnlyList<VmDefinition> guests) =>
        _readiness.CheckLiveMovesAsync(guests.Select(guest => guest.Id));

    public IReadOnlyDictionary<string, long> Supplies(IReadOnlyList<ResourceDefinition> here) =>
        _readiness.Supplies(_guests.ContainsKey);

    /// <summary>Proxmox cannot start a guest paused, so the start guard checks the gate instead.</summary>
    public Task<StartOutcome> SpawnPausedAsync(
        VmDefinition definition, Token token, CancellationToken cancellationToken = default) =>
        definition.Uuid != ProxmoxHost.UuidOf(definition.Id)
            ? Task.FromResult(new StartOutcome(
                StartVerdict.Failed,
                $"{definition.Id} is no Proxmox guest. Remove it, create it in Proxmox, and add it without --disk."))
            : _guests.TryGetValue(definition.Id, out var guest)
                ? _lifecycle.StartAsync(guest, definition.StartTimeout, cancellationToken)
                : Task.FromResult(NotManagedStart(definition.Id));

    public Task<StartOutcome> ContinueAsync(ResourceId id, CancellationToken cancellationToken = default) =>
        Task.FromResult(_guests.TryGetValue(id, out var guest) ? ProxmoxLifecycle.Confirm(guest) : NotManagedStart(id));

    public Task<StopOutcome> StopAsync(ResourceId id, TimeSpan timeout, CancellationToken cancellationToken = default) =>
        _guests.TryGetValue(id, out var guest)
            ? _lifecycle.StopAsync(guest, timeout, cancellationToken)
            : Task.FromResult(new StopOutcome(StopVerdict.NotRunning, $"{id} does not run on this node."));

    public Task PowerOffAsync(ResourceId id, CancellationToken cancellationToken) =>
        _guests.TryGetValue(id, out var guest)
            ? _lifecycle.PowerOffAsync(guest, cancellationToken)
            : Task.CompletedTask;

    public Task<StopOutcome> KillAsync(ResourceId id, CancellationToken cancellationToken = default) =>
        StopAsync(id, TimeSpan.Zero, cancellationToken);

    public async Task<IReadOnlyList<RunningGuest>> ListAsync(CancellationToken cancellationToken = default)
    {
        await Task.WhenAll(_guests.Values.Select(guest => guest.Polled))
            .IsCompletedWithinAsync(PollTimeout, _cluster.Time, cancellationToken).ConfigureAwait(false);
        return [.. _guests.Values.Select(guest => guest.Describe()).OfType<RunningGuest>()];
    }

    /// <summary>Reports a Proxmox operation on a stopped guest, such as a clone, as a writer of its disks.</summary>
    public async Task<RunningGuest?> SearchAsync(
        VmDefinition definition, bool isPlaced, CancellationToken cancellationToken = default)
    {
        if (_guests.GetValueOrDefault(definition.Id) is not { } guest || guest.Describe() is not null)
            return null;
        // A failover must not wait for pmxcfs here. The start reads the lock again.
        await _cluster.TryRecentAsync().IsCompletedWithinAsync(PollTimeout, _cluster.Time, cancellationToken)
            .ConfigureAwait(false);
        return ProxmoxOperation.Find(_cluster, guest.Id, _cluster.Last) is { } operation
            ? new RunningGuest(operation.Text, Guid.Empty, 0, RunState.Running) { Operation = operation }
            : null;
    }

    void IPlatformHistory.Add(Intervention done, string? page) =>
        (done.IsFailure ? _failures : _tasks).Add(done, page);

    public IDisposable Watch(Action<GuestExit> onExit) => _exits.Add(onExit);

    public async Task<IncomingOutcome> PrepareIncomingAsync(
        VmDefinition definition, Token token, string listen, CancellationToken cancellationToken = default)
    {
        if (!_guests.TryGetValue(definition.Id, out var guest))
            return new(NotManagedStart(definition.Id));
        if (guest.Describe() is { IsWaiting: false } present)
            return new(new(StartVerdict.AlreadyRunning, $"{guest.Id} is running here already.", present));
        if (await _cluster.TryReadAsync().ConfigureAwait(false) is not { IsQuorate: true } view)
            return new(new(StartVerdict.HostLacks, $"{guest.Id} cannot be received: {ProxmoxReadiness.NoQuorum}."));
        guest.IsExpected = true;
        return new(new(StartVerdict.Started, $"{guest.Id} is expected.", guest.Describe()), view.Self);
    }

    public Task<MigrationOutcome> CopyToSwitchOverAsync(
        ResourceId id, string address, MigrationLimits limits, Action<MigrationProgress> onProgress,
        CancellationToken cancellationToken = default) =>
        _guests.TryGetValue(id, out var guest)
            ? _migration.SendAsync(guest, address, limits, cancellationToken)
            : Task.FromResult(new MigrationOutcome(MigrationStage.Failed, NotManaged(id)));

    public Task<MigrationOutcome> CompleteAsync(ResourceId id, CancellationToken cancellationToken = default) =>
        MigrationAsync(id, cancellationToken);

    public Task<MigrationOutcome> CancelMigrationAsync(ResourceId id, CancellationToken cancellationToken = default) =>
        _guests.TryGetValue(id, out var guest)
            ? _migration.CancelAsync(guest, cancellationToken)
            : MigrationAsync(id, cancellationToken);

    public Task<MigrationOutcome> MigrationAsync(ResourceId id, CancellationToken cancellationToken = default) =>
        Task.FromResult(_guests.TryGetValue(id, out var guest)
            ? _migration.StageOf(guest)
            : new(MigrationStage.None, NotManaged(id)));

    public Task<string?> ResetAsync(ResourceId id, CancellationToken cancellationToken = default) =>
        _cluster.RunAsync(id, id.Kind == ResourceKind.Vm ? "reset" : "reboot", [], cancellationToken);

    // Through the monitor, so that no other pause can begin between the check and the resume while qm starts.
    public async Task<string?> RetryIoAsync(ResourceId id, CancellationToken cancellationToken)
    {
        if (_guests.GetValueOrDefault(id) is not { Migration: null } guest)
            return null;
        var status = await guest.AskQemuAsync("query-status", cancellationToken).ConfigureAwait(false);
        if (QemuStatus.Of(status).Standstill == Standstill.DiskError)
            await guest.AskQemuAsync("cont", cancellationToken).ConfigureAwait(false);
        return null;
    }

    public async Task<IReadOnlyList<string>> InterfacesAsync(ResourceDefinition guest) =>
        guest.Driver?.Name == Kind ? await _readiness.BridgesAsync(guest.Id).ConfigureAwait(false) : [];

    public Task<AgentAnswer> PingAgentAsync(
        ResourceId id, TimeSpan timeout, CancellationToken cancellationToken = default) =>
        // A backup occupies the agent's socket while it freezes the file systems.
        ProxmoxTask.Locking(_cluster.Host, id, _cluster.Last) is null
            ? GuestAgent.PingAsync(_cluster.Host.RunFile(id, "qga"), timeout, _cluster.Time, cancellationToken)
            : Task.FromResult(AgentAnswer.NotAsked);

    public IEnumerable<GuestPort> PortsAmong(IReadOnlySet<string> names, IReadOnlyList<ResourceDefinition> guests) =>
        ProxmoxPorts.Among(names, guests.Where(guest => guest.Driver?.Name == Kind));

    public Task<RehearsalOutcome> RunCopyAsync(VmDefinition guest, Workspace workspace, CopyBoot? boot) =>
        Rehearsals.RunCopyAsync(guest, workspace, boot);

    public Task<LocalExport> ExportAsync(VmDefinition guest, Workspace workspace) =>
        Rehearsals.ExportAsync(guest.Id, workspace, PingAgentAsync(guest.Id, AgentTimeout, workspace.Ended));

    public Task<IReadOnlyList<FoundGuest>> FindAsync(
        IReadOnlySet<Guid> known, CancellationToken cancellationToken = default) =>
        _definitions.FindAsync(known, cancellationToken);

    /// <summary>Only the containers. The VM host finds every QEMU by itself.</summary>
    public IReadOnlyList<ForeignGuest> Unlisted(IReadOnlyList<RunningGuest> listed) =>
    [
        .. from id in new ProxmoxProcesses(_cluster.Host).Containers(except: [.. _guests.Keys]).Order()
           let config = _cluster.Last?.Guests.GetValueOrDefault(id)
           select config is null
               ? new ForeignGuest(ProxmoxHost.UuidOf(id), 0, 0)
               : new ForeignGuest(ProxmoxHost.UuidOf(id), GuestSummary.MemoryMib(config), GuestSummary.Cpus(config)),
    ];

    public Task<HandOverOutcome> HandOverAsync(
        Guid guest, HandOverStep step, CancellationToken cancellationToken = default) =>
        _definitions.HandOverAsync(guest, step, cancellationToken);

    public async ValueTask DisposeAsync()
    {
        _exits.Clear();
        _helper.Dispose();
        if (!_stop.IsCancellationRequested)
            await _stop.CancelAsync().ConfigureAwait(false);
        _stop.Dispose();
    }

    // A late order must not make this node track a removed guest again, which it would kill at lease expiry.
    private static StartOutcome NotManagedStart(ResourceId id) => new(StartVerdict.Waiting, NotManaged(id));

    private static string NotManaged(ResourceId id) => $"{id} is not managed.";
}

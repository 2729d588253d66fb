using System.Xml.Linq;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Drills;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Devices.Drivers.Libvirt.Checks;
using AkkaHa.Devices.Drivers.Libvirt.Copies;
using AkkaHa.Devices.Drivers.Libvirt.Domains;
using AkkaHa.Devices.Drivers.Libvirt.Operations;
using AkkaHa.Devices.Drivers.Libvirt.Rpc;
using AkkaHa.Devices.Host.Guard;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Host.Migration;
using AkkaHa.Devices.Host.Qemu;
using AkkaHa.Devices.Host.Rehearsals;
using AkkaHa.Devices.Host.Standby;
using AkkaHa.Devices.Host.Unmanaged;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Inventory.Libvirt;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Drivers.Libvirt;

/// <summary>
/// Runs guests through libvirt. An adopted domain keeps its own definition. A guest that has only a
/// hardware record runs as a transient domain that is generated from that record.
/// </summary>
internal sealed class LibvirtHypervisor
    : IHypervisor, IGuestControl, ILiveMigration, ILiveMoveCheck, IGuestFinder, ICopyFinder, IDiskErrorRecovery,
        IDriverReports, IRehearsalDriver, IGuestSearch, IOperationEvents, IOperationAbort, IRestoreCheck,
        ILibvirtClient, IGuestPorts
{
    private readonly LibvirtSettings _settings;
    private readonly Virsh _virsh;
    private readonly LibvirtApi _libvirt;
    private readonly GuestTable _table;
    private readonly GuestMonitor _monitor;
    private readonly GuestLifecycle _lifecycle;
    private readonly GuestTransfer _transfer;
    private readonly JobAbort _abort;
    private readonly DomainFinder _finder;
    private readonly AutostartGuard _autostart;
    private readonly HostCheck _check;
    private readonly LibvirtHealth _health;
    private readonly DomainClient _client;
    private readonly LibvirtFiles _files;
    private readonly LibvirtRehearsals _rehearsals;
    private readonly Func<Action, OperationWatch> _newWatch;

    /// <summary>Creates the driver. It finds the guests of an earlier daemon in the process table.</summary>
    public LibvirtHypervisor(LibvirtSettings settings, IToolRunner tools, TimeProvider time)
        : this(settings, tools, new LibvirtConnections(settings.Uri, new Virsh(settings.Uri, tools)), time)
    {
    }

    internal LibvirtHypervisor(
        LibvirtSettings settings, IToolRunner tools, ILibvirtTransport transport, TimeProvider time)
    {
        _settings = settings;
        _health = new LibvirtHealth(settings.Node, time);
        _virsh = new Virsh(settings.Uri, tools, _health);
        _libvirt = new LibvirtApi(settings.Uri, transport, settings.Timeouts.Command, time) { Health = _health };
        var client = _client = new DomainClient(_libvirt, _virsh, settings.Timeouts.Spawn);
        var files = _files = new LibvirtFiles(settings);
        var saved = new SavedMemory(settings);
        var operations = new DomainOperations(files);
        var store = new DomainStore(settings, client, files, saved, time);
        var marks = new MigrationMarks(settings.RunDirectory);
        var starts = new UnansweredStarts(marks);
        var migration = new LibvirtMigration(settings, _libvirt, _virsh, files, time);
        _table = new GuestTable(settings, _libvirt, files, marks, store, saved, time);
        _monitor = new GuestMonitor(settings, _libvirt, _table, marks, starts, migration, operations, saved);
        _newWatch = onChange => new OperationWatch(_table, operations, onChange, time);
        _lifecycle = new GuestLifecycle(settings, _libvirt, _table, _monitor, marks, starts, store, time);
        var encryption = new MigrationEncryption(settings, _libvirt, files, time);
        _transfer = new GuestTransfer(
            settings, _table, _monitor, _lifecycle, marks, migration, encryption, store, time);
        _abort = new JobAbort(_virsh, _table, operations, settings.Timeouts.Command);
        _finder = new DomainFinder(client, files, new DomainSummary(settings.Node, client, files), store);
        _autostart = new AutostartGuard(_libvirt, store.IsReleased, time);
        _check = new(settings, client, files, tools, guest => _table.Guests.ContainsKey(guest.GuestName), time);
        _rehearsals = new LibvirtRehearsals(settings, files, client, _check, time);
        Definitions = store;
        Directory.CreateDirectory(settings.RunDirectory);
        Platforms.WriteLibvirtMarker(settings.RunDirectory, settings.Node);
    }

    /// <inheritdoc />
    public string Kind => DomainBundle.Driver;

    /// <inheritdoc />
    public IDefinitionStore Definitions { get; }

    string? IDriverReports.Outage => _health.Outage;

    IStartTrial IDriverReports.Trial => _check.Trial;

    bool IGuestSearch.HidesStrangers => false;

    public string Uri => _settings.Uri;

    /// <inheritdoc />
    public async Task<HypervisorCapabilities> CapabilitiesAsync(CancellationToken cancellationToken = default)
    {
        var version = await _virsh.RunAsync(_settings.Timeouts.Command, cancellationToken, "version")
            .ConfigureAwait(false);
        var machine = new MachineQuery(null, null, _settings.Machine, _settings.Accelerator == "kvm" ? "kvm" : "qemu");
        var asked = await _libvirt.Until(cancellationToken).CapabilitiesAsync(machine).ConfigureAwait(false);
        var emulator = asked.Value is { } xml ? XElement.Parse(xml) : null;
        var running = version.Output.Split('\n')
            .FirstOrDefault(line => line.StartsWith("Running hypervisor:", StringComparison.Ordinal));
        var qemuVersion = running?.Split(':')[1].Trim() ?? version.Problem ?? "unknown version";
        return new HypervisorCapabilities(
            LiveMigration: _settings.MigrationUri is not null, AcpiShutdown: true,
            $"libvirt ({_settings.Uri}), {qemuVersion}, {_settings.Accelerator}")
        {
            // The versioned machine type that the configured one resolves to.
            Machine = emulator?.Element("machine")?.Value,
            Cpu = _settings.Cpu ?? (emulator?.Element("path") is { } program
                ? QemuDefaults.Cpu(program.Value, _settings.Accelerator, running ?? "")
                : null),
        };
    }

    /// <inheritdoc />
    public Task<IReadOnlyDictionary<ResourceId, string>> CheckAsync(
        IReadOnlyList<VmDefinition> guests, CancellationToken cancellationToken = default) =>
        _check.RunAsync(guests, cancellationToken);

    bool IDriverReports.IsInDoubt(ResourceId id) => _check.IsInDoubt(id);

    IReadOnlyDictionary<string, long> IDriverReports.Supplies(IReadOnlyList<ResourceDefinition> here) =>
        HugePagePools.SuppliesFor(here, _client, _files);

    Task<IReadOnlyList<string>> IDriverReports.InterfacesAsync(ResourceDefinition guest) =>
        guest.Driver is { IsFollowed: true, Name: DomainBundle.Driver } driver
            ? DomainInterfaces.OfAsync(DomainBundle.Decode(driver).Effective(), _client)
            : Task.FromResult<IReadOnlyList<string>>([]);

    public IEnumerable<GuestPort> PortsAmong(IReadOnlySet<string> names, IReadOnlyList<ResourceDefinition> guests) =>
        DomainPorts.Among(names, guests, _files);

    Task<RehearsalOutcome> IRehearsalDriver.RunCopyAsync(VmDefinition guest, Workspace workspace, CopyBoot? boot) =>
        _rehearsals.RunCopyAsync(guest, workspace, boot);

    Task<LocalExport> IRehearsalDriver.ExportAsync(VmDefinition guest, Workspace workspace) =>
        _rehearsals.ExportAsync(guest, workspace);

    Task<RunningGuest?> IGuestSearch.SearchAsync(
        VmDefinition definition, bool isPlaced, CancellationToken cancellationToken) =>
        isPlaced ? _table.FindSavedAsync(definition, cancellationToken) : Task.FromResult<RunningGuest?>(null);

    IDisposable IOperationEvents.WatchOperations(Action onChange) => _newWatch(onChange);

    Task<GuestOperation?> IOperationAbort.AbortOperationAsync(ResourceId id) => _abort.RunAsync(id);

    Task<bool> IRestoreCheck.HasCurrentMemoryAsync(ResourceId id) => _table.HasCurrentMemoryAsync(id);

    bool IRestoreCheck.IsReverting(ResourceId id) => _table.Held.Find(id) is { Operation.Kind: OperationKind.Task };

    Task<string?> IDiskErrorRecovery.RetryIoAsync(ResourceId id, CancellationToken cancellationToken) =>
        _lifecycle.RetryIoAsync(id, cancellationToken);

    Task<IReadOnlyDictionary<ResourceId, string>> ILiveMoveCheck.CheckLiveMovesAsync(IReadOnlyList<VmDefinition> guests) =>
        _check.LiveMovesAsync(_settings.MigrationUri is null ? [] : guests);

    /// <inheritdoc />
    public Task<StartOutcome> SpawnPausedAsync(
        VmDefinition definition, Token token, CancellationToken cancellationToken = default) =>
        _lifecycle.SpawnPausedAsync(definition, token, cancellationToken);

    /// <inheritdoc />
    public Task<StartOutcome> ContinueAsync(ResourceId id, CancellationToken cancellationToken = default) =>
        _lifecycle.ContinueAsync(id, cancellationToken);

    /// <inheritdoc />
    public Task<StopOutcome> StopAsync(
        ResourceId id, TimeSpan timeout, CancellationToken cancellationToken = default) =>
        _lifecycle.StopAsync(id, timeout, cancellationToken);

    /// <inheritdoc />
    public Task<StopOutcome> KillAsync(ResourceId id, CancellationToken cancellationToken = default) =>
        _lifecycle.KillAsync(id, cancellationToken);

    /// <inheritdoc />
    public Task<string?> ResetAsync(ResourceId id, CancellationToken cancellationToken = default) =>
        _lifecycle.ResetAsync(id, cancellationToken);

    /// <inheritdoc />
    public Task<AgentAnswer> PingAgentAsync(
        ResourceId id, TimeSpan timeout, CancellationToken cancellationToken = default) =>
        _monitor.PingAgentAsync(id, timeout, cancellationToken);

    /// <inheritdoc />
    public Task<IReadOnlyList<RunningGuest>> ListAsync(CancellationToken cancellationToken = default) =>
        _monitor.ListAsync(cancellationToken);

    /// <inheritdoc />
    public Task<IncomingOutcome> PrepareIncomingAsync(
        VmDefinition definition, Token token, string listen, CancellationToken cancellationToken = default) =>
        _transfer.PrepareIncomingAsync(definition, token, listen, cancellationToken);

    /// <inheritdoc />
    public async Task<MigrationOutcome> CopyToSwitchOverAsync(
        ResourceId id, string address, MigrationLimits limits, Action<MigrationProgress> onProgress,
        CancellationToken cancellationToken = default)
    {
        await _rehearsals.YieldToMigrationAsync(id).ConfigureAwait(false);
        return await _transfer.CopyToSwitchOverAsync(id, address, limits, onProgress, cancellationToken)
            .ConfigureAwait(false);
    }

    /// <inheritdoc />
    public Task<MigrationOutcome> CompleteAsync(ResourceId id, CancellationToken cancellationToken = default) =>
        _transfer.MigrationAsync(id, cancellationToken);

    /// <inheritdoc />
    public Task<MigrationOutcome> CancelMigrationAsync(ResourceId id, CancellationToken cancellationToken = default) =>
        _transfer.CancelMigrationAsync(id, cancellationToken);

    /// <inheritdoc />
    public Task<MigrationOutcome> MigrationAsync(ResourceId id, CancellationToken cancellationToken = default) =>
        _transfer.MigrationAsync(id, cancellationToken);

    /// <inheritdoc />
    public Task<IReadOnlyList<FoundGuest>> FindAsync(
        IReadOnlySet<Guid> known, CancellationToken cancellationToken = default) =>
        _finder.FindAsync(known, cancellationToken);

    /// <inheritdoc />
    public Task<HandOverOutcome> HandOverAsync(
        Guid guest, HandOverStep step, CancellationToken cancellationToken = default) =>
        _finder.HandOverAsync(guest, step, cancellationToken);

    /// <inheritdoc />
    public void Know(IEnumerable<GuestTraits> guests)
    {
        // A domain that is added again under another id is listed twice for a moment, the new entry last.
        var names = guests.GroupBy(guest => guest.Uuid)
            .ToDictionary(same => same.Key, same => VmDefinition.NameOf(same.Last().Id));
        _table.Register(names);
        _autostart.Watch([.. names.Keys]);
    }

    /// <inheritdoc />
    public IDisposable Watch(Action<GuestExit> onExit) => _table.Watchers.Add(onExit);

    /// <summary>Stops watching; the guests keep running.</summary>
    public ValueTask DisposeAsync()
    {
        _table.Dispose();
        _autostart.Stop();
        _check.Trial.Dispose();
        _libvirt.Transport.Dispose();
        return ValueTask.CompletedTask;
    }
}

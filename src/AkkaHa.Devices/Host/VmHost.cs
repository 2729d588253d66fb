using System.Collections.Frozen;
using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Devices.Fencing;
using AkkaHa.Devices.Fencing.Hold;
using AkkaHa.Devices.Fencing.SelfFence;
using AkkaHa.Devices.Host.Guard;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Host.Migration;
using AkkaHa.Devices.Host.Rehearsals;
using AkkaHa.Devices.Host.Unmanaged;
using AkkaHa.Devices.Host.Volumes;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Storage;

namespace AkkaHa.Devices.Host;

/// <inheritdoc cref="IVmHost" />
internal sealed class VmHost
    : IVmHost, IMigrationHost, IDirectHandOver, IGuestHost, IGuestSearch, ICopyFinder, IGuestFinder, IGuestRepair,
        IDiskErrorRecovery, IOperationEvents, IOperationAbort, IKillReasons, IUnmanagedCount, IStorageContacts,
        IAsyncDisposable
{
    private readonly IHypervisor _hypervisor;
    private readonly Departures _outgoing;
    private readonly HostGate _gate;
    private readonly GuestCatalog _catalog;
    private readonly GuestLister _lister;
    private readonly StorageContacts _contacts;
    private readonly GuestScanner _scanner;
    private readonly GuestStopper _stopper;
    private readonly GuestStarter _starter;
    private readonly DiskOwnership? _records;
    private volatile string? _gateReason;

    /// <summary>Creates the host of a driver's guests, with its gate closed.</summary>
    public VmHost(
        IHypervisor hypervisor,
        TimeProvider time,
        Func<TimeSpan>? bootTime = null,
        IDiskOwnership? ownership = null,
        TraitFile? known = null,
        SharedVolumes? volumes = null,
        Departures? departures = null)
        : this(
            hypervisor, HostSystem.Of(time, known) with { BootTime = bootTime ?? HostClock.BootTime }, ownership,
            volumes, departures)
    {
    }

    internal VmHost(
        IHypervisor hypervisor, HostSystem host, IDiskOwnership? ownership, SharedVolumes? volumes,
        Departures? departures)
    {
        _hypervisor = hypervisor;
        _records = ownership as DiskOwnership;
        _outgoing = departures ?? new Departures(ImmutableSortedDictionary<ResourceId, Leaving>.Empty, _ => { });
        // The watch ends with the driver.
        _ = hypervisor.Watch(_outgoing.Note);
        _gate = new HostGate(host.BootTime);
        _catalog = new GuestCatalog(hypervisor, host, _outgoing, volumes);
        ReplacedImages = new ReplacedImages(host.Time, host.Disks);
        _contacts = new StorageContacts(host.Time, host.Disks);
        _lister = new GuestLister(hypervisor, _catalog, _outgoing, ReplacedImages, _contacts);
        _scanner = new GuestScanner(hypervisor, _catalog, _lister, _outgoing);
        _stopper = new GuestStopper(hypervisor, _catalog, _lister, _outgoing, volumes, host.Time);
        var disks = new ForeignDiskCheck(hypervisor, _catalog, _stopper, host.Time);
        _starter = new GuestStarter(hypervisor, _gate, _catalog, _lister, disks, _outgoing, ownership, volumes);
    }

    /// <summary>The starts that have reached the start guard; null on a host without one.</summary>
    public PendingStarts? PendingStarts { get => _lister.PendingStarts; init => _lister.PendingStarts = value; }

    internal ReplacedImages ReplacedImages { get; }

    internal RehearsalHost? Rehearsals { get => _starter.Rehearsals; init => _starter.Rehearsals = value; }

    internal HoldFile? Hold { init => _lister.Hold = value; }

    internal Unfencing? Unfencing { set => _starter.Unfencing = value; }

    /// <summary>Whether the lease has expired without the guests being killed.</summary>
    public bool HasLapsedLease => _gate.HasLapsedLease;

    /// <inheritdoc />
    public bool IsGateOpen => _gate.IsGateOpen;

    /// <summary>Whether it is killing all guests right now.</summary>
    internal bool IsClosingGate => _gate.IsClosing;

    /// <inheritdoc />
    public bool KnowsGuests => _catalog.Managed.Count > 0;

    /// <inheritdoc />
    public ILiveMigration? Migration => _lister.Migration;

    /// <inheritdoc />
    public IEnumerable<ResourceId> MovedByHand => _outgoing.ByHand;

    /// <inheritdoc />
    public IEnumerable<string> Drivers => DriverSet.Members(_hypervisor).Select(driver => driver.Kind);

    /// <inheritdoc />
    public IGuestControl? Control => _hypervisor as IGuestControl;

    /// <inheritdoc />
    /// <remarks>
    /// A guest that runs under another name is recognized by its definition. This node's replica may not have that yet
    /// when the CRM asks whether the guest runs here, or may never get it. A "no" without the definition could start
    /// the guest a second time.
    /// </remarks>
    public bool HidesStrangers => true;

    string? IKillReasons.PendingReason { get; set; }

    /// <summary>Whether the driver is creating the guest on the cluster's order right now.</summary>
    public bool IsSpawning(ResourceId id) => _starter.IsSpawning(id);

    /// <inheritdoc cref="GuestStarter.PreparePermittedAsync" />
    internal Task<string?> PreparePermittedAsync(ResourceId id, CancellationToken cancellationToken) =>
        _starter.PreparePermittedAsync(id, cancellationToken);

    /// <summary>Whether a start is under way, on the cluster's order or at the guard.</summary>
    internal bool IsStarting() => _gate.Starting().Length > 0 || PendingStarts?.List().Count > 0;

    /// <summary>
    /// Whether no managed guest can write to a disk. A start that waits at the guard has no process yet.
    /// </summary>
    internal async Task<bool> IsEmptyAsync() =>
        (await ListAsync().ConfigureAwait(false))
            .All(guest => guest is { Id: null } or { ProcessId: 0, State: RunState.Incoming })
        && !_catalog.Fingerprints().Exists(_catalog.Disks.HasQueuedWrites);

    /// <inheritdoc cref="GuestScanner.FindWriterAsync" />
    internal Task<string?> FindWriterAsync(ResourceId id) => _scanner.FindWriterAsync(id);

    /// <inheritdoc cref="IRestoreCheck.HasCurrentMemoryAsync" />
    internal Task<bool> HasCurrentMemoryAsync(ResourceId id) =>
        DriverSet.Find<IRestoreCheck>(_hypervisor)?.HasCurrentMemoryAsync(id) ?? Task.FromResult(false);

    /// <inheritdoc cref="IDefinitionRollback.IsRolledBackAsync" />
    internal Task<bool> IsRolledBackAsync(ResourceId id) => DriverSet.Members(_hypervisor)
        .Select(driver => driver.Definitions).OfType<IDefinitionRollback>().FirstOrDefault()?.IsRolledBackAsync(id)
        ?? Task.FromResult(false);

    /// <inheritdoc cref="IRestoreCheck.IsReverting" />
    internal bool IsReverting(ResourceId id) => DriverSet.Find<IRestoreCheck>(_hypervisor)?.IsReverting(id) == true;

    IDisposable? IOperationEvents.WatchOperations(Action onChange) =>
        DriverSet.Find<IOperationEvents>(_hypervisor)?.WatchOperations(onChange);

    void IStorageContacts.FollowStorageContacts(TimeSpan? tolerance) => _contacts.Follow(tolerance);

    /// <summary>Loads the guests that the previous daemon knew.</summary>
    public void Recall() => _catalog.Restore();

    /// <inheritdoc />
    public bool OpenGate(TimeSpan until) => _gate.Open(until);

    /// <inheritdoc />
    public Task<GateClosed> CloseGateAsync(string reason, TimeSpan timeout, IReadOnlySet<ResourceId>? spared = null)
    {
        _gateReason = reason;
        return _gate.CloseAsync(
            () => _stopper.KillAllAsync(_gate, reason, timeout, spared ?? FrozenSet<ResourceId>.Empty));
    }

    /// <inheritdoc />
    public Task SettleAsync() => Task.WhenAll(_gate.Starting());

    /// <inheritdoc />
    public Task<StartOutcome> StartAsync(
        VmDefinition definition, Token token, CancellationToken cancellationToken = default) =>
        _starter.StartAsync(definition, token, cancellationToken);

    /// <inheritdoc />
    public Task<IncomingOutcome> PrepareIncomingAsync(
        VmDefinition definition, Token token, string listen, CancellationToken cancellationToken = default) =>
        _starter.PrepareIncomingAsync(definition, token, listen, cancellationToken);

    /// <inheritdoc />
    public Task<StartOutcome> ContinueIncomingAsync(
        VmDefinition definition, Token token, CancellationToken cancellationToken = default) =>
        _starter.ContinueIncomingAsync(definition, token, cancellationToken);

    Task<StartOutcome> IDirectHandOver.ResumeAsync(
        VmDefinition definition, Token token, CancellationToken cancellationToken) =>
        _starter.ContinueIncomingAsync(definition, token: null, cancellationToken);

    Task<GuestOperation?> IOperationAbort.AbortOperationAsync(ResourceId id) =>
        (_hypervisor as IOperationAbort)?.AbortOperationAsync(id) ?? Task.FromResult<GuestOperation?>(null);

    async Task<string?> IDiskErrorRecovery.RetryIoAsync(ResourceId id, CancellationToken cancellationToken)
    {
        using var admission = _gate.Admit(cancellationToken);
        return admission is not null && _hypervisor is IDiskErrorRecovery driver
            && _gate.Begin(admission, abort => driver.RetryIoAsync(id, abort)) is { } retry
                ? await retry.ConfigureAwait(false)
                : null;
    }

    /// <inheritdoc />
    public Task<StopOutcome> StopAsync(
        ResourceId id, TimeSpan timeout, CancellationToken cancellationToken = default) =>
        _stopper.StopAsync(id, timeout, cancellationToken);

    /// <inheritdoc />
    public Task<StopOutcome> KillAsync(ResourceId id, CancellationToken cancellationToken = default) =>
        _stopper.KillAsync(id, cancellationToken);

    /// <inheritdoc />
    public Task<IReadOnlyList<RunningGuest>> ListAsync(CancellationToken cancellationToken = default) =>
        _lister.ListAsync(cancellationToken);

    /// <inheritdoc />
    public Task<RunningGuest?> SearchAsync(
        VmDefinition definition, bool isPlaced, CancellationToken cancellationToken = default) =>
        _scanner.SearchAsync(definition, isPlaced, cancellationToken);

    /// <inheritdoc />
    public Task<IReadOnlyList<RunningGuest>> FindStrangersAsync(CancellationToken cancellationToken = default) =>
        _scanner.FindUnmanagedAsync(cancellationToken);

    IReadOnlyList<ForeignGuest> IUnmanagedCount.Unlisted(IReadOnlyList<RunningGuest> listed) =>
    [
        .. _catalog.Copies.MeasureForeign(_catalog.Managed, listed),
        .. DriverSet.Find<IUnmanagedCount>(_hypervisor)?.Unlisted(listed) ?? [],
    ];

    /// <inheritdoc />
    public void EndSecondCopy(int processId) => _catalog.Copies.Kill(processId);

    /// <inheritdoc />
    public void Know(IEnumerable<GuestTraits> guests) => _catalog.Register(guests);

    /// <inheritdoc />
    public bool KnowAlso(IReadOnlyList<GuestTraits> guests) => _catalog.RegisterAlso(guests);

    /// <inheritdoc />
    public async Task<ImmutableSortedDictionary<ResourceId, string>> CheckAsync(
        IReadOnlyList<VmDefinition> guests, CancellationToken cancellationToken = default)
    {
        var problems = guests.Where(_starter.LacksDriverOf).ToImmutableSortedDictionary(
            guest => guest.Id, guest => $"it does not have the driver {guest.Driver!.Name}");
        if (_records is not null)
            problems = problems.SetItems(await _records.RefusalsAsync(guests, cancellationToken).ConfigureAwait(false));
        var byDriver = guests.ToLookup(guest => guest.Driver?.Name ?? _hypervisor.Kind);
        foreach (var driver in DriverSet.Members(_hypervisor).Where(driver => byDriver.Contains(driver.Kind)))
        {
            var found = await driver.CheckAsync([.. byDriver[driver.Kind]], cancellationToken).ConfigureAwait(false);
            problems = problems.SetItems(found);
        }

        return problems;
    }

    /// <inheritdoc />
    public Task<HypervisorCapabilities> CapabilitiesAsync(CancellationToken cancellationToken = default) =>
        _hypervisor.CapabilitiesAsync(cancellationToken);

    /// <inheritdoc />
    public async Task<IReadOnlyList<FoundGuest>> FindAsync(
        IReadOnlySet<Guid> known, CancellationToken cancellationToken = default)
    {
        var described = _hypervisor is IGuestFinder finder
            ? await finder.FindAsync(known, cancellationToken).ConfigureAwait(false)
            : [];
        var uuids = described.Select(guest => guest.Definition.Uuid).Concat(known).ToHashSet();
        return [.. described.Concat(_catalog.Copies.FindForeign(uuids))
            .Where(guest => !RehearsalCopy.IsOne(guest.Name))];
    }

    /// <inheritdoc />
    public Task<HandOverOutcome> HandOverAsync(
        Guid guest, HandOverStep step, CancellationToken cancellationToken = default) =>
        _hypervisor is IGuestFinder finder
            ? finder.HandOverAsync(guest, step, cancellationToken)
            : Task.FromResult(new HandOverOutcome(null));

    /// <inheritdoc />
    public void LeaveAlone(Func<ResourceId, bool> isLeftAlone) => (_hypervisor as IGuestRepair)?.LeaveAlone(isLeftAlone);

    /// <inheritdoc />
    public IDisposable Watch(Action<GuestExit> onExit) => Subscription.All(
        _hypervisor.Watch(exit => onExit(WithKillReason(WithOomKill(WithManualMigration(exit))))),
        _catalog.Unmanaged.Watch(exit => onExit(WithKillReason(exit))));

    /// <summary>Disposes the driver; the guests keep running.</summary>
    public ValueTask DisposeAsync() => _hypervisor.DisposeAsync();

    private GuestExit WithOomKill(GuestExit exit) =>
        exit is { Reason: GuestExitReason.Crashed, ProcessId: > 0 } && _catalog.Copies.WasOomKilled(exit.ProcessId)
            ? exit with { Detail = $"{exit.Detail} The host ran out of memory, and its OOM killer killed the guest." }
            : exit;

    private GuestExit WithKillReason(GuestExit exit) => exit.Reason == GuestExitReason.Killed
        ? exit with { KillReason = (IsGateOpen ? null : _gateReason) ?? ((IKillReasons)this).PendingReason }
        : exit;

    // A command does not know why its guest is gone.
    private GuestExit WithManualMigration(GuestExit exit) =>
        exit is { ProcessId: 0, Reason: GuestExitReason.Crashed, Id: { } id } && _outgoing.ByHand.Contains(id)
            ? exit with { Reason = GuestExitReason.MigratedAway, Detail = $"{exit.Detail} It was migrated manually." }
            : exit;

    /// <inheritdoc cref="DiskOwnership.ReleaseAsync" />
    internal Task ReleaseDisksAsync(VmDefinition guest) => _records?.ReleaseAsync(guest) ?? Task.CompletedTask;
}

using System.Collections.Concurrent;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Inventory;

namespace AkkaHa.Devices.Host.Hypervisors;

/// <summary>Several drivers behind one gate. A guest goes to the driver that it names, or else to the first.</summary>
internal sealed class DriverSet
    : IHypervisor, ILiveMigration, IGuestControl, IGuestSearch, IGuestFinder, IGuestRepair, ICopyFinder,
        IDiskErrorRecovery, IOperationAbort, IPowerOff
{
    private readonly IReadOnlyList<IHypervisor> _drivers;
    private readonly ConcurrentDictionary<ResourceId, IHypervisor> _running = new();
    private readonly ExitWatchers _watchers = new();

    private DriverSet(IReadOnlyList<IHypervisor> drivers)
    {
        _drivers = drivers;
        foreach (var driver in drivers)
            _ = driver.Watch(_watchers.Notify);
    }

    public string Kind => _drivers[0].Kind;

    public bool HidesStrangers => _drivers.Any(driver => driver is IGuestSearch { HidesStrangers: true });

    /// <summary>Combines drivers. The first is the default; a single one is returned as it is.</summary>
    /// <exception cref="InvalidOperationException">Two have the same name.</exception>
    public static IHypervisor Of(IReadOnlyList<IHypervisor> drivers)
    {
        if (drivers.GroupBy(driver => driver.Kind).FirstOrDefault(same => same.Count() > 1) is { } twice)
            throw new InvalidOperationException($"Two drivers are named '{twice.Key}'. Give each its own name.");
        return drivers is [var only] ? only : new DriverSet(drivers);
    }

    public static IReadOnlyList<IHypervisor> Members(IHypervisor drivers) =>
        drivers is DriverSet set ? set._drivers : [drivers];

    public static T? Find<T>(IHypervisor drivers)
        where T : class => Members(drivers).OfType<T>().FirstOrDefault();

    public async Task<HypervisorCapabilities> CapabilitiesAsync(CancellationToken cancellationToken = default)
    {
        var all = await AllAsync(driver => driver.CapabilitiesAsync(cancellationToken)).ConfigureAwait(false);
        return all[0] with { Description = string.Join("; ", all.Select(each => each.Description)) };
    }

    public Task<StartOutcome> SpawnPausedAsync(
        VmDefinition definition, Token token, CancellationToken cancellationToken = default) =>
        AssignDriver(definition)?.SpawnPausedAsync(definition, token, cancellationToken)
        ?? Task.FromResult(Missing(definition));

    public Task<StartOutcome> ContinueAsync(ResourceId id, CancellationToken cancellationToken = default) =>
        Running(id).ContinueAsync(id, cancellationToken);

    public Task<StopOutcome> StopAsync(
        ResourceId id, TimeSpan timeout, CancellationToken cancellationToken = default) =>
        StopEverywhereAsync(driver => driver.StopAsync(id, timeout, cancellationToken));

    public Task<StopOutcome> KillAsync(ResourceId id, CancellationToken cancellationToken = default) =>
        StopEverywhereAsync(driver => driver.KillAsync(id, cancellationToken));

    public async Task<IReadOnlyList<RunningGuest>> ListAsync(CancellationToken cancellationToken = default)
    {
        var lists = await AllAsync(driver => driver.ListAsync(cancellationToken)).ConfigureAwait(false);
        var found = _drivers.Zip(lists).SelectMany(each => each.Second, (each, guest) => (each.First, Guest: guest))
            .DistinctBy(each => each.Guest.Name).ToList();
        foreach (var (driver, guest) in found)
        {
            if (guest.Id is { } id)
                _running[id] = driver;
        }

        return found.ConvertAll(each => each.Guest);
    }

    public IDisposable Watch(Action<GuestExit> onExit) => _watchers.Add(onExit);

    public Task<IncomingOutcome> PrepareIncomingAsync(
        VmDefinition definition, Token token, string listen, CancellationToken cancellationToken = default) =>
        (AssignDriver(definition) as ILiveMigration)?.PrepareIncomingAsync(definition, token, listen, cancellationToken)
        ?? Task.FromResult(new IncomingOutcome(new StartOutcome(StartVerdict.Failed, NoMigration(definition.Id))));

    public Task<MigrationOutcome> CopyToSwitchOverAsync(
        ResourceId id, string address, MigrationLimits limits, Action<MigrationProgress> onProgress,
        CancellationToken cancellationToken = default) =>
        MigrateAsync(id, driver => driver.CopyToSwitchOverAsync(id, address, limits, onProgress, cancellationToken));

    public Task<MigrationOutcome> CompleteAsync(ResourceId id, CancellationToken cancellationToken = default) =>
        MigrateAsync(id, driver => driver.CompleteAsync(id, cancellationToken));

    public Task<MigrationOutcome> CancelMigrationAsync(ResourceId id, CancellationToken cancellationToken = default) =>
        MigrateAsync(id, driver => driver.CancelMigrationAsync(id, cancellationToken));

    public Task<MigrationOutcome> MigrationAsync(ResourceId id, CancellationToken cancellationToken = default) =>
        MigrateAsync(id, driver => driver.MigrationAsync(id, cancellationToken), MigrationStage.None);

    public Task PowerOffAsync(ResourceId id, CancellationToken cancellationToken) =>
        (Running(id) as IPowerOff)?.PowerOffAsync(id, cancellationToken) ?? Task.CompletedTask;

    public Task<string?> ResetAsync(ResourceId id, CancellationToken cancellationToken = default) =>
        (Running(id) as IGuestControl)?.ResetAsync(id, cancellationToken)
        ?? Task.FromResult<string?>($"the driver {Running(id).Kind} cannot reset {id}");

    public Task<AgentAnswer> PingAgentAsync(
        ResourceId id, TimeSpan timeout, CancellationToken cancellationToken = default) =>
        (Running(id) as IGuestControl)?.PingAgentAsync(id, timeout, cancellationToken)
        ?? Task.FromResult(AgentAnswer.NoChannel);

    public Task<RunningGuest?> SearchAsync(
        VmDefinition definition, bool isPlaced, CancellationToken cancellationToken = default) =>
        (Named(definition.Driver?.Name) as IGuestSearch)?.SearchAsync(definition, isPlaced, cancellationToken)
        ?? Task.FromResult<RunningGuest?>(null);

    public bool HasDiskOf(ResourceId living, VmDefinition other) =>
        _drivers.OfType<IGuestSearch>().Any(driver => driver.HasDiskOf(living, other));

    public Task<IReadOnlyList<FoundGuest>> FindAsync(
        IReadOnlySet<Guid> known, CancellationToken cancellationToken = default) =>
        Find<IGuestFinder>(this)?.FindAsync(known, cancellationToken) ?? Task.FromResult<IReadOnlyList<FoundGuest>>([]);

    public Task<HandOverOutcome> HandOverAsync(
        Guid guest, HandOverStep step, CancellationToken cancellationToken = default) =>
        Find<IGuestFinder>(this)?.HandOverAsync(guest, step, cancellationToken)
        ?? Task.FromResult(new HandOverOutcome(null));

    public void LeaveAlone(Func<ResourceId, bool> isLeftAlone)
    {
        foreach (var driver in _drivers.OfType<IGuestRepair>())
            driver.LeaveAlone(isLeftAlone);
    }

    public void Know(IEnumerable<GuestTraits> guests)
    {
        var byDriver = guests.ToLookup(guest => guest.Driver ?? Kind);
        foreach (var driver in _drivers)
            (driver as ICopyFinder)?.Know(byDriver[driver.Kind]);
    }

    public async ValueTask DisposeAsync()
    {
        _watchers.Clear();
        foreach (var driver in _drivers)
            await driver.DisposeAsync().ConfigureAwait(false);
    }

    internal static StartOutcome Missing(VmDefinition guest) => new(
        StartVerdict.HostLacks, $"{guest.Id} was not started: this node lacks the driver {guest.Driver?.Name}.");

    private static string NoMigration(ResourceId id) =>
        $"The driver of {id} cannot migrate it. To restart it on another node: akkaha relocate {id} NODE";

    private IHypervisor? Named(string? name) => _drivers.FirstOrDefault(driver => driver.Kind == (name ?? Kind));

    private IHypervisor? AssignDriver(VmDefinition guest) =>
        Named(guest.Driver?.Name) is { } driver ? _running[guest.Id] = driver : null;

    public Task<string?> RetryIoAsync(ResourceId id, CancellationToken cancellationToken) =>
        (Running(id) as IDiskErrorRecovery)?.RetryIoAsync(id, cancellationToken) ?? Task.FromResult<string?>(null);

    public Task<GuestOperation?> AbortOperationAsync(ResourceId id) =>
        (Running(id) as IOperationAbort)?.AbortOperationAsync(id) ?? Task.FromResult<GuestOperation?>(null);

    private IHypervisor Running(ResourceId id) => _running.GetValueOrDefault(id, _drivers[0]);

    private Task<T[]> AllAsync<T>(Func<IHypervisor, Task<T>> call) => Task.WhenAll(_drivers.Select(call));

    // A guest counts as gone only if no driver has it, whatever the last list said.
    private async Task<StopOutcome> StopEverywhereAsync(Func<IHypervisor, Task<StopOutcome>> stop) =>
        (await AllAsync(stop).ConfigureAwait(false))
        .OrderBy(outcome => outcome.IsGone).ThenBy(outcome => outcome.Verdict == StopVerdict.NotRunning).First();

    private Task<MigrationOutcome> MigrateAsync(
        ResourceId id, Func<ILiveMigration, Task<MigrationOutcome>> step,
        MigrationStage unsupported = MigrationStage.Failed) =>
        Running(id) is ILiveMigration driver
            ? step(driver)
            : Task.FromResult(new MigrationOutcome(unsupported, NoMigration(id)));
}

using System.Collections.Concurrent;
using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Hypervisors.Proxmox;

/// <summary>Offers Proxmox's guests to <c>akkaha add</c>, keeps their hookscripts set, and reads their changes.</summary>
internal sealed class ProxmoxDefinitions(
    NodeName node, ProxmoxCluster cluster, ConfigMover mover, ProxmoxHook hook, Func<ResourceId, GuestWatcher?> watcher)
    : ISharedDefinitions, IGuestFinder
{
    private static readonly TimeSpan AddTimeout = TimeSpan.FromMinutes(1);

    private readonly ConcurrentDictionary<ResourceId, long> _adding = new();
    private volatile HashSet<ResourceId> _committed = [];

    public void Know(IReadOnlyList<ResourceDefinition> committed)
    {
        _committed = [.. committed.Select(guest => guest.Id)];
        foreach (var guest in committed)
            _adding.TryRemove(guest.Id, out _);
    }

    public async Task<PlatformStatus?> ObserveAsync(ResourceId id, bool isStopped, CancellationToken cancellationToken)
    {
        if (!isStopped)
            watcher(id)?.AcknowledgeStart();
        var view = await cluster.RecentAsync().ConfigureAwait(false);
        hook.Provide(view.Guests.GetValueOrDefault(id)?.Hookscript, view);
        return StatusOf(id, view);
    }

    public async Task<bool> IsCurrentAsync(ResourceId id, PlatformStatus status, CancellationToken cancellationToken) =>
        StatusOf(id, await cluster.ReadAsync().ConfigureAwait(false)) == status;

    public async Task FetchAsync(ResourceId id, CancellationToken cancellationToken)
    {
        var view = await cluster.RecentAsync().ConfigureAwait(false);
        if (view.IsElsewhere(id) && view.Guests[id] is { Lock: null } config && view.Online.ContainsKey(config.Node))
            await mover.MigrateAsync(config, view, unlocks: false, cancellationToken).ConfigureAwait(false);
    }

    public async Task DefineAsync(ResourceDefinition committed, CancellationToken cancellationToken)
    {
        var id = committed.Id;
        var view = await cluster.RecentAsync().ConfigureAwait(false);
        if (!view.IsQuorate || view.IsHaManaged(id) || view.Guests.GetValueOrDefault(id) is not { Lock: null } config)
            return;
        // A rollback, a restore or the user may have replaced the hookscript.
        if (config.Node == view.Self)
            await SetHookAsync(config, hook.Provide(config.Hookscript, view), cancellationToken).ConfigureAwait(false);
        // Someone has moved the file of a running guest, which Proxmox can then neither show nor stop.
        else if (watcher(id) is { IsSeenRunning: true })
            await cluster.MoveAsync(config, view.Self).ConfigureAwait(false);
    }

    public async Task<ResourceDefinition?> ReadAsync(
        ResourceDefinition committed, bool isStopped, CancellationToken cancellationToken)
    {
        var view = await cluster.RecentAsync().ConfigureAwait(false);
        var acceptsDataLoss = committed.Driver is { AcceptsDataLoss: true };
        return view.IsQuorate && view.Local(committed.Id) is { Lock: not "create" } config
            ? committed.WithGuest(new GuestSummary(config, view).Describe(node, acceptsDataLoss))
            : null;
    }

    public Task<string?> UndefineAsync(ResourceDefinition committed, CancellationToken cancellationToken) =>
        Task.FromResult<string?>(null);

    public async Task<IReadOnlyList<string>> ReleaseAsync(
        IReadOnlyList<ResourceDefinition> owned, CancellationToken cancellationToken)
    {
        var view = await cluster.ReadAsync().ConfigureAwait(false);
        var released = view.Guests.Values
            .Where(config => config.Node == view.Self && ProxmoxHook.Unwrap(config.Hookscript) != config.Hookscript)
            .Where(config => !IsManaged(config.Id)).ToList();
        foreach (var config in released.Where(config => config.Lock is null && view.IsQuorate))
            await SetHookAsync(config, ProxmoxHook.Unwrap(config.Hookscript), cancellationToken).ConfigureAwait(false);
        return released.Find(config => config.Lock is not null || !view.IsQuorate) is { } left
            ? throw new IOException($"The hookscript of {left.Id} is restored once its configuration is writable.")
            : released.ConvertAll(config => $"The start guard was removed from {config.Id}.");
    }

    public async Task<IReadOnlyList<FoundGuest>> FindAsync(
        IReadOnlySet<Guid> known, CancellationToken cancellationToken = default)
    {
        var view = await cluster.ReadAsync().ConfigureAwait(false);
        return
        [
            .. from config in view.Guests.Values
               where config.Node == view.Self && !known.Contains(ProxmoxHost.UuidOf(config.Id))
               where !ProxmoxFile.IsOn(config.Keys.GetValueOrDefault("template"))
               orderby config.Id
               select Offer(config, view),
        ];
    }

    public async Task<HandOverOutcome> HandOverAsync(
        Guid guest, HandOverStep step, CancellationToken cancellationToken = default)
    {
        var view = await cluster.ReadAsync().ConfigureAwait(false);
        var id = view.Guests.Keys.FirstOrDefault(each => ProxmoxHost.UuidOf(each) == guest);
        if (step == HandOverStep.Take || view.Local(id) is not { } config)
            return new(null);
        if (step == HandOverStep.GiveBack)
        {
            _adding.TryRemove(id, out _);
            await ReleaseAsync([], cancellationToken).ConfigureAwait(false);
            return new(null);
        }

        var offer = Offer(config, view);
        if (offer.Obstacle is { } obstacle)
            return new(obstacle.TrimEnd('.'));
        _adding[id] = cluster.Time.GetTimestamp();
        await SetHookAsync(config, hook.Provide(config.Hookscript, view), cancellationToken).ConfigureAwait(false);
        return new(null, WasAutomatic: true) { Guest = offer.Definition };
    }

    private PlatformStatus? StatusOf(ResourceId id, ProxmoxView view) => !view.IsQuorate ? null : new(
        view.Guests.ContainsKey(id), view.Local(id) is not null, watcher(id)?.IsNewlyStarted == true, view.IsHaManaged(id));

    private bool IsManaged(ResourceId id) => _committed.Contains(id)
        || (_adding.TryGetValue(id, out var since) && cluster.Time.GetElapsedTime(since) < AddTimeout);

    private FoundGuest Offer(ProxmoxConfig config, ProxmoxView view)
    {
        var (id, summary) = (config.Id, new GuestSummary(config, view));
        var definition = summary.Describe(node, acceptsDataLoss: summary.Datasets.Count > 0);
        var own = ProxmoxHook.Unwrap(config.Hookscript) is { } script ? $", which also calls {script}" : "";
        List<string> changes = [$"Its hookscript becomes AkkaHa's start guard{own}."];
        if (ProxmoxFile.IsOn(config.Keys.GetValueOrDefault("onboot")))
            changes.Add("'Start at boot' has no effect while AkkaHa manages it.");
        if (summary.Datasets.Count > 0)
            changes.Add("A failover loses what was written since its last replication.");
        return new(definition.Name.Length > 0 ? definition.Name : id.ToString(), definition)
        {
            HasId = true,
            IsOff = new ProxmoxProcesses(cluster.Host).Find(id) is null,
            Changes = [.. changes],
            Obstacle = view.IsHaManaged(id)
                ? $"ha-manager manages it. Run 'akkaha proxmox switch-over', or first 'ha-manager remove {id}'."
                : config.Lock is { } held ? $"Proxmox has locked it ({held}). Try again when that has ended."
                : definition.Driver!.BoundBecause,
        };
    }

    private async Task SetHookAsync(ProxmoxConfig config, string? volume, CancellationToken cancellationToken)
    {
        if (config.Hookscript == volume)
            return;
        string[] options = volume is null ? ["--delete", "hookscript"] : ["--hookscript", volume];
        if (await cluster.RunAsync(config.Id, "set", options, cancellationToken).ConfigureAwait(false) is { } error)
            throw new IOException($"its hookscript could not be set: {error}");
        await cluster.ReadAsync().ConfigureAwait(false);
    }
}

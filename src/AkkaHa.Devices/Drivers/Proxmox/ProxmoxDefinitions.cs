using System.Collections.Concurrent;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.State.Nodes;
using AkkaHa.Devices.Drivers.Proxmox.Ha;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Inventory.Proxmox;
using AkkaHa.Devices.Storage.Fingerprints;

namespace AkkaHa.Devices.Drivers.Proxmox;

/// <summary>Offers Proxmox guests to <c>akkaha add</c>, reads their changes, and removes old hookscripts.</summary>
internal sealed class ProxmoxDefinitions(
    NodeName node, ProxmoxCluster cluster, ConfigMover mover, ProxmoxHook hook, ProxmoxHelper helper,
    UpgradeCheck check, Func<ResourceId, GuestWatcher?> watcher)
    : ISharedDefinitions, IDefinitionReview, IGuestFinder, IDiskSources
{
    private static readonly TimeSpan ReleaseRetry = TimeSpan.FromMinutes(10);

    private readonly ConcurrentDictionary<ResourceId, long> _unreleased = new();
    private volatile HashSet<ResourceId> _committed = [];

    public IPlatformHa Ha { get; } = new ProxmoxHaManager(cluster);

    public IReadOnlyList<Problem> Problems => check.Problems;

    public void Know(IReadOnlyList<ResourceDefinition> committed) =>
        _committed = [.. committed.Select(guest => guest.Id)];

    public void Know(FenceEvidence evidence)
    {
        // The modules load while a lost node is being fenced.
        var wereMembers = mover.Evidence?.Hosts.Where(host => host.Value == HostState.Member) ?? [];
        if (wereMembers.Any(host => evidence.Hosts.GetValueOrDefault(host.Key) != HostState.Member))
            helper.Prepare();
        mover.Evidence = evidence;
    }

    public ListSources BeginListing() => new BindSources(cluster).BeginListing();

    public string? TakeLoss(ResourceId id) => mover.TakeLoss(id);

    public Task SendDisksAsync(Action<string> warn, CancellationToken cancellationToken) =>
        new ProxmoxReplication(cluster).FinishAsync(() => mover.Evidence?.Guests ?? [], warn, cancellationToken);

    public async Task<IReadOnlyList<PlatformProblem>> InspectAsync(CancellationToken cancellationToken) =>
        ProxmoxProblems.Of(node, cluster.Host, await cluster.TryRecentAsync().ConfigureAwait(false), _committed);

    public async Task<PlatformStatus?> ObserveAsync(
        ResourceId id, RequestedState requested, CancellationToken cancellationToken)
    {
        if (requested != RequestedState.Stopped)
            watcher(id)?.AcknowledgeStart();
        var view = await cluster.RecentAsync().ConfigureAwait(false);
        if (view.Guests.TryGetValue(id, out var config))
            hook.Provide(config, view);
        // Only this node can tell that the lock is from its earlier boot, and Proxmox migrates no locked guest.
        if (requested == RequestedState.Started && view.IsQuorate && view.Local(id) is { MayBeIncomplete: false }
            && ProxmoxOperation.HasStaleLock(cluster, id, view))
        {
            if (await cluster.RunAsync(id, "unlock", [], cancellationToken).ConfigureAwait(false) is { } error)
                throw new IOException($"the lock from before the reboot could not be removed: {error}");
            view = await cluster.ReadAsync().ConfigureAwait(false);
        }

        return StatusOf(id, view);
    }

    public async Task<bool> IsCurrentAsync(ResourceId id, PlatformStatus status, CancellationToken cancellationToken) =>
        StatusOf(id, await cluster.ReadAsync().ConfigureAwait(false)) == status;

    public async Task FetchAsync(ResourceId id, CancellationToken cancellationToken)
    {
        var view = await cluster.RecentAsync().ConfigureAwait(false);
        if (!view.IsElsewhere(id) || view.Guests[id] is not { Lock: null } config)
            return;
        // A replica lacks the newest writes, so only a start is worth taking it.
        var isLeftBehind = ConfigRoutes.StateOf(config.Node, mover.Evidence) is HostState.Off or HostState.GuestsGone
            && new GuestSummary(config, view).Datasets.Count == 0;
        var outcome = view.Online.ContainsKey(config.Node)
            ? await mover.MigrateAsync(config, view, cancellationToken).ConfigureAwait(false)
            : isLeftBehind ? await mover.TakeAsync(config, view, cancellationToken).ConfigureAwait(false) : null;
        if (outcome is { Verdict: not StartVerdict.Waiting } failed)
            throw new IOException(failed.Detail);
    }

    public async Task DefineAsync(ResourceDefinition committed, CancellationToken cancellationToken)
    {
        var id = committed.Id;
        var view = await cluster.RecentAsync().ConfigureAwait(false);
        if (!view.IsQuorate || view.HasOtherManager(id)
            || view.Guests.GetValueOrDefault(id) is not { Lock: null } config)
            return;
        // Someone has moved the file of a running guest, which Proxmox can then neither show nor stop.
        if (config.Node != view.Self && watcher(id) is { IsSeenRunning: true })
            await cluster.MoveAsync(config, view.Self).ConfigureAwait(false);
    }

    public async Task<ResourceDefinition?> ReadAsync(
        ResourceDefinition committed, bool isStopped, CancellationToken cancellationToken)
    {
        var view = await cluster.RecentAsync().ConfigureAwait(false);
        return Updated(committed, view.Local(committed.Id), view, node);
    }

    public async Task<ResourceDefinition?> ReviewAsync(ResourceDefinition committed)
    {
        var view = await cluster.RecentAsync().ConfigureAwait(false);
        return Updated(committed, view.Guests.GetValueOrDefault(committed.Id), view, committed.Driver!.Source!.Value);
    }

    public Task<string?> UndefineAsync(ResourceDefinition committed, CancellationToken cancellationToken) =>
        Task.FromResult<string?>(null);

    public async Task<IReadOnlyList<string>> ReleaseAsync(
        IReadOnlyList<ResourceDefinition> owned, CancellationToken cancellationToken)
    {
        var view = await cluster.ReadAsync().ConfigureAwait(false);
        var obsolete = view.Guests.Values
            .Where(config => config.Node == view.Self && ProxmoxHook.IsGuard(config.Hookscript))
            .Where(config => !_committed.Contains(config.Id) || !hook.NeedsHookscript(config.Id, view))
            .Where(config => !_unreleased.TryGetValue(config.Id, out var failedAt)
                || cluster.Time.GetElapsedTime(failedAt) >= ReleaseRetry);
        List<string> done = [];
        // This is polled, so a busy guest is handled later.
        foreach (var config in obsolete.Where(config => IsIdle(config, view)))
        {
            try
            {
                await RestoreHookscriptAsync(config, cancellationToken).ConfigureAwait(false);
                done.Add($"AkkaHa's hookscript was removed from {config.Id}, which no longer needs it.");
            }
            catch (IOException e)
            {
                _unreleased[config.Id] = cluster.Time.GetTimestamp();
                done.Add($"{config.Id} keeps AkkaHa's hookscript for now: {e.Message}");
            }
        }

        return done;
    }

    public async Task<IReadOnlyList<FoundGuest>> FindAsync(
        IReadOnlySet<Guid> known, CancellationToken cancellationToken = default)
    {
        var view = await cluster.ReadAsync().ConfigureAwait(false);
        return
        [
            .. from config in view.Guests.Values
               where config.Node == view.Self && !known.Contains(ProxmoxHost.UuidOf(config.Id))
               where !config.IsTemplate
               orderby config.Id
               select Offer(config, view),
        ];
    }

    public async Task<HandOverOutcome> HandOverAsync(
        Guid guest, HandOverStep step, CancellationToken cancellationToken = default)
    {
        var view = await cluster.ReadAsync().ConfigureAwait(false);
        var id = view.Guests.Keys.FirstOrDefault(each => ProxmoxHost.UuidOf(each) == guest);
        if (step != HandOverStep.Hold || view.Local(id) is not { } config)
            return new(null);
        var offer = Offer(config, view);
        return offer.Obstacle is { } obstacle ? new(obstacle.TrimEnd('.')) : new(null) { Guest = offer.Definition };
    }

    private static ResourceDefinition? Updated(
        ResourceDefinition committed, ProxmoxConfig? config, ProxmoxView view, NodeName source)
    {
        if (!view.IsQuorate || config is null or { IsBeingCreated: true })
            return null;
        var summary = new GuestSummary(config, view);
        // Under Proxmox's HA, a replication job accepts the loss of the last writes.
        var acceptsDataLoss =
            view.HasGoneIn ? summary.Datasets.Count > 0 : committed.Driver is { AcceptsDataLoss: true };
        var guest = summary.Describe(source, acceptsDataLoss);
        var hasProxmoxName = committed.Name == committed.Driver?.Platform?.Name;
        return committed.WithGuest(guest) with { Name = hasProxmoxName ? guest.Name : committed.Name };
    }

    private PlatformStatus? StatusOf(ResourceId id, ProxmoxView view) => !view.IsQuorate ? null : new(
        view.Guests.GetValueOrDefault(id) is { IsTemplate: false },
        view.Local(id) is { IsBeingCreated: false },
        watcher(id)?.IsNewlyStarted == true && !view.HasGoneIn,
        view.HasOtherManager(id));

    private bool IsIdle(ProxmoxConfig config, ProxmoxView view) =>
        view.IsQuorate && config.Lock is null && ProxmoxOperation.Find(cluster, config.Id, view) is null;

    private FoundGuest Offer(ProxmoxConfig config, ProxmoxView view)
    {
        var (id, summary) = (config.Id, new GuestSummary(config, view));
        var definition = summary.Describe(node, acceptsDataLoss: summary.Datasets.Count > 0);
        List<string> changes = [];
        if (definition.Driver!.Startup is { } startup)
        {
            changes.Add($"AkkaHa follows its startup setting: {config.Keys["startup"]}.");
            if (startup is { Order: null, Up.Ticks: > 0 })
                changes.Add("Its startup delay has no effect without an order.");
        }

        if (hook.IsInstalled && ProxmoxFile.IsOn(config.Keys.GetValueOrDefault("onboot")))
            changes.Add("'Start at boot' has no effect while AkkaHa manages it.");
        if (summary.Datasets.Count > 0)
            changes.Add("A failover loses what was written since its last replication.");
        var awaitsSwitch = view.IsHaManaged(id) && !view.HasGoneIn;
        var exemption = view.IsHaManaged(id) ? new("ha-manager manages it.")
            : view.HaResources.Exists(each => each.Name == ProxmoxHost.Vmid(id)) ? new("It is 'ignored' in ha-manager.")
            : ProxmoxExemptions.Of(config.Keys) is { } lasting ? lasting
            : IsIdle(config, view) ? null
            : new("Proxmox is working on it, as during a clone, backup or restore.");
        return new(definition.Name.Length > 0 ? definition.Name : id.ToString(), definition)
        {
            HasId = true,
            IsOff = new ProxmoxProcesses(cluster.Host).Find(id) is null,
            Changes = [.. changes],
            Exemption = exemption?.Reason,
            IsInstaller = exemption is { IsInstaller: true },
            Obstacle = awaitsSwitch
                ? "ha-manager manages it. Run: akkaha proxmox switch-over"
                : config.Lock is { } held ? $"Proxmox has locked it ({held}). Try again when that has ended."
                : definition.Driver.BoundBecause,
        };
    }

    private async Task RestoreHookscriptAsync(ProxmoxConfig config, CancellationToken cancellationToken)
    {
        var volume = ProxmoxHook.Unwrap(config.Hookscript);
        string[] options = volume is null ? ["--delete", "hookscript"] : ["--hookscript", volume];
        if (await cluster.RunAsync(config.Id, "set", options, cancellationToken).ConfigureAwait(false) is { } error)
            throw new IOException($"its hookscript could not be set: {error}");
        await cluster.ReadAsync().ConfigureAwait(false);
    }
}

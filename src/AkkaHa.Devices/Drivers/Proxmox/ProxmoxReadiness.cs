using System.Collections.Concurrent;
using System.Collections.Immutable;
using AkkaHa.Core.Decisions.Placement;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Drivers.Proxmox.Keys;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Inventory.Proxmox;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Drivers.Proxmox;

/// <summary>Checks whether this node could start a guest, and how old its ZFS replicas are.</summary>
internal sealed class ProxmoxReadiness(ProxmoxCluster cluster)
{
    public const string NoQuorum = "corosync has no quorum, so /etc/pve is read-only (see: pvecm status)";
    public const string NoAnswer = "/etc/pve does not answer (see: systemctl status pve-cluster)";

    private static readonly TimeSpan FileTimeout = TimeSpan.FromSeconds(2);

    private readonly DeviceThread _snippets = new("snippets");
    private readonly PathCheck _paths = new(path => cluster.Host.Root + path, cluster.Time);
    private readonly MachineFit _machine = new(cluster);

    private readonly ConcurrentDictionary<ResourceId, DiskReplica> _replicas = [];
    private readonly ConcurrentDictionary<ResourceId, bool> _isInDoubt = new();

    private sealed record Finding(string Text, bool IsCertain);

    /// <inheritdoc cref="MachineFit.Idle" />
    public Task Idle => _machine.Idle;

    /// <inheritdoc cref="StandbyStatus.Unjudged" />
    public ImmutableSortedDictionary<ResourceId, string> Unjudged { get; private set; } = StandbyStatus.None.Unjudged;

    /// <inheritdoc cref="StandbyStatus.Lacks" />
    public ImmutableSortedDictionary<ResourceId, string> Lacks { get; private set; } = StandbyStatus.None.Lacks;

    public ImmutableSortedDictionary<ResourceId, DateTimeOffset> Replicas =>
        _replicas.ToImmutableSortedDictionary(replica => replica.Key, replica => replica.Value.SyncedAt);

    public ImmutableSortedDictionary<ResourceId, DateTimeOffset> Deadlines =>
        _replicas.ToImmutableSortedDictionary(replica => replica.Key, replica => replica.Value.Deadline);

    public async Task<IReadOnlyDictionary<ResourceId, string>> CheckAsync(
        IEnumerable<ResourceId> guests, CancellationToken cancellationToken)
    {
        var view = await cluster.TryReadAsync().ConfigureAwait(false);
        Dictionary<ResourceId, string> problems = [];
        foreach (var id in guests)
        {
            var finding = view is null
                ? new(NoAnswer, IsCertain: true)
                : await FindingAsync(id, view, cancellationToken).ConfigureAwait(false);
            _isInDoubt[id] = finding is { IsCertain: false };
            if (finding is not null)
                problems[id] = finding.Text;
            var config = view?.Guests.GetValueOrDefault(id);
            Lacks = With(Lacks, id, config is null ? [] : new GuestDevices(config).MissingOptional(cluster.Host));
            Unjudged = With(Unjudged, id, config is null ? [] : GuestKeys.Unjudged(config));
        }

        return problems;
    }

    public bool IsInDoubt(ResourceId id) => _isInDoubt.GetValueOrDefault(id);

    public async Task<IReadOnlyDictionary<ResourceId, string>> CheckLiveMovesAsync(IEnumerable<ResourceId> guests)
    {
        var view = await cluster.TryRecentAsync().ConfigureAwait(false);
        return (
            from id in guests
            let config = view?.Guests.GetValueOrDefault(id)
            let obstacle = config is null ? null : new GuestDevices(config).LiveObstacle
            where obstacle is not null
            select KeyValuePair.Create(id, obstacle)).ToDictionary();
    }

    public async Task<IReadOnlyList<string>> BridgesAsync(ResourceId id)
    {
        var view = await cluster.TryRecentAsync().ConfigureAwait(false) ?? throw new IOException(NoAnswer);
        return view.Guests.TryGetValue(id, out var config) ? new GuestSummary(config, view).Bridges : [];
    }

    public async Task<string?> ProblemAsync(ResourceId id, ProxmoxView view, CancellationToken cancellationToken)
    {
        if (!view.IsQuorate)
            return NoQuorum;
        if (!view.Guests.TryGetValue(id, out var config))
            return $"Proxmox has no guest {id}";
        var guest = new GuestSummary(config, view);
        var needsReplica = guest.Datasets.Count > 0 && config.Node != view.Self;
        var replica = needsReplica
            ? await ZfsReplica.ReadAsync(cluster, config, view, cancellationToken).ConfigureAwait(false)
            : null;
        if (replica is not null)
            _replicas[id] = replica.Age;
        else
            _replicas.TryRemove(id, out _);
        if (needsReplica && replica is null)
            return ZfsReplica.Missing;
        if (guest.Storages.Find(storage => !storage.IsOn(view.Self)) is { } missing)
            return $"the storage {missing.Name} is not enabled there";
        return guest.Needs.Where(need => !Path.Exists(cluster.Host.Root + need.Path))
            .Select(need => $"it lacks {need.What} (add it there, or take it off the guest)").FirstOrDefault()
            ?? new GuestDevices(config).MissingMapping(view)
            ?? await HookscriptProblemAsync(config, view).ConfigureAwait(false);
    }

    /// <summary>How many devices of each mapping in use are left by the unmanaged VMs that run here.</summary>
    public Dictionary<string, long> Supplies(Func<ResourceId, bool> isManaged)
    {
        if (cluster.Last is not { } view)
            return [];
        var taken = (
            from config in view.Guests.Values
            where config.MayUseMappings && !isManaged(config.Id) && view.Local(config.Id) is not null
            where new ProxmoxProcesses(cluster.Host).Find(config.Id) is not null
            from claim in new GuestDevices(config).Claims.All
            select claim).ToLookup(claim => claim.Name, claim => claim.Amount);
        return view.Mappings.Where(entries => entries.Key.Kind != MappingKind.Directory).ToDictionary(
            entries => entries.Key.Devices, entries => entries.Count() - taken[entries.Key.Devices].Sum());
    }

    private static ImmutableSortedDictionary<ResourceId, string> With(
        ImmutableSortedDictionary<ResourceId, string> all, ResourceId id, IEnumerable<string> parts) =>
        string.Join(" and ", parts) is [_, ..] text ? all.SetItem(id, text) : all.Remove(id);

    private async Task<Finding?> FindingAsync(ResourceId id, ProxmoxView view, CancellationToken cancellationToken)
    {
        if (await ProblemAsync(id, view, cancellationToken).ConfigureAwait(false) is { } problem)
            return new(problem, IsCertain: true);
        var config = view.Guests[id];
        if (await _machine.ProblemAsync(config, view).ConfigureAwait(false) is { } unfit)
            return new(unfit, IsCertain: true);

        // A hookscript may provide what is missing, and Proxmox mounts its storages at a start.
        var hasHook = ProxmoxHook.Unwrap(config.Hookscript) is not null || new RawLxc(config).HasHook;
        var devices = new GuestDevices(config);
        var isShared = devices.Paths(view).Where(needed => needed.Path is ['/', ..])
            .ToLookup(needed => view.Storages.Values.Any(storage => storage.Shares(needed.Path!)));
        var local = await _paths.MissingAsync([.. isShared[false]]).ConfigureAwait(false);
        if (local.Concat(devices.MissingHardware(cluster.Host, view)).FirstOrDefault() is { } missing)
            return new(missing, IsCertain: !hasHook);
        if (await _paths.MissingAsync([.. isShared[true]]).ConfigureAwait(false) is [var unmounted, ..])
            return new(unmounted, IsCertain: false);
        // Its failover is tried all the same, so that it ends in an error with the remedy.
        return config.MayBeIncomplete && config.Node != view.Self
            ? new($"the guest's lock '{config.Lock}' prevents its start (wait for that task)", IsCertain: false)
            : null;
    }

    // Proxmox refuses a start whose hookscript is missing, and a snippet on local storage often exists on one node
    // only.
    private async Task<string?> HookscriptProblemAsync(ProxmoxConfig config, ProxmoxView view)
    {
        if (ProxmoxHook.Unwrap(config.Hookscript) is not { } own)
            return null;
        try
        {
            var path = ProxmoxHook.PathOf(cluster.Host, own, view);
            return await _snippets.RunAsync(() => ToolPath.Find(path), FileTimeout, cluster.Time)
                .ConfigureAwait(false) is null
                ? $"its hookscript {own} is missing there, or not executable (put it on a shared storage)"
                : null;
        }
        catch (IOException e)
        {
            return e.Message;
        }
        catch (TimeoutException)
        {
            // A slow share is no reason to rule this node out.
            return null;
        }
    }
}

using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Devices.Drivers.Proxmox;
using AkkaHa.Devices.Inventory.Proxmox;
using AkkaHa.Devices.Storage;
using AkkaHa.Devices.Storage.Fingerprints;

namespace AkkaHa.Cli.Assess.Hosts;

/// <summary>Reads and checks guests as the Proxmox driver does.</summary>
internal sealed class ProxmoxReader(NodeName node, ProxmoxCluster cluster) : IGuestReader
{
    private readonly ProxmoxReadiness _readiness = new(cluster);

    public string Driver => DriverDefinition.Proxmox;

    public IDiskSources Sources => new BindSources(cluster);

    public ImmutableSortedDictionary<ResourceId, string> Lacks => _readiness.Lacks;

    public ImmutableSortedDictionary<ResourceId, string> Unjudged => _readiness.Unjudged;

    public int? ProcessOf(ResourceDefinition guest) => new ProxmoxProcesses(cluster.Host).Find(guest.Id)?.Id;

    public ImmutableSortedDictionary<ResourceId, DateTimeOffset> Replicas => _readiness.Replicas;

    public ImmutableSortedDictionary<ResourceId, DateTimeOffset> ReplicaDeadlines => _readiness.Deadlines;

    public async Task<(List<SurveyedGuest>, List<SharedStorage>)> FindAsync(List<string> problems)
    {
        var view = await cluster.ReadAsync().ConfigureAwait(false);
        var processes = new ProxmoxProcesses(cluster.Host);
        var guests =
            from config in view.Guests.Values
            where config.Node == view.Self && processes.Find(config.Id) is not null
            let summary = new GuestSummary(config, view)
            let guest = summary.Describe(node, acceptsDataLoss: summary.Datasets.Count > 0)
            let tie = guest.Driver!.BoundBecause
            select new SurveyedGuest(guest, GuestDisks.None, [])
            {
                Tie = tie,
                MayStartAnyway = !summary.HasLocalVolume && (tie is not null || summary.BindMounts.Count > 0),
            };
        return ([.. guests], [.. view.Storages.Values.Where(storage => storage.IsProbed).Select(StorageOf)]);
    }

    // The first pass begins the trials, and only the second has all their results.
    public async Task<IReadOnlyDictionary<ResourceId, string>> CheckAsync(List<ResourceDefinition> guests)
    {
        var ids = guests.ConvertAll(guest => guest.Id);
        await _readiness.CheckAsync(ids, default).ConfigureAwait(false);
        await _readiness.Idle.ConfigureAwait(false);
        return await _readiness.CheckAsync(ids, default).ConfigureAwait(false);
    }

    public bool IsInDoubt(ResourceId id) => _readiness.IsInDoubt(id);

    public IReadOnlyDictionary<string, long> Supplies(IReadOnlyList<ResourceDefinition> here) =>
        _readiness.Supplies(_ => true);

    public Task<IReadOnlyList<string>> InterfacesAsync(ResourceDefinition guest) =>
        _readiness.BridgesAsync(guest.Id);

    private static SharedStorage StorageOf(ProxmoxStorage storage) => storage.Type switch
    {
        "rbd" => new(storage.Name, StorageType.Rbd, ""),
        "lvm" => new(storage.Name, StorageType.Lvm, $"/dev/{storage.Property("vgname")}"),
        _ => new(storage.Name, StorageType.Dir, storage.Root),
    };
}

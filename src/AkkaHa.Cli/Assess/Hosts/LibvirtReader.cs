using System.Xml.Linq;
using AkkaHa.Cluster.Lrm;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Devices.Drivers.Libvirt;
using AkkaHa.Devices.Drivers.Libvirt.Checks;
using AkkaHa.Devices.Drivers.Libvirt.Domains;
using AkkaHa.Devices.Drivers.Libvirt.Operations;
using AkkaHa.Devices.Drivers.Libvirt.Rpc;
using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Inventory.Libvirt;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Processes;
using AkkaHa.Devices.Storage;
using AkkaHa.Devices.Storage.Fingerprints;

namespace AkkaHa.Cli.Assess.Hosts;

/// <summary>Reads and checks domains as the libvirt driver does.</summary>
internal sealed class LibvirtReader : IGuestReader
{
    private const string Uri = "qemu:///system";

    private readonly List<SharedStorage> _storages;
    private readonly LibvirtFiles _files;
    private readonly DomainClient _client;
    private readonly DomainStore _store;
    private readonly DomainFinder _finder;
    private readonly HostCheck _check;
    private readonly HashSet<Guid> _running = [];

    public LibvirtReader(NodeName node, IEnumerable<string> shared, IToolRunner tools, TimeProvider time)
    {
        var directories = StorageDiscovery.SharedMounts(Mounts.Table()).Union(shared).ToList();
        var settings = new LibvirtSettings(node, Uri, Path.GetTempPath()) { SharedDirectories = directories };
        var virsh = new Virsh(Uri, tools);
        var libvirt = new LibvirtApi(Uri, new LibvirtConnections(Uri, virsh), settings.Timeouts.Command, time);
        _storages = directories.ConvertAll(path => new SharedStorage(path, StorageType.Dir, path));
        _files = new(settings);
        _client = new(libvirt, virsh, settings.Timeouts.Command);
        _store = new(settings, _client, _files, new SavedMemory(settings), time);
        _finder = new(_client, _files, new DomainSummary(node, _client, _files), _store);
        _check = new(settings, _client, _files, tools, guest => _running.Contains(guest.Uuid), time) { Untried = [] };
    }

    public string Driver => DomainBundle.Driver;

    public IDiskSources Sources => _store;

    public IReadOnlyDictionary<ResourceId, string> Untried => _check.Untried!;

    public int? ProcessOf(ResourceDefinition guest) =>
        HostInventory.Qemus().FirstOrDefault(process => process.CommandLine.Uuid == guest.Uuid)?.Id;

    public async Task<(List<SurveyedGuest>, List<SharedStorage>)> FindAsync(List<string> problems)
    {
        var found = await _finder.FindAsync(new HashSet<Guid>()).ConfigureAwait(false);
        List<SurveyedGuest> guests = [];
        foreach (var domain in found.Where(domain => !domain.IsOff))
        {
            _running.Add(domain.Definition.Uuid);
            if (domain.Definition.Driver is null)
                problems.Add($"the domain {domain.Name} was not assessed. {domain.Obstacle}");
            else
                guests.Add(Describe(domain.Definition with { Id = ResourceId.Vm(guests.Count + 1) }));
        }

        return (guests, _storages);
    }

    public async Task<IReadOnlyDictionary<ResourceId, string>> CheckAsync(List<ResourceDefinition> guests)
    {
        var definitions = guests.ConvertAll(VmDefinitions.Of);
        var findings = await _check.RunAsync(definitions, default).ConfigureAwait(false);
        if (_check.Idle.IsCompleted)
            return findings;
        await _check.Idle.ConfigureAwait(false);
        return await _check.RunAsync(definitions, default).ConfigureAwait(false);
    }

    public bool IsInDoubt(ResourceId id) => _check.IsInDoubt(id);

    public IReadOnlyDictionary<string, long> Supplies(IReadOnlyList<ResourceDefinition> here) =>
        HugePagePools.SuppliesFor(here, _client, _files);

    public Task<IReadOnlyList<string>> InterfacesAsync(ResourceDefinition guest) =>
        DomainInterfaces.OfAsync(DomainBundle.Decode(guest.Driver!).Effective(), _client);

    private SurveyedGuest Describe(ResourceDefinition guest)
    {
        guest = guest with { Disks = guest.Disks.ConvertAll(disk => disk with { Storage = StorageOf(disk.Path) }) };
        var bindings = new DiskBindings(_storages.ConvertAll(storage => storage.Definition), Mounts.All(), [])
        {
            HowToDeclare = "give --shared DIRECTORY",
        };
        var local = DiskUse.WrittenFiles(guest).Select(disk => bindings.Of(disk)).OfType<string>().FirstOrDefault();
        // Only AkkaHa refuses a disk with several writers.
        var domain = DomainBundle.Decode(guest.Driver!).Effective();
        domain.Descendants("shareable").Remove();
        var bound = guest with { Driver = guest.Driver! with { BoundBecause = guest.Driver.BoundBecause ?? local } };
        return new(bound, GuestDisks.None, [])
        {
            Tie = DomainObstacles.Of(domain, _files.IsShared).FirstOrDefault() ?? local,
        };
    }

    // No configuration names the storages. So a network disk, or a device that is not known to be local, is its own.
    private string StorageOf(string path)
    {
        var known = _storages.ConvertAll(storage => storage.Definition);
        if ((DiskPath.SharedStorageOf(path, known) ?? DiskPath.SharedStorageOf(DiskPath.WithoutLinks(path), known))
            is { } holder)
            return holder.Name;
        if (DiskPath.IsFile(path) || SharedPaths.IsLocalDisk(path, []))
            return "";
        SharedStorage own = !DiskPath.IsDevice(path) ? new(path.Split(':')[0], StorageType.Rbd, "")
            : path.Split('/') is ["", "dev", not ("mapper" or "drbd" or "rbd") and var group, _]
                ? new(group, StorageType.Lvm, $"/dev/{group}")
                : new(path, StorageType.Iscsi, path);
        if (!_storages.Contains(own))
            _storages.Add(own);
        return own.Name;
    }
}

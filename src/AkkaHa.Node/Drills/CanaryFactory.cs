using System.Security.Cryptography;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Devices.Drills.Canary;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Processes;
using AkkaHa.Devices.Storage;
using AkkaHa.Devices.Storage.Ceph;
using AkkaHa.Devices.Storage.San;
using AkkaHa.Node.Settings;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Node.Drills;

/// <summary>Creates a canary from this host, and returns the command that adds it to the cluster.</summary>
internal static class CanaryFactory
{
    /// <summary>Why there is no <see cref="DefaultDisk"/>.</summary>
    public const string NoDisk = "This node has no shared file storage, Ceph pool or replicated storage for a canary. "
        + "Use a host that has one, or name a volume or LUN: akkaha drill canary --help";

    private const int MemoryMib = 16;
    private const int FirstNumber = 900;

    /// <summary>A place for a canary's disk; null if this node has no storage that suits.</summary>
    public static DiskDefinition? DefaultDisk(NodeSettings settings)
    {
        if (settings.Self.IsArbiter)
            return null;
        var shared = settings.Storages.Values.Select(s => s.Definition).FirstOrDefault(s => s.KeepsRecords);
        if (settings.DefaultDriver.Setup is not IClusterPlatform platform)
            return shared is null ? null : new(shared.Name, shared.PathOf("akkaha-canary.raw"));
        return (shared?.Name ?? platform.ReplicatedStorages().ElementAtOrDefault(0)) is { } name
            ? new(name, "auto")
            : null;
    }

    public static ResourceId FreeId(IEnumerable<ResourceRecord> known, NodeSettings settings)
    {
        var taken = known.Select(guest => guest.Id.Number)
            .Concat((settings.DefaultDriver.Setup as IClusterPlatform)?.GuestNumbers() ?? []).ToHashSet();
        return ResourceId.Vm(Enumerable.Range(FirstNumber, taken.Count + 1).First(number => !taken.Contains(number)));
    }

    /// <summary>Creates its disk unless that exists: a file, an RBD image, a volume or a LUN.</summary>
    public static async Task<Submit> OnDiskAsync(
        ResourceId id, DiskDefinition disk, NodeName? node, List<StorageDefinition> storages, TimeProvider time)
    {
        var path = storages.Find(storage => storage.Name == disk.Storage)?.PathOf(disk.Path) ?? disk.Path;
        if (RbdPath.Resolve(path, disk.Storage, storages) is { } image)
            CanaryDisk.CreateNew(image);
        else if (storages.Find(s => s.VolumeGroup is not null && s.Holds(path)) is { VolumeGroup: { } group })
            await CanaryDevice.CreateNewAsync(path, group, new Lvm(new ToolRunner(time))).ConfigureAwait(false);
        else if (DiskPath.IsDevice(path))
            CanaryDevice.CreateNew(path);
        else if (!DiskUse.Of(disk with { Path = path }).Any(use => use.Identity.Path is null))
            CanaryDisk.CreateNew(path);
        else
            throw new FormatException($"A canary's disk must be a file, a device or an RBD image, and {path} is none.");

        var uuid = new Guid(RandomNumberGenerator.GetBytes(16));
        var definition = new ResourceDefinition(id, uuid, "canary", MemoryMib, 1, [disk with { Path = path }]);
        return new(new AddResource(definition with { IsCanary = true }, RequestedState.Started) { Node = node });
    }

    /// <summary>Has the default driver's platform create it. <paramref name="find"/> lists unmanaged guests.</summary>
    public static async Task<Submit> OnPlatformAsync(
        IClusterPlatform platform, SetupHost host, ResourceId id, string storage, NodeName? node,
        Func<Task<FoundGuestsReport>> find)
    {
        var removal = await platform.CreateCanaryAsync(host, id, storage, node).ConfigureAwait(false);
        var report = await find().ConfigureAwait(false);
        var guest = report.Nodes.SelectMany(each => each.Guests, (_, found) => found.Definition)
            .FirstOrDefault(each => each.Id == id && each.Driver is not null)
            ?? throw new InvalidOperationException($"The node of {id} does not answer. Remove the VM: {removal}");
        var add = new AddResource(guest with { IsCanary = true }, RequestedState.Started)
        {
            Node = guest.Driver!.Source,
        };
        return new(add) { TakesOver = true };
    }
}

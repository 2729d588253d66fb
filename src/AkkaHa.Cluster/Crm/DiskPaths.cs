using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Devices.Storage;

namespace AkkaHa.Cluster.Crm;

/// <summary>
/// Expands the disk names that operators enter: <c>nfs:vm-100.raw</c> is in that storage's directory. A relative name
/// would otherwise resolve against the daemon's directory, and be a different disk on every host.
/// </summary>
internal static class DiskPaths
{
    public static LogCommand Complete(LogCommand command, IReadOnlyCollection<StorageDefinition> storages) => command switch
    {
        AddResource add => add with { Definition = Complete(add.Definition, storages) },
        SetResource set => set with { Definition = Complete(set.Definition, storages) },
        _ => command,
    };

    private static ResourceDefinition Complete(ResourceDefinition definition, IReadOnlyCollection<StorageDefinition> storages)
    {
        if (definition.AllDisks.All(disk => Complete(disk, storages) == disk))
            return definition;
        var firmware = definition.Hardware.Firmware;
        return definition with
        {
            Disks = [.. definition.Disks.Select(disk => Complete(disk, storages))],
            Hardware = firmware?.Variables is { } variables
                ? definition.Hardware with { Firmware = firmware with { Variables = Complete(variables, storages) } }
                : definition.Hardware,
        };
    }

    private static DiskDefinition Complete(DiskDefinition disk, IReadOnlyCollection<StorageDefinition> storages) =>
        storages.FirstOrDefault(storage => storage.Name == disk.Storage) is { } known
            ? disk with { Path = known.PathOf(disk.Path) }
            : disk;
}

using AkkaHa.Core.Decisions.Storages;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Storage;

namespace AkkaHa.Cluster.Lrm;

/// <summary>Checks whether guests found by a hypervisor can be adopted while running, and if not, what to do.</summary>
internal static class FoundGuests
{
    // The storage name of a disk that is on none. Such a disk binds its guest.
    private const string AnyStorage = "shared";

    /// <summary>The unmanaged guests of a node. One that was removed and still runs keeps its id and policies.</summary>
    public static IEnumerable<FoundGuest> Merge(
        IReadOnlyList<FoundGuest> found, List<ResourceDefinition> removed, List<StorageDefinition> storages)
    {
        foreach (var guest in removed)
        {
            yield return found.FirstOrDefault(each => each.Definition.Uuid == guest.Uuid) is
            { Definition.Driver: not null } described
                ? Assess(described with { Definition = guest.WithGuest(described.Definition), HasId = true }, storages)
                : new FoundGuest(VmDefinition.NameOf(guest.Id), guest) { HasId = true };
        }

        foreach (var guest in found.Where(guest => !removed.Exists(each => each.Uuid == guest.Definition.Uuid)))
            yield return Assess(guest, storages);
    }

    /// <summary>
    /// Assigns a driver's disks to their storages. Any other disk binds the guest to its node: refusing the change
    /// would let the guest fail over with the disks that it had before.
    /// </summary>
    public static ResourceDefinition OnSharedStorages(
        ResourceDefinition guest, IReadOnlyCollection<StorageDefinition> storages)
    {
        var assessed = Assess(new FoundGuest(guest.Name, guest) { Obstacle = guest.Driver!.BoundBecause }, storages);
        // A cluster without storages keeps the disks on record, so that it still finds their other writers.
        bool IsKept(DiskDefinition disk) => storages.Count == 0 || StorageOf(disk, storages) is { IsShared: true };
        return guest with
        {
            Disks = assessed.Definition.Disks.FindAll(IsKept),
            Driver = guest.Driver with { BoundBecause = assessed.Obstacle },
        };
    }

    /// <summary>
    /// Assigns a found guest's disks to their storages, and sets the obstacle to its adoption, if any.
    /// </summary>
    public static FoundGuest Assess(FoundGuest guest, IReadOnlyCollection<StorageDefinition> storages)
    {
        var placed = guest.Definition with
        {
            Disks =
            [
                .. guest.Definition.Disks
                    .Select(disk => disk with { Storage = StorageOf(disk, storages)?.Name ?? AnyStorage }),
            ],
            Hardware = guest.Definition.Hardware with
            {
                Firmware = guest.Definition.Hardware.Firmware is { Variables: { } variables } firmware
                    ? firmware with { Variables = variables with { Storage = StorageOf(variables, storages)?.Name ?? AnyStorage } }
                    : guest.Definition.Hardware.Firmware,
            },
        };
        return guest with
        {
            Definition = placed,
            Obstacle = guest.Obstacle
                ?? Unreachable(guest.Definition, storages)
                ?? (guest.IsPartial ? UnknownHardware(guest, placed) : null),
        };
    }

    private static StorageDefinition? StorageOf(DiskDefinition disk, IEnumerable<StorageDefinition> storages) => storages
        .Where(storage => storage.Holds(disk.Path)).MaxBy(storage => storage.Path.Length);

    private static string? Unreachable(ResourceDefinition guest, IReadOnlyCollection<StorageDefinition> storages) =>
        StorageRefusals.OfRunning(
            from disk in guest.AllDisks
            let storage = StorageOf(disk, storages)
            select (disk.Path, storage?.Name, storage?.IsShared == true),
            [.. storages.Select(s => s.Name)]);

    private static string UnknownHardware(FoundGuest guest, ResourceDefinition placed) =>
        "Its command line does not show which NICs and firmware it needs for a restart. To adopt it while it runs, "
        + "specify its hardware: "
        + FormattableString.Invariant(
            $"akkaha add {(guest.HasId ? placed.Id : "vm:N")} {string.Concat(placed.Disks.Select(d => $"--disk {d.Storage}:{d.Path} "))}--memory-mib {placed.MemoryMib} --cpus {placed.Cpus}")
        + " (--from FILE for all hardware)";
}

using AkkaHa.Core.Model;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Storage.San;

namespace AkkaHa.Devices.Storage;

/// <summary>
/// Finds the written disks that bind their guest to one host. A disk that is not known to be shared is local: another
/// host may have an old copy under its name. It may hang with a disk's storage.
/// </summary>
internal sealed class DiskBindings(
    IReadOnlyList<StorageDefinition> storages, IReadOnlyList<Mount> mounts, IReadOnlyList<VolumeGroup> groups)
{
    /// <summary>How to say that a storage is shared, where there is no configuration to edit.</summary>
    public string? HowToDeclare { get; init; }

    /// <summary>Why only this host may use a disk, with the remedy; null if any host may.</summary>
    /// <param name="disk">The disk, with the path of a file or a device.</param>
    /// <param name="ifUnknown">The answer for a logical volume that LVM has not listed.</param>
    public string? Of(DiskDefinition disk, string? ifUnknown = null)
    {
        var named = storages.FirstOrDefault(storage => storage.IsShared && storage.Name == disk.Storage);
        // Only the storages that have no files leave a name as it was entered.
        if (!Path.IsPathRooted(disk.Path))
            return named is null ? Unshared(disk, disk.Path) : null;
        if (!OpenFile.MayBeDisk(disk.Path))
            return null;

        using var owner = ShareOwner.ForReading(disk.Path);
        var real = DiskPath.WithoutLinks(disk.Path);
        var (holder, target) =
            (DiskPath.SharedStorageOf(disk.Path, storages), DiskPath.SharedStorageOf(real, storages));
        if (holder is { HasFiles: false })
            return OfVolume(holder, disk.Path, ifUnknown);
        if (target is { HasFiles: false })
            return OfVolume(target, real, ifUnknown);
        if (new[] { holder, target, named }.Any(storage => storage is { HasFiles: true } && IsWithin(storage, real)))
            return null;
        if (holder is null)
            return Unshared(disk, real);

        // The nodes compare the server behind a link or a nested mount.
        return Mount.Holding(real, mounts) is { } mount && StorageDiscovery.IsSharedType(mount.Type)
            ? null
            : $"Its disk {disk.Path} leads out of storage {holder.Name}, to {real} on a local file system. "
                + "Move the disk onto the storage.";
    }

    private bool IsWithin(StorageDefinition storage, string real) =>
        DiskPath.WithoutLinks(storage.Path) is var root && Mounts.Contains(root, real)
        && Mount.Holding(real, mounts) == Mount.Holding(root, mounts);

    private string? OfVolume(StorageDefinition storage, string path, string? ifUnknown)
    {
        if (storage.VolumeGroup is not { } name)
            return null;
        var group = groups.FirstOrDefault(each => each.Name == name);
        return group?.VolumeAt(path) switch
        {
            null => ifUnknown,
            { IsPlain: true } => null,
            _ when group.HasLocks => null,
            var volume => $"Its disk {path} is an LVM volume of type {volume.Type}, which two hosts corrupt by "
                + "activating it. Use a plain volume without snapshots, or lvmlockd.",
        };
    }

    private string Unshared(DiskDefinition disk, string real)
    {
        // A guest starts only where the storage that its disk names exists, so the remedy must keep that name.
        var isNameFree = disk.Storage != "" && storages.All(storage => storage.Name != disk.Storage);
        var name = isNameFree ? disk.Storage : "NAME";
        var definition = Mount.Holding(real, mounts) is { } mount && StorageDiscovery.IsSharedType(mount.Type)
            ? $" {{ type = dir, shared = on, path = \"{mount.Point}\", mount-point = \"{mount.Point}\" }}"
            : "";
        return $"Its disk {disk.Path} is not on a shared storage. Move it to one. If all nodes already share it, "
            + $"{HowToDeclare ?? $"run 'akkaha config edit' and add akkaha.storage.{name}{definition}"}.";
    }
}

using AkkaHa.Devices.Linux.Host;

namespace AkkaHa.Devices.Storage;

/// <summary>Decides whether QEMU locks an image.</summary>
internal static class ImageLocks
{
    /// <summary>
    /// False only if an NFS server would keep the lock of a dead node, and nobody could release it. Owner records then
    /// keep a second guest out.
    /// </summary>
    public static bool AreUsed(
        string path, IEnumerable<StorageDefinition> storages, IReadOnlyList<MountEntry>? mounts = null)
    {
        var storage = storages.Where(each => Mounts.Contains(each.Path, path)).MaxBy(each => each.Path.Length);
        return storage is not { KeepsRecords: true, ForcesImageLocks: false }
            || NfsMount.Of(path, mounts) is not { HasServerLocks: true } mount
            || AreReleasable(storage, mount);
    }

    /// <summary>Whether another node can release this one's locks once it is off.</summary>
    public static bool AreReleasable(StorageDefinition storage, NfsMount mount) =>
        storage is { ReleasesLocks: true, IsNodePowerRead: true }
        && mount is { HasServerLocks: true, IsReleasable: true, Server: not null };
}

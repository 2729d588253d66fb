namespace AkkaHa.Devices.Storage;

/// <summary>Decides whether QEMU locks an image.</summary>
internal static class ImageLocks
{
    /// <summary>
    /// False if an NFS server would keep the lock of a dead node, and owner records keep a second writer out instead.
    /// </summary>
    public static bool AreUsed(
        string path, IEnumerable<StorageDefinition> storages, IEnumerable<string>? mounts = null)
    {
        var storage = storages.Where(each => Mounts.Contains(each.Path, path)).MaxBy(each => each.Path.Length);
        return storage is not { KeepsRecords: true, ForcesImageLocks: false }
            || NfsMount.Of(path, mounts) is not { HasServerLocks: true };
    }
}

using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Storage;

/// <summary>What the path of a disk says about it.</summary>
internal static class DiskPath
{
    /// <summary>Whether it names a device, judging by the name alone.</summary>
    public static bool IsDevice(string path) => Mounts.Contains("/dev", path) && !Mounts.Contains("/dev/shm", path);

    /// <summary>Whether it names a file, and neither a device nor a network disk.</summary>
    public static bool IsFile(string path) => path.StartsWith('/') && !IsDevice(path);

    /// <summary>The innermost shared storage that holds it; null if there is none.</summary>
    public static StorageDefinition? SharedStorageOf(string path, IEnumerable<StorageDefinition> storages) => storages
        .Where(storage => storage.IsShared && storage.Path != "" && storage.Holds(path))
        .MaxBy(storage => storage.Path.Length);

    // A socket exists only while its server runs, and the same may be true of its directory.
    public static string WithoutLinks(string path) => LibC.RealPath(path)
        ?? (Path.GetDirectoryName(path) is { Length: > 0 } directory
            ? Path.Combine(WithoutLinks(directory), Path.GetFileName(path))
            : path);
}

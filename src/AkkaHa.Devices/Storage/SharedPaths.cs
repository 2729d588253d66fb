using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Devices.Storage.San;

namespace AkkaHa.Devices.Storage;

/// <summary>Finds out whether other hosts reach a path. It follows links, but never accesses a share.</summary>
internal static class SharedPaths
{
    // Block devices whose data is on other hosts, by their kernel names.
    private static readonly string[] NetworkDevices = ["rbd", "nbd", "drbd"];

    /// <summary>Whether the path is on a network file system, or below one of the shared directories.</summary>
    /// <param name="path">The path.</param>
    /// <param name="directories">The paths of the shared storages.</param>
    /// <param name="local">Maps a path to one for this process.</param>
    public static bool IsShared(string path, IEnumerable<string> directories, Func<string, string> local)
    {
        var shares = NetworkMount.All().Select(mount => mount.MountPoint).Where(mount => mount != "/")
            .Concat(directories).ToList();
        var reached = "/";
        foreach (var part in path.Split('/', StringSplitOptions.RemoveEmptyEntries))
        {
            var next = Path.Combine(reached, part);
            reached = !IsOnShare(next) && new FileInfo(local(next)).LinkTarget is { } target
                ? Path.GetFullPath(target, reached)
                : next;
        }

        return IsOnShare(reached);

        bool IsOnShare(string file) => shares.Exists(share => Mounts.Contains(share, file));
    }

    /// <summary>
    /// Whether a disk is known to be on this host alone. A missing one is not: its share may be mounted in a moment.
    /// </summary>
    public static bool IsLocalDisk(string path, IEnumerable<string> directories) =>
        Path.IsPathRooted(path) && !IsShared(path, directories, same => same) && File.Exists(path)
        && Mounts.TypeAt(path) is not ("gfs2" or "ocfs2")
        && BlockDevice.At(path)?.Stack.Any(IsRemote) != true;

    private static bool IsRemote(BlockDevice device) =>
        device.IsSanPath || device.IsMultipath || device.Directory.Contains("/nvme-fabrics/", StringComparison.Ordinal)
        || NetworkDevices.Any(name => device.KernelName.StartsWith(name, StringComparison.Ordinal));
}

using AkkaHa.Devices.Linux.Host;

namespace AkkaHa.Devices.Inventory.Proxmox;

/// <summary>
/// Finds the volumes of one container that the kernel has stopped writing after I/O errors. A container has no error
/// counters, and such a file system stays read-only until it is mounted again.
/// </summary>
internal sealed class AbortedFileSystems
{
    private readonly HashSet<string> _wereWritable = [];

    /// <summary>Whether a writable mount of the container has lost its file system.</summary>
    public bool AnyAmong(IEnumerable<MountEntry> mounts)
    {
        var volumes = mounts.Where(mount => mount is { IsOnDevice: true, IsReadOnly: false }).ToLookup(IsAborted);
        _wereWritable.UnionWith(volumes[false].Select(mount => mount.Device));
        // A restart would not repair a bind mount of the host's that was read-only from the beginning.
        return volumes[true].Any(mount => mount.Mount.Point == "/" || _wereWritable.Contains(mount.Device));
    }

    // Since Linux 6.15, ext4 shows the state by a name of its own.
    private static bool IsAborted(MountEntry mount) =>
        mount.Options.Any(option => option is "ro" or "emergency_ro" or "shutdown");
}

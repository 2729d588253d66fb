using AkkaHa.Devices.Linux.Host;

namespace AkkaHa.Devices.Fencing.Hold;

/// <summary>
/// Follows a container's writes down to a disk or a server. The host's kernel writes its dirty pages whether or not it
/// is frozen, and its journal when it is killed. So a disk must be one that no other host can use.
/// </summary>
/// <param name="host">The host's own mounts.</param>
/// <param name="devices">The directory in sysfs that lists block devices by number.</param>
internal sealed class ContainerStorage(IReadOnlyList<MountEntry> host, string devices = "/sys/dev/block")
{
    // Where Proxmox's tools mount a container's volumes on the host.
    private static readonly string[] ToolMounts = ["/var/lib/lxc", "/mnt/vzsnap0"];

    // These store nothing, or only in memory or on other mounts.
    private static readonly string[] VirtualFileSystems =
    [
        "autofs", "binfmt_misc", "bpf", "cgroup", "cgroup2", "configfs", "debugfs", "devpts", "efivarfs", "fuse.lxcfs",
        "fusectl", "mqueue", "nsfs", "proc", "pstore", "ramfs", "rpc_pipefs", "securityfs", "selinuxfs", "tracefs",
    ];

    /// <summary>A disk's file system is written even if one of its mounts is read-only.</summary>
    public static bool MayBeWritten(MountEntry mount) =>
        !mount.Options.Contains("ro") && (!mount.IsReadOnly || mount.IsOnDevice);

    public WriteTarget Of(MountEntry mount)
    {
        if (VirtualFileSystems.Contains(mount.Mount.Type))
            return default;
        var target = HoldCheck.OfMount(mount);
        var device = mount.IsOnDevice ? mount.Device
            // Btrfs gives its mounts a number of their own.
            : mount.Mount.Type == "btrfs" ? $"{FileNumbers.Of(mount.Mount.Source)?.Device}"
            : null;
        return target == default && device is not null ? OfDevice(device, IsOfHost(mount)) : target;
    }

    /// <param name="number">Its major and minor number.</param>
    /// <param name="isOfHost">Whether the host itself has it mounted, so that no other host can.</param>
    public WriteTarget OfDevice(string number, bool isOfHost = false)
    {
        var directory = $"{devices}/{number}";
        if (File.Exists(directory + "/loop/backing_file"))
            return new ContainerStorage([.. host.Where(mount => mount.Device != number)], devices).OfLoop(directory);
        if (number.Length == 0 || !HoldCheck.IsLocalDevice(directory))
            return new("on a device that is not a local disk") { IsOverTcp = TcpStorage.HasDevice(directory) };
        // A SAS enclosure that two hosts share looks like a local disk.
        return isOfHost || IsInPool(directory)
            ? default
            : new("on a disk or thick LVM volume, which another host may share");
    }

    // Only one host at a time can use a thin pool or a ZFS pool.
    private static bool IsInPool(string directory) =>
        NameOf(directory).StartsWith("zd", StringComparison.Ordinal)
        || (Directory.Exists(directory + "/slaves") && Directory.GetDirectories(directory + "/slaves") is [var pool]
            && File.Exists(pool + "/dm/uuid")
            && File.ReadAllText(pool + "/dm/uuid").EndsWith("-tpool\n", StringComparison.Ordinal));

    private static string NameOf(string directory) => Path.GetFileName(new DirectoryInfo(directory).LinkTarget) ?? "";

    private bool IsOfHost(MountEntry mount) => host.Any(each => each.Device == mount.Device
        && !ToolMounts.Any(directory => Mounts.Contains(directory, each.Mount.Point)));

    private WriteTarget OfLoop(string directory)
    {
        var path = File.ReadAllText(directory + "/loop/backing_file").TrimEnd('\n');
        if (MountEntry.Holding(path, host) is { } named && Of(named) is var target && target != default)
            return target;
        if (FileNumbers.Of(path) is { } local)
            return local.Device is { } device ? OfDevice(device.ToString()) : default;
        // If the mount on which it was opened has been detached, the kernel reports only the rest of the path.
        return LoopDevice.BackingOf("/dev/" + NameOf(directory)) switch
        {
            { Device: { } device } => OfDevice(device.ToString()),
            { FileSystem: var number } when host.FirstOrDefault(each => each.Device == $"{number}") is { } on => Of(on),
            _ => new($"in the image {path}, whose file system is no longer mounted"),
        };
    }
}

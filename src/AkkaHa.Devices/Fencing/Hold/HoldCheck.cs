using System.Globalization;
using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Fencing.Hold;

/// <summary>Whether a QEMU process can be held, judging by what it has open. It touches no storage.</summary>
/// <param name="Obstacle">Why it cannot be held, as a phrase; null if it can.</param>
/// <param name="Servers">The NFS servers that it writes to.</param>
/// <param name="UsesCeph">Whether it writes to Ceph through librbd.</param>
internal sealed record HoldCheck(string? Obstacle, IReadOnlyList<NfsServer> Servers, bool UsesCeph)
{
    // No other host can mount these while this one has.
    private static readonly string[] LocalFileSystems =
        ["ext2", "ext3", "ext4", "xfs", "btrfs", "zfs", "f2fs", "overlay", "tmpfs", "devtmpfs", "hugetlbfs", "sysfs"];

    // The hardware or the kernel works for the guest behind these, whether or not its process is frozen.
    private static readonly string[] HostDevices =
        ["/dev/vfio/", "/dev/iommu", "/dev/vhost-scsi", "/dev/vhost-vdpa", "/dev/sg"];

    private static readonly string[] FabricLinks = ["/session", "/rport-", "/nvme-fabrics/"];

    public bool NeedsFilter => UsesCeph || Servers.Count > 0;

    public static HoldCheck Of(HostProcess process)
    {
        var remote = process.CommandLine.WrittenDisks.Where(disk => disk is { Path: null, IsBelow: false }).ToList();
        var files = OpenFile.Of(process.Id).ToList();
        var mounts = MountsOf(process);
        var disks = files.Where(file => file.MayBeWrittenDisk).Select(file => OfFile(file, mounts)).ToList();
        var obstacle = OfProcess(process, files)
            ?? remote.Where(disk => !disk.Key.StartsWith("rbd:", StringComparison.Ordinal))
                .Select(disk => $"its disk {disk.Key} would lose its session").FirstOrDefault()
            ?? disks.Select(disk => disk.Obstacle).OfType<string>().FirstOrDefault();
        return new(obstacle, [.. disks.Select(disk => disk.Server).OfType<NfsServer>().Distinct()], remote.Count > 0);
    }

    /// <summary>Why a disk on this kind of mount prevents a hold; null if it does not.</summary>
    internal static string? OfMount(string type, IReadOnlyList<string> options) =>
        LocalFileSystems.Contains(type) ? null
        : type is not ("nfs" or "nfs4") ? $"on {type}, which would end the session or fail the writes"
        : !options.Contains("hard") ? "on an NFS mount without the option hard"
        : NfsServer.Of(type, options) is null ? "on an NFS mount without TCP, or on NFSv3 with noresvport and no port"
        : null;

    /// <summary>Whether a block device, given by its directory in sysfs, is made only of this host's own disks.</summary>
    internal static bool IsLocalDevice(string directory)
    {
        var device = LibC.RealPath(directory) ?? directory;
        if (File.Exists(device + "/partition"))
            device = Path.GetDirectoryName(device)!;
        var parts = Directory.Exists(device + "/slaves") ? Directory.GetFileSystemEntries(device + "/slaves") : [];
        // DRBD also lists its local disk as a part.
        var name = Path.GetFileName(device);
        if (name.StartsWith("dm-", StringComparison.Ordinal) || name.StartsWith("md", StringComparison.Ordinal))
            return parts.Length > 0 && parts.All(IsLocalDevice);
        var isPhysical = !device.Contains("/virtual/", StringComparison.Ordinal) && Directory.Exists(device + "/device");
        return name.StartsWith("zd", StringComparison.Ordinal)
            || (isPhysical && !name.StartsWith("rbd", StringComparison.Ordinal)
                && !FabricLinks.Any(link => device.Contains(link, StringComparison.Ordinal)))
            || IsLocalNvme(device);
    }

    // With native multipath, a local NVMe namespace belongs to a virtual subsystem.
    private static bool IsLocalNvme(string device) =>
        device.Contains("/nvme-subsystem/", StringComparison.Ordinal)
        && Directory.GetDirectories(Path.GetDirectoryName(device)!, "nvme*").Select(controller => controller + "/transport")
            .Where(File.Exists).Select(File.ReadAllText).Distinct().ToList() is ["pcie\n"];

    private static string? OfProcess(HostProcess process, List<OpenFile> files) =>
        !process.IsQemu ? "it is not a QEMU process"
        : FrozenGroup.PathOf(process.Id) is null ? "it is in no cgroup of version 2"
        : process.Link("ns/net") != ProcFs.LinkTarget("/proc/self/ns/net") ? "it is in another network namespace"
        : files.Find(file => HostDevices.Any(name => file.Path.StartsWith(name, StringComparison.Ordinal))) is { } device
            ? $"it has the host device {device.Path}"
        : process.CommandLine.Mentions("vhost-user") ? "another process serves one of its devices (vhost-user)"
        : null;

    private static (string? Obstacle, NfsServer? Server) OfFile(
        OpenFile file, Dictionary<string, (Mount Mount, string[] Options)> mounts)
    {
        if (file.MountId is not { } id || !mounts.TryGetValue(id, out var on))
            return ($"its file {file.Path} is on a file system that is no longer mounted", null);
        if (OfMount(on.Mount.Type, on.Options) is { } why)
            return ($"its file {file.Path} is {why}", null);
        if (NfsServer.Of(on.Mount.Type, on.Options) is { } server)
            return (null, server);
        return FileNumbers.Of(file.Link)?.Device is { } device && !IsLocalDevice($"/sys/dev/block/{device}")
            ? ($"its block device {file.Path} is not a local disk", null)
            : (null, null);
    }

    // Its parent or this daemon may have opened a file for it, each in a mount namespace of its own.
    private static Dictionary<string, (Mount Mount, string[] Options)> MountsOf(HostProcess process) =>
        new[] { process.Id.ToString(CultureInfo.InvariantCulture), "self", "1" }
            .SelectMany(owner => ProcFs.OrDefault(() => Mounts.WithOptions(owner)) ?? [])
            .DistinctBy(mount => mount.Mount.Id).ToDictionary(mount => mount.Mount.Id);
}

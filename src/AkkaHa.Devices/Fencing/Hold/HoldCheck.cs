using System.Globalization;
using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Fencing.Hold;

/// <summary>Whether a guest can be held, judging by what it has open. It touches no storage.</summary>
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
        ["/dev/vfio/", "/dev/iommu", "/dev/vhost-scsi", "/dev/vhost-vdpa", "/dev/sg", "/dev/infiniband/"];

    private static readonly string[] FabricLinks = ["/session", "/rport-", "/nvme-fabrics/"];

    public bool NeedsFilter => UsesCeph || Servers.Count > 0;

    /// <summary>Whether a guest that cannot be held is harmless once it is frozen and the host is sealed.</summary>
    public bool IsStoppedBySeal { get; init; }

    public static HoldCheck Of(HostProcess process)
    {
        var remote = process.CommandLine.WrittenDisks.Where(disk => disk is { Path: null, IsBelow: false }).ToList();
        var files = OpenFile.Of(process.Id).ToList();
        var mounts = MountsOf(process);
        var check = Of(files.Where(file => file.MayBeWrittenDisk).Select(file => OfFile(file, mounts)));
        if (OfProcess(process, files) is { } obstacle)
            return new(obstacle, check.Servers, remote.Count > 0);
        var session = remote.Where(disk => !disk.Key.StartsWith("rbd:", StringComparison.Ordinal))
            .Select(disk => $"its disk {disk.Key} would lose its session").FirstOrDefault();
        return check with { Obstacle = session ?? check.Obstacle, UsesCeph = remote.Count > 0 };
    }

    public static HoldCheck Of(IEnumerable<WriteTarget> targets)
    {
        var all = targets.ToList();
        return new(
            all.Select(target => target.Obstacle).OfType<string>().FirstOrDefault(),
            [.. all.Select(target => target.Server).OfType<NfsServer>().Distinct()],
            UsesCeph: false)
        {
            IsStoppedBySeal = all.TrueForAll(target => target.Obstacle is null || target.IsOverTcp),
        };
    }

    /// <summary>The mounts that a process sees, with those of pNFS marked.</summary>
    /// <param name="process">Its name below <c>/proc</c>.</param>
    public static List<MountEntry> MountsOf(string process) => Mounts.Of(process) is var mounts
        && mounts.Exists(entry => entry.Mount.Type.StartsWith("nfs", StringComparison.Ordinal))
            ? ParallelNfs.Mark(mounts, File.ReadLines($"/proc/{process}/mountstats"))
            : mounts;

    public static string? OfHostDevice(OpenFile file) =>
        HostDevices.Any(name => file.Path.StartsWith(name, StringComparison.Ordinal))
            ? $"it has the host device {file.Path}"
            : null;

    public static WriteTarget OfMount(MountEntry on) => OfMount(on.Mount.Type, on.Options) is { } why
        ? new(why) { IsOverTcp = TcpStorage.Has(on) }
        : new(null, NfsServer.Of(on.Mount.Type, on.Options));

    /// <summary>Why a disk on this kind of mount prevents a hold; null if it does not.</summary>
    internal static string? OfMount(string type, IReadOnlyList<string> options) =>
        LocalFileSystems.Contains(type) ? null
        : type is not ("nfs" or "nfs4") ? $"on {type}, which would end the session or fail the writes"
        : !options.Contains("hard") ? "on an NFS mount without the option hard"
        : options.Contains(ParallelNfs.Option) ? "on pNFS, whose writes go past the filter (mount it with vers=4.0)"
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
        : files.Select(OfHostDevice).OfType<string>().FirstOrDefault() is { } device ? device
        : process.CommandLine.Mentions("vhost-user") ? "another process serves one of its devices (vhost-user)"
        : null;

    private static WriteTarget OfFile(OpenFile file, Dictionary<string, MountEntry> mounts)
    {
        if (file.MountId is not { } id || !mounts.TryGetValue(id, out var on))
            return new($"its file {file.Path} is on a file system that is no longer mounted");
        if (OfMount(on) is var target && target != default)
            return target.As($"its file {file.Path}");
        return FileNumbers.Of(file.Link)?.Device is { } device && !IsLocalDevice($"/sys/dev/block/{device}")
            ? new($"its block device {file.Path} is not a local disk")
            {
                IsOverTcp = TcpStorage.HasDevice($"/sys/dev/block/{device}"),
            }
            : default;
    }

    // Its parent or this daemon may have opened a file for it, each in a mount namespace of its own.
    private static Dictionary<string, MountEntry> MountsOf(HostProcess process) =>
        new[] { process.Id.ToString(CultureInfo.InvariantCulture), "self", "1" }
            .SelectMany(owner => ProcFs.OrDefault(() => MountsOf(owner)) ?? [])
            .DistinctBy(mount => mount.Mount.Id).ToDictionary(mount => mount.Mount.Id);
}

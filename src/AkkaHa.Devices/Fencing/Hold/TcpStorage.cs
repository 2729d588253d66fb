using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Fencing.Hold;

/// <summary>The storages that the host reaches as a TCP client, so that a packet filter stops their writes.</summary>
internal static class TcpStorage
{
    private static readonly string[] FileSystems =
        ["ceph", "cifs", "smb3", "fuse.ceph-fuse", "fuse.glusterfs", "fuse.sshfs"];

    public static bool Has(MountEntry mount) => mount.Mount.Type is "nfs" or "nfs4"
        ? mount.Options.Any(option => option is "proto=tcp" or "proto=tcp6")
        : FileSystems.Contains(mount.Mount.Type) && !mount.Options.Contains("rdma");

    /// <param name="directory">A block device's directory in sysfs.</param>
    public static bool HasDevice(string directory)
    {
        var device = LibC.RealPath(directory) ?? directory;
        if (File.Exists(device + "/partition"))
            device = Path.GetDirectoryName(device)!;
        var name = Path.GetFileName(device);
        if (!name.StartsWith("dm-", StringComparison.Ordinal))
            return name.StartsWith("rbd", StringComparison.Ordinal) || IsSoftwareIscsi(device);
        var parts = Directory.Exists(device + "/slaves") ? Directory.GetFileSystemEntries(device + "/slaves") : [];
        return parts.Length > 0 && parts.All(HasDevice);
    }

    // An adapter that offloads iSCSI sends past the filter.
    private static bool IsSoftwareIscsi(string device) => device.Split("/session") is [var host, _]
        && ProcFs.OrDefault(() => File.ReadAllText($"{host}/scsi_host/{Path.GetFileName(host)}/proc_name"))
            == "iscsi_tcp\n";
}

using AkkaHa.Core.Model;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Inventory;

/// <summary>
/// The sessions that a QEMU has with its network disks, whichever driver started it. Its Ceph and iSCSI clients ping
/// their server every 5 s, so these show whether the storage answers even while the guest is idle.
/// </summary>
internal static class StorageSessions
{
    /// <inheritdoc cref="IHostDisks.StorageSilence" />
    public static TimeSpan? Silence(int pid)
    {
        var disks = HostInventory.CommandLineOf(pid).WrittenDisks
            .Where(disk => disk is { Path: null, Socket: null, IsBelow: false, IsKnown: true }).ToList();
        return disks.Count > 0 && OwnConnection.Of(pid) is { } connections
            ? disks.Max(disk => Silence(disk, connections))
            : null;
    }

    // One answer is enough: a guest that reaches most of Ceph's OSDs is not cut off.
    internal static TimeSpan Silence(DiskIdentity disk, IEnumerable<OwnConnection> connections)
    {
        var isCeph = disk.Key.StartsWith("rbd:", StringComparison.Ordinal);
        var pings = isCeph || disk.Key.StartsWith("iscsi:", StringComparison.Ordinal);
        return connections.Where(connection => MayServe(connection.RemotePort, isCeph))
            .Select(connection => pings || connection.HasUnacknowledged ? connection.SinceReceived : TimeSpan.Zero)
            .DefaultIfEmpty(TimeSpan.MaxValue).Min();
    }

    // Ports can be configured, so only those are ruled out that are known to belong to something else.
    private static bool MayServe(int port, bool isCeph) => port switch
    {
        3300 or 6789 => false, // Ceph's monitors store no data.
        3260 => !isCeph,
        >= 6800 and <= 7568 => isCeph,
        _ => true,
    };
}

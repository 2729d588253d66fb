using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Linux.Network;

namespace AkkaHa.Devices.Host.Hypervisors;

/// <summary>Where a guest writes after a disk was moved under it. Its definition still names the old disk.</summary>
/// <remarks>
/// A daemon that starts during a backup of a moved guest mistakes the backup's target for a disk, so that share must
/// stay mounted until the next scan after the backup. A move to a block device, or to an overlay on another share, is
/// missed.
/// </remarks>
/// <param name="Closed">The paths in its definition that the guest has closed.</param>
/// <param name="Files">The files that it had open for writing when it last closed something.</param>
/// <param name="Connections">The inodes of its TCP connections at that time.</param>
/// <param name="Ports">The TCP ports that it has connected to since the move.</param>
internal sealed record DiskMove(
    IReadOnlyList<string> Closed, IReadOnlyList<string> Files, IReadOnlyList<long> Connections, IReadOnlyList<int> Ports)
{
    public static DiskMove None { get; } = new([], [], [], []);

    /// <summary>Updates the move with the result of another scan of the guest's processes.</summary>
    public DiskMove Update(IReadOnlyList<string> closed, IReadOnlyList<string> written, IReadOnlyList<TcpSocket> sockets)
    {
        List<long> connections = [.. sockets.Select(socket => socket.Inode)];
        List<int> ports = [.. Ports.Union(sockets.Select(socket => socket.RemotePort))];
        // Every move ends by closing the old disk, so what a guest opens without closing anything is a backup target.
        var hasClosedNothing = Closed.SequenceEqual(closed) && Files.Count + Connections.Count > 0
            && Files.All(written.Contains) && Connections.All(connections.Contains);
        return hasClosedNothing ? this with { Ports = ports } : new DiskMove(closed, written, connections, ports);
    }

    public IEnumerable<string> WrittenBy(GuestTraits guest) => guest.Disks.Concat(guest.Aliases).Except(Closed).Concat(Files);
}

using AkkaHa.Devices.Hypervisors.ByHand;
using AkkaHa.Devices.Network;

namespace AkkaHa.Devices.Hypervisors;

/// <summary>Where a guest writes after a disk was moved under it. Its definition still names the old disk.</summary>
/// <remarks>
/// A daemon that starts during a backup of a moved guest takes the backup's target for a disk, so that share must
/// stay mounted until the next scan after the backup. A move to a block device, or to an overlay on another share, is
/// missed.
/// </remarks>
/// <param name="Closed">The paths of its definition that the guest has closed.</param>
/// <param name="Files">The files that it wrote when it had last closed something.</param>
/// <param name="Connections">The inodes of the TCP connections that it had then.</param>
/// <param name="Ports">The TCP ports that it has called since the move.</param>
internal sealed record DiskMove(IReadOnlyList<string> Closed, IReadOnlyList<string> Files, IReadOnlyList<long> Connections, IReadOnlyList<int> Ports)
{
    public static DiskMove None { get; } = new([], [], [], []);

    /// <summary>The move after one more look at the guest's processes.</summary>
    /// <param name="closed">The paths of its definition that they have closed.</param>
    /// <param name="written">The files that they write.</param>
    /// <param name="calls">The connections that they have opened.</param>
    public DiskMove Seen(IReadOnlyList<string> closed, IReadOnlyList<string> written, IReadOnlyList<TcpSocket> calls)
    {
        List<long> connections = [.. calls.Select(call => call.Inode)];
        List<int> ports = [.. Ports.Union(calls.Select(call => call.RemotePort))];
        // Every move ends by closing the disk before. So what a guest opens while it closes nothing is the target of a backup.
        var hasClosedNothing = Closed.SequenceEqual(closed) && Files.Count + Connections.Count > 0 && Files.All(written.Contains) && Connections.All(connections.Contains);
        return hasClosedNothing ? this with { Ports = ports } : new DiskMove(closed, written, connections, ports);
    }

    /// <summary>The paths that the guest writes.</summary>
    public IEnumerable<string> WrittenBy(GuestTraits guest) => guest.Disks.Concat(guest.Aliases).Except(Closed).Concat(Files);
}

using System.Globalization;
using System.Text.RegularExpressions;
using AkkaHa.Devices.Linux.Network;

namespace AkkaHa.Devices.Inventory;

/// <summary>
/// The pending writes of an exited guest to a network disk. The kernel keeps sending them, and they would land on the
/// disk under the next instance once the link is back. An orphaned connection has no known owner, so all that lead to a
/// storage port are dropped: nobody waits for their writes.
/// </summary>
internal static partial class UnsentWrites
{
    /// <summary>Drops those connections; false if some remain. The guests' disks supply non-standard ports.</summary>
    public static bool Drop(IReadOnlyList<GuestTraits> guests)
    {
        var remote = guests.SelectMany(guest => guest.Disks).Where(IsOnNetwork).ToList();
        var movedTo = guests.SelectMany(guest => guest.MovedToPorts).ToHashSet();
        bool LeadsToStorage(int port) =>
            movedTo.Contains(port) || IsOfStorage(port) || remote.Exists(disk => MayUse(disk, port));
        List<TcpConnection> Find() => [.. TcpConnection.Orphans().Where(orphan => LeadsToStorage(orphan.RemotePort))];
        bool AreDropped(List<TcpConnection> found)
        {
            found.ForEach(orphan => orphan.Drop());
            return found.Count == 0 || Find().Count == 0;
        }

        var areGone = AreDropped(Find());
        foreach (var named in NetworkNamespaces.Named())
            NetworkNamespaces.Within(named, () => areGone &=
                Find() is not { Count: > 0 } found || NetworkNamespaces.IsOfAnotherMachine() || AreDropped(found));
        return areGone;
    }

    /// <summary>Whether the hypervisor itself may reach a disk over the network.</summary>
    public static bool IsOnNetwork(string disk) => !disk.StartsWith('/');

    /// <summary>Whether it is a standard port of NFS, iSCSI, Ceph's monitors and OSDs, or NBD.</summary>
    public static bool IsOfStorage(int port) => port is 2049 or 3260 or 3300 or 6789 or (>= 6800 and <= 7568) or 10809;

    // Gluster assigns the ports of its bricks dynamically.
    private static bool MayUse(string disk, int port) =>
        (port == 22 && disk.Contains("ssh", StringComparison.Ordinal))
        || (port is >= 49152 and <= 60999 && disk.Contains("gluster", StringComparison.Ordinal))
        || NamedPort().Matches(disk).Any(named => named.Groups["port"].Value == port.ToString(CultureInfo.InvariantCulture));

    // host:4711 in an address, port=4711 in an option, "port": "4711" in JSON.
    [GeneratedRegex("""[:=][ "]*(?<port>[0-9]{2,5})\b""", RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex NamedPort();
}

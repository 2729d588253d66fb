using System.Globalization;
using System.Text.RegularExpressions;
using AkkaHa.Devices.Hypervisors.ByHand;
using AkkaHa.Devices.Network;

namespace AkkaHa.Devices.Hypervisors;

/// <summary>
/// What a guest that has ended was still writing to a disk on the network. The kernel goes on sending it, and it would land on the disk of the next copy once the
/// link is back. Nothing tells whose such a connection was, so all are dropped that lead to the port of a storage: nobody waits for their writes.
/// </summary>
internal static partial class UnsentWrites
{
    /// <summary>Drops them.</summary>
    /// <param name="guests">The guests, for ports that are not the usual ones.</param>
    /// <returns>False if some are left.</returns>
    public static bool Drop(IReadOnlyList<GuestTraits> guests)
    {
        var remote = guests.SelectMany(guest => guest.Disks).Where(IsOnNetwork).ToList();
        var movedTo = guests.SelectMany(guest => guest.MovedToPorts).ToHashSet();
        List<OrphanConnection> Find() =>
            [.. OrphanConnection.All().Where(orphan => movedTo.Contains(orphan.RemotePort) || IsOfStorage(orphan.RemotePort) || remote.Exists(disk => MayUse(disk, orphan.RemotePort)))];
        bool AreDropped(List<OrphanConnection> found)
        {
            found.ForEach(orphan => orphan.Drop());
            return found.Count == 0 || Find().Count == 0;
        }

        var areGone = AreDropped(Find());
        foreach (var named in NetworkNamespaces.Named())
            NetworkNamespaces.Within(named, () => areGone &= Find() is not { Count: > 0 } found || NetworkNamespaces.IsOfAnotherMachine() || AreDropped(found));
        return areGone;
    }

    /// <summary>Whether the hypervisor itself may reach a disk over the network.</summary>
    public static bool IsOnNetwork(string disk) => !disk.StartsWith('/');

    // NFS, iSCSI, Ceph's monitors and object stores, NBD.
    private static bool IsOfStorage(int port) => port is 2049 or 3260 or 3300 or 6789 or (>= 6800 and <= 7568) or 10809;

    // Gluster chooses the ports of its bricks by itself.
    private static bool MayUse(string disk, int port) =>
        (port == 22 && disk.Contains("ssh", StringComparison.Ordinal))
        || (port is >= 49152 and <= 60999 && disk.Contains("gluster", StringComparison.Ordinal))
        || NamedPort().Matches(disk).Any(named => named.Groups["port"].Value == port.ToString(CultureInfo.InvariantCulture));

    // host:4711 in an address, port=4711 in an option, "port": "4711" in JSON.
    [GeneratedRegex("""[:=][ "]*(?<port>[0-9]{2,5})\b""", RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex NamedPort();
}

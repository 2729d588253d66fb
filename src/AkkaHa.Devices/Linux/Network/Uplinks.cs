namespace AkkaHa.Devices.Linux.Network;

/// <summary>Tells from sysfs whether a bridge, bond, VLAN or NIC leads out of this host.</summary>
internal sealed class Uplinks(string directory = "/sys/class/net")
{
    // A guest's port has a carrier, and so gives one to its bridge. These are the names that libvirt, LXC and
    // Proxmox's firewall use for ports that are not tap devices.
    private static readonly string[] _guestPorts = ["veth", "vnet", "fwpr", "fwln"];

    /// <summary>False for a bridge that has only guests as ports, and for an interface that does not exist.</summary>
    public bool IsDead(string name) => !name.Contains('/', StringComparison.Ordinal) && Works(name) == false;

    // Null if it has no uplink by design.
    private bool? Works(string name)
    {
        var path = Path.Combine(directory, name);
        List<string> lower;
        try
        {
            lower = [.. Directory.GetFileSystemEntries(path, "lower_*")
                .Select(e => Path.GetFileName(e)["lower_".Length..])];
        }
        catch (DirectoryNotFoundException)
        {
            return null;
        }

        var isBridge = Directory.Exists(Path.Combine(path, "bridge"));
        if (lower.Count == 0 && !isBridge)
            return HasCarrier(path);
        // A bond without link monitoring keeps its carrier, so its members are read too.
        var uplinks = lower.Where(port => !isBridge || !IsGuestPort(port)).Select(Works).OfType<bool>().ToList();
        return uplinks.Count == 0 ? null : uplinks.Contains(true) && HasCarrier(path);
    }

    private bool IsGuestPort(string port) => File.Exists(Path.Combine(directory, port, "tun_flags"))
        || _guestPorts.Any(prefix => port.StartsWith(prefix, StringComparison.Ordinal));

    private static bool HasCarrier(string path)
    {
        try
        {
            return File.ReadAllText(Path.Combine(path, "carrier")).StartsWith('1');
        }
        catch (IOException)
        {
            // The kernel refuses the read while the interface is administratively down.
            return false;
        }
    }
}

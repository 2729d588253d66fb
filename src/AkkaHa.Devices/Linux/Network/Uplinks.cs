namespace AkkaHa.Devices.Linux.Network;

/// <summary>Tells from sysfs whether a bridge, bond, VLAN or NIC leads out of this host.</summary>
internal sealed class Uplinks(string directory = "/sys/class/net")
{
    // A guest's port has a carrier, and so gives one to its bridge. These are the names that libvirt, LXC and
    // Proxmox's firewall use for ports that are not tap devices.
    private static readonly string[] _guestPorts = ["veth", "vnet", "fwpr", "fwln"];

    private static readonly string[] _openVSwitchDatapaths = ["ovs-system", "ovs-netdev"];
    private static readonly string[] _kernelKinds = ["device", "bridge", "bonding"];

    /// <summary>
    /// False for a bridge that has only guests as ports, for one of Open vSwitch, and for an interface that does not exist.
    /// </summary>
    public bool IsDead(string name) =>
        !name.Contains('/', StringComparison.Ordinal) && Works(name) == false && !MayBeOpenVSwitch(name);

    /// <summary>The NICs below a bridge, bond or VLAN, or the interface itself; empty if that is not known.</summary>
    public List<string> NicsOf(string name) => LowerOf(name) is [_, ..] lower
        ? [.. lower.Where(port => !IsGuestPort(port)).SelectMany(NicsOf).Distinct()]
        : MayBeOpenVSwitch(name) ? [] : [name];

    // Such a bridge's interface is only its internal port, which guests do not need. sysfs does not link it to the
    // other ports, so it looks like a virtual NIC on a host that has a datapath.
    private bool MayBeOpenVSwitch(string name) =>
        _openVSwitchDatapaths.Any(datapath => Directory.Exists(Path.Combine(directory, datapath)))
        && !_kernelKinds.Any(entry => Directory.Exists(Path.Combine(directory, name, entry)))
        && LowerOf(name) is null or [];

    // Null if it has no uplink by design.
    private bool? Works(string name)
    {
        var path = Path.Combine(directory, name);
        if (LowerOf(name) is not { } lower)
            return null;
        var isBridge = Directory.Exists(Path.Combine(path, "bridge"));
        if (lower.Count == 0 && !isBridge)
            return HasCarrier(path);
        // A bond without link monitoring keeps its carrier, so its members are read too.
        var uplinks = lower.Where(port => !isBridge || !IsGuestPort(port)).Select(Works).OfType<bool>().ToList();
        return uplinks.Count == 0 ? null : uplinks.Contains(true) && HasCarrier(path);
    }

    // Null if the interface does not exist.
    private List<string>? LowerOf(string name)
    {
        try
        {
            return [.. Directory.GetFileSystemEntries(Path.Combine(directory, name), "lower_*")
                .Select(entry => Path.GetFileName(entry)["lower_".Length..])];
        }
        catch (DirectoryNotFoundException)
        {
            return null;
        }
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

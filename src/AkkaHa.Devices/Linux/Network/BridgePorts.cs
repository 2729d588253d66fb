using System.Globalization;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Text;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Linux.Network;

/// <summary>Finds the virtual ports that belong to no bridge, and adds them to one.</summary>
internal sealed class BridgePorts(string directory = "/sys/class/net")
{
    private const int IsUp = 1;
    private const int IsTap = 2;

    // The names that LXC and Proxmox's firewall give to ports that are no taps.
    private static readonly string[] _pairs = ["veth", "fwpr", "fwln"];

    public HashSet<string> Loose() =>
    [
        .. from path in BestEffort.Read(() => Directory.GetFileSystemEntries(directory)) ?? []
           let name = Path.GetFileName(path)
           where !Path.Exists(Path.Combine(path, "master")) && (Number(name, "flags") & IsUp) != 0
           where (Number(name, "tun_flags") & IsTap) != 0
               || _pairs.Any(prefix => name.StartsWith(prefix, StringComparison.Ordinal))
           select name,
    ];

    /// <returns>Why the port was not added; null if it was.</returns>
    public unsafe string? Add(string port, string bridge)
    {
        const nuint AddToBridge = 0x89A2;
        const int NameLength = 16;
        if (!Directory.Exists(Path.Combine(directory, bridge, "bridge")))
            return $"this host has no Linux bridge {bridge}";

        // A hook may have given the port its VLAN, and the default one is another network.
        if (Number(bridge, "bridge/vlan_filtering") != 0)
            return $"{bridge} filters VLANs, and the port's are unknown";
        var request = new byte[40];
        Encoding.UTF8.GetBytes(bridge, request);
        BitConverter.TryWriteBytes(request.AsSpan(NameLength), Number(port, "ifindex"));
        using var socket = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
        fixed (byte* start = request)
        {
            return LibC.Ioctl((int)socket.Handle, AddToBridge, start) == 0
                ? null
                : $"{bridge} refuses it: {LibC.Describe(Marshal.GetLastPInvokeError())}";
        }
    }

    // 0 if the file is missing.
    private int Number(string name, string file)
    {
        var path = Path.Combine(directory, name, file);
        return (File.Exists(path) ? BestEffort.Read(() => File.ReadAllText(path).Trim()) : null) switch
        {
            null or "" => 0,
            ['0', 'x', .. var digits] => int.Parse(digits, NumberStyles.HexNumber, CultureInfo.InvariantCulture),
            var digits => int.Parse(digits, CultureInfo.InvariantCulture),
        };
    }
}

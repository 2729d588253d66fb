using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using System.Text;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Linux.Network;

/// <summary>The network interfaces of this host.</summary>
internal static class Interfaces
{
    private const string Classes = "/sys/class/net";

    /// <summary>The interface that has an address; null if none has. The loopback is chosen last.</summary>
    public static string? With(IPAddress address) => All()
        .Where(i => i.GetIPProperties().UnicastAddresses.Any(a => a.Address.Equals(address)))
        .OrderBy(i => i.NetworkInterfaceType == NetworkInterfaceType.Loopback)
        .Select(i => i.Name).FirstOrDefault();

    /// <summary>This host's address in a network; null if it has none there.</summary>
    public static IPAddress? AddressIn(IPNetwork network) => All()
        .SelectMany(i => i.GetIPProperties().UnicastAddresses).Select(a => a.Address)
        .Where(a => a.AddressFamily == network.BaseAddress.AddressFamily && network.Contains(a))
        .OrderBy(a => a.ToString(), StringComparer.Ordinal).FirstOrDefault();

    /// <summary>
    /// The devices underlying a VLAN, bond or bridge, or else the interface itself. Interfaces that share one fail
    /// together.
    /// </summary>
    public static IReadOnlySet<string> UnderlyingDevices(string name) => UnderlyingDevices(name, Classes);

    internal static IReadOnlySet<string> UnderlyingDevices(string name, string classes)
    {
        var found = new SortedSet<string>(StringComparer.Ordinal);
        var seen = new HashSet<string>(StringComparer.Ordinal);
        var open = new Stack<string>([name]);
        while (open.TryPop(out var next))
        {
            if (!seen.Add(next))
                continue;
            var directory = Path.Combine(classes, next);
            var lower = Directory.Exists(directory)
                ? Directory.GetFileSystemEntries(directory, "lower_*")
                    .Select(entry => Path.GetFileName(entry)["lower_".Length..]).ToList()
                : [];
            if (lower.Count == 0)
                found.Add(next);
            lower.ForEach(open.Push);
        }

        return found;
    }

    /// <summary>An interface's MTU in the socket's network namespace; 0 if it is gone.</summary>
    public static unsafe int MtuOf(string name, Socket socket)
    {
        const nuint GetMtu = 0x8921;
        const int NameLength = 16;
        var request = new byte[40];
        if (!Encoding.UTF8.TryGetBytes(name, request.AsSpan(0, NameLength - 1), out _))
            return 0;
        var descriptor = (int)socket.SafeHandle.DangerousGetHandle();
        fixed (byte* start = request)
            return LibC.Ioctl(descriptor, GetMtu, start) == 0 ? BitConverter.ToInt32(request, NameLength) : 0;
    }

    private static NetworkInterface[] All()
    {
        try
        {
            return NetworkInterface.GetAllNetworkInterfaces();
        }
        catch (NetworkInformationException)
        {
            // An interface disappeared during the enumeration. The next call retries.
            return [];
        }
    }
}

using System.Globalization;
using System.Net;
using System.Net.Sockets;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Node.Settings;

namespace AkkaHa.Node.Checks;

/// <summary>Checks that the nodes' addresses are distinct, and that this node's belongs to this host.</summary>
internal static class AddressCheck
{
    public static async Task<IReadOnlyList<string>> ProblemsAsync(NodeSettings settings)
    {
        var problems = new List<string>();
        var endpoints = new Dictionary<IPEndPoint, PeerSettings>();
        foreach (var node in settings.Nodes.Values)
        {
            var key = $"akkaha.nodes.{node.Name}.address";
            if (await Resolve(node.Host).ConfigureAwait(false) is not { } address)
            {
                problems.Add(
                    $"{key} is {node.Host}, which does not resolve on this host. Add it to /etc/hosts or DNS, "
                    + "or use an IP address.");
                continue;
            }

            if (!endpoints.TryAdd(new IPEndPoint(address, node.Port), node))
                problems.Add(
                    $"{key} is {node.Host}, which resolves to {address}, "
                    + $"the address of {endpoints[new IPEndPoint(address, node.Port)].Name}.");
            if (node.Name == settings.Node && !CanListen(address, 0))
                problems.Add(
                    $"{key} is {node.Host}, which is not an address of this host, so {node.Name} cannot listen there. "
                    + "Is akkaha.node the name of this node?");
            else if (node.Name == settings.Node && !CanListen(address, node.Port) && !DaemonLock.IsHeld(settings.DataDirectory))
                problems.Add(string.Create(
                    CultureInfo.InvariantCulture,
                    $"{key} is {node.Host}:{node.Port}, but the port is in use or this user may not bind it. "
                    + $"Stop the program that uses it, or change the port on all nodes."));
        }

        if (settings.Self.SecondAddress is { } second && !CanListen(second, 0))
            problems.Add(
                $"akkaha.nodes.{settings.Node}.second-address is {second}, but no interface of this host has that "
                + "address, which leaves only one link. Bring the interface up, or correct the address.");

        // Debian's /etc/hosts maps the host's own name to 127.0.1.1.
        var own = endpoints.FirstOrDefault(p => p.Value.Name == settings.Node).Key?.Address;
        if (own is not null && IPAddress.IsLoopback(own) && endpoints.Keys.Any(p => !IPAddress.IsLoopback(p.Address)))
            problems.Add(
                $"akkaha.nodes.{settings.Node}.address is {settings.Self.Host}, which resolves to {own} on this host. "
                + "Use an address that the other nodes can reach.");
        return problems;
    }

    private static async Task<IPAddress?> Resolve(string host)
    {
        try
        {
            return await NodeAddresses.ResolveAsync(host).ConfigureAwait(false);
        }
        catch (SocketException)
        {
            return null;
        }
    }

    /// <summary>Whether this user can bind the address and port. Port 0 tests only the address.</summary>
    public static bool CanListen(IPAddress address, int port)
    {
        using var socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.Bind(new IPEndPoint(address, port));
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }
}

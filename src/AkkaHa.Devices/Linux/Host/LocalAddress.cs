using System.Net.NetworkInformation;
using System.Net.Sockets;

namespace AkkaHa.Devices.Linux.Host;

/// <summary>Which of this host's addresses others see.</summary>
internal static class LocalAddress
{
    /// <summary>The source address of this host's traffic to another host. Nothing is sent.</summary>
    /// <exception cref="InvalidOperationException">There is no route to the host.</exception>
    public static string Toward(string host, int port)
    {
        try
        {
            using var socket = new Socket(SocketType.Dgram, ProtocolType.Udp);
            socket.Connect(host, port);
            var address = ((System.Net.IPEndPoint)socket.LocalEndPoint!).Address;
            return (address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address).ToString();
        }
        catch (SocketException e)
        {
            throw new InvalidOperationException($"No route to {host}: {e.Message}", e);
        }
    }

    internal static bool IsOwn(System.Net.IPAddress address) => System.Net.IPAddress.IsLoopback(address)
        || IPGlobalProperties.GetIPGlobalProperties().GetUnicastAddresses().Any(own => own.Address.Equals(address));

    public static bool IsFree(string address, int port)
    {
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.Bind(new System.Net.IPEndPoint(System.Net.IPAddress.Parse(address), port));
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }
}

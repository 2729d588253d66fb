using System.Net;
using System.Net.Sockets;

namespace AkkaHa.TestSupport;

/// <summary>Ports for servers that a test starts later.</summary>
internal static class Ports
{
    // Below the ephemeral range, whose ports any connection could take before the server binds.
    private const int First = 20000;
    private const int Blocks = 120;
    private const int BlockSize = 100;

    private static int _taken;

    /// <summary>A loopback port that is free for TCP and UDP. Concurrent test processes use different blocks.</summary>
    public static int Free()
    {
        for (var tries = 0; tries < BlockSize; tries++)
        {
            var port = First + (Environment.ProcessId % Blocks * BlockSize) + (Interlocked.Increment(ref _taken) % BlockSize);
            if (CanBind(port, SocketType.Stream, ProtocolType.Tcp) && CanBind(port, SocketType.Dgram, ProtocolType.Udp))
                return port;
        }

        throw new InvalidOperationException("All ports of this test process are in use. End the servers that earlier tests have left running.");
    }

    private static bool CanBind(int port, SocketType type, ProtocolType protocol)
    {
        using var socket = new Socket(AddressFamily.InterNetwork, type, protocol);
        try
        {
            socket.Bind(new IPEndPoint(IPAddress.Loopback, port));
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }
}

using System.Buffers.Binary;
using System.Net.Sockets;

namespace AkkaHa.Devices.Network;

/// <summary>
/// Makes a TCP connection send lost packets again soon: where 30 % are lost, it would else stand still for longer than heartbeats may stay out.
/// Each option is used where the kernel has it.
/// </summary>
internal static class TcpPatience
{
    // From <netinet/tcp.h> of Linux; .NET has no names for them.
    private const int IpProtoTcp = 6;
    private const int Info = 11;
    private const int Congestion = 13;
    private const int ThinLinearTimeouts = 16;
    private const int UserTimeout = 18;
    private const int RtoMaxMs = 44;
    private const int RtoMinUs = 45;
    private const int DelackMaxUs = 46;

    /// <summary>Sets a connection up, before it is opened or after it was accepted.</summary>
    public static void Apply(Socket socket)
    {
        socket.NoDelay = true;
        if (!OperatingSystem.IsLinux())
            return;

        // Data that stays unacknowledged for so long breaks the connection.
        Set(socket, UserTimeout, 30_000);
        Set(socket, RtoMaxMs, 1_000);
        // Pauses between tries begin here. Where many packets are lost, pauses also count as round trips and make the next ones longer: at 30 % loss
        // and 7 kB/s one stream in thirty stood still for 10 s and more with 50 ms, and none of 200 with 20 ms.
        Set(socket, RtoMinUs, 20_000);
        // Acknowledgements that wait longer than that would make the other side send again what has arrived.
        Set(socket, DelackMaxUs, 10_000);
        // Pauses stay equal at first, as long as little is under way. Under bbr, many a host's own, no stream counts as such; every kernel has reno.
        Set(socket, ThinLinearTimeouts, 1);
        Set(socket, Congestion, "reno"u8);
    }

    /// <summary>Whether what was sent has to be sent again because no acknowledgement comes. True also where nobody can tell.</summary>
    public static bool IsHeldUp(Socket socket)
    {
        // The first fields of struct tcp_info: state, ca_state, retransmits.
        const int Retransmits = 2;
        Span<byte> info = stackalloc byte[Retransmits + 1];
        try
        {
            return !OperatingSystem.IsLinux() || socket.GetRawSocketOption(IpProtoTcp, Info, info) < info.Length || info[Retransmits] > 0;
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            return true;
        }
    }

    private static void Set(Socket socket, int option, int value)
    {
        Span<byte> bytes = stackalloc byte[sizeof(int)];
        if (BitConverter.IsLittleEndian)
            BinaryPrimitives.WriteInt32LittleEndian(bytes, value);
        else
            BinaryPrimitives.WriteInt32BigEndian(bytes, value);
        Set(socket, option, bytes);
    }

    private static void Set(Socket socket, int option, ReadOnlySpan<byte> value)
    {
        try
        {
            socket.SetRawSocketOption(IpProtoTcp, option, value);
        }
        catch (SocketException)
        {
            // The kernel does not have it.
        }
    }
}

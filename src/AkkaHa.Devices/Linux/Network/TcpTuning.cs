using System.Buffers.Binary;
using System.Net.Sockets;

namespace AkkaHa.Devices.Linux.Network;

/// <summary>
/// Tunes a TCP connection to retransmit quickly. At 30 % packet loss it would otherwise stall for longer than the
/// heartbeat timeout. Options that the kernel lacks are skipped.
/// </summary>
internal static class TcpTuning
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

    /// <summary>Configures a socket, before it connects or after it was accepted.</summary>
    /// <param name="socket">The socket.</param>
    /// <param name="delay">The round trip if the link is slow; otherwise zero.</param>
    public static void Apply(Socket socket, TimeSpan delay)
    {
        socket.NoDelay = true;
        if (!OperatingSystem.IsLinux())
            return;

        // The connection is aborted if data stays unacknowledged this long.
        Set(socket, UserTimeout, 30_000);
        AllowFor(socket, delay);
        // Acknowledgements delayed beyond that timeout would make the peer retransmit data that has arrived.
        Set(socket, DelackMaxUs, 10_000);
        // Thin streams use no backoff at first. Under bbr, a common default, no stream counts as thin. Every kernel has
        // reno.
        Set(socket, ThinLinearTimeouts, 1);
        Set(socket, Congestion, "reno"u8);
    }

    /// <summary>
    /// Sets the limits of the retransmission timeout for the round trip of a slow link, or zero. If the timeout were
    /// shorter than a round trip, every segment would count as lost, and the connection would carry next to nothing.
    /// </summary>
    public static void AllowFor(Socket socket, TimeSpan delay)
    {
        if (!OperatingSystem.IsLinux())
            return;
        const int KernelMaxMs = 120_000;
        const int KernelMinUs = 200_000;
        Set(socket, RtoMaxMs, (int)Math.Min(1_000 + (2 * delay.TotalMilliseconds), KernelMaxMs));
        // The initial retransmission timeout. Under heavy loss, timeouts inflate the measured round trip and so the
        // later timeouts. At 30 % loss and 7 kB/s, one stream in thirty stalled for 10 s or more with 50 ms, and none
        // of 200 with 20 ms.
        Set(socket, RtoMinUs, delay == TimeSpan.Zero ? 20_000 : KernelMinUs);
    }

    /// <summary>Whether the connection is retransmitting unacknowledged data. Also true if that is unknown.</summary>
    public static bool IsRetransmitting(Socket socket)
    {
        // The first fields of struct tcp_info: state, ca_state, retransmits.
        const int Retransmits = 2;
        Span<byte> info = stackalloc byte[Retransmits + 1];
        try
        {
            return !OperatingSystem.IsLinux()
                || socket.GetRawSocketOption(IpProtoTcp, Info, info) < info.Length
                || info[Retransmits] > 0;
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
            // The kernel lacks this option.
        }
    }
}

using System.Buffers.Binary;

namespace AkkaHa.Devices.Linux.Processes;

/// <summary>An established TCP connection that a process has opened, with what only its socket can show.</summary>
/// <param name="RemotePort">The server's port.</param>
/// <param name="SinceReceived">The time since data last arrived.</param>
/// <param name="HasUnacknowledged">Whether the server has yet to acknowledge some data.</param>
internal sealed unsafe record OwnConnection(int RemotePort, TimeSpan SinceReceived, bool HasUnacknowledged)
{
    private const int TcpLevel = 6, TcpInfo = 11;
    private const byte Established = 1, Listening = 10;

    // Offsets in struct tcp_info, and the size of struct sockaddr_in6.
    private const int Unacknowledged = 24, LastDataReceived = 52, InfoLength = 56, AddressLength = 28;

    /// <summary>Those of a process; null if it has exited, or may not be inspected.</summary>
    public static List<OwnConnection>? Of(int pid)
    {
        var process = LibC.PidfdOpen(pid);
        if (process < 0)
            return null;
        var sockets = OpenFile.Descriptors(pid)
            .Where(open => open.Target.StartsWith("socket:", StringComparison.Ordinal))
            .Select(open => Inspect(process, open.Number)).ToList();
        LibC.Close(process);
        if (sockets.TrueForAll(socket => socket is null))
            return null;
        var served = sockets.Where(socket => socket?.State == Listening).Select(socket => socket!.LocalPort).ToList();
        return
        [
            .. from socket in sockets
               where socket?.State == Established && !served.Contains(socket.LocalPort)
               select socket.Connection,
        ];
    }

    // Any socket but TCP's has the state 0.
    private static Socket? Inspect(int process, int descriptor)
    {
        var socket = LibC.PidfdGetfd(process, descriptor);
        if (socket < 0)
            return null;
        var info = stackalloc byte[InfoLength];
        var local = stackalloc byte[AddressLength];
        var remote = stackalloc byte[AddressLength];
        var (infoLength, localLength, remoteLength) = (InfoLength, AddressLength, AddressLength);
        _ = LibC.GetSocketOption(socket, TcpLevel, TcpInfo, info, ref infoLength);
        _ = LibC.GetSocketName(socket, local, ref localLength);
        _ = LibC.GetPeerName(socket, remote, ref remoteLength);
        LibC.Close(socket);
        var silence = TimeSpan.FromMilliseconds(*(uint*)(info + LastDataReceived));
        return new(info[0], PortOf(local), new(PortOf(remote), silence, *(uint*)(info + Unacknowledged) > 0));
    }

    private static int PortOf(byte* address) => BinaryPrimitives.ReadUInt16BigEndian(new Span<byte>(address + 2, 2));

    private sealed record Socket(byte State, int LocalPort, OwnConnection Connection);
}

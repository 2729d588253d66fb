using System.Buffers.Binary;
using System.Net;
using System.Runtime.InteropServices;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Linux.Network;

/// <summary>A TCP connection of any process in the calling thread's network namespace.</summary>
internal sealed class TcpConnection
{
    private const int AddressFamilyInet = 2;
    private const int AddressFamilyInet6 = 10;
    private const int AddressFamilyNetlink = 16;
    private const int SocketDatagram = 2;
    private const int NetlinkSocketDiagnosis = 4;
    private const ushort SocketDestroy = 21;
    private const ushort IsRequest = 1;
    private const byte Tcp = 6;

    private readonly TcpSocket _socket;

    private TcpConnection(TcpSocket socket) => _socket = socket;

    public int RemotePort => _socket.RemotePort;

    /// <summary>
    /// Those that no process owns, but whose data the kernel still tries to deliver. That lasts minutes if the link is
    /// down.
    /// </summary>
    /// <exception cref="IOException">The kernel's tables cannot be read.</exception>
    public static IEnumerable<TcpConnection> Orphans() =>
        Where(socket => socket is { IsClosing: true, Inode: 0, Unsent: > 1 });

    /// <exception cref="IOException">The kernel's tables cannot be read.</exception>
    public static IEnumerable<TcpConnection> To(IPEndPoint server) => Where(socket =>
        socket.RemotePort == server.Port && new IPAddress(AddressOf(socket.Remote)).Equals(server.Address));

    /// <summary>
    /// Asks the kernel to drop it with its data. That needs CAP_NET_ADMIN and CONFIG_INET_DIAG_DESTROY. List the
    /// connections again to check the result.
    /// </summary>
    public unsafe void Drop()
    {
        // struct nlmsghdr (16 bytes), then struct inet_diag_req_v2 (56 bytes).
        Span<byte> request = stackalloc byte[72];
        request.Clear();
        MemoryMarshal.Write(request, request.Length);
        MemoryMarshal.Write(request[4..], SocketDestroy);
        MemoryMarshal.Write(request[6..], IsRequest);
        var isIPv4 = _socket.Local.IndexOf(':', StringComparison.Ordinal) == 8;
        request[16] = (byte)(isIPv4 ? AddressFamilyInet : AddressFamilyInet6);
        request[17] = Tcp;
        BinaryPrimitives.WriteUInt16BigEndian(request[24..], (ushort)_socket.LocalPort);
        BinaryPrimitives.WriteUInt16BigEndian(request[26..], (ushort)_socket.RemotePort);
        AddressOf(_socket.Local).CopyTo(request[28..]);
        AddressOf(_socket.Remote).CopyTo(request[44..]);
        // INET_DIAG_NOCOOKIE: the addresses alone identify the socket.
        request[64..].Fill(0xFF);

        var kernel = LibC.Socket(AddressFamilyNetlink, SocketDatagram | LibC.OCloseOnExec, NetlinkSocketDiagnosis);
        if (kernel < 0)
            return;
        // The kernel executes the request before the call returns.
        fixed (byte* bytes = request)
            LibC.Write(kernel, bytes, (nuint)request.Length);
        LibC.Close(kernel);
    }

    /// <exception cref="IOException">The kernel's tables cannot be read.</exception>
    public static IEnumerable<TcpConnection> Where(Func<TcpSocket, bool> matches) =>
        from name in TcpSocket.Tables
        let table = "/proc/thread-self/net/" + name
        where File.Exists(table)
        from socket in TcpSocket.Read(File.ReadLines(table))
        where matches(socket)
        select new TcpConnection(socket);

    private static byte[] AddressOf(string endpoint) =>
        [.. endpoint.Split(':')[0].Chunk(8).SelectMany(word => BitConverter.GetBytes(TcpSocket.Number(word)))];
}

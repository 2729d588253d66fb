using System.Buffers.Binary;
using System.Globalization;
using System.Runtime.InteropServices;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Network;

/// <summary>A TCP connection that no process has any more, and whose data the kernel still tries to deliver: for minutes, if the link is down.</summary>
internal sealed class OrphanConnection
{
    private const int AddressFamilyInet = 2;
    private const int AddressFamilyInet6 = 10;
    private const int AddressFamilyNetlink = 16;
    private const int SocketDatagram = 2;
    private const int NetlinkSocketDiagnosis = 4;
    private const ushort SocketDestroy = 21;
    private const ushort IsRequest = 1;
    private const byte Tcp = 6;

    // As /proc/net/tcp writes them: the address in words of 32 bits, a colon, the port.
    private readonly string _local;
    private readonly string _remote;

    private OrphanConnection(string local, string remote) => (_local, _remote) = (local, remote);

    public int RemotePort => PortOf(_remote);

    /// <summary>All in the network namespace of the calling thread.</summary>
    /// <exception cref="IOException">The kernel does not tell.</exception>
    public static IEnumerable<OrphanConnection> All() =>
        from table in (string[])["/proc/thread-self/net/tcp", "/proc/thread-self/net/tcp6"]
        where File.Exists(table)
        from line in File.ReadLines(table).Skip(1)
        let fields = line.Split(' ', StringSplitOptions.RemoveEmptyEntries)
        // FIN-WAIT-1, LAST-ACK or CLOSING, and without an inode. The closing itself counts as one byte.
        where fields is [_, _, _, "04" or "09" or "0B", var queues, _, _, _, _, "0", ..] && Number(queues.AsSpan(0, 8)) > 1
        select new OrphanConnection(fields[1], fields[2]);

    /// <summary>Has the kernel drop it with its data. That needs CAP_NET_ADMIN and CONFIG_INET_DIAG_DESTROY; <see cref="All"/> tells whether it is gone.</summary>
    public unsafe void Drop()
    {
        // struct nlmsghdr (16 bytes), then struct inet_diag_req_v2 (56 bytes).
        Span<byte> request = stackalloc byte[72];
        request.Clear();
        MemoryMarshal.Write(request, request.Length);
        MemoryMarshal.Write(request[4..], SocketDestroy);
        MemoryMarshal.Write(request[6..], IsRequest);
        request[16] = (byte)(_local.IndexOf(':', StringComparison.Ordinal) == 8 ? AddressFamilyInet : AddressFamilyInet6);
        request[17] = Tcp;
        BinaryPrimitives.WriteUInt16BigEndian(request[24..], (ushort)PortOf(_local));
        BinaryPrimitives.WriteUInt16BigEndian(request[26..], (ushort)PortOf(_remote));
        WriteAddress(request[28..], _local);
        WriteAddress(request[44..], _remote);
        // INET_DIAG_NOCOOKIE: the addresses alone name it.
        request[64..].Fill(0xFF);

        var kernel = LibC.Socket(AddressFamilyNetlink, SocketDatagram | LibC.OCloseOnExec, NetlinkSocketDiagnosis);
        if (kernel < 0)
            return;
        // The kernel carries it out before the call returns.
        fixed (byte* bytes = request)
            LibC.Write(kernel, bytes, (nuint)request.Length);
        LibC.Close(kernel);
    }

    private static void WriteAddress(Span<byte> to, string endpoint)
    {
        for (var word = 0; endpoint[8 * word] != ':'; word++)
            MemoryMarshal.Write(to[(4 * word)..], Number(endpoint.AsSpan(8 * word, 8)));
    }

    private static int PortOf(string endpoint) => (int)Number(endpoint.AsSpan()[^4..]);

    private static uint Number(ReadOnlySpan<char> digits) => uint.Parse(digits, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture);
}

using System.Runtime.InteropServices;
using System.Text;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Linux.Network;

/// <summary>
/// A network interface in the calling thread's namespace. It is read through rtnetlink(7), because sysfs shows neither
/// its kind nor the namespace of its peer.
/// </summary>
/// <param name="Index">Its number.</param>
/// <param name="Name">Its name.</param>
/// <param name="Kind">Such as <c>veth</c>; null for a physical NIC.</param>
/// <param name="IsUp">Whether it is administratively up.</param>
/// <param name="PeerNamespace">The id of another namespace that has its peer or lower interface, if any.</param>
internal sealed record NetworkLink(int Index, string Name, string? Kind, bool IsUp, int? PeerNamespace)
{
    private const int AddressFamilyNetlink = 16;
    private const int SocketRaw = 3;
    private const int NetlinkRoute = 0;
    private const int ReplyBytes = 1 << 16;

    // Message types and flags.
    private const ushort Error = 2, Done = 3, GetLink = 18, SetLink = 19, GetNamespaceId = 90;
    private const ushort IsRequest = 1, WantsAck = 4, WantsAll = 0x300;

    // The lengths of nlmsghdr, ifinfomsg, the aligned rtgenmsg and rtattr.
    private const int HeaderLength = 16, LinkLength = 16, FamilyLength = 4, AttributeLength = 4;

    // Attributes of a link, of its LinkInfo, and of a namespace.
    private const ushort LinkName = 3, LinkInfo = 18, LinkNamespaceId = 37, InfoKind = 1;
    private const ushort NamespaceId = 1, NamespacePid = 2;

    private const int UpFlag = 1, LoopbackFlag = 8;

    public bool IsVeth => Kind == "veth";

    /// <exception cref="IOException">The kernel refuses.</exception>
    public static List<NetworkLink> All() => Ask(GetLink, WantsAll, new byte[LinkLength]).ConvertAll(Parse);

    /// <summary>The veth interfaces that lead into the network namespace of a process.</summary>
    /// <exception cref="IOException">The kernel refuses, or the process is gone.</exception>
    public static List<NetworkLink> LeadingTo(int pid)
    {
        // First, because the kernel gives a namespace its id when it lists a link that leads there.
        var links = All();
        var request = new byte[FamilyLength + AttributeLength + sizeof(int)];
        MemoryMarshal.Write(request.AsSpan(FamilyLength), (ushort)(AttributeLength + sizeof(int)));
        MemoryMarshal.Write(request.AsSpan(FamilyLength + sizeof(ushort)), NamespacePid);
        MemoryMarshal.Write(request.AsSpan(FamilyLength + AttributeLength), pid);
        var reply = Ask(GetNamespaceId, WantsAck, request)[0];
        var id = BitConverter.ToInt32(Attribute(reply[FamilyLength..], NamespaceId));
        return links.FindAll(link => link.IsVeth && link.PeerNamespace == id);
    }

    /// <exception cref="IOException">The kernel refuses, or the interface is gone.</exception>
    public void Set(bool isUp)
    {
        // The family and type, the index, the flags, and the mask of those that change.
        int[] link = [0, Index, isUp ? UpFlag : 0, UpFlag];
        Ask(SetLink, WantsAck, MemoryMarshal.AsBytes(link.AsSpan()).ToArray());
    }

    private static NetworkLink Parse(byte[] message)
    {
        var (flags, attributes) = (BitConverter.ToInt32(message, 8), message[LinkLength..]);
        var kind = Text(Attribute(Attribute(attributes, LinkInfo) ?? [], InfoKind));
        return new(
            BitConverter.ToInt32(message, 4),
            Text(Attribute(attributes, LinkName)) ?? "",
            (flags & LoopbackFlag) != 0 ? "loopback" : kind,
            (flags & UpFlag) != 0,
            Attribute(attributes, LinkNamespaceId) is { } id ? BitConverter.ToInt32(id) : null);
    }

    private static string? Text(byte[]? value) => value is null ? null : Encoding.UTF8.GetString(value).TrimEnd('\0');

    private static int Aligned(int length) => (length + 3) & ~3;

    private static byte[]? Attribute(byte[] attributes, ushort type)
    {
        const int TypeMask = 0x3fff;
        for (var at = 0; at < attributes.Length;)
        {
            var length = BitConverter.ToUInt16(attributes, at);
            if ((BitConverter.ToUInt16(attributes, at + sizeof(ushort)) & TypeMask) == type)
                return attributes[(at + AttributeLength)..(at + length)];
            at += Aligned(length);
        }

        return null;
    }

    private static unsafe List<byte[]> Ask(ushort type, ushort flags, byte[] body)
    {
        byte[] request = [.. new byte[HeaderLength], .. body];
        MemoryMarshal.Write(request, request.Length);
        MemoryMarshal.Write(request.AsSpan(4), type);
        MemoryMarshal.Write(request.AsSpan(6), (ushort)(IsRequest | flags));
        var socket = LibC.Socket(AddressFamilyNetlink, SocketRaw | LibC.OCloseOnExec, NetlinkRoute);
        if (socket < 0)
            throw Failure(Marshal.GetLastPInvokeError());
        try
        {
            fixed (byte* bytes = request)
            {
                return LibC.Write(socket, bytes, (nuint)request.Length) < 0
                    ? throw Failure(Marshal.GetLastPInvokeError())
                    : Replies(socket);
            }
        }
        finally
        {
            LibC.Close(socket);
        }
    }

    private static List<byte[]> Replies(int socket)
    {
        List<byte[]> replies = [];
        var buffer = new byte[ReplyBytes];
        while (true)
        {
            var count = (int)LibC.Read(socket, out buffer[0], ReplyBytes);
            if (count < 0)
                throw Failure(Marshal.GetLastPInvokeError());
            for (var at = 0; at < count; at += Aligned(BitConverter.ToInt32(buffer, at)))
            {
                var reply = buffer[(at + HeaderLength)..(at + BitConverter.ToInt32(buffer, at))];
                // An acknowledgement is an error with the number 0.
                if (BitConverter.ToUInt16(buffer, at + 4) is Error or Done)
                    return BitConverter.ToInt32(reply) is < 0 and var error ? throw Failure(-error) : replies;
                replies.Add(reply);
            }
        }
    }

    private static IOException Failure(int error) =>
        new($"the kernel refused a call on a network interface: {Marshal.GetPInvokeErrorMessage(error)}");
}

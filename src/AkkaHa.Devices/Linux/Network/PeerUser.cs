using System.Globalization;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Linux.Network;

/// <summary>
/// The user at the other end of a Unix socket. <c>Name</c> is the numeric id if the user has no name.
/// </summary>
internal sealed record PeerUser(uint Id, string Name)
{
    private const int SolSocket = 1;
    private const int SoPeerCred = 17;
    private const int BufferSize = 16 * 1024;

    /// <summary>
    /// Whether this is root or the process's own user. Both already have all the process's privileges.
    /// </summary>
    public bool IsTrusted => Id == 0 || Id == LibC.GetEffectiveUserId();

    /// <summary>Asks the kernel who connected.</summary>
    /// <exception cref="SocketException">The kernel does not know it.</exception>
    public static PeerUser Of(Socket connection)
    {
        ArgumentNullException.ThrowIfNull(connection);
        // struct ucred: pid, uid, gid
        Span<byte> credentials = stackalloc byte[3 * sizeof(int)];
        connection.GetRawSocketOption(SolSocket, SoPeerCred, credentials);
        var id = BitConverter.ToUInt32(credentials[sizeof(int)..]);
        return new PeerUser(id, NameOf(id) ?? id.ToString(CultureInfo.InvariantCulture));
    }

    private static unsafe string? NameOf(uint id)
    {
        var (entry, buffer) = (default(LibC.UserEntry), new byte[BufferSize]);
        fixed (byte* pointer = buffer)
            return LibC.GetUser(id, &entry, pointer, BufferSize, out var found) == 0 && found != 0
                ? Marshal.PtrToStringUTF8(entry.Name)
                : null;
    }
}

using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Text;
using AkkaHa.Devices.Processes;
using AkkaHa.Devices.Storage;

namespace AkkaHa.Devices.Network;

/// <summary>A Unix socket of this daemon's own, from the moment in which nobody else has it. Its file is gone at the end.</summary>
internal sealed class LocalSocket : IDisposable
{
    private const int PathLimit = 107;
    private const UnixFileMode OwnerAndGroup = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead | UnixFileMode.GroupWrite;
    private const UnixFileMode OwnFolder = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;
    private const UnixFileMode GroupFolder = OwnFolder | UnixFileMode.GroupRead | UnixFileMode.GroupExecute;

    private readonly LockFile _lock;

    private LocalSocket(Socket socket, LockFile heldLock) => (Socket, _lock) = (socket, heldLock);

    /// <summary>The socket, bound and not listening yet.</summary>
    public Socket Socket { get; }

    /// <summary>Makes the socket. Only the owner and the group can connect once it listens.</summary>
    /// <param name="path">Its file. One that a dead daemon has left is replaced, and nothing else.</param>
    /// <param name="group">The group; null for that of the process.</param>
    /// <exception cref="IOException">It cannot be made; says why, as a phrase.</exception>
    public static LocalSocket Make(string path, string? group)
    {
        ArgumentNullException.ThrowIfNull(path);
        if (!OperatingSystem.IsLinux())
            throw new IOException("this system does not support Unix sockets");
        if (Problem(path, group) is { } problem)
            throw new IOException(problem);
        var groupId = group is null ? null : LibC.GroupId(group);
        try
        {
            var folder = Path.GetDirectoryName(path)!;
            if (!Directory.Exists(folder))
            {
                Directory.CreateDirectory(folder, groupId is null ? OwnFolder : GroupFolder);
                Give(folder, groupId);
            }

            var held = LockFile.TryTake(path + ".lock")
                ?? throw new IOException("another daemon on this host is using it");
            try
            {
                return new LocalSocket(Bound(path, groupId), held);
            }
            catch
            {
                held.Dispose();
                throw;
            }
        }
        catch (Exception e) when (e is UnauthorizedAccessException or SocketException)
        {
            throw new IOException(e.Message.TrimEnd('.'), e);
        }
    }

    /// <summary>Why no socket can be made there for that group, whoever listens; null where one can.</summary>
    public static string? Problem(string path, string? group) =>
        Encoding.UTF8.GetByteCount(path) is > PathLimit and var length
            ? FormattableString.Invariant(
                $"its path is {length} bytes long, and the limit for a socket is {PathLimit}")
        : group is not null && LibC.GroupId(group) is null ? $"the group {group} does not exist"
        : null;

    /// <summary>Speaks to who listens on a socket.</summary>
    /// <exception cref="SocketException">Nobody does, or not for this user.</exception>
    public static Socket Connect(string path)
    {
        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            socket.Connect(new UnixDomainSocketEndPoint(path));
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>Why nobody can be spoken to over a socket; null where somebody listens.</summary>
    public static SocketException? Refusal(string path)
    {
        try
        {
            using var socket = Connect(path);
            return null;
        }
        catch (SocketException e)
        {
            return e;
        }
        // No socket has such a path.
        catch (ArgumentException)
        {
            return new SocketException((int)SocketError.InvalidArgument);
        }
    }

    /// <inheritdoc />
    public void Dispose()
    {
        Socket.Dispose();
        _lock.Dispose();
    }

    private static Socket Bound(string path, uint? group)
    {
        if (File.Exists(path))
        {
            if (FileNumbers.Of(path) is not { IsSocket: true })
                throw new IOException("the path exists and is not a socket");
            File.Delete(path);
        }

        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            // Nobody can connect before it listens, and then its rights are set.
            socket.Bind(new UnixDomainSocketEndPoint(path));
            if (!OperatingSystem.IsWindows())
                File.SetUnixFileMode(path, OwnerAndGroup);
            Give(path, group);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private static void Give(string path, uint? group)
    {
        if (group is { } id && LibC.Chown(path, LibC.Unchanged, id) != 0)
            throw new IOException(
                $"Cannot change the group of {path}: {LibC.Describe(Marshal.GetLastPInvokeError())}");
    }
}

using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Text;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Linux.Network;

/// <summary>A Unix socket that this daemon holds exclusively. Disposing it deletes its file.</summary>
internal sealed class LocalSocket : IDisposable
{
    private const int PathLimit = 107;
    private const UnixFileMode OwnerAndGroup =
        UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead | UnixFileMode.GroupWrite;
    private const UnixFileMode OwnerDirectoryMode = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;
    private const UnixFileMode GroupDirectoryMode = OwnerDirectoryMode | UnixFileMode.GroupRead | UnixFileMode.GroupExecute;

    private readonly LockFile _lock;

    private LocalSocket(Socket socket, LockFile heldLock) => (Socket, _lock) = (socket, heldLock);

    /// <summary>The socket, bound and not listening yet.</summary>
    public Socket Socket { get; }

    /// <summary>Creates the socket. Only the owner and the group can connect once it listens.</summary>
    /// <param name="path">Its file. A socket left by a dead daemon is replaced, but no other file is.</param>
    /// <param name="group">The group; null for that of the process.</param>
    /// <exception cref="IOException">It cannot be created. The message is a phrase.</exception>
    public static LocalSocket Create(string path, string? group)
    {
        ArgumentNullException.ThrowIfNull(path);
        if (!OperatingSystem.IsLinux())
            throw new IOException("this system does not support Unix sockets");
        if (Problem(path, group) is { } problem)
            throw new IOException(problem);
        var groupId = group is null ? null : LibC.GroupId(group);
        try
        {
            var directory = Path.GetDirectoryName(path)!;
            if (!Directory.Exists(directory))
            {
                Directory.CreateDirectory(directory, groupId is null ? OwnerDirectoryMode : GroupDirectoryMode);
                SetGroup(directory, groupId);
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

    /// <summary>Why the path or the group is invalid; null if both are valid. Ignores whether it is in use.</summary>
    public static string? Problem(string path, string? group) =>
        Encoding.UTF8.GetByteCount(path) is > PathLimit and var length
            ? FormattableString.Invariant(
                $"its path is {length} bytes long, and the limit for a socket is {PathLimit}")
        : group is not null && LibC.GroupId(group) is null ? $"the group {group} does not exist"
        : null;

    /// <exception cref="SocketException">Nothing listens on the path, or this user may not connect.</exception>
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

    /// <summary>The error from connecting to a socket; null if the connection succeeds.</summary>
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
        // The path is invalid for a socket.
        catch (ArgumentException)
        {
            return new SocketException((int)SocketError.InvalidArgument);
        }
    }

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
            // Nobody can connect before it listens, and its permissions are set by then.
            socket.Bind(new UnixDomainSocketEndPoint(path));
            if (!OperatingSystem.IsWindows())
                File.SetUnixFileMode(path, OwnerAndGroup);
            SetGroup(path, group);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private static void SetGroup(string path, uint? group)
    {
        if (group is { } id && LibC.Chown(path, LibC.Unchanged, id) != 0)
            throw new IOException(
                $"Cannot change the group of {path}: {LibC.Describe(Marshal.GetLastPInvokeError())}");
    }
}

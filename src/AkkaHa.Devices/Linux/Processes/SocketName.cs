using AkkaHa.Devices.Processes;
using Microsoft.Win32.SafeHandles;

namespace AkkaHa.Devices.Linux.Processes;

/// <summary>
/// A path to another process's Unix socket that works even after the socket's file was deleted. The socket still
/// references the file, and the kernel opens it for a process that can duplicate the socket. That needs Linux 5.6,
/// CAP_SYS_PTRACE and CAP_NET_ADMIN.
/// </summary>
internal sealed class SocketName : IDisposable
{
    private const nuint OpenBoundFile = 0x89E0; // SIOCUNIXFILE

    private readonly SafeFileHandle? _file;

    private SocketName(string path, SafeFileHandle? file) => (Path, _file) = (path, file);

    /// <summary>The path to connect to, valid until this is disposed.</summary>
    public string Path { get; }

    /// <summary>
    /// Finds the socket that a process has bound to a path; null if the file is gone and the socket is inaccessible.
    /// </summary>
    public static SocketName? Find(WatchedProcess process, string path) =>
        File.Exists(path) ? new SocketName(path, null) : Removed(process, path);

    public void Dispose() => _file?.Dispose();

    private static unsafe SocketName? Removed(WatchedProcess process, string path)
    {
        using var socket = Listener(process.Id, path) is { } descriptor ? process.TakeCopy(descriptor) : null;
        var file = socket is null ? -1 : LibC.Ioctl((int)socket.DangerousGetHandle(), OpenBoundFile, null);
        return file < 0 ? null : new SocketName(
            FormattableString.Invariant($"/proc/self/fd/{file}"), new SafeFileHandle(file, ownsHandle: true));
    }

    /// <summary>
    /// The descriptor on which a process listens at a path. Other processes may have bound the same path, earlier or
    /// later.
    /// </summary>
    private static int? Listener(int pid, string path) => ProcFs.OrDefault(() =>
    {
        var sockets = File.ReadLines(ProcFs.PathOf(pid, "net/unix"))
            .Select(line => line.Split(' ', 8, StringSplitOptions.RemoveEmptyEntries))
            .Where(fields => fields is [_, _, _, ProcessSockets.UnixListens, _, _, _, var bound] && bound == path)
            .Select(fields => $"socket:[{fields[6]}]").ToHashSet(StringComparer.Ordinal);
        return OpenFile.Descriptors(pid).Where(open => sockets.Contains(open.Target))
            .Select(open => (int?)open.Number).FirstOrDefault();
    });
}

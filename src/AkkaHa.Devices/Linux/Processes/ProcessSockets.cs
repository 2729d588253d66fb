using AkkaHa.Devices.Linux.Network;

namespace AkkaHa.Devices.Linux.Processes;

/// <summary>The listening sockets and outgoing connections of a process.</summary>
internal static class ProcessSockets
{
    /// <summary>The flags of a Unix socket that listens (__SO_ACCEPTCON), as /proc/net/unix writes them.</summary>
    public const string UnixListens = "00010000";

    /// <summary>Whether a process listens on a Unix socket or a TCP port.</summary>
    public static bool Listens(int pid)
    {
        var open = Open(pid);
        bool IsOwnListener(string line) =>
            line.Split(' ', StringSplitOptions.RemoveEmptyEntries) is [_, _, _, UnixListens, _, _, var inode, ..]
            && open.Contains($"socket:[{inode}]");
        return open.Count > 0
            && (Table(pid, "unix").Any(IsOwnListener) || Tcp(pid, open).Any(socket => socket.Listens));
    }

    /// <summary>The TCP connections that a process has opened itself.</summary>
    public static IEnumerable<TcpSocket> OutgoingConnections(int pid)
    {
        var sockets = Tcp(pid, Open(pid)).ToList();
        var served = sockets.Where(socket => socket.Listens).Select(socket => socket.LocalPort).ToHashSet();
        return sockets.Where(socket => !served.Contains(socket.LocalPort));
    }

    private static IEnumerable<TcpSocket> Tcp(int pid, HashSet<string> open) =>
        TcpSocket.Tables.SelectMany(name => TcpSocket.Read(Table(pid, name)))
            .Where(socket => open.Contains(FormattableString.Invariant($"socket:[{socket.Inode}]")));

    private static HashSet<string> Open(int pid) =>
        OpenFile.Descriptors(pid).Select(open => open.Target)
            .Where(target => target.StartsWith("socket:", StringComparison.Ordinal)).ToHashSet(StringComparer.Ordinal);

    private static string[] Table(int pid, string name) =>
        ProcFs.OrDefault(() => File.ReadAllLines(ProcFs.PathOf(pid, "net/" + name))) ?? [];
}

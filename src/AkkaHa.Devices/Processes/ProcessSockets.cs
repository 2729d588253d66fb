using System.Globalization;

namespace AkkaHa.Devices.Processes;

/// <summary>What a process listens on, and whom it has called.</summary>
internal static class ProcessSockets
{
    /// <summary>The flags of a Unix socket that listens (__SO_ACCEPTCON), as /proc/net/unix writes them.</summary>
    public const string UnixListens = "00010000";

    private const string TcpListens = "0A";

    /// <summary>Whether a process listens on a Unix socket or a TCP port.</summary>
    public static bool Listens(int pid)
    {
        var open = Open(pid);
        return open.Count > 0 && Table(pid, "unix").Where(fields => fields is [_, _, _, UnixListens, _, _, _, ..]).Select(fields => fields[6])
            .Concat(Table(pid, "tcp").Concat(Table(pid, "tcp6")).Where(fields => fields is [_, _, _, TcpListens, _, _, _, _, _, _, ..]).Select(fields => fields[9]))
            .Any(inode => open.Contains($"socket:[{inode}]"));
    }

    /// <summary>The remote ports of the TCP connections that a process has opened itself.</summary>
    public static IEnumerable<int> CalledPorts(int pid)
    {
        var open = Open(pid);
        var sockets = Table(pid, "tcp").Concat(Table(pid, "tcp6")).Where(fields => fields.Length > 9 && open.Contains($"socket:[{fields[9]}]"))
            .Select(fields => (Local: PortOf(fields[1]), Remote: PortOf(fields[2]), Listens: fields[3] == TcpListens)).ToList();
        var served = sockets.Where(socket => socket.Listens).Select(socket => socket.Local).ToHashSet();
        return sockets.Where(socket => !served.Contains(socket.Local)).Select(socket => socket.Remote);
    }

    private static int PortOf(string endpoint) => int.Parse(endpoint.AsSpan()[^4..], NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture);

    private static HashSet<string> Open(int pid) =>
        OpenFile.Descriptors(pid).Select(open => open.Target).Where(target => target.StartsWith("socket:", StringComparison.Ordinal)).ToHashSet(StringComparer.Ordinal);

    private static IEnumerable<string[]> Table(int pid, string name)
    {
        try
        {
            return File.ReadAllLines(FormattableString.Invariant($"/proc/{pid}/net/{name}")).Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException && !FileShortage.IsBehind(e))
        {
            return [];
        }
    }
}

namespace AkkaHa.Devices.Processes;

/// <summary>Tells servers from other processes.</summary>
internal static class Listeners
{
    /// <summary>The flags of a Unix socket that listens (__SO_ACCEPTCON), as /proc/net/unix writes them.</summary>
    public const string UnixListens = "00010000";

    private const string TcpListens = "0A";

    /// <summary>Whether a process listens on a Unix socket or a TCP port.</summary>
    public static bool Listens(int pid)
    {
        var open = OpenFile.Descriptors(pid).Select(open => open.Target).Where(target => target.StartsWith("socket:", StringComparison.Ordinal)).ToHashSet(StringComparer.Ordinal);
        return open.Count > 0 && Table(pid, "unix").Where(fields => fields is [_, _, _, UnixListens, _, _, _, ..]).Select(fields => fields[6])
            .Concat(Table(pid, "tcp").Concat(Table(pid, "tcp6")).Where(fields => fields is [_, _, _, TcpListens, _, _, _, _, _, _, ..]).Select(fields => fields[9]))
            .Any(inode => open.Contains($"socket:[{inode}]"));
    }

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

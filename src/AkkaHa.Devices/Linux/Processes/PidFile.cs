using System.Globalization;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Linux.Processes;

/// <summary>
/// A file with a process's id and start time in clock ticks, so that a reused id is not mistaken for it.
/// </summary>
internal static class PidFile
{
    /// <summary>Atomically writes the identity of a running process.</summary>
    public static void Write(string path, int pid)
    {
        var start = ProcessStat.Read(pid)?.StartTicks ?? 0;
        AtomicFile.Write(path, string.Create(CultureInfo.InvariantCulture, $"{pid} {start}\n"));
    }

    /// <summary>The process that the file names; null if there is no file, or the process has exited.</summary>
    public static WatchedProcess? Open(string path)
    {
        if (Read(path) is not var (pid, start))
            return null;
        var process = WatchedProcess.Open(pid);
        return process is not null && ProcessStat.Read(pid)?.StartTicks == start ? process : null;
    }

    /// <summary>
    /// Whether the process is alive. Unlike <see cref="Open"/> it keeps no descriptor, so it can be polled.
    /// </summary>
    internal static bool IsAlive(string path) =>
        Read(path) is var (pid, start) && ProcessStat.Read(pid) is { IsDead: false } stat && stat.StartTicks == start;

    private static (int Pid, long Start)? Read(string path) =>
        BestEffort.ReadText(path)?.Split((char[])[' ', '\n'], StringSplitOptions.RemoveEmptyEntries) is [var id, var at]
        && int.TryParse(id, CultureInfo.InvariantCulture, out var pid)
        && long.TryParse(at, CultureInfo.InvariantCulture, out var start)
            ? (pid, start)
            : null;
}

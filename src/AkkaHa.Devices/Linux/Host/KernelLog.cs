using System.Text;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Linux.Host;

/// <summary>Reads the end of the kernel's log, as <c>dmesg</c> does. Without the privilege it is empty.</summary>
internal static class KernelLog
{
    private const int ReadAll = 3;
    private const int TailBytes = 64 * 1024;

    public static bool ShowsOomKill(int processId) => ShowsOomKill(Tail(), processId);

    // The line begins with "Out" for the host, and with "Memory cgroup out" for a limit.
    internal static bool ShowsOomKill(string log, int processId) =>
        log.Contains(FormattableString.Invariant($" of memory: Killed process {processId} ("), StringComparison.Ordinal);

    private static unsafe string Tail()
    {
        var buffer = new byte[TailBytes];
        fixed (byte* start = buffer)
            return Encoding.ASCII.GetString(buffer, 0, Math.Max(0, LibC.KLogCtl(ReadAll, start, buffer.Length)));
    }
}

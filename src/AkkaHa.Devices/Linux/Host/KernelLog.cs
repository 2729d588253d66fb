using System.Text;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Linux.Host;

/// <summary>Reads the kernel's log, as <c>dmesg</c> does. Without the privilege it is empty.</summary>
internal static class KernelLog
{
    private const int ReadAll = 3;
    private const int BufferSize = 10;
    private const int TailBytes = 64 * 1024;

    public static unsafe string Read() => Tail(Math.Max(TailBytes, LibC.KLogCtl(BufferSize, null, 0)));

    public static bool ShowsOomKill(int processId) => ShowsOomKill(Tail(TailBytes), processId);

    // The line begins with "Out" for the host, and with "Memory cgroup out" for a limit.
    internal static bool ShowsOomKill(string log, int processId) =>
        log.Contains(FormattableString.Invariant($" of memory: Killed process {processId} ("), StringComparison.Ordinal);

    private static unsafe string Tail(int bytes)
    {
        var buffer = new byte[bytes];
        fixed (byte* start = buffer)
            return Encoding.ASCII.GetString(buffer, 0, Math.Max(0, LibC.KLogCtl(ReadAll, start, buffer.Length)));
    }
}

using System.Runtime.InteropServices;

namespace AkkaHa.Devices.Linux.Host;

/// <summary>
/// CLOCK_BOOTTIME: monotonic, includes suspend, and is the same for all processes. It orders the sessions of a boot.
/// </summary>
internal static partial class HostClock
{
    private const int ClockBoottime = 7;

    // struct timex has 208 bytes; with modes = 0 nothing is set.
    private const int TimexBytes = 256;
    private const int TimeError = 5;

    public static unsafe bool IsSynchronized
    {
        get
        {
            var timex = stackalloc byte[TimexBytes];
            new Span<byte>(timex, TimexBytes).Clear();
            return AdjustTime(timex) is >= 0 and not TimeError;
        }
    }

    [StructLayout(LayoutKind.Sequential)]
    private struct Timespec
    {
        public long Seconds;
        public long Nanoseconds;
    }

    public static long BoottimeNanos()
    {
        if (GetTime(ClockBoottime, out var time) != 0)
            throw new PlatformNotSupportedException(
                $"CLOCK_BOOTTIME cannot be read (errno {Marshal.GetLastPInvokeError()}); Linux is needed.");
        return checked((time.Seconds * 1_000_000_000) + time.Nanoseconds);
    }

    public static TimeSpan BootTime() => TimeSpan.FromTicks(BoottimeNanos() / 100);

    [LibraryImport("libc", EntryPoint = "adjtimex")]
    private static unsafe partial int AdjustTime(byte* timex);

    [LibraryImport("libc", EntryPoint = "clock_gettime", SetLastError = true)]
    private static partial int GetTime(int clock, out Timespec time);
}

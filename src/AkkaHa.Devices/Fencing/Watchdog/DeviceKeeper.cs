using System.Globalization;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;
using Microsoft.Win32.SafeHandles;

namespace AkkaHa.Devices.Fencing.Watchdog;

/// <summary>A small process that only keeps a watchdog's descriptor open, and outlives the feeder.</summary>
internal static class DeviceKeeper
{
    // Marks a keeper, and names its descriptor.
    private const string Variable = "AKKAHA_KEEPS_WATCHDOG";

    // Its input ends with the feeder. It is no copy of this program, so that a kill by that name spares it.
    private const string Script = """read -r _; exec sleep "$1" """;

    // A watchdog that has not fired after this many timeouts never will.
    private const int TimeoutsKept = 10;

    /// <summary>Starts one. It takes the disposal of the result for the end of the feeder.</summary>
    /// <exception cref="ToolMissingException">The host has no shell.</exception>
    /// <exception cref="System.ComponentModel.Win32Exception">The kernel refused.</exception>
    public static ChildProcess Start(LinuxWatchdog watchdog)
    {
        using var device = new SafeFileHandle(watchdog.Descriptor, ownsHandle: false);
        var seconds = Text(TimeoutsKept * (int)watchdog.Timeout.TotalSeconds);
        var keeper = ChildProcess.Start(new ChildOptions("sh", ["-c", Script, "watchdog-keeper", seconds])
        {
            Environment = new Dictionary<string, string?> { [Variable] = Text(watchdog.Descriptor) },
            Inherited = [device],
            Input = ChildStream.Pipe,
            WorkingDirectory = "/",
        });
        OomScore.Protect(keeper.Process.Id);
        return keeper;
    }

    public static bool IsKeeper(int processId) => DescriptorOf(processId) is not null;

    /// <summary>A copy of a keeper's descriptor; null if it has exited, or the kernel refuses.</summary>
    public static SafeFileHandle? TakeCopy(WatchedProcess keeper) =>
        DescriptorOf(keeper.Id) is { } descriptor ? keeper.TakeCopy(descriptor) : null;

    private static int? DescriptorOf(int processId)
    {
        const string Prefix = Variable + "=";
        var variables = (BestEffort.ReadText(ProcFs.PathOf(processId, "environ")) ?? "").Split('\0');
        var mark = Array.Find(variables, variable => variable.StartsWith(Prefix, StringComparison.Ordinal));
        return int.TryParse(mark?[Prefix.Length..], CultureInfo.InvariantCulture, out var number) ? number : null;
    }

    private static string Text(int number) => number.ToString(CultureInfo.InvariantCulture);
}

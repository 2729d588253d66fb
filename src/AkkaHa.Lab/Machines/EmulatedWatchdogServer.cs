using System.Globalization;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Lab.Machines;

/// <summary>
/// Emulates the lab machines' watchdog hardware and SysRq triggers. A machine is powered off when the deadline in its
/// watchdog file passes, and stays off, as if its firmware waited for an administrator. A file from an earlier boot is
/// ignored.
/// </summary>
public static class EmulatedWatchdogServer
{
    /// <summary>The watchdog file in a machine's directory.</summary>
    public const string FileName = "watchdog";

    /// <summary>The file in a machine's directory that emulates the kernel's SysRq trigger.</summary>
    public const string SysRqFileName = "sysrq";

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan ScriptTimeout = TimeSpan.FromSeconds(20);

    /// <summary>Runs until cancelled. The only argument is the parent of the machines' directories.</summary>
    /// <returns>The exit code: 2 for invalid arguments.</returns>
    public static async Task<int> RunAsync(IReadOnlyList<string> arguments, TimeProvider time, CancellationToken stop)
    {
        if (arguments is not [var machines])
        {
            Console.Error.WriteLine("usage: MACHINES-FOLDER");
            return 2;
        }

        var tools = new ToolRunner(time);
        // Fire once per expiry. A second power-off could queue behind a power-on and undo it.
        var fired = new HashSet<(string Machine, long At)>();
        while (!stop.IsCancellationRequested)
        {
            foreach (var machine in Directory.EnumerateDirectories(machines))
            {
                var action = TakeSysRq(machine)
                    ?? (ExpiredAt(machine) is { } at && fired.Add((machine, at)) ? "off" : null);
                if (action is not null)
                {
                    var command = new ToolCommand(Path.Combine(machine, "power.sh"), [action], ScriptTimeout);
                    await tools.RunAsync(command, stop).ConfigureAwait(false);
                }
            }

            await Task.Delay(PollInterval, time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return 0;
    }

    private static string? TakeSysRq(string machine)
    {
        try
        {
            var file = Path.Combine(machine, SysRqFileName);
            var order = File.ReadAllText(file);
            if (order.Length > 0)
                File.WriteAllText(file, "");
            return order switch { SysRq.Off => "off", SysRq.Reset => "cycle", _ => null };
        }
        catch (IOException)
        {
            // The machine was never powered on.
            return null;
        }
    }

    /// <summary>When the machine's watchdog expired in its current boot; null if it has not.</summary>
    private static long? ExpiredAt(string machine)
    {
        try
        {
            return File.ReadAllText(Path.Combine(machine, FileName)).Split(' ') is [var boot, var at]
                && boot == new BootId(File.ReadAllText(Path.Combine(machine, "boot-id"))).Value
                && long.TryParse(at, NumberStyles.None, CultureInfo.InvariantCulture, out var nanos)
                && HostClock.BoottimeNanos() > nanos ? nanos : null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or FormatException)
        {
            return null;
        }
    }
}

using AkkaHa.Devices.Fencing.Watchdog;
using AkkaHa.Devices.Processes;
using AkkaHa.Operator;

namespace AkkaHa.Cli.Setup;

/// <summary>The kernel's software watchdog, for a host that has no other.</summary>
internal static class Softdog
{
    /// <summary>The host's first watchdog, of whichever driver.</summary>
    public const string Device = "/dev/watchdog";

    // packaging/debian/postrm removes it.
    private const string ModuleFile = "/etc/modules-load.d/akkaha.conf";

    private static readonly TimeSpan ModprobeTimeout = TimeSpan.FromSeconds(30);

    /// <summary>
    /// Loads it if that supplies a missing device. Prints the reason and returns false if that fails.
    /// </summary>
    public static async Task<bool> ProvideAsync(string device)
    {
        if (device != Device || File.Exists(Device) || await LoadAsync().ConfigureAwait(false) is not { } problem)
            return true;
        Console.WriteLine($"!!  This host gets no watchdog, because 'modprobe softdog' failed: {problem}");
        return false;
    }

    /// <summary>Has it loaded at each boot, if it is the device's driver.</summary>
    public static async Task KeepAsync(string device)
    {
        if (WatchdogFacts.Read(device) is not { IsSoftware: true })
            return;
        Directory.CreateDirectory(Path.GetDirectoryName(ModuleFile)!);
        await File.WriteAllTextAsync(ModuleFile, "softdog\n").ConfigureAwait(false);
    }

    private static async Task<string?> LoadAsync()
    {
        try
        {
            var result = await new ToolRunner(SystemClock.Instance)
                .RunAsync(new("modprobe", ["softdog"], ModprobeTimeout))
                .ConfigureAwait(false);
            return result.Succeeded ? null : result.LastWords;
        }
        catch (ToolMissingException e)
        {
            return e.Message;
        }
    }
}

using AkkaHa.Devices.Fencing.Watchdog;
using AkkaHa.Devices.Linux.Host;

namespace AkkaHa.Devices.Tests.Fencing.Watchdog;

/// <summary>
/// Runs on an emulated board, and does what a daemon does with its watchdog. In the first boot it lets the feeder feed
/// for a while, and then starts a drill. In the second it reports what that has measured.
/// </summary>
internal static class BoardProgram
{
    public const string Command = "board";

    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(11);

    public static async Task<int> RunAsync()
    {
        await WatchdogDevices.OfThisHost.ProvideAsync(WatchdogDevices.Default, Real.Tools);
        var facts = WatchdogDevices.OfThisHost.Facts(WatchdogDevices.Default)!;
        var settings = new FeederSettings(WatchdogDevices.Default, Timeout, "/tmp", "/tmp/guests")
        {
            ResetFile = "/reset",
        };
        var reset = new ResetFile(settings.ResetFile, facts.Identity, Timeout).Read();
        Console.WriteLine($"board: driver {facts.Identity}; {facts.Warning(trustsSoftware: false) ?? "proves"}");
        Say(reset.Basis.ToString(), reset.Value);
        if (File.Exists(settings.ResetFile))
            return 0;

        Directory.CreateDirectory(settings.RunDirectory);
        var feeder = Task.Run(() => WatchdogFeeder.RunAsync(settings.ToArguments()));
        var client = new FeederClient(settings, [], Real.Time);
        while (await client.TryStatusAsync() is not { IsFed: true })
        {
            if (await Task.WhenAny(feeder, Task.Delay(100)) == feeder)
                return 1;
        }

        // Without keepalives, the board would be reset meanwhile.
        await Task.Delay(reset.Value + TimeSpan.FromSeconds(1));
        while (await client.WithholdAsync(TimeSpan.FromMinutes(1)) is not null)
            await Task.Delay(100);
        Say("withheld", HostClock.BootTime());
        for (var end = HostClock.BootTime() + (4 * Timeout); HostClock.BootTime() < end; await Task.Delay(50))
            Say("alive", HostClock.BootTime());
        return 1;
    }

    private static void Say(string what, TimeSpan time) =>
        Console.WriteLine(FormattableString.Invariant($"board: {what} {time.TotalSeconds:0.000}"));
}

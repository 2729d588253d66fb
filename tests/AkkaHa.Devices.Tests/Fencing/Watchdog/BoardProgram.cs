using AkkaHa.Devices.Fencing.Watchdog;
using AkkaHa.Devices.Linux.Host;

namespace AkkaHa.Devices.Tests.Fencing.Watchdog;

/// <summary>
/// Runs on an emulated board, and does what a daemon does with its watchdog. It reports what earlier boots have
/// measured. Unless that is complete, it lets the feeder feed for a while, and then injects a fault.
/// </summary>
internal static class BoardProgram
{
    public const string Command = "board";

    public const string Drill = "drill";

    /// <summary>A drill, in which the feeder's process ends shortly before the reset.</summary>
    public const string Death = "death";

    /// <summary>A guest appears on a host that has no lease.</summary>
    public const string LeaseEnd = "lease-end";

    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(11);

    public static async Task<int> RunAsync(string fault)
    {
        var devices = WatchdogDevices.OfThisHost;
        await devices.ProvideAsync(WatchdogDevices.Default, Real.Tools);
        await devices.LoadSoftdogBesideAsync(WatchdogDevices.Default, Real.Tools);
        var facts = devices.Facts(WatchdogDevices.Default)!;
        Console.WriteLine($"board: driver {facts.Identity}; {facts.Warning(trustsSoftware: false) ?? "proves"}");
        var settings = new FeederSettings(WatchdogDevices.Default, Timeout, "/tmp", "/tmp/guests")
        {
            ResetFile = "/reset",
        };
        var full = new ResetFile(settings.ResetFile, facts.Identity, Timeout);
        var reset = new ResetFile(settings.ResetFile, facts.Identity, full.HalvedTimeout() ?? Timeout).Read();
        Say("drilled", reset.Basis == ResetBasis.Derived ? full.Read().Value : reset.Value);
        Say(reset.Basis.ToString(), reset.Value);
        if (reset.Basis == ResetBasis.Measured)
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
        await (fault == LeaseEnd ? StarveAsync(client, settings.RunDirectory) : WithholdAsync(client));
        var lasts = fault == Death ? Timeout - TimeSpan.FromSeconds(4) : 4 * Timeout;
        for (var end = HostClock.BootTime() + lasts; HostClock.BootTime() < end; await Task.Delay(50))
            Say("alive", HostClock.BootTime());
        return 1;
    }

    private static async Task WithholdAsync(FeederClient client)
    {
        while (await client.WithholdAsync(TimeSpan.FromMinutes(1)) is not null)
            await Task.Delay(100);
        Say("withheld", HostClock.BootTime());
    }

    private static async Task StarveAsync(FeederClient client, string runDirectory)
    {
        await File.WriteAllTextAsync(Path.Combine(runDirectory, "vm-101.guest.json"), "{}");
        while (await client.TryStatusAsync() is not { IsFed: false })
            await Task.Delay(100);
        Say("starved", HostClock.BootTime());
    }

    private static void Say(string what, TimeSpan time) =>
        Console.WriteLine(FormattableString.Invariant($"board: {what} {time.TotalSeconds:0.000}"));
}

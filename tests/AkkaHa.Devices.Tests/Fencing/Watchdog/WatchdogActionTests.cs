using AkkaHa.Devices.Fencing.Watchdog;

namespace AkkaHa.Devices.Tests.Fencing.Watchdog;

[Trait("Tier", "Quick")]
public sealed class WatchdogActionTests
{
    private const string Softdog = "Software Watchdog";
    private const string IpmiAction = "sys/module/ipmi_watchdog/parameters/action";
    private const string Modprobe = "etc/modprobe.d/softdog.conf";

    [Theory]
    [InlineData("IPMI", IpmiAction, "none\n", false)]
    [InlineData("IPMI", IpmiAction, "power_cycle\n", true)]
    [InlineData("iTCO_wdt", IpmiAction, "none\n", true)]
    [InlineData(Softdog, Modprobe, "options softdog soft_margin=9 soft_noboot=1\n", false)]
    [InlineData(Softdog, Modprobe, "options\tsoftdog \\\n  soft-noboot=1\r\n", false)]
    [InlineData(Softdog, Modprobe, "# options softdog soft_noboot=1\n", true)]
    [InlineData(Softdog, Modprobe, "options softdog soft_noboot=0\n", true)]
    [InlineData(Softdog, "proc/cmdline", "ro quiet softdog.soft_noboot=1\n", false)]
    public void A_watchdog_that_is_set_to_do_nothing_is_found(string identity, string file, string text, bool resets) =>
        Assert.Equal(resets, WhyNoReset(identity, file, text, kernelLog: "") is null);

    [Theory]
    [InlineData(1, 0)]
    [InlineData(0, 1)]
    public void The_last_softdog_log_message_outranks_its_files(int logged, int configured)
    {
        var log = $"<6>[2.1] softdog: initialized. soft_noboot={configured} soft_margin=60 sec\n"
            + $"<6>[9.7] softdog: initialized. soft_noboot={logged} soft_margin=60 sec\n";

        Assert.Equal(logged == 0, WhyNoReset(Softdog, Modprobe, $"options softdog soft_noboot={configured}", log) is null);
    }

    private static string? WhyNoReset(string identity, string file, string text, string kernelLog)
    {
        using var root = new TempFolder();
        Directory.CreateDirectory(Path.GetDirectoryName(root[file])!);
        root.Write(file, text);
        return new WatchdogAction(root.Path, () => kernelLog).WhyNoReset(new(identity, true, StopsWhenClosed: false));
    }
}

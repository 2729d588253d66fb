using AkkaHa.Devices.Fencing.Watchdog;
using AkkaHa.Devices.Linux.Host;

namespace AkkaHa.Devices.Tests.Fencing.Watchdog;

public sealed class ResetTimeTests : IDisposable
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(11);
    private static readonly TimeSpan Half = TimeSpan.FromSeconds(6);

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("iTCO_wdt", 23)]
    [InlineData("wdat_wdt", 23)]
    [InlineData("an unknown card", 23)]
    [InlineData("IPMI", 12)]
    [InlineData("HPE iLO2+ HW Watchdog Timer", 12)]
    [InlineData("Software Watchdog", 11)]
    public void Until_a_drill_the_worst_of_the_driver_is_assumed(string identity, double seconds) =>
        Assert.Equal((seconds, ResetBasis.Assumed), Of(identity, null));

    [Theory]
    [InlineData("iTCO_wdt", 21.5, 22.6)]
    [InlineData("iTCO_wdt", 22, 22.7)]
    [InlineData("iTCO_wdt", 10.7, 11.8)]
    [InlineData("Software Watchdog", 10.5, 11)]
    [InlineData("IPMI", 17, 18.1)]
    public void A_measurement_gets_a_margin_and_is_at_least_the_timeout(string identity, double lasted, double used) =>
        Assert.Equal((used, ResetBasis.Measured), Of(identity, Count(lasted)));

    [Theory]
    [InlineData(10.9, 0.6, false)]
    [InlineData(16, 0.1, false)]
    [InlineData(3, 0.1, false)]
    [InlineData(10.9, 0.1, true)]
    public void A_count_that_stalled_or_was_cut_short_is_void(double lasted, double gap, bool hasSurvived)
    {
        var count = Count(lasted) with { LongestGap = TimeSpan.FromSeconds(gap), HasSurvived = hasSurvived };

        Assert.Equal((23, ResetBasis.Assumed), Of("iTCO_wdt", count));
        Assert.Equal((30, ResetBasis.Measured), Of("iTCO_wdt", count with { Earlier = TimeSpan.FromSeconds(30) }));
    }

    [Fact]
    public void A_later_drill_never_shortens_an_earlier_measurement() => Assert.Equal(
        (22.6, ResetBasis.Measured), Of("iTCO_wdt", Count(10.9) with { Earlier = TimeSpan.FromSeconds(22.6) }));

    [Fact]
    public void Another_driver_timeout_or_firmware_voids_a_measurement()
    {
        Directory.CreateDirectory(_folder["class/dmi/id"]);
        _folder.Write("class/dmi/id/bios_version", "1.0");
        ResetFile File(string identity, TimeSpan timeout) => new(_folder["reset"], identity, timeout, _folder.Path);
        var keepalive = HostClock.BootTime() - TimeSpan.FromSeconds(30);

        // The exception stands for the reset.
        Assert.Throws<OperationCanceledException>(() => File("iTCO_wdt", Timeout)
            .Count(() => keepalive, () => true, _ => throw new OperationCanceledException()));

        Assert.Equal(ResetBasis.Measured, File("iTCO_wdt", Timeout).Read().Basis);
        Assert.Equal(ResetBasis.Assumed, File("wdat_wdt", Timeout).Read().Basis);
        Assert.Equal(ResetBasis.Assumed, File("iTCO_wdt", 2 * Timeout).Read().Basis);
        _folder.Write("class/dmi/id/bios_version", "1.1");
        Assert.Equal(ResetBasis.Assumed, File("iTCO_wdt", Timeout).Read().Basis);
    }

    [Fact]
    public void A_damaged_count_never_shortens_the_wait()
    {
        var file = new ResetFile(_folder["reset"], "iTCO_wdt", Timeout, _folder.Path);
        var (assumed, keepalive) = (file.Read(), HostClock.BootTime() - TimeSpan.FromSeconds(31));
        Assert.Throws<OperationCanceledException>(
            () => file.Count(() => keepalive, () => true, _ => throw new OperationCanceledException()));
        var text = File.ReadAllText(_folder["reset"]);

        _folder.Write("reset", $"11.000 0.000{text["31.000 0.000".Length..]}");

        Assert.Equal(assumed, file.Read());
    }

    [Fact]
    public void A_chip_that_counts_twice_gets_half_the_timeout_and_is_measured_again()
    {
        var (full, halved) = (FileOf("iTCO_wdt", Timeout), FileOf("iTCO_wdt", Half));
        Assert.Null(full.HalvedTimeout());

        Drill(full, 21.5);

        Assert.Equal(Half, full.HalvedTimeout());
        Assert.Equal((12.6, ResetBasis.Derived), Rounded(halved.Read()));

        Drill(halved, 11.9);

        Assert.Equal((12.6, ResetBasis.Measured), Rounded(halved.Read()));
        Assert.Equal(Half, full.HalvedTimeout());
        Assert.Null(halved.HalvedTimeout());
        // A feeder that was started earlier keeps the whole timeout.
        Assert.InRange(full.Read().Value.TotalSeconds, 22.5, 22.6);
    }

    [Theory]
    [InlineData("iTCO_wdt", 10.8)]
    [InlineData("iTCO_wdt", 16)]
    [InlineData("iTCO_wdt", 30)]
    [InlineData("IPMI", 21.5)]
    public void No_other_result_halves_the_timeout(string identity, double lasted)
    {
        Drill(FileOf(identity, Timeout), lasted);

        Assert.Null(FileOf(identity, Timeout).HalvedTimeout());
        Assert.Equal(ResetBasis.Assumed, FileOf(identity, Half).Read().Basis);
    }

    [Fact]
    public void The_second_drill_outranks_the_first_until_that_is_repeated()
    {
        var (full, halved) = (FileOf("iTCO_wdt", Timeout), FileOf("iTCO_wdt", Half));
        Drill(full, 21.5);

        Drill(halved, 5.9);
        Assert.Null(full.HalvedTimeout());

        Drill(full, 21.5);
        Assert.Equal(Half, full.HalvedTimeout());

        Drill(halved, 17);
        Assert.InRange(halved.Read().Value.TotalSeconds, 18, 19);
    }

    /// <summary>Leaves the file as a reset does that comes so many seconds after the last keepalive.</summary>
    internal static void Drill(ResetFile file, double lasted) => Assert.Throws<OperationCanceledException>(
        () => file.Count(
            () => HostClock.BootTime() - TimeSpan.FromSeconds(lasted), () => true,
            _ => throw new OperationCanceledException()));

    private ResetFile FileOf(string identity, TimeSpan timeout) =>
        new(_folder["reset"], identity, timeout, _folder.Path);

    private static (double, ResetBasis) Rounded(ResetTime reset) =>
        (Math.Round(reset.Value.TotalSeconds, 2), reset.Basis);

    private static ResetCount Count(double lasted) =>
        new(TimeSpan.FromSeconds(lasted), TimeSpan.FromSeconds(0.1), HasSurvived: false, TimeSpan.Zero);

    private static (double, ResetBasis) Of(string identity, ResetCount? count) =>
        Rounded(ResetTime.Of(WatchdogDriver.Of(identity), Timeout, count));
}

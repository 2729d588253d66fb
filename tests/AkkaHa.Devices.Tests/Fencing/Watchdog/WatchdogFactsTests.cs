using AkkaHa.Devices.Fencing.Watchdog;
using AkkaHa.Devices.Linux.Host;

namespace AkkaHa.Devices.Tests.Fencing.Watchdog;

public sealed class WatchdogFactsTests : IDisposable
{
    private readonly TempFolder _kernel = new();

    public void Dispose() => _kernel.Dispose();

    [Theory]
    [InlineData("iTCO_wdt", "0", "0x8180", null)]
    [InlineData("Software Watchdog", "1", "0x8180", "does not fire if the kernel hangs")]
    [InlineData("old card", "0", "0x8080", "stops when its feeder dies")]
    [InlineData("old card", "1", "0x8080", null)]
    [InlineData("iTCO_wdt", "0", null, null)]
    public void Time_proves_nothing_with_a_watchdog_that_may_never_fire(string identity, string noWayOut, string? options, string? doubt)
    {
        Tell("watchdog0", identity, noWayOut, options);
        var facts = WatchdogFacts.Read("/dev/watchdog", null, _kernel.Path)!;
        Assert.Equal((identity, noWayOut == "1"), (facts.Identity, facts.NoWayOut));
        if (doubt is null)
            Assert.Null(facts.Warning(trustsSoftware: false));
        else
            Assert.Contains(doubt, facts.Warning(trustsSoftware: false), StringComparison.Ordinal);
    }

    [Fact]
    public void Softdog_counts_if_the_operator_trusts_it()
    {
        Tell("watchdog1", "Software Watchdog", "0", "0x8180");
        Assert.Null(WatchdogFacts.Read("/dev/watchdog1", null, _kernel.Path)!.Warning(trustsSoftware: true));
        Assert.Null(WatchdogFacts.Read("/dev/watchdog0", null, _kernel.Path));
    }

    [Theory]
    [InlineData("flags\t\t: fpu vme hypervisor lahf_lm", true)]
    [InlineData("flags\t\t: fpu vme lahf_lm", false)]
    [InlineData("Features\t: fp asimd evtstrm aes\nCPU implementer\t: 0x41", true)]
    [InlineData("", true)]
    public void A_host_of_unknown_type_counts_as_virtual(string processors, bool isVirtual) =>
        Assert.Equal(isVirtual, HostFacts.MayBeVirtual(_kernel.Write("cpuinfo", processors)));

    private void Tell(string name, string identity, string noWayOut, string? options)
    {
        Directory.CreateDirectory(_kernel[name]);
        _kernel.Write($"{name}/identity", identity + "\n");
        _kernel.Write($"{name}/nowayout", noWayOut + "\n");
        if (options is not null)
            _kernel.Write($"{name}/options", options + "\n");
    }
}

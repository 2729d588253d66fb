using AkkaHa.Devices.Fencing.Watchdog;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Tests.Fencing.Watchdog;

public sealed class WatchdogDevicesTests : IDisposable, IToolRunner
{
    private readonly TempFolder _root = new();
    private readonly WatchdogDevices _devices;
    private string[] _board = [];
    private int _registered;

    public WatchdogDevicesTests() => _devices = new(_root["sys/class/watchdog"], _root.Path);

    public void Dispose() => _root.Dispose();

    [Theory]
    [InlineData("", "iTCO_wdt ipmi_watchdog", "iTCO_wdt", "/dev/watchdog")]
    [InlineData("", "ipmi_watchdog", "IPMI", "/dev/watchdog")]
    [InlineData("", "", "Software Watchdog", "/dev/watchdog")]
    [InlineData("mei_wdt", "iTCO_wdt", "iTCO_wdt", "/dev/watchdog1")]
    [InlineData("mei_wdt", "ipmi_watchdog", "Software Watchdog", "/dev/watchdog1")]
    [InlineData("softdog", "iTCO_wdt", "Software Watchdog", "/dev/watchdog")]
    public async Task The_daemon_loads_the_best_driver_if_no_watchdog_resets_the_host(
        string loaded, string board, string identity, string device)
    {
        _board = [.. board.Split(' '), "softdog"];
        if (loaded != "")
            Register(loaded);

        Assert.Null(await _devices.ProvideAsync(WatchdogDevices.Default, this));

        Assert.Equal(identity, _devices.Facts(WatchdogDevices.Default)!.Identity);
        Assert.Equal(device, _devices.Resolve(WatchdogDevices.Default));
    }

    [Fact]
    public async Task Setup_finds_the_boards_watchdog_beside_the_softdog_of_Proxmox()
    {
        _board = ["iTCO_wdt"];
        Register("softdog");

        await _devices.LoadHardwareAsync(this);

        Assert.Equal("/dev/watchdog1", _devices.Resolve(WatchdogDevices.Default));
        Assert.Equal("/dev/watchdog0", _devices.Resolve("/dev/watchdog0"));
    }

    [Theory]
    [InlineData("iTCO_wdt", "/dev/watchdog", "/dev/watchdog1")]
    [InlineData("iTCO_wdt", "emulated:/lab/watchdog", null)]
    [InlineData("softdog", "/dev/watchdog", null)]
    public async Task Softdog_is_loaded_only_beside_a_hardware_watchdog(string loaded, string device, string? softdog)
    {
        _board = ["softdog"];
        Register(loaded);

        await _devices.LoadSoftdogBesideAsync(device, this);

        Assert.Equal(softdog, _devices.SoftdogBeside(device));
        Assert.Equal(softdog is null ? 1 : 2, _registered);
        Assert.Equal(WatchdogDevices.Default, _devices.Resolve(WatchdogDevices.Default));
    }

    [Fact]
    public void A_softdog_that_cannot_be_disarmed_is_left_alone()
    {
        Register("iTCO_wdt");
        Register("softdog");
        _root.Write("sys/class/watchdog/watchdog1/nowayout", "1");

        Assert.Null(_devices.SoftdogBeside(WatchdogDevices.Default));
    }

    [Fact]
    public void A_watchdog_that_only_raises_an_alarm_proves_nothing()
    {
        Register("mei_wdt");

        var warning = _devices.Facts(WatchdogDevices.Default)!.Warning(trustsSoftware: true);

        Assert.Contains("only raises an alarm", warning, StringComparison.Ordinal);
    }

    /// <summary>Stands for modprobe, which also succeeds if the board lacks the device.</summary>
    Task<ToolResult> IToolRunner.RunAsync(ToolCommand command, CancellationToken cancellationToken)
    {
        if (_board.Contains(command.Arguments[0]))
            Register(command.Arguments[0]);
        return Real.Tools.RunAsync(new("true", [], Real.Patience), cancellationToken);
    }

    private void Register(string module)
    {
        _root.Write("watchdog", "");
        Directory.CreateDirectory(_root["sys/class/misc/watchdog"]);
        Directory.CreateDirectory(_root[$"sys/module/{module}/parameters"]);
        if (module == "ipmi_watchdog")
            return;
        var entry = $"sys/class/watchdog/watchdog{_registered++}";
        Directory.CreateDirectory(_root[entry]);
        _root.Write($"{entry}/identity", module == "softdog" ? "Software Watchdog" : module);
        _root.Write($"{entry}/options", module == "mei_wdt" ? "0x8480" : "0x8180");
    }
}

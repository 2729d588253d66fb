using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing;
using AkkaHa.Devices.Fencing.Ipmi;
using AkkaHa.Lab.Machines;

namespace AkkaHa.Devices.Tests.Fencing;

[Requires("ipmi_sim", "ipmitool")]
public sealed class IpmiDeviceTests : IAsyncLifetime
{
    private LabPower _lab = null!;

    public async Task InitializeAsync() => _lab = await LabPower.StartAsync();

    public async Task DisposeAsync() => await _lab.DisposeAsync();

    private IpmiDevice Device(Func<IpmiSettings, IpmiSettings>? change = null)
    {
        var settings = new IpmiSettings("ipmi1", "127.0.0.1", "admin", _lab.Bmc.PasswordFile) { Port = _lab.Bmc.Port };
        return new IpmiDevice(change is null ? settings : change(settings), Real.Tools, Real.Time);
    }

    private static IpmiSettings Hasty(IpmiSettings settings) =>
        settings with { Timing = new FenceTiming { Deadline = TimeSpan.FromSeconds(2), CallTimeout = TimeSpan.FromSeconds(1), Retries = 0 } };

    [Fact]
    public async Task A_node_is_switched_off_and_on_and_the_state_is_read_back()
    {
        var device = Device();
        Assert.Equal(PowerState.On, (await device.StatusAsync(Real.Pve1)).State);
        var off = await device.OffAsync(Real.Pve1);
        Assert.True(off is { Verdict: FenceVerdict.Verified, IsProof: true }, off.Detail);
        Assert.Equal(PowerState.Off, await _lab.Machine.StatusAsync());
        Assert.Equal(PowerState.Off, (await device.StatusAsync(Real.Pve1)).State);
        var on = await device.OnAsync(Real.Pve1);
        Assert.True(on is { Verdict: FenceVerdict.Verified, IsProof: false }, on.Detail);
        Assert.Equal(PowerState.On, await _lab.Machine.StatusAsync());
    }

    [Fact]
    public async Task A_BMC_at_an_IPv6_address_is_found_and_switches()
    {
        await using var lab = await LabPower.StartAsync("::1");
        var address = $"[::1]:{lab.Bmc.Port}";
        Assert.True((await BmcProbe.RunAsync(address, "admin", LabPower.Password, "", Real.Time, default)).HasIpmi);
        var (host, port) = FenceAddress.Split(address);

        var off = await Device(settings => settings with { Host = host, Port = port!.Value }).OffAsync(Real.Pve1);

        Assert.True(off.IsProof, off.Detail);
        Assert.Equal(PowerState.Off, await lab.Machine.StatusAsync());
    }

    [Fact]
    public async Task A_BMC_identifies_its_machine()
    {
        var told = await Device().IdentifyAsync(Real.Pve1);
        Assert.True(told?.IsSameMachine(SystemUuid.Parse(_lab.Bmc.SystemUuid)!), $"{told} is not {_lab.Bmc.SystemUuid}");
    }

    [Fact]
    public async Task A_node_that_is_off_already_is_proven_off()
    {
        await _lab.Machine.PowerOffAsync();
        Assert.True((await Device().OffAsync(Real.Pve1)).IsProof);
    }

    [Fact]
    public async Task A_BMC_that_was_silent_and_first_reads_off_is_polled_and_then_switches_the_node()
    {
        using var folder = new TempFolder();
        folder.Write("silent", "");
        folder.Script("ipmitool", $"""
            [ -e "{folder["silent"]}" ] && exit 1
            echo >>"{folder["calls"]}"
            [ "$(wc -l <"{folder["calls"]}")" -gt 4 ] && exec ipmitool "$@"
            echo Chassis Power is off
            """);
        var device = Device(s => s with { Program = folder["ipmitool"] });
        await device.StatusAsync(Real.Pve1);
        File.Delete(folder["silent"]);

        var first = await device.StatusAsync(Real.Pve1);
        var off = await device.OffAsync(Real.Pve1);

        Assert.Equal(PowerState.Unknown, first.State);
        Assert.True(off.IsProof, off.Detail);
        Assert.Equal(PowerState.Off, await _lab.Machine.StatusAsync());
    }

    [Fact]
    public async Task A_BMC_that_lies_is_no_proof()
    {
        _lab.Bmc.SetFault(BmcFault.Lies);
        // Long enough for a busy machine to read the state at least once.
        var off = await Device(settings => settings with { Timing = new FenceTiming { Deadline = TimeSpan.FromSeconds(6), Retries = 0 } }).OffAsync(Real.Pve1);
        Assert.Equal(FenceVerdict.Failed, off.Verdict);
        Assert.False(off.IsProof);
        Assert.Contains("accepted the command 'off', but still reports on", off.Detail);
        Assert.Contains("pve1", off.Detail);
        Assert.Contains("ipmi1", off.Detail);
    }

    [Fact]
    public async Task One_lost_packet_costs_no_answer()
    {
        await using var network = new LossyNetwork(_lab.Bmc.Port);
        var once = new FenceTiming { Retries = 0 };
        Assert.Equal(PowerState.On, (await Device(s => s with { Port = network.Port, Timing = once }).StatusAsync(Real.Pve1)).State);
    }

    [Fact]
    public async Task A_single_session_BMC_is_queried_sequentially_and_retried_if_another_node_holds_the_session()
    {
        using var folder = new TempFolder();
        folder.Write("other-node-asks", "");
        folder.Script("ipmitool", $"""
            rm "{folder["other-node-asks"]}" 2>/dev/null && exit 1
            exec 9>"{folder["session"]}"
            flock -n 9 || exit 1
            exec ipmitool "$@"
            """);
        var device = Device(s => s with { Program = folder["ipmitool"] });

        var readings = Task.WhenAll(Enumerable.Range(0, 4).Select(_ => device.StatusAsync(Real.Pve1)));
        var told = device.IdentifyAsync(Real.Pve1);

        Assert.All(await readings, reading => Assert.True(reading.State == PowerState.On, reading.Detail));
        Assert.NotNull(await told);
        Assert.False(File.Exists(folder["other-node-asks"]));
    }

    [Fact]
    public async Task A_slow_BMC_is_waited_for()
    {
        _lab.Bmc.SetFault(BmcFault.Slow);
        var off = await Device().OffAsync(Real.Pve1);
        Assert.True(off.IsProof, off.Detail);
        Assert.True(off.Elapsed > TimeSpan.FromSeconds(2));
    }

    [Fact]
    public async Task A_BMC_that_is_too_slow_for_its_deadline_has_failed()
    {
        _lab.Bmc.SetFault(BmcFault.Slow);
        Assert.Equal(FenceVerdict.Failed, (await Device(Hasty).OffAsync(Real.Pve1)).Verdict);
    }

    [Fact]
    public async Task A_hanging_BMC_costs_bounded_time_and_says_what_to_check()
    {
        _lab.Bmc.SetFault(BmcFault.Hangs);
        var off = await Device(Hasty).OffAsync(Real.Pve1);
        Assert.Equal(FenceVerdict.Failed, off.Verdict);
        Assert.True(off.Elapsed < TimeSpan.FromSeconds(10), off.Elapsed.ToString());
        Assert.Contains("Check that the BMC has power and network", off.Detail);
        _lab.Bmc.SetFault(BmcFault.None);
    }

    [Fact]
    public async Task A_dead_BMC_costs_bounded_time_and_is_named()
    {
        await _lab.Bmc.StopAsync();
        var off = await Device().OffAsync(Real.Pve1);
        Assert.Equal(FenceVerdict.Failed, off.Verdict);
        Assert.True(off.Elapsed < TimeSpan.FromSeconds(20), off.Elapsed.ToString());
        Assert.Contains($"127.0.0.1:{_lab.Bmc.Port}", off.Detail);
        Assert.Equal(PowerState.Unknown, (await Device().StatusAsync(Real.Pve1)).State);
    }

    [Fact]
    public async Task A_wrong_password_fails_without_revealing_a_secret()
    {
        var file = _lab.Folder.Write("wrong", "wr0ng-word\n");
        var off = await Device(settings => Hasty(settings) with { PasswordFile = file }).OffAsync(Real.Pve1);
        Assert.Equal(FenceVerdict.Failed, off.Verdict);
        Assert.Contains(file, off.Detail);
        Assert.DoesNotContain("wr0ng-word", off.Detail);
        Assert.Equal(PowerState.On, await _lab.Machine.StatusAsync());
    }

    [Fact]
    public async Task A_password_that_others_can_read_is_refused()
    {
        var file = _lab.Folder.Write("open", LabPower.Password, UnixFileMode.UserRead | UnixFileMode.OtherRead);
        var reading = await Device(settings => settings with { PasswordFile = file }).StatusAsync(Real.Pve1);
        Assert.Equal(PowerState.Unknown, reading.State);
        Assert.Contains("chmod 600", reading.Detail);
    }

    [Fact]
    public async Task Without_ipmitool_the_package_is_named()
    {
        var off = await Device(settings => settings with { Program = "/nowhere/ipmitool" }).OffAsync(Real.Pve1);
        Assert.Equal(FenceVerdict.Failed, off.Verdict);
        Assert.Contains("apt-get install ipmitool", off.Detail);
    }

    [Fact]
    public async Task Cancelling_ends_the_attempt()
    {
        _lab.Bmc.SetFault(BmcFault.Hangs);
        using var cancel = new CancellationTokenSource(TimeSpan.FromMilliseconds(200), Real.Time);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => Device().OffAsync(Real.Pve1, cancel.Token));
        _lab.Bmc.SetFault(BmcFault.None);
    }

    [Theory]
    [InlineData(true, "3 17 17")]
    [InlineData(false, "3 3 3 3 3 3")]
    public async Task Cipher_17_is_found_and_remembered_unless_a_cipher_is_configured(bool detects, string tried)
    {
        // ipmi_sim has no suite 17.
        var program = _lab.Folder.Script("ipmitool", $"""
            while [ "$1" != -C ]; do shift; done
            echo "$2" >>"{_lab.Folder["tried"]}"
            [ "$2" = 17 ] && exec echo Chassis Power is on
            echo "Error in open session response message : no matching cipher suite" >&2
            exit 1
            """);
        var device = Device(s => s with { Program = program, DetectsCipher = detects });

        await device.StatusAsync(Real.Pve1);

        Assert.Equal(detects, (await device.StatusAsync(Real.Pve1)).State == PowerState.On);
        Assert.Equal(tried.Split(' '), await File.ReadAllLinesAsync(_lab.Folder["tried"]));
    }

    [Theory]
    [InlineData("home", true)]
    [InlineData("missing/home", false)]
    public async Task The_device_works_with_and_without_a_minimal_vendor_registry(string directory, bool isUsed)
    {
        var home = new IpmitoolHome(_lab.Folder[directory]);
        var settings = new IpmiSettings("ipmi1", "127.0.0.1", "admin", _lab.Bmc.PasswordFile) { Port = _lab.Bmc.Port };
        var device = new IpmiDevice(settings, Real.Tools, Real.Time, home);

        Assert.Equal(PowerState.On, (await device.StatusAsync(Real.Pve1)).State);
        Assert.NotNull(await device.IdentifyAsync(Real.Pve1));
        Assert.Equal(isUsed, home.Environment.ContainsKey("HOME"));
    }

    [Fact]
    public async Task A_real_refusal_of_a_cipher_is_recognized() => Assert.Equal(
        PowerState.On,
        (await Device(s => s with { Cipher = 17, DetectsCipher = true }).StatusAsync(Real.Pve1)).State);

    [Fact]
    public async Task A_BMC_that_takes_six_seconds_a_call_is_read()
    {
        var program = _lab.Folder.Script("slow", "sleep 6; exec ipmitool \"$@\"");

        Assert.Equal(PowerState.On, (await Device(s => s with { Program = program }).StatusAsync(Real.Pve1)).State);
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task A_BMC_that_takes_over_a_second_for_each_packet_is_read_by_the_second_call()
    {
        await using var network = new LossyNetwork(_lab.Bmc.Port, replyDelay: TimeSpan.FromSeconds(1.2));
        var device = Device(s => s with { Port = network.Port });

        await device.StatusAsync(Real.Pve1);
        // Replies to the first call may still be on their way.
        await Task.Delay(TimeSpan.FromSeconds(3), Real.Time);
        var reading = await device.StatusAsync(Real.Pve1);

        Assert.True(reading.State == PowerState.On, reading.Detail);
    }
}

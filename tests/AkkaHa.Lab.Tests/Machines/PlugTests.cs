using System.Runtime.Versioning;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing;
using AkkaHa.Devices.Fencing.Plugs;
using AkkaHa.Devices.Fencing.Redfish;
using AkkaHa.Devices.Linux.Security;
using AkkaHa.Devices.Processes;
using AkkaHa.Lab.Machines;
using Microsoft.AspNetCore.Builder;

namespace AkkaHa.Lab.Tests.Machines;

/// <summary>The fence devices for smart plugs against the lab's plug, with each firmware.</summary>
[Trait("Tier", "Quick")]
[SupportedOSPlatform("linux")]
public sealed class PlugTests : IAsyncLifetime
{
    private const string First = nameof(PlugFirmware.ShellyFirstGeneration);
    private const string Rpc = nameof(PlugFirmware.ShellyRpc);
    private const string Tasmota = nameof(PlugFirmware.Tasmota);
    private const string Password = "p&a=ß s+#";

    private static readonly NodeName Node = new("pve1");

    private readonly string _directory = Directory.CreateTempSubdirectory("akkaha-plug-").FullName;
    private PlugSimulator _plug = null!;
    private WebApplication _server = null!;

    private string Calls => $"{_directory}/calls";

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await _server.DisposeAsync();
        Directory.Delete(_directory, recursive: true);
    }

    [Theory]
    [InlineData(First)]
    [InlineData(Rpc)]
    [InlineData(Tasmota)]
    public async Task A_plug_switches_its_host_and_is_read_back_as_an_outlet(string firmware)
    {
        var device = Device(await StartAsync(firmware));

        Assert.Equal(PowerState.On, (await device.StatusAsync(Node)).State);
        Assert.Null(await device.SwitchProblemAsync(Node, default));
        var off = await device.OffAsync(Node);
        var on = await device.OnAsync(Node);

        Assert.True(off.IsProof, off.Detail);
        Assert.True(on.IsVerified, on.Detail);
        Assert.Equal(["off", "on"], await File.ReadAllLinesAsync(Calls));
        Assert.True(device.MayBeOutlet);
    }

    [Theory]
    [InlineData(First)]
    [InlineData(Rpc)]
    [InlineData(Tasmota)]
    public async Task A_wrong_password_is_named_and_not_shown_and_a_new_one_is_used_at_once(string firmware)
    {
        var settings = await StartAsync(firmware);
        var device = Device(settings);
        SecretFile.Replace(settings.PasswordFile, "mistyped"u8);

        var off = await device.OffAsync(Node);

        Assert.Equal(FenceVerdict.Failed, off.Verdict);
        Assert.Contains("refuses the user 'admin'", off.Detail, StringComparison.Ordinal);
        Assert.DoesNotContain("mistyped", off.Detail, StringComparison.Ordinal);
        SecretFile.Replace(settings.PasswordFile, System.Text.Encoding.UTF8.GetBytes(Password));
        Assert.Equal(PowerState.On, (await device.StatusAsync(Node)).State);
    }

    [Theory]
    [InlineData(First)]
    [InlineData(Rpc)]
    [InlineData(Tasmota)]
    public async Task A_missing_relay_or_password_the_wrong_type_and_a_dead_plug_prove_nothing(string firmware)
    {
        var settings = await StartAsync(firmware);
        var other = firmware == Tasmota ? PlugKind.Shelly : PlugKind.Tasmota;

        Assert.False((await Device(settings with { Relay = 2 }).OffAsync(Node)).IsProof);
        Assert.False((await Device(settings with { Kind = other }).OffAsync(Node)).IsProof);
        Assert.False((await Device(settings with { PasswordFile = $"{_directory}/none" }).OffAsync(Node)).IsProof);
        await _server.StopAsync();
        Assert.Contains("cannot be reached", (await Device(settings).OffAsync(Node)).Detail, StringComparison.Ordinal);
        Assert.False(File.Exists(Calls));
    }

    [Theory]
    [InlineData(First, "/settings/relay/0", """{"auto_on": 2.5}""", "Auto ON")]
    [InlineData(First, "/settings/relay/0", """{"auto_off": 60}""", "Auto OFF")]
    [InlineData(First, "/settings/relay/0", """{"schedule": true}""", "schedule")]
    [InlineData(First, "/settings/relay/0", """{"default_state": "on"}""", "restarts")]
    [InlineData(Rpc, "/rpc/Switch.GetConfig", """{"auto_on": true}""", "Auto ON")]
    [InlineData(Rpc, "/rpc/Switch.GetConfig", """{"initial_state": "match_input"}""", "restarts")]
    [InlineData(Rpc, "/rpc/Schedule.List", """{"jobs": [{"calls": [{"method": "switch.set"}]}]}""", "schedule")]
    [InlineData(Rpc, "/rpc/Schedule.List", """{"jobs": [{"calls": [{"method": "Shelly.Update"}]}]}""", null)]
    [InlineData(Rpc, "/rpc/Schedule.List", """{"jobs": [{"enable": false, "calls": [{"method": "Switch.Set"}]}]}""", null)]
    [InlineData(Tasmota, "PowerOnState", """{"PowerOnState": 1}""", "PowerOnState 3")]
    [InlineData(Tasmota, "PulseTime1", """{"PulseTime1": {"Set": 120}}""", "PulseTime1")]
    [InlineData(Tasmota, "Timers", """{"Timers": "ON", "Timer7": {"Enable": 1, "Output": 1}}""", "Timer7")]
    [InlineData(Tasmota, "Timers", """{"Timers": "OFF", "Timer7": {"Enable": 1, "Output": 1}}""", null)]
    [InlineData(Tasmota, "Rule2", """{"Rule2": {"State": "ON", "Rules": "ON a DO Backlog Delay 9;power 1"}}""", "Rule2")]
    [InlineData(Tasmota, "Rule2", """{"Rule2": {"State": "ON", "Rules": "ON Power1#State DO Publish a b"}}""", null)]
    [InlineData(First, "/settings/relay/0", """{"default_state": "off"}""", "settings/relay/0?default_state=last")]
    [InlineData(Rpc, "/rpc/Switch.GetConfig", """{"initial_state": "off"}""", """{"initial_state":"restore_last"}""")]
    [InlineData(Rpc, "/rpc/Switch.GetConfig", "", "did not show its settings")]
    [InlineData(Tasmota, "PowerOnState", """{"PowerOnState": 0}""", "PowerOnState 3")]
    [InlineData(Tasmota, "SetOption0", """{"SetOption0": "OFF"}""", "SetOption0 1")]
    [InlineData(Tasmota, "PowerLock", """{"PowerLock": "01"}""", "PowerLock1 0")]
    [InlineData(Tasmota, "PowerLock", """{"PowerLock": "10"}""", null)]
    [InlineData(Tasmota, "PowerLock", """{"Command": "Unknown"}""", null)]
    public async Task A_test_reports_each_unsafe_setting_with_its_fix(
        string firmware, string query, string reply, string? expected)
    {
        var device = Device(await StartAsync(firmware));
        _plug.Settings[query] = reply;

        var problem = await device.SwitchProblemAsync(Node, default);

        Assert.Equal(expected is null, problem is null);
        Assert.Contains(expected ?? "", problem ?? "", StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_Shelly_that_redirects_to_HTTPS_needs_no_setting_and_its_certificate_can_be_pinned()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var certificate = new CertificateRequest("CN=shelly", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(100));
        var settings = await StartAsync(Rpc, certificate);
        var securePort = new Uri(_server.Urls.Last()).Port;
        var secure = settings with { Port = securePort, Fingerprint = Fingerprint.Of(certificate) };

        var off = await Device(settings).OffAsync(Node);
        var mistaken = await Device(secure with { Fingerprint = new(new string('0', 64)) }).OnAsync(Node);

        Assert.True(off.IsProof, off.Detail);
        Assert.Contains($"fingerprint = \"{secure.Fingerprint}\"", mistaken.Detail, StringComparison.Ordinal);
        Assert.Equal(PowerState.Off, (await Device(secure).StatusAsync(Node)).State);
    }

    [Theory]
    [InlineData(429, 1)]
    [InlineData(401, 3)]
    public async Task A_Shelly_that_is_short_of_nonces_is_asked_again(int status, int times)
    {
        var device = Device(await StartAsync(Rpc));
        Array.ForEach([.. Enumerable.Repeat(status, times)], _plug.Deferrals.Enqueue);

        Assert.Equal(PowerState.On, (await device.StatusAsync(Node)).State);
    }

    [Fact]
    public async Task Only_a_wrong_password_pauses_the_automatic_tests_of_a_Shelly()
    {
        var settings = await StartAsync(Rpc);
        var device = Device(settings with { Timing = new() { CallTimeout = TimeSpan.FromSeconds(2) } });
        _plug.Deferrals.Enqueue(429);

        Assert.Equal(PowerState.Unknown, (await device.StatusAsync(Node)).State);
        Assert.Null(device.Logins!.PauseReason);

        _plug.Deferrals.Clear();
        device = Device(settings);
        SecretFile.Replace(settings.PasswordFile, "mistyped"u8);
        await device.StatusAsync(Node);
        Assert.NotNull(device.Logins!.PauseReason);
    }

    [Fact]
    public async Task Tasmota_gets_its_own_address_as_the_referer_and_behind_NAT_the_fix_is_named()
    {
        var device = Device(await StartAsync(Tasmota) with { Host = "localhost" });

        Assert.Equal(PowerState.On, (await device.StatusAsync(Node)).State);
        _plug.OwnAddress = "192.0.2.7";
        Assert.Contains("SetOption128 1", (await device.StatusAsync(Node)).Detail, StringComparison.Ordinal);
    }

    private static IFenceDevice Device(PlugSettings settings) => settings.Create(
        new FenceHost(new ToolRunner(TimeProvider.System), TimeProvider.System, "", null, true, null, Node));

    private async Task<PlugSettings> StartAsync(string name, X509Certificate2? certificate = null)
    {
        var firmware = Enum.Parse<PlugFirmware>(name);
        var plug = new BmcSettings("pve1", _directory, 0, $"{_directory}/power.sh") { Password = Password };
        await File.WriteAllTextAsync(plug.PowerScript, $"#!/bin/sh\necho $1 >> {Calls}\n");
        File.SetUnixFileMode(plug.PowerScript, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        PlugSimulator.CreatePassword(plug);
        _plug = new PlugSimulator(plug, firmware, new ToolRunner(TimeProvider.System)) { Certificate = certificate };
        _server = _plug.Server();
        await _server.StartAsync();
        var kind = firmware == PlugFirmware.Tasmota ? PlugKind.Tasmota : PlugKind.Shelly;
        return new("plug", kind, "127.0.0.1", $"{_directory}/password")
        {
            Port = new Uri(_server.Urls.First()).Port,
            Timing = new() { Retries = 0, Deadline = TimeSpan.FromSeconds(1), CallTimeout = TimeSpan.FromSeconds(30) },
        };
    }
}

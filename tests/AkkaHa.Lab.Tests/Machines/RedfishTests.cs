using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Runtime.Versioning;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing;
using AkkaHa.Devices.Fencing.Redfish;
using AkkaHa.Devices.Processes;
using AkkaHa.Lab.Machines;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;

namespace AkkaHa.Lab.Tests.Machines;

/// <summary>The Redfish fence device against the lab's BMC, with single replies replaced as vendors differ.</summary>
[Trait("Tier", "Quick")]
[SupportedOSPlatform("linux")]
public sealed class RedfishTests : IAsyncLifetime
{
    private const string Systems = "/redfish/v1/Systems";
    private const string OtherUuid = "4c4c4544-0035-3410-8050-000000000002";

    private static readonly NodeName Node = new("pve1");

    private readonly string _directory = Directory.CreateTempSubdirectory("akkaha-redfish-").FullName;
    private readonly ConcurrentDictionary<string, RequestDelegate> _replaced = new();
    private readonly ConcurrentQueue<string> _requests = new();
    private readonly BmcSettings _bmc;
    private readonly WebApplication _server;

    public RedfishTests()
    {
        _bmc = new("pve1", _directory, 0, $"{_directory}/power.sh") { Password = "p:ä ss" };
        File.WriteAllText(_bmc.PowerScript, $"""
            #!/bin/sh
            case $1 in on) rm {OffFile} ;; off) touch {OffFile} ;; *) [ ! -e {OffFile} ] || exit 2 ;; esac
            """);
        File.SetUnixFileMode(_bmc.PowerScript, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        RedfishSimulator.CreateFiles(_directory, _bmc.Password, TimeProvider.System);
        var simulator = new RedfishSimulator(_bmc, new ToolRunner(TimeProvider.System));
        _server = RedfishSimulator.Server(_bmc, http =>
        {
            _requests.Enqueue($"{http.Request.Method} {http.Request.Path}");
            return _replaced.GetValueOrDefault(http.Request.Path, simulator.AnswerAsync)(http);
        });
    }

    private string OffFile => $"{_directory}/off";

    private RedfishSettings Settings => new("bmc", "127.0.0.1", "admin", $"{_directory}/password")
    {
        Port = new Uri(_server.Urls.Single()).Port,
        Fingerprint = RedfishSimulator.FingerprintOf(_directory),
    };

    public Task InitializeAsync() => _server.StartAsync();

    public async Task DisposeAsync()
    {
        await _server.DisposeAsync();
        Directory.Delete(_directory, recursive: true);
    }

    [Fact]
    public async Task A_host_is_switched_without_a_session_and_a_second_off_needs_no_retry()
    {
        var device = Device();

        Assert.True((await device.OffAsync(Node)).IsProof);
        Assert.True(File.Exists(OffFile));
        Assert.True((await device.OffAsync(Node)).IsProof);
        Assert.True((await device.OnAsync(Node)).IsVerified);

        Assert.False(File.Exists(OffFile));
        Assert.Equal(Enumerable.Repeat($"POST {RedfishSimulator.ResetPath}", 3), _requests.Where(r => r[0] != 'G'));
    }

    [Theory]
    [InlineData("{'PowerState': 'Off'}", PowerState.Off)]
    [InlineData("{'PowerState': 'PoweringOff'}", PowerState.On)]
    [InlineData("{'PowerState': 'Paused'}", PowerState.On)]
    [InlineData("{'PowerState': null, 'UUID': 1, 'Actions': []}", PowerState.Unknown)]
    [InlineData("<html>Off</html>", PowerState.Unknown)]
    public async Task Only_off_is_off(string system, PowerState expected)
    {
        Serve(RedfishSimulator.SystemPath, system);

        Assert.Equal(expected, (await Device().StatusAsync(Node)).State);
    }

    [Fact]
    public async Task The_system_is_picked_by_uuid_and_never_guessed()
    {
        Serve(Systems, "{'Members': [{'@odata.id': '/blade'}], 'Members@odata.nextLink': '/more'}");
        Serve("/more", "{'Members': [{'@odata.id': '" + RedfishSimulator.SystemPath + "'}]}");
        Serve("/blade", "{'UUID': '" + OtherUuid + "', 'PowerState': 'Off', 'Actions': {'#ComputerSystem.Reset': {'target': '/x'}}}");
        var owners = new PowerOwners();
        var device = Identified(owners);

        Assert.Contains(OtherUuid, (await device.StatusAsync(Node)).Detail, StringComparison.Ordinal);
        owners.Know(Node, SystemUuid.Parse(_bmc.SystemUuid)!);
        Assert.Equal(PowerState.On, (await device.StatusAsync(Node)).State);
        var configured = Device(Settings with { Uuid = SystemUuid.Parse(OtherUuid) });
        Assert.Equal(PowerState.Off, (await configured.StatusAsync(Node)).State);
    }

    [Fact]
    public async Task The_bmc_of_another_node_proves_nothing()
    {
        var owners = new PowerOwners();
        owners.Know(Node, SystemUuid.Parse(OtherUuid)!);
        owners.Know(new NodeName("pve2"), SystemUuid.Parse(_bmc.SystemUuid)!);
        await File.WriteAllTextAsync(OffFile, "");

        var outcome = await Identified(owners).OffAsync(Node);

        Assert.False(outcome.IsProof);
        Assert.Contains("controls pve2", outcome.Detail, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("")]
    [InlineData("sha256 Fingerprint=00112233445566778899aabbccddeeff00112233445566778899aabbccddeeff")]
    public async Task A_certificate_that_is_not_pinned_gets_no_request(string pinned)
    {
        var reading = await Device(Settings with { Fingerprint = Fingerprint.Parse(pinned) }).StatusAsync(Node);

        Assert.Contains($"fingerprint = \"{Settings.Fingerprint}\"", reading.Detail, StringComparison.Ordinal);
        Assert.Empty(_requests);
    }

    [Theory]
    [InlineData("1", PowerState.On, 2)]
    [InlineData("50", PowerState.Unknown, 1)]
    public async Task A_busy_bmc_is_not_asked_again_before_its_time(string retryAfter, PowerState expected, int requests)
    {
        _replaced[Systems] = http =>
        {
            _replaced.Clear();
            (http.Response.StatusCode, http.Response.Headers.RetryAfter) = (503, retryAfter);
            return Task.CompletedTask;
        };
        var device = Device();

        Assert.Equal(expected, (await device.StatusAsync(Node)).State);
        Assert.Equal(expected, (await device.StatusAsync(Node)).State);
        Assert.Equal(requests, _requests.Count(request => request == $"GET {Systems}"));
    }

    [Fact]
    public async Task A_hung_bmc_times_out_and_its_next_off_is_not_trusted()
    {
        _replaced[Systems] = http => Task.Delay(Timeout.Infinite, http.RequestAborted);
        var device = Device(Settings with { Timing = new() { CallTimeout = TimeSpan.FromSeconds(2) } });
        await File.WriteAllTextAsync(OffFile, "");

        Assert.Contains("did not answer", (await device.StatusAsync(Node)).Detail, StringComparison.Ordinal);
        _replaced.Clear();
        Assert.Equal(PowerState.Unknown, (await device.StatusAsync(Node)).State);
    }

    [Fact]
    public async Task A_redirect_stays_on_the_bmc()
    {
        Serve("/moved/", "{'PowerState': 'On'}");
        _replaced[RedfishSimulator.SystemPath] = http =>
        {
            http.Response.Redirect("https://bmc.invalid/moved/", permanent: true, preserveMethod: true);
            return Task.CompletedTask;
        };

        Assert.Equal(PowerState.On, (await Device().StatusAsync(Node)).State);
    }

    [Theory]
    [InlineData("'RoleId': 'ReadOnly'", "{}", true)]
    [InlineData("'RoleId': 'Custom'", "{}", false)]
    [InlineData("'RoleId': 'Custom'", "{'AssignedPrivileges': ['Login']}", true)]
    [InlineData("'RoleId': 'Custom'", "{'AssignedPrivileges': ['Login'], 'OemPrivileges': ['OemPowerControl']}", false)]
    [InlineData("'RoleId': 'Operator'", "{'AssignedPrivileges': ['Login', 'ConfigureComponents']}", false)]
    [InlineData("'RoleId': 'ReadOnly', 'Oem': {'Hpe': {'Privileges': {'VirtualPowerAndResetPriv': true}}}", "{}", false)]
    public async Task An_account_that_may_not_switch_is_reported(string account, string role, bool isReported)
    {
        Serve(RedfishClient.Root, "{'Systems': {'@odata.id': '" + Systems + "'}, 'AccountService': {'@odata.id': '/a'}}");
        Serve("/a", "{'Accounts': {'@odata.id': '/all'}}");
        Serve("/all", "{'Members': [{'@odata.id': '/hidden'}, {'@odata.id': '/own'}]}");
        Serve("/own", "{'UserName': 'admin', 'Links': {'Role': {'@odata.id': '/role'}}, " + account + "}");
        Serve("/role", role);

        Assert.Equal(isReported, await Identified(new()).SwitchProblemAsync(Node, default) is not null);
        Assert.DoesNotContain(_requests, request => request[0] != 'G');
    }

    [Theory]
    [InlineData("admin", true)]
    [InlineData("nobody", false)]
    public async Task The_probe_finds_the_certificate_and_tries_the_login(string user, bool works)
    {
        var found = await BmcProbe.RunAsync(Settings.Origin.Authority, user, _bmc.Password, "", TimeProvider.System, default);

        Assert.Equal((true, Settings.Fingerprint), (found.UsesRedfish, found.Fingerprint));
        Assert.Equal(works, (found with { HasIpmi = true }).UsesRedfish);
    }

    [Fact]
    public async Task A_BMC_at_an_IPv6_address_is_found_and_switches()
    {
        var simulator = new RedfishSimulator(_bmc, new ToolRunner(TimeProvider.System));
        await using var server = RedfishSimulator.Server(_bmc with { Address = "::1" }, simulator.AnswerAsync);
        await server.StartAsync();
        var address = new Uri(server.Urls.Single()).Authority;
        var (host, port) = FenceAddress.Split(address);

        var found = await BmcProbe.RunAsync(address, "admin", _bmc.Password, "", TimeProvider.System, default);
        var off = await Device(Settings with { Host = host, Port = port!.Value }).OffAsync(Node);

        Assert.True(found.UsesRedfish && off.IsProof && File.Exists(OffFile), $"{found} {off.Detail}");
    }

    private RedfishDevice Device(RedfishSettings? settings = null) => new(settings ?? Settings, TimeProvider.System);

    private IFenceDevice Identified(PowerOwners owners) => IdentifiedDevice.WrapAll(
        ImmutableSortedDictionary<NodeName, ImmutableList<ImmutableList<IFenceDevice>>>.Empty.Add(Node, [[Device()]]),
        owners,
        TimeProvider.System)[Node][0][0];

    private void Serve(string path, string json) => _replaced[path] = http => http.Response.WriteAsync(json.Replace('\'', '"'));
}

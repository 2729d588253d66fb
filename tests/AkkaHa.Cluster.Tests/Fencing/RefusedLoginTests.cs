using Akka.Actor;
using AkkaHa.Cluster.ConfigSync;
using AkkaHa.Cluster.Events;
using AkkaHa.Cluster.Fencing;
using AkkaHa.Cluster.StateLog;
using AkkaHa.Core.Membership;
using AkkaHa.Core.State;
using AkkaHa.Devices.Fencing;
using AkkaHa.Devices.Fencing.Agents;
using AkkaHa.Devices.Fencing.Ipmi;
using AkkaHa.Devices.Fencing.Redfish;
using AkkaHa.Devices.Tests;
using AkkaHa.Devices.Tests.Fencing;
using AkkaHa.Lab.Machines;
using AkkaHa.Protocol.Operator;
using Microsoft.AspNetCore.Builder;

namespace AkkaHa.Cluster.Tests.Fencing;

/// <summary>A BMC's password has changed, and the secret file still has the old one. Every login is counted.</summary>
[Trait("Tier", "System")]
[Requires("ipmi_sim", "ipmitool", "fence_ipmilan")]
public sealed class RefusedLoginTests : ActorTests, IAsyncLifetime
{
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    private readonly SkippingTime _time = new();
    private readonly Concerns _concerns = new(() => []);
    private LabPower _lab = null!;
    private WebApplication? _redfish;
    private IFenceDevice _device = null!;
    private IActorRef _tester = null!;

    private string Secret => _lab.Folder["secret"];

    private int Logins => File.ReadAllLines(_lab.Folder["logins"]).Length;

    public async Task InitializeAsync()
    {
        _lab = await LabPower.StartAsync();
        _lab.Folder.Write("secret", "old-word\n");
        _lab.Folder.Write("logins", "");
    }

    public async Task DisposeAsync()
    {
        await (_redfish?.DisposeAsync() ?? ValueTask.CompletedTask);
        await _lab.DisposeAsync();
    }

    [Theory]
    [InlineData("ipmi")]
    [InlineData("redfish")]
    public async Task A_refused_login_is_tried_once_and_reported_and_a_new_secret_is_tried_at_the_next_test(string type)
    {
        await StartAsync(type);
        for (var minute = 0; minute < 3; minute++)
            await TestAfterAsync(Minute);

        Assert.Equal(1, Logins);
        Await(() => _concerns.OfDevices is [var problem] && problem.Text.Contains("refuses the login"));
        Assert.Contains(Secret, (await TestAfterAsync(Minute)).Detail, StringComparison.Ordinal);

        _lab.Folder.Write("secret", LabPower.Password);
        Assert.True((await TestAfterAsync(Minute)).Works);
        Await(() => _concerns.OfDevices.IsEmpty);
    }

    [Theory]
    [InlineData("ipmi")]
    [InlineData("redfish")]
    public async Task An_operator_test_and_a_fence_always_attempt_the_login(string type)
    {
        await StartAsync(type);

        await _tester.Ask<FenceTestReport>(new FenceTestRequest(null, null), Patience);
        var afterTest = Logins;
        Assert.InRange(afterTest, 2, 4);

        Assert.False((await _device.OffAsync(TestNode.Pve1)).IsProof);
        Assert.True(Logins > afterTest);
    }

    [Fact]
    public async Task Other_nodes_retest_an_account_after_an_operator_test_passes()
    {
        var otherTester = CreateTestProbe();
        Sys.ActorOf(Props.Create(() => new Relay(otherTester.Ref)), ActorNames.FenceTest);
        await StartAsync("ipmi");
        _lab.Folder.Script("ipmitool", $"exec ipmitool \"$@\" -P {LabPower.Password}");
        Assert.False((await TestAfterAsync(Minute)).Works);

        await _tester.Ask<FenceTestReport>(new FenceTestRequest(null, null), Patience);

        otherTester.FishForMessage(message => message.Equals(new FenceTestRequest(null, "bmc")), Patience);
        Assert.True((await TestAfterAsync(Minute)).Works);
    }

    [Fact]
    public async Task The_same_secret_is_tried_again_at_growing_intervals()
    {
        await StartAsync("ipmi");
        for (var hour = 0; hour < 48; hour++)
            await TestAfterAsync(TimeSpan.FromHours(1));

        Assert.InRange(Logins, 4, 8);
    }

    [Fact]
    public async Task Reading_the_power_of_a_silent_member_does_not_attempt_the_login()
    {
        await StartAsync("ipmi");
        var node = TestNode.Context(null, [_device]);
        var reading = new ResolverStep.ReadPower(new Peer(TestNode.Pve2, 0), TimeSpan.Zero);
        var reader = Sys.ActorOf(Props.Create(
            () => new PowerLossActor(new LocalNode(node), new FenceDevices(node), reading, 2, TimeSpan.Zero, false)));
        var watcher = CreateTestProbe();
        watcher.Watch(reader);

        reader.Tell(new ReplicaStatus(default, null, null, ClusterState.Empty));

        watcher.ExpectTerminated(reader, Patience);
        Assert.Equal(1, Logins);
    }

    [Fact]
    public async Task An_agent_that_keeps_failing_is_tried_less_and_less_often()
    {
        await StartAsync("agent");
        for (var minute = 0; minute < 7; minute++)
            await TestAfterAsync(Minute);

        Assert.InRange(Logins, 2, 7);

        _lab.Folder.Write("secret", LabPower.Password);
        Assert.True((await TestAfterAsync(TimeSpan.Zero)).Works);
    }

    private async Task StartAsync(string type)
    {
        var ipmitool = _lab.Folder.Script("ipmitool", $"echo >>'{_lab.Folder["logins"]}'; exec ipmitool \"$@\"");
        _device = type switch
        {
            "ipmi" => new IpmiDevice(
                new("bmc", "127.0.0.1", "admin", Secret) { Port = _lab.Bmc.Port, Program = ipmitool },
                Real.Tools,
                _time),
            "redfish" => await RedfishAsync(),
            _ => Agent(ipmitool),
        };
        var context = TestNode.Context();
        var node = context with
        {
            Concerns = _concerns,
            Nodes = context.Nodes.SetItem(TestNode.Pve2, TestActor.Path.Address),
            Times = context.Times with { FenceTestRepeat = TimeSpan.FromDays(1) },
            FenceLevels = IdentifiedDevice.WrapAll(
                context.FenceLevels.Clear().Add(TestNode.Pve1, [[_device]]), context.PowerOwners, _time),
        };
        _tester = Sys.ActorOf(new NodeProps(node).FenceTest(CreateTestProbe().Ref));
        await Real.EventuallyAsync(LastAsync, report => !report.Results.IsEmpty, "the first test");
    }

    private AgentDevice Agent(string ipmitool)
    {
        var parameters = new Dictionary<string, string>
        {
            ["ip"] = "127.0.0.1",
            ["ipport"] = $"{_lab.Bmc.Port}",
            ["username"] = "admin",
            ["lanplus"] = "1",
            ["cipher"] = "3",
            ["ipmitool_path"] = ipmitool,
        };
        var settings = new AgentSettings("bmc", "fence_ipmilan", parameters)
        {
            SecretFiles = new Dictionary<string, string> { ["password"] = Secret },
        };
        return new(settings, Real.Tools, _time);
    }

    private async Task<RedfishDevice> RedfishAsync()
    {
        var bmc = new BmcSettings("pve1", _lab.Folder["redfish"], 0, _lab.Machine.PowerScript)
        {
            Password = LabPower.Password,
        };
        RedfishSimulator.CreateFiles(bmc.DirectoryPath, bmc.Password, Real.Time);
        var simulator = new RedfishSimulator(bmc, Real.Tools);
        _redfish = RedfishSimulator.Server(bmc, http =>
        {
            lock (simulator)
                File.AppendAllText(_lab.Folder["logins"], new string('\n', http.Request.Headers.Authorization.Count));
            return simulator.AnswerAsync(http);
        });
        await _redfish.StartAsync();
        var settings = new RedfishSettings("bmc", "127.0.0.1", "admin", Secret)
        {
            Port = new Uri(_redfish.Urls.Single()).Port,
            Fingerprint = RedfishSimulator.FingerprintOf(bmc.DirectoryPath),
        };
        return new(settings, _time);
    }

    // A reload starts the same test as the timer.
    private async Task<FenceTestResult> TestAfterAsync(TimeSpan time)
    {
        var before = await LastAsync();
        _time.Skipped += time;
        _tester.Tell(new SettingsReloaded(HasNewFenceDevices: false));
        var report = await Real.EventuallyAsync<FenceTestReport>(
            LastAsync, last => !ReferenceEquals(last, before), "the next test");
        return Assert.Single(report.Results);
    }

    private Task<FenceTestReport> LastAsync() => _tester.Ask<FenceTestReport>(LastFenceTestRequest.Instance, Patience);

    private sealed class Relay : ReceiveActor
    {
        public Relay(IActorRef to) => ReceiveAny(to.Forward);
    }

    private sealed class SkippingTime : TimeProvider
    {
        public TimeSpan Skipped { get; set; }

        public override long GetTimestamp() => base.GetTimestamp() + (long)(Skipped.TotalSeconds * TimestampFrequency);
    }
}

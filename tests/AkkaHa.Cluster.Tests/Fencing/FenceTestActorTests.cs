using System.Collections.Concurrent;
using Akka.Actor;
using Akka.TestKit;
using AkkaHa.Cluster.Events;
using AkkaHa.Cluster.StateLog;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Devices.Fencing;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Tests.Fencing;

public sealed class FenceTestActorTests : ActorTests
{
    private readonly ConcurrentQueue<string> _calls = new();
    private readonly TestProbe _events;

    public FenceTestActorTests() => _events = CreateTestProbe();

    [Fact]
    public async Task A_test_reads_every_device_and_switches_none()
    {
        var report = await Ask(new FenceTestRequest(null, null), [new FakeFenceDevice("bmc", _calls)], [new FakeFenceDevice("pdu", _calls)]);

        Assert.Equal([("bmc", 1, "off", true), ("pdu", 2, "off", true)], report.Results.Select(r => (r.Device, r.Level, r.Power, r.Works)));
        Assert.DoesNotContain(_calls, c => c.EndsWith(" off", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_proving_device_that_cannot_read_the_power_state_fails_the_test()
    {
        var report = await Ask(new FenceTestRequest(TestNode.Pve2, "dead"),
            [new FakeFenceDevice("dead", _calls) { ReadAgain = PowerState.Unknown }], [new FakeFenceDevice("pdu", _calls)]);

        var result = Assert.Single(report.Results);
        Assert.Equal(("dead", "unknown", false), (result.Device, result.Power, result.Works));
    }

    [Fact]
    public async Task A_device_that_proves_nothing_need_not_read_the_power()
    {
        var report = await Ask(new FenceTestRequest(null, null), [new FakeFenceDevice("mailbox", _calls) { ProvesOff = false, ReadAgain = PowerState.Unknown }]);

        Assert.True(Assert.Single(report.Results).Works);
    }

    [Fact]
    public void A_failing_device_is_reported_at_startup()
    {
        Start([new FakeFenceDevice("good", _calls)], [new FakeFenceDevice("dead", _calls) { ReadAgain = PowerState.Unknown }]);

        var told = _events.ExpectMsg<RecordEvent>();
        Assert.Equal((EventKinds.FenceTestFailed, "pve2"), (told.Kind, told.Subject));
        Assert.Contains("fence device dead (level 2) failed its test", told.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_last_result_is_available_without_querying_the_device()
    {
        var actor = Start([new FakeFenceDevice("dead", _calls) { ReadAgain = PowerState.Unknown }]);
        _events.ExpectMsg<RecordEvent>();
        var calls = _calls.Count;

        var last = await actor.Ask<FenceTestReport>(LastFenceTestRequest.Instance, Patience);

        Assert.NotNull(last.At);
        Assert.False(Assert.Single(last.Results).Works);
        Assert.Equal(calls, _calls.Count);
    }

    [Fact]
    public void A_recovered_device_is_reported_once()
    {
        var device = new FakeFenceDevice("bmc", _calls) { ReadAgain = PowerState.Unknown };
        Start(TimeSpan.FromMilliseconds(20), [device]);

        Assert.Equal(EventKinds.FenceTestFailed, _events.ExpectMsg<RecordEvent>().Kind);
        device.ReadAgain = PowerState.On;
        Assert.Equal(EventKinds.FenceTestPassed, _events.ExpectMsg<RecordEvent>().Kind);
        var calls = _calls.Count;
        Await(() => _calls.Count > calls + 2);
        _events.ExpectNoMsg(TimeSpan.Zero);
    }

    [Fact]
    public async Task A_failing_device_stays_in_the_status_until_an_operator_test_passes()
    {
        var concerns = new Concerns(() => []);
        var device = new FakeFenceDevice("bmc", _calls) { ReadAgain = PowerState.Unknown };
        var context = TestNode.Context(null, [device]);
        var node = context with { Concerns = concerns, Times = context.Times with { FenceTestRepeat = TimeSpan.FromMilliseconds(1) } };
        var events = _events.Ref;
        var actor = Sys.ActorOf(new NodeProps(node).FenceTest(events));
        Await(() => concerns.OfDevices is [var concern]
            && concern.Text.StartsWith("fence device bmc failed its test", StringComparison.Ordinal));
        Await(() => concerns.FenceTestAge() != NodeReport.Untested);
        device.ReadAgain = PowerState.On;

        await actor.Ask<FenceTestReport>(new FenceTestRequest(TestNode.Pve2, null), Patience);

        Await(() => concerns.OfDevices.IsEmpty);
    }

    [Fact]
    public async Task A_device_is_checked_against_the_logged_uuid_while_its_node_is_offline()
    {
        var (logged, told) = (SystemUuid.Parse("4c4c4544-0042-3510-8053-b4c04f465133")!, SystemUuid.Parse("4c4c4544-0042-3510-8053-b4c04f465139")!);
        var (context, events) = (TestNode.Context(null, [new FakeFenceDevice("bmc", _calls) { Uuid = told }]), _events.Ref);
        var actor = Sys.ActorOf(new NodeProps(context).FenceTest(events));
        context.PowerOwners.Follow(ClusterState.Empty.With(new NodeRecord(TestNode.Pve2, "machine-2", NodeCondition.Lost) { SystemUuid = logged }));

        var result = Assert.Single((await actor.Ask<FenceTestReport>(new FenceTestRequest(null, null), Patience)).Results);

        Assert.Contains($"pve2 reports {logged}", result.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_device_that_identifies_the_machine_of_another_node_fails_the_test()
    {
        var (own, others) = (SystemUuid.Parse("4c4c4544-0042-3510-8053-b4c04f465132")!, SystemUuid.Parse("4c4c4544-0042-3510-8053-b4c04f465133")!);
        var context = TestNode.Context(null, [new FakeFenceDevice("bmc", _calls) { Uuid = own }]) with { SystemUuid = own };
        var events = _events.Ref;
        var actor = Sys.ActorOf(new NodeProps(context).FenceTest(events));
        actor.Tell(new FenceTestReport(TestNode.Pve2, []) { SystemUuid = others });

        var result = Assert.Single((await actor.Ask<FenceTestReport>(new FenceTestRequest(null, null), Patience)).Results);

        Assert.False(result.Works);
        Assert.Contains("controls pve1, not pve2", result.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_device_without_a_uuid_is_used_again_after_another_at_its_address_identified_the_wrong_machine()
    {
        var (own, device) = (SystemUuid.Parse("4c4c4544-0042-3510-8053-b4c04f465132")!, new FakeFenceDevice("bmc", _calls) { ReadAgain = PowerState.On });
        var (context, events) = (TestNode.Context(null, [device]) with { SystemUuid = own }, _events.Ref);
        context.PowerOwners.Know(TestNode.Pve1, own);
        context.PowerOwners.Note(TestNode.Pve2, device, own);
        Assert.NotNull(context.PowerOwners.Mismatch(TestNode.Pve2, device));

        await Sys.ActorOf(new NodeProps(context).FenceTest(events)).Ask<FenceTestReport>(new FenceTestRequest(null, null), Patience);

        Assert.Null(context.PowerOwners.Mismatch(TestNode.Pve2, device));
    }

    [Fact]
    public async Task A_device_that_reads_a_responding_node_as_off_fails_the_test()
    {
        var context = TestNode.Context();
        var node = context with { FenceLevels = context.FenceLevels.Add(TestNode.Pve1, [[new FakeFenceDevice("bmc", _calls)]]) };
        var events = _events.Ref;
        var result = Assert.Single((await Sys.ActorOf(new NodeProps(node).FenceTest(events)).Ask<FenceTestReport>(new FenceTestRequest(null, null), Patience)).Results);

        Assert.False(result.Works);
        Assert.Contains("the device controls another machine", result.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public void A_device_that_reads_a_responding_node_as_off_is_distrusted_in_the_log()
    {
        var gateway = Gateway();

        // One reading is not enough: a restarting BMC briefly reads off.
        ReadTwice(new FakeFenceDevice("bmc", _calls));

        var finding = Assert.IsType<JudgeDevice>(gateway.ExpectMsg<Submit>().Command);
        Assert.Equal((TestNode.Pve1, "bmc", false), (finding.Node, finding.Device, finding.IsBelieved));
    }

    [Fact]
    public void A_device_that_reads_off_once_stays_trusted()
    {
        var gateway = Gateway();

        ReadTwice(new FakeFenceDevice("bmc", _calls) { ReadNext = PowerState.Off, ReadAgain = PowerState.On });

        gateway.ExpectNoMsg(TimeSpan.FromMilliseconds(300));
    }

    [Fact]
    public async Task A_device_is_trusted_again_after_an_operator_test()
    {
        var gateway = Gateway();
        var context = TestNode.Context();
        var node = context with { FenceLevels = context.FenceLevels.Add(TestNode.Pve1, [[new FakeFenceDevice("bmc", _calls) { ReadAgain = PowerState.On }]]) };
        var events = _events.Ref;
        var actor = Sys.ActorOf(new NodeProps(node).FenceTest(events));
        var known = ClusterState.Empty.With(new NodeRecord(TestNode.Pve1, "machine-1", NodeCondition.Online) { DoubtedDevices = ["bmc"] });
        actor.Tell(new ReplicaStatus(default, null, null, known));

        var all = Assert.Single((await actor.Ask<FenceTestReport>(new FenceTestRequest(null, null), Patience)).Results);
        Assert.False(all.Works);
        Assert.Contains("akkaha fence test pve1", all.Detail, StringComparison.Ordinal);
        Assert.True(Assert.Single((await actor.Ask<FenceTestReport>(new FenceTestRequest(TestNode.Pve1, null), Patience)).Results).Works);

        Assert.True(Assert.IsType<JudgeDevice>(gateway.ExpectMsg<Submit>().Command).IsBelieved);
    }

    [Fact]
    public async Task A_device_stays_distrusted_while_it_identifies_another_machine()
    {
        var gateway = Gateway();
        var (own, others) = (SystemUuid.Parse("4c4c4544-0042-3510-8053-b4c04f465132")!, SystemUuid.Parse("4c4c4544-0042-3510-8053-b4c04f465133")!);
        var (context, events) = (TestNode.Context() with { SystemUuid = own }, _events.Ref);
        var node = context with { FenceLevels = context.FenceLevels.Add(TestNode.Pve1, [[new FakeFenceDevice("bmc", _calls) { ReadAgain = PowerState.On, Uuid = others }]]) };
        var actor = Sys.ActorOf(new NodeProps(node).FenceTest(events));
        actor.Tell(new FenceTestReport(TestNode.Pve2, []) { SystemUuid = others });
        actor.Tell(new ReplicaStatus(default, null, null, ClusterState.Empty.With(new NodeRecord(TestNode.Pve1, "machine-1", NodeCondition.Online) { DoubtedDevices = ["bmc"] })));

        Assert.False(Assert.Single((await actor.Ask<FenceTestReport>(new FenceTestRequest(TestNode.Pve1, null), Patience)).Results).Works);

        Sys.ActorSelection($"/user/{ActorNames.Gateway}").Tell("nothing came before");
        gateway.ExpectMsg("nothing came before");
    }

    private sealed class Relay : ReceiveActor
    {
        public Relay(IActorRef to) => ReceiveAny(to.Forward);
    }

    private Task<FenceTestReport> Ask(FenceTestRequest request, params IFenceDevice[][] levels) => Start(levels).Ask<FenceTestReport>(request, Patience);

    private IActorRef Start(params IFenceDevice[][] levels) => Start(TimeSpan.FromDays(1), levels);

    private IActorRef Start(TimeSpan interval, params IFenceDevice[][] levels)
    {
        var context = TestNode.Context(null, levels);
        var node = context with { Times = context.Times with { FenceTestInterval = interval, FenceTestRepeat = TimeSpan.FromMilliseconds(1) } };
        var events = _events.Ref;
        return Sys.ActorOf(new NodeProps(node).FenceTest(events));
    }

    /// <summary>Receives what the actor submits to the log.</summary>
    private TestProbe Gateway()
    {
        var gateway = CreateTestProbe(ActorNames.Gateway + "-probe");
        var to = gateway.Ref;
        Sys.ActorOf(Props.Create(() => new Relay(to)), ActorNames.Gateway);
        return gateway;
    }

    /// <summary>Returns once the periodic test has twice read the device of a responding node.</summary>
    private void ReadTwice(FakeFenceDevice device)
    {
        var context = TestNode.Context();
        var node = context with
        {
            Times = context.Times with { FenceTestRepeat = TimeSpan.FromMilliseconds(50) },
            FenceLevels = context.FenceLevels.Add(TestNode.Pve1, [[device]]),
        };
        var events = _events.Ref;
        Sys.ActorOf(new NodeProps(node).FenceTest(events));
        AwaitAssert(() => Assert.True(_calls.Count(call => call.EndsWith("status", StringComparison.Ordinal)) >= 2, string.Join(", ", _calls)));
    }
}

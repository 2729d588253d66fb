using System.Collections.Concurrent;
using System.Collections.Immutable;
using Akka.Actor;
using Akka.TestKit;
using AkkaHa.Cluster.Fencing;
using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Nodes;
using AkkaHa.Devices.Fencing;
using AkkaHa.Protocol.Fencing;

namespace AkkaHa.Cluster.Tests.Fencing;

/// <summary>
/// pve2 is being fenced. pve3 was online when that began, and its membership actor answers while it has power.
/// </summary>
[Collection(SlowFirstOrderer.Slow + nameof(LivenessPollTests))]
[Trait("Tier", "System")]
public sealed class LivenessPollTests : ActorTests
{
    private static readonly NodeName _pve3 = new("pve3");
    private static readonly FenceTask _order = new(new FenceAttempt(new Boot(TestNode.Pve2, new BootId("boot-2")), 20, true), 19) { Observers = [TestNode.Pve1, _pve3] };

    private readonly ConcurrentQueue<string> _calls = new();
    private readonly TestProbe _crm;
    private readonly PowerOwners _owners = new();

    public LivenessPollTests() => _crm = CreateTestProbe();

    [Fact]
    public void A_level_that_reads_off_is_a_proof_when_all_others_answer()
    {
        Answer();
        Pursue(new FakeFenceDevice("bmc2", _calls), new FakeFenceDevice("bmc3", _calls));
        Assert.Equal("bmc2", AwaitProof());
        Assert.Equal(["bmc2 off", "bmc2 status"], _calls);
    }

    [Fact]
    public void While_another_node_is_silent_the_proof_waits_and_nothing_is_switched_again()
    {
        Pursue(new FakeFenceDevice("bmc2", _calls), new FakeFenceDevice("bmc3", _calls) { ReadAgain = PowerState.On });
        _crm.FishForMessage<FenceProgress>(p => p.Text.Contains("but pve3 just became unreachable", StringComparison.Ordinal), Patience);
        Await(() => _calls.Count(c => c == "bmc3 status") > 1);
        Assert.Equal(1, _calls.Count(c => c == "bmc2 off"));

        Answer();
        Assert.Equal("bmc2", AwaitProof());
    }

    [Fact]
    public void Two_nodes_whose_devices_both_read_off_are_proven_off_even_if_the_devices_are_crossed()
    {
        Pursue(new FakeFenceDevice("bmc2", _calls), new FakeFenceDevice("bmc3", _calls));
        Assert.Equal("bmc2", AwaitProof());
        Assert.Contains("bmc3 status", _calls);
        Assert.DoesNotContain("bmc3 off", _calls);
    }

    [Fact]
    public void An_off_reading_may_belong_to_another_lost_node()
    {
        var bmc3 = new FakeFenceDevice("bmc3", _calls) { ReadAgain = PowerState.On };
        Pursue(new FakeFenceDevice("bmc2", _calls), bmc3, _order with { Observers = [TestNode.Pve1], Lost = [_pve3] });
        _crm.FishForMessage<FenceProgress>(p => p.Text.Contains("but pve3 is also unreachable", StringComparison.Ordinal), Patience);

        bmc3.ReadAgain = PowerState.Off;
        Assert.Equal("bmc2", AwaitProof());
    }

    [Fact]
    public void An_off_reading_may_belong_to_a_node_that_only_another_kind_of_device_reads_off()
    {
        var (bmc3, plug3) = (new FakeFenceDevice("bmc3", _calls) { ReadAgain = PowerState.On }, new FakeFenceDevice("plug3", _calls));
        Pursue(new FakeFenceDevice("bmc2", _calls), [[bmc3], [plug3]], _order with { Observers = [TestNode.Pve1], Offline = [_pve3] });
        _crm.FishForMessage<FenceProgress>(p => p.Text.Contains("but pve3 is also unreachable", StringComparison.Ordinal), Patience);
    }

    [Fact]
    public void An_off_reading_may_belong_to_an_offline_node_unless_the_device_read_on_while_that_node_was_off()
    {
        var (bmc2, bmc3) = (new FakeFenceDevice("bmc2", _calls), new FakeFenceDevice("bmc3", _calls) { ReadAgain = PowerState.On });
        Pursue(bmc2, bmc3, _order with { Observers = [TestNode.Pve1], Offline = [_pve3] });
        _crm.FishForMessage<FenceProgress>(p => p.Text.Contains("but pve3 is also unreachable", StringComparison.Ordinal), Patience);

        // Both nodes were on, so the reading could be of either.
        _owners.NoteOn(TestNode.Pve2, bmc2, Away(PowerState.On));
        Assert.False(_owners.AreApart(TestNode.Pve2, [bmc2], _pve3, new Dictionary<string, PowerState> { ["bmc3"] = PowerState.On }));

        _owners.NoteOn(TestNode.Pve2, bmc2, Away(PowerState.Unknown));
        Assert.Equal("bmc2", AwaitProof());
    }

    [Fact]
    public void An_off_reading_may_belong_to_a_node_that_was_never_admitted()
    {
        Pursue(new FakeFenceDevice("bmc2", _calls), new FakeFenceDevice("bmc3", _calls) { ReadAgain = PowerState.On }, _order with { Observers = [TestNode.Pve1] });
        _crm.FishForMessage<FenceProgress>(p => p.Text.Contains("but pve3 is also unreachable", StringComparison.Ordinal), Patience);
    }

    [Fact]
    public void A_BMC_and_an_outlet_that_read_off_may_share_a_machine_even_if_both_use_agents()
    {
        var plug3 = new FakeFenceDevice("plug3", _calls) { Means = "agent fence_apc_snmp" };
        Pursue(new FakeFenceDevice("bmc2", _calls) { Means = "agent fence_idrac" }, plug3, _order with { Observers = [TestNode.Pve1], Lost = [_pve3] });
        _crm.FishForMessage<FenceProgress>(p => p.Text.Contains("but pve3 is also unreachable", StringComparison.Ordinal), Patience);
    }

    [Fact]
    public void Devices_may_have_been_swapped_with_those_of_an_offline_node_since_their_test()
    {
        // This time bmc3 read off, as pve3 is. Now it reads pve2, which is on.
        var (bmc2, bmc3) = (new FakeFenceDevice("bmc2", _calls), new FakeFenceDevice("bmc3", _calls) { ReadAgain = PowerState.On });
        _owners.NoteOn(TestNode.Pve2, bmc2, Away(PowerState.Off));
        Pursue(bmc2, bmc3, _order with { Observers = [TestNode.Pve1], Offline = [_pve3] });
        _crm.FishForMessage<FenceProgress>(p => p.Text.Contains("but pve3 is also unreachable", StringComparison.Ordinal), Patience);
    }

    private static AwayReadings Away(PowerState bmc3) =>
        new(ImmutableSortedDictionary<NodeName, ImmutableSortedDictionary<string, PowerState>>.Empty.Add(_pve3, ImmutableSortedDictionary<string, PowerState>.Empty.Add("bmc3", bmc3)));

    [Fact]
    public void A_distrusted_device_switches_nothing_and_gives_no_evidence_about_other_nodes()
    {
        Pursue(new FakeFenceDevice("bmc2", _calls), new FakeFenceDevice("bmc3", _calls), _order, (TestNode.Pve2, "bmc2"));
        _crm.FishForMessage<FenceProgress>(p => p.Text.Contains("'bmc2' reported pve2 as off while it was running", StringComparison.Ordinal), Patience);
        Assert.Empty(_calls);
    }

    [Fact]
    public void A_device_that_identifies_the_machine_is_trusted_even_if_another_node_is_silent()
    {
        var uuid = SystemUuid.Parse("4c4c4544-0042-3510-8053-b4c04f465132")!;
        _owners.Know(TestNode.Pve2, uuid);
        Pursue(new FakeFenceDevice("bmc2", _calls) { Uuid = uuid }, new FakeFenceDevice("bmc3", _calls) { ReadAgain = PowerState.On });
        Assert.Equal("bmc2", AwaitProof());
    }

    [Fact]
    public void A_device_that_is_known_to_switch_another_node_is_not_used()
    {
        var crossed = new FakeFenceDevice("bmc2", _calls) { Uuid = SystemUuid.Parse("4c4c4544-0042-3510-8053-b4c04f465132")! };
        _owners.Know(TestNode.Pve2, SystemUuid.Parse("4c4c4544-0042-3510-8053-b4c04f465199")!);
        _owners.Know(_pve3, crossed.Uuid!);
        Assert.Contains("controls pve3, not pve2", _owners.Note(TestNode.Pve2, crossed, crossed.Uuid), StringComparison.Ordinal);

        Pursue(crossed, new FakeFenceDevice("bmc3", _calls));
        _crm.FishForMessage<FenceProgress>(p => p.Text.Contains("controls pve3, not pve2", StringComparison.Ordinal), Patience);
        Assert.Empty(_calls);
    }

    [Fact]
    public void Another_member_powers_the_node_off_if_the_CRM_cannot_reach_the_devices()
    {
        Answer();
        Relay();
        Pursue(new FakeFenceDevice("bmc2", []) { Verdict = FenceVerdict.Failed }, new FakeFenceDevice("bmc3", _calls));
        Assert.Equal("bmc2 used by pve3", AwaitProof());
        Assert.Equal(["bmc2 off", "bmc2 status"], _calls);
    }

    [Fact]
    public void A_delayed_order_to_another_member_switches_nothing()
    {
        var relay = Relay();
        relay.Tell(new FenceRelay(1, TestNode.Pve2, ["bmc2"], IsReading: false, Permit: 5), TestActor);
        var permit = ExpectMsg<FenceRelayReply>();
        Assert.NotEqual(0, permit.Permit);
        Assert.Empty(_calls);

        relay.Tell(new FenceRelay(1, TestNode.Pve2, ["bmc2"], IsReading: false, permit.Permit), TestActor);
        Assert.True(ExpectMsg<FenceRelayReply>().Readings.Single().IsOff);
    }

    [Fact]
    public void A_BMC_that_accepts_the_order_but_reads_on_is_read_again_with_the_outlet_that_another_member_reads_off()
    {
        Answer();
        var relay = CreateTestProbe();
        Sys.ActorOf(Props.Create(() => new Forwarder(relay.Ref)), ActorNames.FenceRelay);
        IFenceDevice Unreached(string name, bool readsMachine) => new FakeFenceDevice(name, []) { Verdict = FenceVerdict.Failed, ReadsMachine = readsMachine };
        Pursue([[Unreached("bmc2", readsMachine: true)], [Unreached("plug2", readsMachine: false)]], [[new FakeFenceDevice("bmc3", _calls)]], _order);
        FenceRelay Answered(params ImmutableList<FenceReading> words)
        {
            var order = relay.ExpectMsg<FenceRelay>(Patience);
            relay.Reply(new FenceRelayReply(order.Number, 0, words));
            return order;
        }

        var (off, on) = (new FenceReading(IsOff: true, IsOn: false, "off"), new FenceReading(IsOff: false, IsOn: true, "on"));
        Assert.Equal(["bmc2"], Answered(on).Devices);
        Assert.Equal(["plug2"], Answered(off).Devices);
        Assert.Equal(["plug2", "bmc2"], Answered(off, on).Devices);

        _crm.FishForMessage<FenceProgress>(p => p.Text.Contains("on a second check, on", StringComparison.Ordinal), Patience);
    }

    private IActorRef Relay()
    {
        var node = TestNode.Context(null, [new FakeFenceDevice("bmc2", _calls)]);
        ((FakeLeaseGuard)node.LeaseGuard).HoldAsync(node.BootTime() + node.Lease.NodeTtl);
        return Sys.ActorOf(new NodeProps(node).FenceRelay(), ActorNames.FenceRelay);
    }

    private void Answer() => Sys.ActorOf(Props.Empty, ActorNames.Membership);

    private string AwaitProof() => _crm.FishForMessage<FenceProven>(_ => true, Patience).Proof.By;

    private void Pursue(IFenceDevice ofPve2, IFenceDevice ofPve3) => Pursue(ofPve2, ofPve3, _order);

    private void Pursue(IFenceDevice ofPve2, IFenceDevice ofPve3, FenceTask order, params (NodeName, string)[] doubted) => Pursue(ofPve2, [[ofPve3]], order, doubted);

    private void Pursue(IFenceDevice ofPve2, ImmutableList<ImmutableList<IFenceDevice>> ofPve3, FenceTask order, params (NodeName, string)[] doubted) => Pursue([[ofPve2]], ofPve3, order, doubted);

    private void Pursue(IFenceDevice[][] ofPve2, ImmutableList<ImmutableList<IFenceDevice>> ofPve3, FenceTask order, params (NodeName, string)[] doubted)
    {
        var context = TestNode.Context(null, ofPve2);
        var node = context with
        {
            Nodes = context.Nodes.Add(_pve3, new Address("akka", Sys.Name)),
            FenceLevels = context.FenceLevels.Add(_pve3, ofPve3),
            PowerOwners = _owners,
        };
        var events = CreateTestProbe().Ref;
        var crm = _crm.Ref;
        var supervisor = Sys.ActorOf(Props.Create(() => new Parent(node, events, crm)));
        Sys.Scheduler.ScheduleTellRepeatedly(
            TimeSpan.Zero, TimeSpan.FromMilliseconds(10), supervisor, new OpenFences([order], default, TimeSpan.MaxValue) { Distrusted = [.. doubted] }, ActorRefs.NoSender);
    }

    private sealed class Forwarder : ReceiveActor
    {
        public Forwarder(IActorRef to) => ReceiveAny(to.Forward);
    }

    private sealed class Parent : ReceiveActor
    {
        public Parent(NodeContext node, IActorRef events, IActorRef crm)
        {
            var supervisor = Context.ActorOf(Props.Create(() => new FencingSupervisor(new LocalNode(node), new FenceDevices(node), events)));
            Receive<OpenFences>(supervisor.Tell);
            ReceiveAny(crm.Tell);
        }
    }
}

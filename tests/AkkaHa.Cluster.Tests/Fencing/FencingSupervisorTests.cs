using System.Collections.Concurrent;
using Akka.Actor;
using Akka.TestKit;
using AkkaHa.Cluster.Fencing;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Nodes;
using AkkaHa.Devices.Fencing;

namespace AkkaHa.Cluster.Tests.Fencing;

public sealed class FencingSupervisorTests : ActorTests
{
    private static readonly Boot _boot = new(TestNode.Pve2, new BootId("boot-2"));
    private static readonly FenceTask _order = new(new FenceAttempt(_boot, 20, true), 19);

    private readonly ConcurrentQueue<string> _calls = new();
    private readonly TestProbe _crm;

    public FencingSupervisorTests() => _crm = CreateTestProbe();

    [Fact]
    public void A_device_that_reads_off_twice_is_a_proof_that_names_the_denial()
    {
        Pursue([[new FakeFenceDevice("bmc", _calls)]]);

        Assert.Equal(new Proof(_boot, ProofKind.Device, "bmc", 19), AwaitProof());
        Assert.Equal(["bmc off", "bmc status"], _calls);
    }

    [Fact]
    public void An_outlet_is_read_again_after_the_run_down_time()
    {
        Pursue([[new FakeFenceDevice("pdu", _calls) { MayBeOutlet = true }]]);

        Assert.Equal("pdu", AwaitProof().By);
        Assert.Equal(["pdu off", "pdu status", "pdu status"], _calls);
    }

    [Fact]
    public void All_devices_of_a_level_must_confirm_and_are_read_again_together()
    {
        Pursue([[new FakeFenceDevice("pdu-a", _calls), new FakeFenceDevice("pdu-b", _calls)]]);

        Assert.Equal("pdu-a + pdu-b", AwaitProof().By);
        Assert.Equal(["pdu-a off", "pdu-b off", "pdu-a status", "pdu-b status"], _calls);
    }

    [Theory]
    [InlineData(FenceVerdict.Failed, PowerState.Off, true)]
    [InlineData(FenceVerdict.Claimed, PowerState.Off, true)]
    [InlineData(FenceVerdict.Verified, PowerState.On, true)]
    [InlineData(FenceVerdict.Verified, PowerState.Unknown, true)]
    [InlineData(FenceVerdict.Verified, PowerState.Off, false)]
    public void A_result_without_proof_falls_through_to_the_next_level(FenceVerdict verdict, PowerState again, bool provesOff)
    {
        Pursue(
        [
            [new FakeFenceDevice("good", _calls), new FakeFenceDevice("weak", _calls) { Verdict = verdict, ReadAgain = again, ProvesOff = provesOff }],
            [new FakeFenceDevice("second", _calls)],
        ]);

        Assert.Equal("second", AwaitProof().By);
    }

    [Fact]
    public void When_every_level_fails_fencing_is_retried_and_a_remedy_is_reported()
    {
        Pursue([[new FakeFenceDevice("dead", _calls) { Verdict = FenceVerdict.Failed }]]);

        _crm.FishForMessage<FenceProgress>(p => p.Text.Contains("make sure that pve2 is powered off, then run: akkaha fence confirm pve2 --i-know-it-is-off", StringComparison.Ordinal), Patience);
        Await(() => _calls.Count(c => c == "dead off") >= 3);
    }

    [Fact]
    public void No_device_is_queried_again_without_the_CRMs_authority()
    {
        var supervisor = Supervisor([[new FakeFenceDevice("dead", _calls) { Verdict = FenceVerdict.Failed }]]);
        supervisor.Tell(new OpenFences([_order], default, TimeSpan.MaxValue));
        _crm.FishForMessage<FenceProgress>(p => p.Text.StartsWith("every level failed", StringComparison.Ordinal), Patience);

        _crm.ExpectNoMsg(TimeSpan.FromMilliseconds(300));

        Assert.Equal(["dead off"], _calls);
    }

    [Fact]
    public void A_closed_attempt_is_abandoned()
    {
        var supervisor = Pursue([[new FakeFenceDevice("dead", _calls) { Verdict = FenceVerdict.Failed }]]);
        Await(() => !_calls.IsEmpty);

        supervisor.Tell(new OpenFences([], default, TimeSpan.MaxValue));
        supervisor.Tell(new OpenFences([_order with { Attempt = _order.Attempt with { StartedIndex = 30 } }], default, TimeSpan.MaxValue));

        Await(() => _calls.Count > 1);
    }

    private IActorRef Pursue(IFenceDevice[][] levels)
    {
        var supervisor = Supervisor(levels);
        Sys.Scheduler.ScheduleTellRepeatedly(
            TimeSpan.Zero, TimeSpan.FromMilliseconds(10), supervisor, new OpenFences([_order], default, TimeSpan.MaxValue), ActorRefs.NoSender);
        return supervisor;
    }

    private IActorRef Supervisor(IFenceDevice[][] levels)
    {
        var node = TestNode.Context(null, levels);
        var events = CreateTestProbe().Ref;
        var crm = _crm.Ref;
        return Sys.ActorOf(Props.Create(() => new Parent(node, events, crm)));
    }

    private Proof AwaitProof() => _crm.FishForMessage<FenceProven>(_ => true, Patience).Proof;

    /// <summary>Stands in for the CRM: forwards orders and replies.</summary>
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

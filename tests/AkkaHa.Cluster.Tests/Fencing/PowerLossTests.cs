using System.Collections.Concurrent;
using System.Collections.Immutable;
using Akka.Actor;
using Akka.TestKit;
using AkkaHa.Cluster.Fencing;
using AkkaHa.Cluster.StateLog;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Devices.Fencing;
using AkkaHa.Devices.Linux.Network;

namespace AkkaHa.Cluster.Tests.Fencing;

/// <summary>pve2 is silent, and pve1 reads its power. The reading must not switch anything.</summary>
public sealed class PowerLossTests : ActorTests
{
    private static readonly NodeName _pve3 = new("pve3");
    private static readonly ResolverStep.ReadPower _reading = new(new Peer(TestNode.Pve2, 7), TimeSpan.FromSeconds(3));

    private readonly ConcurrentQueue<string> _calls = new();
    private readonly PowerOwners _owners = new();
    private readonly FakeHostProbe _host = new();
    private readonly TestProbe _resolver;

    public PowerLossTests() => _resolver = CreateTestProbe();

    [Fact]
    public void A_member_that_reads_off_while_all_others_respond_has_lost_power()
    {
        Read([[new FakeFenceDevice("bmc2", _calls)]], silent: []);
        Assert.Equal(_reading, _resolver.ExpectMsg<PowerLossFound>(Patience).Reading);
        Assert.Equal(["bmc2 status", "bmc2 status"], _calls);
    }

    [Fact]
    public void A_responding_host_has_power_whatever_its_devices_read()
    {
        _host.Answers = true;

        AssertNotFound([[new FakeFenceDevice("bmc2", _calls)]], silent: []);
    }

    [Fact]
    public void A_single_off_reading_from_a_BMC_is_not_a_power_loss() =>
        AssertNotFound([[new FakeFenceDevice("bmc2", _calls) { ReadNext = PowerState.Off, ReadAgain = PowerState.On }]], silent: []);

    [Theory]
    [InlineData(PowerState.On)]
    [InlineData(PowerState.Unknown)]
    public void A_reading_other_than_off_is_not_a_power_loss(PowerState state) =>
        AssertNotFound([[new FakeFenceDevice("bmc2", _calls) { ReadAgain = state }]], silent: []);

    [Fact]
    public void Losing_one_of_two_power_supplies_is_not_a_power_loss() =>
        AssertNotFound([[new FakeFenceDevice("outlet1", _calls), new FakeFenceDevice("outlet2", _calls) { ReadAgain = PowerState.On }]], silent: []);

    [Fact]
    public void A_device_that_proves_nothing_is_not_queried()
    {
        AssertNotFound([[new FakeFenceDevice("shell", _calls) { ProvesOff = false }]], silent: []);
        Assert.Empty(_calls);
    }

    [Fact]
    public void A_distrusted_device_is_not_queried()
    {
        AssertNotFound([[new FakeFenceDevice("bmc2", _calls)]], silent: [], doubted: "bmc2");
        Assert.Empty(_calls);
    }

    [Fact]
    public void An_off_reading_is_ambiguous_while_another_node_is_silent() =>
        AssertNotFound([[new FakeFenceDevice("bmc2", _calls)]], silent: [_pve3]);

    [Fact]
    public void A_device_that_identifies_the_machine_is_trusted_even_if_another_node_is_silent()
    {
        var uuid = SystemUuid.Parse("4c4c4544-0042-3510-8053-b4c04f465132")!;
        _owners.Know(TestNode.Pve2, uuid);
        Read([[new FakeFenceDevice("bmc2", _calls) { Uuid = uuid }]], silent: [_pve3]);
        _resolver.ExpectMsg<PowerLossFound>(Patience);
    }

    private void AssertNotFound(IFenceDevice[][] levels, ImmutableSortedSet<NodeName> silent, string? doubted = null)
    {
        Read(levels, silent, doubted);
        Assert.Equal("ended", _resolver.ExpectMsg<object>(Patience));
    }

    private void Read(IFenceDevice[][] levels, ImmutableSortedSet<NodeName> silent, string? doubted = null)
    {
        var context = TestNode.Context(null, levels);
        var node = context with
        {
            Nodes = context.Nodes.Add(_pve3, new Address("akka", Sys.Name)),
            PowerOwners = _owners,
            HostProbe = _host,
            Witness = new Witness(silent.Add(TestNode.Pve2)),
        };
        var state = ClusterState.Empty;
        if (doubted is not null)
            state = state.With(new NodeRecord(TestNode.Pve2, "", NodeCondition.Online) { DoubtedDevices = [doubted] });
        Sys.ActorOf(Props.Create(() => new Replica(state)), ActorNames.Replica);
        var resolver = _resolver.Ref;
        Sys.ActorOf(Props.Create(() => new Parent(node, resolver)));
    }

    private sealed class Witness(ImmutableSortedSet<NodeName> silent) : ILinkWitness
    {
        public bool Answers(NodeName node) => !silent.Contains(node);

        public bool IsMissing(NodeName node) => silent.Contains(node);

        public bool IsDegraded(NodeName node) => false;

        public TimeSpan DelayOf(NodeName node) => TimeSpan.Zero;
    }

    private sealed class Replica : ReceiveActor
    {
        public Replica(ClusterState state) => Receive<ReplicaStatusRequest>(_ => Sender.Tell(new ReplicaStatus(default, null, null, state)));
    }

    private sealed class Parent : ReceiveActor
    {
        public Parent(NodeContext node, IActorRef resolver)
        {
            Context.Watch(Context.ActorOf(Props.Create(() => new PowerLossActor(new LocalNode(node), new FenceDevices(node), _reading, 2, TimeSpan.FromMilliseconds(1), true))));
            Receive<Terminated>(_ => resolver.Tell("ended"));
            ReceiveAny(resolver.Tell);
        }
    }
}

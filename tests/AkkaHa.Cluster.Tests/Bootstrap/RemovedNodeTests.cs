using System.Collections.Immutable;
using Akka.Actor;
using Akka.Remote;
using Akka.TestKit;
using AkkaHa.Cluster.Bootstrap;
using AkkaHa.Cluster.Membership;
using AkkaHa.Cluster.StateLog;
using AkkaHa.Core.Model;
using AkkaCluster = Akka.Cluster.Cluster;

namespace AkkaHa.Cluster.Tests.Bootstrap;

/// <summary>A node that was removed while it was unreachable. The remaining members refuse its actor system.</summary>
public sealed class RemovedNodeTests : ActorTests
{
    private readonly AkkaCluster _cluster;
    private readonly TestProbe _membership;
    private readonly NodeContext _node;

    public RemovedNodeTests()
        : base("""
            akka.actor.provider = cluster
            akka.remote.dot-netty.tcp { hostname = 127.0.0.1, port = 0 }
            akka.cluster { periodic-tasks-initial-delay = 20ms, gossip-interval = 20ms, leader-actions-interval = 20ms }
            """)
    {
        _cluster = AkkaCluster.Get(Sys);
        _membership = CreateTestProbe();
        var context = TestNode.Context();
        _node = context with { Voters = [TestNode.Pve1], Nodes = context.Nodes.SetItem(TestNode.Pve1, _cluster.SelfAddress) };
    }

    [Fact]
    public async Task A_node_terminates_its_actor_system_at_once_when_a_member_refuses_it()
    {
        Member(Start());

        Quarantine(_node.Nodes[TestNode.Pve2]);

        await Sys.WhenTerminated.WaitAsync(Patience);
    }

    [Fact]
    public async Task A_refusal_by_a_non_member_is_ignored()
    {
        var bootstrap = Start();
        Member(bootstrap, without: TestNode.Pve2);

        Quarantine(_node.Nodes[TestNode.Pve2]);
        Quarantine(new Address("akka.tcp", "akkaha", "stranger", 4401));

        await bootstrap.Ask<BootstrapStatus>(BootstrapStatusRequest.Instance, Patience);
        Assert.Equal(Akka.Cluster.MemberStatus.Up, _cluster.SelfMember.Status);
    }

    private IActorRef Start()
    {
        var (node, membership) = (_node, _membership.Ref);
        var bootstrap = Sys.ActorOf(new NodeProps(node).Bootstrap(membership), ActorNames.Bootstrap);
        _membership.ExpectMsg<WatchMembership>();
        // Reply as the replica does: an event published now could arrive before the actor has subscribed.
        bootstrap.Tell(new ReplicaConfiguration(null, IsSound: true));
        Await(() => _cluster.SelfMember.Status == Akka.Cluster.MemberStatus.Up);
        return bootstrap;
    }

    private void Member(IActorRef bootstrap, NodeName? without = null)
    {
        ImmutableSortedSet<NodeName> all = [TestNode.Pve1, TestNode.Pve2];
        bootstrap.Tell(MembershipView.Empty with { Members = without is { } node ? all.Remove(node) : all });
    }

    private void Quarantine(Address by) => Sys.EventStream.Publish(new ThisActorSystemQuarantinedEvent(_cluster.SelfAddress, by));
}

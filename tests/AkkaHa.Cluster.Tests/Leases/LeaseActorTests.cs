using System.Collections.Immutable;
using Akka.Actor;
using Akka.TestKit;
using AkkaHa.Cluster.Leases;
using AkkaHa.Core.Leases;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;

namespace AkkaHa.Cluster.Tests.Leases;

/// <summary>
/// The lease actor of pve1. The grant actors of both voters are either the test probe or a real grant actor.
/// </summary>
public sealed class LeaseActorTests : ActorTests
{
    private static readonly Configuration _configuration = new(1, 0, new[] { TestNode.Pve1, TestNode.Pve2 }.ToImmutableSortedDictionary(
        n => n, n => new Voter(n, Id(n), 1)));

    private readonly FakeLeaseGuard _guard = new();
    private readonly TestProbe _voters;
    private TimeSpan _now = TimeSpan.FromSeconds(1000);

    public LeaseActorTests()
    {
        _voters = CreateTestProbe();
        Sys.ActorOf(Props.Create(() => new Relay(_voters.Ref)), ActorNames.Grants);
    }

    [Fact]
    public void All_voters_are_asked_at_once_and_a_majority_activates_the_lease()
    {
        var lease = Lease(TimeSpan.FromHours(1));
        var request = _voters.ExpectMsg<LeaseRequest>();
        Assert.Equal(request, _voters.ExpectMsg<LeaseRequest>());
        _now += TimeSpan.FromSeconds(3);

        Grant(lease, request);

        AwaitAssert(() => Assert.Equal(TimeSpan.FromSeconds(1000) + LeaseSettings.Default.NodeTtl, _guard.Until));
        Assert.Equal(_configuration, _guard.GrantedBy);
    }

    [Fact]
    public void Each_renewal_has_a_new_number()
    {
        Lease(TimeSpan.FromMilliseconds(50));
        var first = _voters.ExpectMsg<LeaseRequest>();
        _now += TimeSpan.FromSeconds(1);
        Assert.True(_voters.FishForMessage<LeaseRequest>(r => r != first).Number > first.Number);
    }

    [Fact]
    public void Voters_that_come_back_are_asked_at_once_and_not_at_the_next_renewal()
    {
        var asked = 0;
        Voters((lease, request) =>
        {
            _now += TimeSpan.FromMilliseconds(100);
            if (++asked > 6)
                Grant(lease, request);
        });
        Lease(TimeSpan.FromHours(1));

        AwaitCondition(() => _guard.Until > TimeSpan.Zero);
    }

    [Fact]
    public void A_round_that_was_sent_before_the_request_is_not_fresh()
    {
        var lease = Lease(TimeSpan.FromHours(1));
        var early = _voters.ExpectMsg<LeaseRequest>();
        lease.Tell(new FreshLeaseRequest(ResourceId.Vm(100), TestNode.Token(5)), TestActor);
        _now += TimeSpan.FromSeconds(1);

        Grant(lease, early);

        var fresh = _voters.FishForMessage<LeaseRequest>(r => r != early);
        ExpectNoMsg(TimeSpan.FromMilliseconds(100));
        Grant(lease, fresh, promised: 7);
        var answer = ExpectMsg<FreshLease>();
        Assert.Equal((7, null), (answer.Promised.Number, answer.Problem));
    }

    [Fact]
    public void A_waiter_gets_the_reason_when_no_majority_grants_a_lease()
    {
        Voters((lease, request) =>
        {
            _now += TimeSpan.FromMilliseconds(100);
            lease.Tell(Answer(request, TestNode.Pve2, 5) with { Refusal = LeaseRefusal.Denied });
        });
        Lease(TimeSpan.FromHours(1)).Tell(new FreshLeaseRequest(ResourceId.Vm(100), TestNode.Token(5)), TestActor);

        Assert.Contains("pve2 denies this boot", ExpectMsg<FreshLease>().Problem, StringComparison.Ordinal);
    }

    [Fact]
    public void The_reason_for_a_closed_gate_is_reported()
    {
        _guard.Problem = "the gate stays closed";
        Voters((lease, request) => Grant(lease, request));
        Lease(TimeSpan.FromHours(1)).Tell(new FreshLeaseRequest(ResourceId.Vm(100), TestNode.Token(5)), TestActor);

        Assert.Equal("the gate stays closed", ExpectMsg<FreshLease>().Problem);
    }

    [Fact]
    public void A_restart_lease_is_requested_until_the_voters_know_its_terms()
    {
        var asked = 0;
        Voters((lease, request) =>
        {
            _now += TimeSpan.FromMilliseconds(100);
            Grant(lease, request, ttl: 60, restartsAt: ++asked < 10 ? 1 : 2);
        });
        var terms = _guard.Terms with { NodeTtl = TimeSpan.FromSeconds(60), RestartsAt = TimeSpan.FromSeconds(2) };
        Lease(TimeSpan.FromHours(1)).Tell(new RestartLeaseRequest(terms), TestActor);

        Assert.Equal(ExpectMsg<RestartLease>().Until, _guard.Until);
        Assert.True(asked >= 10);
    }

    [Fact]
    public void A_grant_actor_answers_every_request_and_grants_nothing_before_it_knows_the_log()
    {
        var node = Node(TimeSpan.FromHours(1));
        var grants = Sys.ActorOf(new NodeProps(node).Grants());
        grants.Tell(new LeaseRequest(TestNode.Session.Boot, 1), TestActor);
        Assert.Equal(LeaseRefusal.NoVote, ExpectMsg<LeaseAnswer>().Refusal);
        var entry = new RollEntry(TestNode.Session.Boot, null, _guard.Terms with { IsArmed = true, WatchdogTimeout = TimeSpan.FromSeconds(5) }, 2);
        var roll = new LeaseRoster(
            new VoterIdentity(TestNode.Pve1, Id(TestNode.Pve1), 1), _configuration, Epoch.None, 9,
            ImmutableSortedDictionary<NodeName, RollEntry>.Empty.Add(TestNode.Pve1, entry));

        grants.Tell(new LeaseRosterChanged(roll));
        grants.Tell(new LeaseRequest(TestNode.Session.Boot, 2), TestActor);
        Assert.True(ExpectMsg<LeaseAnswer>().IsGranted);

        grants.Tell(new LeaseRosterChanged(roll with { Nodes = roll.Nodes.SetItem(TestNode.Pve1, entry with { DenialIndex = 9 }) }));
        grants.Tell(new LeaseRequest(TestNode.Session.Boot, 3), TestActor);
        Assert.Equal(LeaseRefusal.Denied, ExpectMsg<LeaseAnswer>().Refusal);
        grants.Tell(new BoundQuestion(TestNode.Session.Boot, 9, _configuration.Version, Epoch.None), TestActor);
        Assert.Equal(TimeSpan.FromSeconds(21), ExpectMsg<BoundAnswer>().Remaining);
        _now += TimeSpan.FromSeconds(21);
        grants.Tell(new BoundQuestion(TestNode.Session.Boot, 9, _configuration.Version, Epoch.None), TestActor);
        Assert.Equal(TimeSpan.Zero, ExpectMsg<BoundAnswer>().Remaining);
    }

    /// <summary>From now on, the voters answer every request automatically.</summary>
    private void Voters(Action<IActorRef, LeaseRequest> answer) => _voters.SetAutoPilot(new DelegateAutoPilot((lease, message) =>
    {
        answer(lease, (LeaseRequest)message);
        return AutoPilot.KeepRunning;
    }));

    private IActorRef Lease(TimeSpan renew)
    {
        var node = Node(renew);
        return Sys.ActorOf(new NodeProps(node).Lease());
    }

    private NodeContext Node(TimeSpan renew)
    {
        var here = ((ExtendedActorSystem)Sys).Provider.DefaultAddress;
        return TestNode.Context() with
        {
            Nodes = ImmutableSortedDictionary<NodeName, Address>.Empty.Add(TestNode.Pve1, here).Add(TestNode.Pve2, here),
            LeaseGuard = _guard,
            BootTime = () => _now,
            Lease = LeaseSettings.Default with { Renew = renew, RoundTimeout = TimeSpan.FromMilliseconds(100) },
        };
    }

    private static void Grant(IActorRef lease, LeaseRequest request, long promised = 5, int ttl = 10, int restartsAt = 0)
    {
        lease.Tell(Answer(request, TestNode.Pve1, promised) with { NodeTtl = TimeSpan.FromSeconds(ttl), RestartsAt = TimeSpan.FromSeconds(restartsAt) });
        lease.Tell(Answer(request, TestNode.Pve2, promised) with { NodeTtl = TimeSpan.FromSeconds(ttl), RestartsAt = TimeSpan.FromSeconds(restartsAt) });
    }

    private static LeaseAnswer Answer(LeaseRequest request, NodeName voter, long promised) => new(
        new VoterIdentity(voter, Id(voter), 1), request.Boot, request.Number, LeaseRefusal.None, _configuration, new Epoch(promised, TestNode.Pve2, 1))
    { NodeTtl = TimeSpan.FromSeconds(10) };

    private static Guid Id(NodeName node) => new(node.Value[3] - '0', 0, 0, new byte[8]);

    private sealed class Relay : ReceiveActor
    {
        public Relay(IActorRef to) => ReceiveAny(to.Forward);
    }
}

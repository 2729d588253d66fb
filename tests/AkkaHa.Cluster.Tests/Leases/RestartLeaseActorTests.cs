using Akka.Actor;
using Akka.TestKit;
using AkkaHa.Core.Leases;
using AkkaHa.Devices.Fencing.SelfFence;
using AkkaCluster = Akka.Cluster.Cluster;

namespace AkkaHa.Cluster.Tests.Leases;

/// <summary>A daemon that has just started and is in no cluster yet, with or without a restart lease.</summary>
public sealed class RestartLeaseActorTests() : ActorTests("""
    akka.actor.provider = cluster
    akka.remote.dot-netty.tcp { hostname = 127.0.0.1, port = 0 }
    """)
{
    private readonly FakeLeaseGuard _guard = new();
    private TimeSpan _now = TimeSpan.FromSeconds(1000);

    [Fact]
    public void Without_a_restart_lease_guests_are_managed_at_once()
    {
        _guard.HoldAsync(_now + LeaseSettings.Default.NodeTtl - TimeSpan.FromSeconds(1));
        Begin().ExpectMsg("started");
        Assert.True(_guard.IsTakenOver);
    }

    [Fact]
    public void A_restart_lease_is_kept_until_the_node_joins_a_cluster()
    {
        _guard.HoldAsync(_now + TimeSpan.FromSeconds(50));
        var started = Begin();
        started.ExpectNoMsg(TimeSpan.FromMilliseconds(300));
        Assert.False(_guard.IsTakenOver);

        var cluster = AkkaCluster.Get(Sys);
        cluster.Join(cluster.SelfAddress);
        started.ExpectMsg("started");
        Assert.True(_guard.IsTakenOver);
    }

    [Fact]
    public void A_restart_lease_is_kept_only_while_it_outlasts_a_normal_lease()
    {
        _guard.HoldAsync(_now + TimeSpan.FromSeconds(50));
        var started = Begin();
        _now += TimeSpan.FromSeconds(50) - LeaseSettings.Default.NodeTtl;
        started.ExpectMsg("started");
    }

    [Fact]
    public void The_node_does_not_start_until_the_restart_lease_is_shortened()
    {
        _guard.Problem = "the watchdog does not let go of it";
        var started = Begin();
        started.ExpectNoMsg(TimeSpan.FromMilliseconds(300));
        _guard.Problem = null;
        started.ExpectMsg("started");
    }

    private TestProbe Begin()
    {
        var started = CreateTestProbe();
        ILeaseGuard guard = _guard;
        var node = TestNode.Context() with { LeaseGuard = guard, BootTime = () => _now };
        Action start = () => started.Ref.Tell("started");
        Sys.ActorOf(new NodeProps(node).RestartLease(start));
        return started;
    }
}

using System.Collections.Immutable;
using AkkaHa.Core.Decisions.Crm;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.Tests.Decisions.Placement;
using AkkaHa.Core.Tests.Log;

namespace AkkaHa.Core.Tests.Decisions.Crm;

public class SlowRoundsTests
{
    private static readonly TimeSpan _now = TimeSpan.FromHours(1);

    private SlowRounds _slow = new(StopTimeout: _ => TimeSpan.FromSeconds(60));

    [Fact]
    public void A_slow_commit_is_reported_once_with_the_replicas_that_it_waits_for()
    {
        var world = new LogWorld(LogSettings.Default, "pve1", "pve2", "pve3");
        foreach (var node in world.Nodes.Values)
            world.StartReplica(node);
        var crm = world["pve1"];
        world.Campaign(crm, new Epoch(1, crm.Name, 1), [.. world.Nodes.Keys]);
        world.Settle();
        Assert.Null(Look(crm.Leader!, TimeSpan.Zero));

        // The order is not delivered.
        world.Input(crm, new Propose([new Put("p")]));
        world.Sync(crm);

        Assert.Null(Look(crm.Leader!, TimeSpan.Zero));
        Assert.Null(Look(crm.Leader!, SlowRounds.CommitLimit - TimeSpan.FromTicks(1)));
        var told = Look(crm.Leader!, SlowRounds.CommitLimit);
        Assert.Equal("pve1", told?.Subject);
        Assert.Equal("the commit of entry 2 has taken 5 s so far: it waits for the replicas of pve1, pve2, pve3", told?.Text);
        Assert.Null(Look(crm.Leader!, SlowRounds.CommitLimit * 2));
    }

    [Fact]
    public void A_slow_start_is_reported_once_with_the_status_from_its_node()
    {
        var cluster = new Cluster(3).Add(1, on: 2).Run();
        // The order is repeated and gets no answer.
        cluster.Change(state => state.With(cluster[1] with { Actual = ActualState.Starting, Token = new Token(new Epoch(2, Cluster.Node(1), 1), 100) }));

        Assert.Empty(Look(cluster, TimeSpan.Zero));
        Assert.Empty(Look(cluster, SlowRounds.OrderLimit - TimeSpan.FromTicks(1)));
        Assert.Equal(
            [new SlowRound("vm:1", "vm:1 has been starting for 61 s: pve2 has not acknowledged the order")],
            Look(cluster, SlowRounds.OrderLimit + TimeSpan.FromSeconds(1)));
        Assert.Empty(Look(cluster, SlowRounds.OrderLimit * 2));
    }

    [Fact]
    public void A_stop_may_take_the_shutdown_timeout_of_its_guest()
    {
        var cluster = new Cluster(3).Add(1, on: 2).Run();
        cluster.Change(state => state.With(cluster[1] with { Actual = ActualState.Stopping, StopWithin = TimeSpan.FromMinutes(5) }));

        Assert.Empty(Look(cluster, TimeSpan.Zero));
        Assert.Empty(Look(cluster, TimeSpan.FromMinutes(5)));
        Assert.Equal("vm:1 has been stopping for 360 s: pve2 reports it as running", Assert.Single(Look(cluster, TimeSpan.FromMinutes(6))).Text);
    }

    private ImmutableList<SlowRound> Look(Cluster cluster, TimeSpan later)
    {
        (_slow, var slow) = _slow.OfOrders(cluster.State, cluster.Seen() with { Now = _now + later });
        return slow;
    }

    private SlowRound? Look(Leader leader, TimeSpan later)
    {
        (_slow, var slow) = _slow.OfCommit(leader, _now + later);
        return slow;
    }
}

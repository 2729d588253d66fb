using AkkaHa.Core.Decisions;
using AkkaHa.Core.Decisions.Crm;
using AkkaHa.Core.Decisions.Placement;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.Tests.Decisions.Placement;

namespace AkkaHa.Core.Tests.Decisions.Starts;

public sealed class HostAddressTests
{
    [Fact]
    public void An_exited_guest_waits_for_a_host_without_a_daemon_while_that_host_responds()
    {
        var cluster = new Cluster(3).Add(1, on: 1).Run();
        cluster.Kill(3);
        cluster.Run().Die(1, node: 1);
        var state = cluster.State;
        state = state.With(cluster[1] with { Owner = null, MayRun = [], Actual = ActualState.Recovery });
        var unasked = cluster.Seen() with { Hosts = new() { Addressable = [Cluster.Node(3)] } };
        Observations Probed(bool answers) => unasked.WithProbed(Cluster.Node(3), state.AppliedIndex, answers, unasked.Now);

        Assert.Empty(Plan.Starts(state, unasked, cluster.Settings));
        Assert.Equal([Cluster.Node(3)], StartProbes.Due(state, unasked, cluster.Settings).Addresses);
        Assert.Empty(Plan.Starts(state, Probed(answers: true), cluster.Settings));
        Assert.Equal(BlockerKind.HostWithoutDaemon, cluster.Blocker(1, Probed(answers: true), state)?.Kind);
        Assert.Single(Plan.Starts(state, Probed(answers: false), cluster.Settings));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void An_exited_guest_keeps_waiting_after_its_node_is_lost_but_one_lost_with_its_node_does_not(bool hasEndedBefore)
    {
        var cluster = new Cluster(4).Add(1, on: 1).Run();
        cluster.Kill(4);
        cluster.Run();
        if (hasEndedBefore)
            cluster.Give(new ReleaseGuest(Cluster.Vm(1), cluster[1].Owner!.Value, cluster[1].Token, ReleaseCause.Died, null) { MayLiveOn = true });
        cluster.Kill(1);
        var state = cluster.State.With(cluster[1] with { MayRun = [], Unheard = [], Actual = ActualState.Recovery });
        var seen = (cluster.Seen() with { Hosts = new() { Addressable = [Cluster.Node(4)] } }).WithProbed(Cluster.Node(4), state.AppliedIndex, answers: true, cluster.Seen().Now);

        Assert.Equal(hasEndedBefore, cluster.Blocker(1, seen, state)?.Host == Cluster.Node(4));
    }

    [Fact]
    public void An_exited_guest_waits_for_a_host_that_has_never_joined_while_that_host_responds()
    {
        var cluster = new Cluster(2).Add(1, on: 1).Run();
        cluster.Die(1, node: 1);
        var state = cluster.State.With(cluster[1] with { Owner = null, MayRun = [], Actual = ActualState.Recovery });
        var unasked = cluster.Seen() with { Hosts = new() { Addressable = [Cluster.Node(3)] } };
        Observations Probed(bool answers) => unasked.WithProbed(Cluster.Node(3), state.AppliedIndex, answers, unasked.Now);

        Assert.Empty(Plan.Starts(state, unasked, cluster.Settings));
        Assert.Empty(Plan.Starts(state, Probed(answers: true), cluster.Settings));
        Assert.Single(Plan.Starts(state, Probed(answers: false), cluster.Settings));
    }

    [Theory]
    [InlineData(true, true, true)]
    [InlineData(false, false, true)]
    [InlineData(false, true, false)]
    public void The_guest_of_a_dead_node_waits_for_a_host_that_has_never_joined_only_after_a_restore_or_an_unknown_time(bool isRestored, bool isTimeKnown, bool waits)
    {
        var cluster = new Cluster(3).Add(1, on: 1).Run();
        if (isRestored)
            cluster.Give(new MarkRestore());
        cluster.Kill(1);
        var state = cluster.State.With(cluster[1] with { MayRun = [], Unheard = [], Actual = ActualState.Recovery, AwaySince = isTimeKnown ? cluster.Clock : null });
        var seen = (cluster.Seen() with { Hosts = new() { Addressable = [Cluster.Node(4)] } }).WithProbed(Cluster.Node(4), state.AppliedIndex, answers: true, cluster.Seen().Now);

        Assert.Equal(waits, cluster.Blocker(1, seen, state)?.Host == Cluster.Node(4));
    }
}

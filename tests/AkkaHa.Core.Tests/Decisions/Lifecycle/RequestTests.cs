using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.Tests.Decisions.Placement;

namespace AkkaHa.Core.Tests.Decisions.Lifecycle;

public class RequestTests
{
    [Fact]
    public void A_timed_ignore_expires_and_restores_the_previous_requested_state()
    {
        var cluster = new Cluster(3).Add(1).Run();
        cluster.Give(new SetRequested(Cluster.Vm(1), RequestedState.Ignored) { Until = cluster.Clock + TimeSpan.FromMinutes(30) });
        cluster.Die(1, 1);
        cluster.Run();
        Assert.Equal(ActualState.Stopped, cluster[1].Actual);

        cluster.Clock += TimeSpan.FromMinutes(29);
        Assert.Null(cluster.Run().Where(1));
        cluster.Clock += TimeSpan.FromMinutes(1);

        Assert.NotNull(cluster.Run().Where(1));
        Assert.Null(cluster[1].RequestEnd);
    }

    [Fact]
    public void Only_ignored_accepts_an_expiry_and_only_stopped_a_shutdown_timeout()
    {
        var cluster = new Cluster(1).Add(1).Run();

        Assert.Contains("only to 'ignored'", cluster.TryGive(new SetRequested(Cluster.Vm(1), RequestedState.Stopped) { Until = cluster.Clock }), StringComparison.Ordinal);
        Assert.Contains("only to 'stopped'", cluster.TryGive(new SetRequested(Cluster.Vm(1), RequestedState.Started) { StopWithin = TimeSpan.Zero }), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(RequestedState.Ignored)]
    [InlineData(RequestedState.Disabled)]
    internal void An_ignored_guest_is_neither_started_nor_stopped(RequestedState requested)
    {
        var cluster = new Cluster(3).Add(1).Run();
        cluster.Give(new SetRequested(Cluster.Vm(1), requested));
        var starts = cluster.Run().Starts.Count;
        Assert.Equal("pve1", cluster.Where(1));

        cluster.Kill(1);
        cluster.Run();

        Assert.Equal(starts, cluster.Starts.Count);
        Assert.Equal(ActualState.Stopped, cluster[1].Actual);
    }

    [Fact]
    public void A_stopped_guest_that_is_wanted_again_waits_for_the_proof_of_a_node_that_was_lost_since()
    {
        // It may have been started there manually.
        var cluster = new Cluster(3).Add(1, on: 1).Run();
        cluster.Give(new SetRequested(Cluster.Vm(1), RequestedState.Stopped));
        cluster.Run().Lose(2);

        cluster.Give(new SetRequested(Cluster.Vm(1), RequestedState.Started));
        Assert.Equal(ActualState.Fence, cluster.Run()[1].Actual);

        cluster.SwitchOff(2);
        Assert.Equal("pve1", cluster.Run().Where(1));
    }

    [Fact]
    public void A_stopped_guest_that_is_wanted_again_does_not_wait_for_a_node_that_was_lost_before()
    {
        var cluster = new Cluster(3).Add(1, on: 1).Run();
        cluster.Lose(2);
        cluster.AbsentFor = TimeSpan.FromMinutes(1);
        cluster.Give(new SetRequested(Cluster.Vm(1), RequestedState.Stopped));
        cluster.Run();

        cluster.Give(new SetRequested(Cluster.Vm(1), RequestedState.Started));

        Assert.Equal("pve1", cluster.Run().Where(1));
    }

    [Fact]
    public void A_guest_that_runs_already_when_it_is_added_is_adopted_where_it_runs()
    {
        var cluster = new Cluster(3);
        cluster.RunByHand(1, node: 3);

        cluster.Add(1).Run();

        Assert.Empty(cluster.Starts);
        Assert.Equal("pve3", cluster.Where(1));
        Assert.Equal([Cluster.Node(3)], cluster[1].MayRun.Select(b => b.Node));
    }

    [Fact]
    public void An_unresponsive_boot_blocks_the_start_of_an_added_resource_until_it_is_proven_dead()
    {
        var cluster = new Cluster(3);
        cluster.Lose(3);
        cluster.Add(1).Run();
        Assert.Empty(cluster.Starts);
        Assert.Equal(ActualState.Fence, cluster[1].Actual);

        var node = cluster.State.Nodes[Cluster.Node(3)];
        cluster.Give(new Core.State.ProveBoot(new Proof(node.Admitted!.Value, ProofKind.Device, "bmc", node.DenialIndex!.Value)));

        Assert.Equal("pve1", cluster.Run().Where(1));
    }

    [Fact]
    public void A_guest_that_was_moved_by_hand_while_ignored_is_found_where_it_is()
    {
        var cluster = new Cluster(3).Add(1).Run();
        cluster.Give(new SetRequested(Cluster.Vm(1), RequestedState.Ignored));
        cluster.Die(1, 1);
        cluster.RunByHand(1, node: 2);
        cluster.Run();

        cluster.Give(new SetRequested(Cluster.Vm(1), RequestedState.Started));
        cluster.Run();

        Assert.Single(cluster.Starts);
        Assert.Equal("pve2", cluster.Where(1));
    }

    [Fact]
    public void A_guest_found_where_it_must_not_run_is_stopped()
    {
        var cluster = new Cluster(2);
        cluster.RunByHand(1, node: 2);

        cluster.Add(1, requested: RequestedState.Stopped).Run();

        Assert.Equal(ActualState.Stopped, cluster[1].Actual);
        Assert.Empty(cluster[1].MayRun);
    }

    [Fact]
    public void A_resource_removed_while_running_can_be_added_again_and_keeps_running()
    {
        var cluster = new Cluster(3).Add(1).Run();
        cluster.Give(new RemoveResource(Cluster.Vm(1)));
        cluster.Run();

        cluster.Add(1).Run();

        Assert.Single(cluster.Starts);
        Assert.Equal("pve1", cluster.Where(1));
    }

    [Theory]
    [InlineData(RequestedState.Ignored)]
    [InlineData(RequestedState.Disabled)]
    [InlineData(null)]
    internal void A_relocating_guest_is_released_only_once_it_runs_on_the_target(RequestedState? instead)
    {
        LogCommand letGo = instead is { } requested ? new SetRequested(Cluster.Vm(1), requested) : new RemoveResource(Cluster.Vm(1));
        var cluster = new Cluster(3).Add(1).Run();
        cluster.Give(new MoveResource(Cluster.Vm(1), Cluster.Node(2), MoveKind.Relocate, "an operator asked for it"));

        Assert.Contains("it is moving to pve2", cluster.Refusal(letGo));
        cluster.Run();

        Assert.Null(cluster.Refusal(letGo));
        cluster.Give(letGo);
        cluster.Run();
        Assert.Equal([(Cluster.Vm(1), Cluster.Node(1)), (Cluster.Vm(1), Cluster.Node(2))], cluster.Starts);
        Assert.Equal(GuestState.Running, cluster.Seen().Reports[Cluster.Node(2)].Of(Cluster.Vm(1))!.State);
    }

    [Fact]
    public void A_report_from_before_the_query_does_not_answer_it()
    {
        var cluster = new Cluster(2);
        cluster.Add(1);
        var seen = cluster.Seen();

        Assert.All(seen.Reports.Values, r => Assert.True(r.AsOf < cluster[1].UnheardSince));
        Assert.Empty(Core.Decisions.Crm.Manager.Decide(cluster.State, seen, Core.Decisions.ManagerSettings.Default));
        Assert.Equal([Cluster.Node(1), Cluster.Node(2)], Core.Decisions.Crm.Orders.ToBeAsked(cluster.State, seen));
    }
}

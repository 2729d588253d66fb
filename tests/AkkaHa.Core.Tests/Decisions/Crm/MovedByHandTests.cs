using AkkaHa.Core.Decisions;
using AkkaHa.Core.Decisions.Crm;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.Tests.Decisions.Placement;

namespace AkkaHa.Core.Tests.Decisions.Crm;

public sealed class MovedByHandTests
{
    [Fact]
    public void A_manually_moved_guest_is_adopted_where_it_runs_and_started_nowhere_else()
    {
        var cluster = MovedTo(2);
        var starts = cluster.Starts.Count;
        cluster.Run();

        Assert.Equal("pve2", cluster.Where(1));
        Assert.Equal(starts, cluster.Starts.Count);
        Assert.Equal([cluster[1].Owner!.Value.Boot], cluster[1].MayRun);
    }

    [Fact]
    public void A_manually_migrated_guest_is_not_started_until_every_node_has_scanned()
    {
        var cluster = new Cluster(3).Add(1, on: 1).Run();
        cluster.Depart(1, node: 1);
        var release = Assert.IsType<ReleaseGuest>(Assert.Single(Manager.Decide(cluster.State, cluster.Seen(), ManagerSettings.Default)));
        cluster.Give(release);

        Assert.Empty(Manager.Decide(cluster.State, cluster.Seen(), ManagerSettings.Default));
        Assert.Equal(3, Orders.ToBeAsked(cluster.State, cluster.Seen()).Count);
        cluster.RunByHand(1, node: 2);
        var starts = cluster.Starts.Count;
        cluster.Run();

        Assert.Equal("pve2", cluster.Where(1));
        Assert.Equal(starts, cluster.Starts.Count);
    }

    [Fact]
    public void A_guest_that_exited_for_an_unknown_reason_is_not_started_until_every_online_node_has_scanned()
    {
        var cluster = new Cluster(4).Add(1, on: 1).Run();
        cluster.Lose(4);
        cluster.AbsentFor = TimeSpan.FromMinutes(1);
        cluster.Run();
        cluster.Die(1, node: 1);
        cluster.Give(Assert.IsType<ReleaseGuest>(Assert.Single(Manager.Decide(cluster.State, cluster.Seen(), ManagerSettings.Default))));

        Assert.DoesNotContain(Manager.Decide(cluster.State, cluster.Seen(), ManagerSettings.Default), command => command is PlaceStart);
        Assert.Equal(["pve1", "pve2", "pve3"], Orders.ToBeAsked(cluster.State, cluster.Seen()).Select(n => n.Value));
        cluster.Run();

        Assert.Equal("pve1", cluster.Where(1));
    }

    [Fact]
    public void A_guest_that_exited_just_after_a_node_was_lost_may_have_moved_there_and_waits_for_the_proof()
    {
        var cluster = new Cluster(4).Add(1, on: 1).Run();
        cluster.Lose(4);
        cluster.Run();
        cluster.Die(1, node: 1);
        var starts = cluster.Starts.Count;
        cluster.Run();
        Assert.Equal((ActualState.Fence, starts), (cluster[1].Actual, cluster.Starts.Count));

        cluster.Give(new ProveBoot(new Proof(cluster.State.Nodes[Cluster.Node(4)].Admitted!.Value, ProofKind.Device, "bmc", cluster.State.Nodes[Cluster.Node(4)].DenialIndex!.Value)));
        Assert.Equal("pve1", cluster.Run().Where(1));
    }

    [Fact]
    public void A_guest_that_exited_while_its_daemon_was_down_waits_for_the_proof_too()
    {
        var cluster = new Cluster(4).Add(1, on: 1).Run();
        cluster.Lose(4);
        cluster.Run().Die(1, node: 1);
        cluster.RestartDaemon(1);
        var starts = cluster.Starts.Count;

        cluster.Run();

        Assert.Equal((ActualState.Fence, starts), (cluster[1].Actual, cluster.Starts.Count));
    }

    [Fact]
    public void The_memory_of_a_manually_moved_guest_is_reserved_before_others_are_placed()
    {
        var cluster = new Cluster(3, memoryMib: 128).Add(1, on: 1).Add(2, on: 2).Add(3, on: 1).Add(4, on: 3).Add(5, on: 3).Run();
        cluster.Die(3, node: 1);
        cluster.RunByHand(3, node: 2);
        cluster.Kill(1);
        cluster.Run();

        Assert.Equal(("pve2", null), (cluster.Where(3), cluster.Where(1)));
    }

    [Fact]
    public void A_guest_that_is_moved_by_hand_while_HA_migrates_it_is_started_nowhere_else()
    {
        var cluster = new Cluster(3) { MigratesLive = true };
        cluster.Change(state => state.Nodes.Values.Aggregate(state, (next, node) => next.With(node with { MigratesLive = true })));
        cluster.Add(1, on: 1).Run().Give(new MoveResource(Cluster.Vm(1), Cluster.Node(2), MoveKind.Migrate, "an operator asked for it"));
        cluster.Die(1, node: 1);
        cluster.Give(new AbortMigration(Cluster.Vm(1), Token.None, "it ended on pve1"));
        // The destination answers first that it has no copy.
        cluster.Give(new ReleaseGuest(Cluster.Vm(1), cluster[1].Migration!.Target, cluster[1].Token, ReleaseCause.Stopped, null));
        cluster.RunByHand(1, node: 3);
        var starts = cluster.Starts.Count;

        Assert.Equal("pve3", cluster.Run().Where(1));
        Assert.Equal(starts, cluster.Starts.Count);
        Assert.Equal(GuestState.Stopped, cluster.Seen().Reports[Cluster.Node(1)].Of(Cluster.Vm(1))!.State);
    }

    [Fact]
    public void A_manual_move_does_not_count_as_a_guest_failure()
    {
        var cluster = new Cluster(3).Add(1, Cluster.Definition(1) with { MaxRestart = 0, MaxRelocate = 0 }, on: 1).Run();
        foreach (var (from, to) in new[] { (1, 2), (2, 3), (3, 1) })
        {
            cluster.Die(1, from);
            cluster.RunByHand(1, to);
            cluster.Run();

            Assert.Equal(Cluster.Node(to).Value, cluster.Where(1));
        }
    }

    [Fact]
    public void A_guest_that_was_moved_while_its_nodes_daemon_was_away_is_started_nowhere_else()
    {
        var cluster = new Cluster(3).Add(1, on: 1).Run();
        var starts = cluster.Starts.Count;
        cluster.Die(1, node: 1);
        cluster.RestartDaemon(1);
        cluster.Give(new OpenSession(cluster.Seen().Reports[Cluster.Node(1)]));
        cluster.RunByHand(1, node: 2);
        cluster.Run();

        Assert.Equal("pve2", cluster.Where(1));
        Assert.Equal(starts, cluster.Starts.Count);
    }

    [Fact]
    public void A_guest_that_exited_during_an_ordered_migration_is_not_started_until_every_online_node_has_scanned()
    {
        var cluster = new Cluster(3).Add(1, on: 1).Run();
        cluster.Change(state => state.Nodes.Values.Aggregate(state, (next, node) => next.With(node with { MigratesLive = true })));
        var starts = cluster.Starts.Count;
        cluster.Give(new MoveResource(Cluster.Vm(1), Cluster.Node(3), MoveKind.Migrate, "for the test"));
        Assert.Equal(ActualState.Migrating, cluster[1].Actual);
        cluster.Die(1, node: 1);
        cluster.Give(Assert.IsType<AbortMigration>(Assert.Single(Manager.Decide(cluster.State, cluster.Seen(), ManagerSettings.Default))));
        // The source has nothing to resume, and the other node has nothing to stop.
        foreach (var node in new[] { 1, 3 })
        {
            cluster.HasNone(1, node);
            cluster.Give(Assert.IsType<ReleaseGuest>(Assert.Single(Manager.Decide(cluster.State, cluster.Seen(), ManagerSettings.Default))));
        }

        Assert.DoesNotContain(Manager.Decide(cluster.State, cluster.Seen(), ManagerSettings.Default), command => command is PlaceStart);
        cluster.RunByHand(1, node: 2);
        Assert.Equal("pve2", cluster.Run().Where(1));
        Assert.Equal(starts, cluster.Starts.Count);
    }

    [Fact]
    public void A_guest_is_not_started_while_it_is_migrating_to_some_node()
    {
        var cluster = new Cluster(3).Add(1, on: 1).Run();
        var starts = cluster.Starts.Count;
        cluster.Die(1, node: 1);
        cluster.AwaitByHand(1, node: 2);
        cluster.Run();
        Assert.Equal((ActualState.Recovery, starts), (cluster[1].Actual, cluster.Starts.Count));
        Assert.StartsWith("waits for a paused copy on pve2", cluster.Blocker(1)?.Text, StringComparison.Ordinal);

        cluster.RunByHand(1, node: 2);
        Assert.Equal("pve2", cluster.Run().Where(1));
    }

    [Fact]
    public void An_incoming_guest_reserves_room_while_it_still_runs_on_its_owner()
    {
        var cluster = new Cluster(2, memoryMib: 64).Add(1, on: 1).Run();
        cluster.AwaitByHand(1, node: 2);

        cluster.Run().Add(2).Run();

        Assert.Equal(("pve1", null), (cluster.Where(1), cluster.Where(2)));
    }

    [Fact]
    public void A_guest_moved_again_before_adoption_is_not_started_until_every_node_has_rescanned()
    {
        var cluster = new Cluster(3).Add(1, on: 1).Run();
        cluster.Die(1, node: 1);
        cluster.AwaitByHand(1, node: 2);
        cluster.Run();
        cluster.Die(1, node: 2);
        cluster.Give(Assert.IsType<ReleaseUnheard>(Assert.Single(Manager.Decide(cluster.State, cluster.Seen(), ManagerSettings.Default))));

        Assert.Empty(Manager.Decide(cluster.State, cluster.Seen(), ManagerSettings.Default));
        Assert.Equal(3, Orders.ToBeAsked(cluster.State, cluster.Seen()).Count);
        cluster.RunByHand(1, node: 3);

        Assert.Equal("pve3", cluster.Run().Where(1));
    }

    [Fact]
    public void A_guest_moved_again_while_that_daemon_is_down_is_not_started_until_every_node_has_rescanned()
    {
        var cluster = new Cluster(3).Add(1, on: 1).Run();
        cluster.Die(1, node: 1);
        cluster.AwaitByHand(1, node: 2);
        cluster.Run();
        cluster.Die(1, node: 2);
        cluster.RestartDaemon(2);
        cluster.Give(new OpenSession(cluster.Seen().Reports[Cluster.Node(2)]));

        Assert.Empty(Manager.Decide(cluster.State, cluster.Seen(), ManagerSettings.Default));
        cluster.RunByHand(1, node: 3);

        Assert.Equal("pve3", cluster.Run().Where(1));
    }

    [Fact]
    public void A_guest_that_is_moved_by_hand_while_HA_relocates_it_is_started_nowhere_else()
    {
        var cluster = new Cluster(3).Add(1, on: 1).Run();
        cluster.Give(new MoveResource(Cluster.Vm(1), Cluster.Node(3), MoveKind.Relocate, "an operator asked for it"));
        cluster.Obey();
        cluster.Give(Assert.IsType<ReleaseGuest>(Assert.Single(Manager.Decide(cluster.State, cluster.Seen(), ManagerSettings.Default))));

        Assert.Empty(Manager.Decide(cluster.State, cluster.Seen(), ManagerSettings.Default));
        cluster.RunByHand(1, node: 2);

        Assert.Equal("pve2", cluster.Run().Where(1));
    }

    [Fact]
    public void A_guest_whose_exit_report_lacks_its_newest_order_is_searched_for_again_and_adopted()
    {
        var cluster = new Cluster(3).Add(1, on: 1).Run();
        cluster.Give(new SetRequested(Cluster.Vm(1), RequestedState.Ignored));
        cluster.Give(new SetRequested(Cluster.Vm(1), RequestedState.Started));
        cluster.RestartDaemon(1);
        cluster.Give(new OpenSession(cluster.Seen().Reports[Cluster.Node(1)]));
        cluster.Die(1, node: 1);
        cluster.RunByHand(1, node: 2);

        Assert.Equal("pve2", cluster.Run().Where(1));
    }

    [Fact]
    public void An_adopted_guest_takes_orders_again()
    {
        var cluster = MovedTo(2).Run();
        Assert.Equal(GuestState.Running, cluster.Seen().Reports[Cluster.Node(2)].Of(Cluster.Vm(1))!.State);

        cluster.Give(new SetRequested(Cluster.Vm(1), RequestedState.Stopped));
        cluster.Run();

        Assert.Equal(ActualState.Stopped, cluster[1].Actual);
        Assert.Equal(GuestState.Stopped, cluster.Seen().Reports[Cluster.Node(2)].Of(Cluster.Vm(1))!.State);
    }

    [Fact]
    public void An_adopted_guest_gets_a_newer_token_than_earlier_orders()
    {
        var cluster = MovedTo(2);
        var before = cluster[1].Token;
        cluster.Run();

        Assert.True(cluster[1].Token > before);
        Assert.Empty(Orders.Outstanding(cluster.State, cluster.Seen()));
    }

    [Fact]
    public void A_guest_running_manually_on_several_nodes_is_neither_started_nor_adopted_until_they_are_queried_again()
    {
        var cluster = MovedTo(2);
        cluster.RunByHand(1, node: 3);
        var starts = cluster.Starts.Count;
        cluster.Run();

        Assert.Equal(ActualState.Recovery, cluster[1].Actual);
        Assert.Equal(starts, cluster.Starts.Count);
    }

    [Fact]
    public void A_guest_that_runs_by_hand_while_its_old_node_is_lost_waits_for_the_proof()
    {
        var cluster = new Cluster(3).Add(1, on: 1).Run();
        cluster.Lose(1);
        cluster.RunByHand(1, node: 2);
        cluster.Run();

        Assert.Equal(ActualState.Fence, cluster[1].Actual);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_guest_that_was_moved_to_a_node_whose_daemon_was_stopped_is_taken_over_there_and_started_nowhere_else(bool isArmed)
    {
        var cluster = new Cluster(3).Add(1, on: 1).Run();
        var starts = cluster.Starts.Count;
        cluster.Leave(3);
        if (!isArmed)
            cluster.Give(new SetArmed(false, "somebody works on the network"));
        cluster.Die(1, node: 1);
        cluster.RunByHand(1, node: 3);
        cluster.RestartDaemon(3);
        cluster.ComeBack(3);
        cluster.Run();
        if (!isArmed)
            cluster.Give(new SetArmed(true, ""));

        Assert.Equal("pve3", cluster.Run().Where(1));
        Assert.Equal(starts, cluster.Starts.Count);
    }

    [Fact]
    public void A_guest_moved_to_a_node_that_had_already_answered_is_adopted_there()
    {
        var cluster = new Cluster(3).Add(1, on: 1).Run();
        var starts = cluster.Starts.Count;
        cluster.Die(1, node: 1);
        // pve3 has reported the guest absent. pve2 was stalled, and reports the same after the guest has left it.
        cluster.Decided = command =>
        {
            if (command is ReleaseUnheard)
                cluster.RunByHand(1, node: 3);
        };

        Assert.Equal("pve3", cluster.Run().Where(1));
        Assert.Equal(starts, cluster.Starts.Count);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void All_nodes_are_queried_twice_for_a_guest_that_is_new_or_was_not_running_at_arming(bool isAdded)
    {
        var cluster = new Cluster(3);
        if (!isAdded)
        {
            cluster.Give(new SetArmed(false, "a switch is replaced"));
            cluster.Add(1);
        }

        cluster.Submit(isAdded ? new AddResource(Cluster.Definition(1), RequestedState.Started) : new SetArmed(true, ""));
        var rounds = 0;
        cluster.Decided = command => rounds += command is ReleaseUnheard ? 1 : 0;

        Assert.NotNull(cluster.Run().Where(1));
        Assert.Equal(2, rounds);
    }

    [Fact]
    public void A_moved_guest_is_adopted_even_if_another_node_is_lost_before_it_answers()
    {
        var cluster = new Cluster(3).Add(1, on: 1).Run();
        var starts = cluster.Starts.Count;
        cluster.Die(1, node: 1);
        cluster.Lose(2);
        cluster.Run();
        cluster.RunByHand(1, node: 3);
        cluster.SwitchOff(2);

        Assert.Equal("pve3", cluster.Run().Where(1));
        Assert.Equal(starts, cluster.Starts.Count);
    }

    /// <summary>The guest ran on pve1, exited there, and now runs on another node without an order.</summary>
    private static Cluster MovedTo(int node)
    {
        var cluster = new Cluster(3).Add(1, on: 1).Run();
        cluster.Die(1, node: 1);
        cluster.RunByHand(1, node);
        return cluster;
    }
}

using AkkaHa.Core.Decisions;
using AkkaHa.Core.Decisions.Audit;
using AkkaHa.Core.Decisions.Crm;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.Tests.Decisions.Placement;

namespace AkkaHa.Core.Tests.Decisions.Crm;

public sealed class MovedToUnadmittedNodeTests
{
    [Fact]
    public void A_guest_that_runs_on_a_node_which_is_not_admitted_is_started_nowhere_else_before_it_has_ended_there()
    {
        var cluster = new Cluster(3).Add(1, on: 1).Run();
        var starts = cluster.Starts.Count;
        ComeBackFromTheDead(cluster, node: 3, vm: 1);
        cluster.Die(1, node: 1);
        cluster.Run();
        Assert.Equal((null, starts), (cluster.Where(1), cluster.Starts.Count));

        cluster.Die(1, node: 3);
        Assert.NotNull(cluster.Run().Where(1));
    }

    [Fact]
    public void A_node_that_was_not_admitted_and_is_silent_again_must_be_proven_off_before_what_it_ran_is_started_elsewhere()
    {
        var cluster = new Cluster(3).Add(1, on: 1).Run();
        var starts = cluster.Starts.Count;
        ComeBackFromTheDead(cluster, node: 3, vm: 1);
        cluster.Run();
        cluster.CutOff(3);
        cluster.Die(1, node: 1);
        cluster.Run();
        Assert.Equal((ActualState.Fence, starts), (cluster[1].Actual, cluster.Starts.Count));
        Assert.Contains(Orders.OpenFences(cluster.State), fence => fence.Attempt.Boot.Node == Cluster.Node(3));

        cluster.Give(new ProveBoot(new Proof(cluster.State.Nodes[Cluster.Node(3)].Admitted!.Value, ProofKind.Operator, "an operator", cluster.State.Nodes[Cluster.Node(3)].DenialIndex!.Value)));
        Assert.NotNull(cluster.Run().Where(1));
    }

    [Fact]
    public void A_guest_that_is_moved_after_others_to_a_node_that_is_not_admitted_waits_for_the_same_proof()
    {
        var cluster = new Cluster(3).Add(1, on: 1).Add(2, on: 1).Run();
        ComeBackFromTheDead(cluster, node: 3, vm: 1);
        cluster.Run();
        cluster.RunByHand(2, node: 3);
        cluster.Run();
        cluster.CutOff(3);
        cluster.Die(2, node: 1);

        Assert.Equal(ActualState.Fence, cluster.Run()[2].Actual);
    }

    [Fact]
    public void A_node_that_is_to_be_switched_off_must_be_proven_off_where_somebody_has_moved_a_guest_there()
    {
        var cluster = new Cluster(3).Add(1, on: 1).Run();
        var starts = cluster.Starts.Count;
        cluster.Leave(3);
        cluster.Give(new SwitchPower(Cluster.Node(3), On: false, "an operator asked for it"));
        cluster.RestartDaemon(3);
        cluster.ComeBack(3);
        cluster.RunByHand(1, node: 3);
        cluster.Die(1, node: 1);
        cluster.Run();
        Assert.Equal((ActualState.Fence, starts), (cluster[1].Actual, cluster.Starts.Count));

        cluster.CutOff(3);
        var fence = Assert.Single(Orders.OpenFences(cluster.State));
        cluster.Give(new ProveBoot(new Proof(fence.Attempt.Boot, ProofKind.Device, "bmc", fence.DenialIndex)));
        Assert.NotNull(cluster.Run().Where(1));
    }

    [Fact]
    public void What_a_node_said_before_it_was_proven_off_keeps_no_guest_from_being_started_elsewhere()
    {
        var cluster = new Cluster(3).Add(1, on: 3).Run();
        cluster.Kill(3);
        cluster.RunByHand(1, node: 3);
        cluster.ComeBack(3);

        Assert.Contains(Manager.Decide(cluster.State, cluster.Seen(), ManagerSettings.Default), command => command is PlaceStart);
    }

    [Fact]
    public void A_guest_that_a_copy_of_a_machine_runs_is_started_nowhere_else()
    {
        var cluster = new Cluster(3).Add(1, on: 1).Run();
        cluster.Kill(3);
        cluster.Identities[Cluster.Node(3)] = "another machine";
        cluster.PowerOn(Cluster.Node(3));
        cluster.RunByHand(1, node: 3);
        cluster.Die(1, node: 1);
        var starts = cluster.Starts.Count;
        cluster.Run();
        Assert.Equal((ActualState.Recovery, starts), (cluster[1].Actual, cluster.Starts.Count));
        Assert.Contains("pve3", Assert.Single(Strangers.Problems(cluster.State, cluster.Seen())));

        cluster.Die(1, node: 3);
        Assert.NotNull(cluster.Run().Where(1));
    }

    /// <summary>A device read the node as off while it was alive, and somebody has moved a guest there.</summary>
    private static void ComeBackFromTheDead(Cluster cluster, int node, int vm)
    {
        cluster.Kill(node);
        cluster.RestartDaemon(node);
        cluster.RunByHand(vm, node);
        cluster.ComeBack(node);
    }
}

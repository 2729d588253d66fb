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
    public void A_guest_on_an_unadmitted_node_is_not_started_elsewhere_until_it_has_exited_there()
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
    public void An_unadmitted_node_that_falls_silent_must_be_proven_off_before_its_guests_fail_over()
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
    public void A_guest_moved_later_to_an_unadmitted_node_waits_for_the_same_proof()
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
    public void A_node_due_for_power_off_must_be_proven_off_if_a_guest_was_moved_there()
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
    public void A_report_from_before_a_proof_does_not_block_a_failover()
    {
        var cluster = new Cluster(3).Add(1, on: 3).Run();
        cluster.Kill(3);
        cluster.RunByHand(1, node: 3);
        cluster.ComeBack(3);

        Assert.Contains(Manager.Decide(cluster.State, cluster.Seen(), ManagerSettings.Default), command => command is PlaceStart);
    }

    [Fact]
    public void A_guest_running_on_a_cloned_machine_is_started_nowhere_else()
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

    /// <summary>A device read the node as off while it was alive, and a guest was then moved there manually.</summary>
    private static void ComeBackFromTheDead(Cluster cluster, int node, int vm)
    {
        cluster.Kill(node);
        cluster.RestartDaemon(node);
        cluster.RunByHand(vm, node);
        cluster.ComeBack(node);
    }
}

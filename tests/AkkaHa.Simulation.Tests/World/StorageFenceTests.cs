using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Simulation.Devices;
using AkkaHa.Simulation.Runs;
using AkkaHa.Simulation.Tests.Workers;

namespace AkkaHa.Simulation.Tests.World;

/// <summary>One node runs a guest on Ceph and a guest on a storage that cannot fence.</summary>
public sealed class StorageFenceTests
{
    private static readonly ResourceId _onCeph = ResourceId.Vm(102);

    [SimulatedTheory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_frozen_node_loses_only_its_ceph_guest_and_rejoins_after_the_thaw(bool losesCeph)
    {
        var cluster = Start(hasBmcs: false);

        cluster.Home.Pause();
        if (losesCeph)
        {
            SetStorage(cluster, StorageState.Failing);
            cluster.World.RunFor(TimeSpan.FromSeconds(40));
            Assert.Equal(ActualState.Fence, cluster.World.Oracles.State.Resources[_onCeph].Actual);
            SetStorage(cluster, StorageState.Healthy);
        }

        Await(cluster, () => HasFailedOver(cluster), seconds: 45);
        Assert.Equal(ActualState.Fence, cluster.Resource.Actual);
        var successor = Copies(cluster).Single(copy => copy.CanWrite);
        cluster.Home.Resume();
        Await(cluster, () => IsWhole(cluster), seconds: 60);
        Assert.Same(successor, Assert.Single(Copies(cluster)));
    }

    [SimulatedFact]
    public void A_bmc_that_dies_with_its_host_does_not_keep_the_guest_down()
    {
        var cluster = Start(hasBmcs: true);
        cluster.Home.Bmc.HasOwnPower = false;

        cluster.Home.CutMains();

        Await(cluster, () => HasFailedOver(cluster), seconds: 50);
        Assert.Equal(ActualState.Fence, cluster.Resource.Actual);
    }

    [SimulatedFact]
    public void A_node_that_returns_during_the_fence_keeps_no_blocklisted_guest()
    {
        var cluster = Start(hasBmcs: false);
        cluster.Home.Pause();
        Await(cluster, () => cluster.Resource.Actual == ActualState.Fence, seconds: 45);

        cluster.Home.Resume();
        cluster.World.RunFor(TimeSpan.FromSeconds(40));

        Await(cluster, () => IsWhole(cluster), seconds: 20);
        Assert.True(Assert.Single(Copies(cluster)).CanWrite);
    }

    [SimulatedFact]
    public void A_fenced_copy_is_reported_until_a_restarted_daemon_kills_it_without_quorum()
    {
        var cluster = Start(hasBmcs: false);
        bool IsReported() => StorageFences.Problems(cluster.World.Oracles.State).Any();
        cluster.Home.CrashDaemon(restartAfter: TimeSpan.FromSeconds(120));
        Await(cluster, () => HasFailedOver(cluster), seconds: 100);
        Assert.Equal((2, true), (Copies(cluster).Count(), IsReported()));

        cluster.CutOff(cluster.Home.Name);

        Await(cluster, () => Copies(cluster).Count() == 1, seconds: 90);
        Await(cluster, () => !IsReported(), seconds: 20);
        Assert.Null(cluster.World.Oracles.Violation);
    }

    private static OneGuestCluster Start(bool hasBmcs)
    {
        var cluster = new OneGuestCluster(
            hasBmcs, shape: world => world with { HasStorage = true, HasStorageFence = true, HasManualTools = false });
        var guest = OperatorClient.Definition(_onCeph, 512) with { Disks = [new("shared", "rbd:vms/vm-102")] };
        cluster.Client.Submit(cluster.Other, new AddResource(guest, RequestedState.Started) { Node = cluster.Home.Name });
        cluster.World.RunFor(TimeSpan.FromSeconds(10));
        Assert.Equal([cluster.Home.Name], cluster.World.RunningOn(_onCeph));
        return cluster;
    }

    private static void SetStorage(OneGuestCluster cluster, StorageState state) =>
        cluster.World.Machine(cluster.Other).Storage = cluster.World.Machine(cluster.Third).Storage = state;

    private static IEnumerable<Guest> Copies(OneGuestCluster cluster) =>
        cluster.World.Machines.Values.SelectMany(machine => machine.Guests.Values).Where(guest => guest.Id == _onCeph);

    private static bool HasFailedOver(OneGuestCluster cluster) =>
        cluster.World.RunningOn(_onCeph).Exists(node => node != cluster.Home.Name);

    private static bool IsWhole(OneGuestCluster cluster) =>
        cluster.World.Oracles.State.Nodes[cluster.Home.Name].IsOnline
        && cluster.World.Oracles.State.Resources.Values.All(guest => guest.Actual == ActualState.Started);

    private static void Await(OneGuestCluster cluster, Func<bool> condition, int seconds) => Assert.True(
        cluster.World.RunUntil(condition, TimeSpan.FromSeconds(seconds)), string.Join('\n', cluster.World.Trace.Tail));
}

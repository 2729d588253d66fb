using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Simulation.Devices;
using AkkaHa.Simulation.Tests.Workers;

namespace AkkaHa.Simulation.Tests.World;

/// <summary>A guest is not killed for a fault that is not its own.</summary>
public sealed class HealthyGuestTests
{
    [SimulatedTheory]
    [InlineData(6, true)]
    [InlineData(60, true)]
    [InlineData(240, false)]
    public void After_an_outage_on_all_nodes_a_storage_gets_time_to_return_to_the_node_of_a_guest(int lateSeconds, bool stays)
    {
        var cluster = new OneGuestCluster(hasBmcs: true, shape: settings => settings with { HasStorage = true });
        foreach (var machine in cluster.World.Machines.Values)
            machine.Storage = StorageState.Hanging;
        cluster.World.RunFor(TimeSpan.FromSeconds(60));

        cluster.World.Machine(cluster.Other).Storage = StorageState.Healthy;
        cluster.World.RunFor(TimeSpan.FromSeconds(lateSeconds));
        cluster.Home.Storage = StorageState.Healthy;
        cluster.World.RunFor(TimeSpan.FromSeconds(30));

        Assert.True(cluster.Runs);
        Assert.Equal(stays, cluster.Home.Guests.GetValueOrDefault(OneGuestCluster.Vm) == cluster.Guest);
    }

    [SimulatedFact]
    public void A_libvirt_migration_completes_even_if_the_guest_is_set_to_ignored_meanwhile()
    {
        var cluster = new OneGuestCluster(hasBmcs: true, shape: settings => settings with { SourcesEndEarly = true });
        var isIgnored = false;
        cluster.Client.Submit(cluster.Other, new MoveResource(OneGuestCluster.Vm, cluster.Other, MoveKind.Migrate, "an operator asked"));
        Assert.True(cluster.World.RunUntil(() => cluster.Guest.SendsTo is not null, TimeSpan.FromSeconds(10)));

        cluster.Client.Submit(cluster.Other, new SetRequested(OneGuestCluster.Vm, RequestedState.Ignored), refusal => isIgnored = refusal is null);
        cluster.World.RunFor(TimeSpan.FromSeconds(20));

        Assert.True(isIgnored);
        Assert.Equal(RunState.Running, cluster.World.Machine(cluster.Other).Guests.GetValueOrDefault(OneGuestCluster.Vm)?.State);
    }
}

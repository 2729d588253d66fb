using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Simulation.Tests.Workers;

namespace AkkaHa.Simulation.Tests.World;

/// <summary>A node loses power, and another machine joins under its name before the loss is noticed.</summary>
public sealed class SwappedMachineTests
{
    [SimulatedFact]
    public void The_node_is_lost_and_its_guest_waits_for_a_proof_that_the_other_machine_cannot_give()
    {
        var cluster = Swapped(hasWatchdogs: false);

        cluster.World.RunFor(TimeSpan.FromSeconds(60));

        Assert.Equal(NodeCondition.Lost, cluster.World.Oracles.State.Nodes[cluster.Home.Name].Condition);
        Assert.Equal(ActualState.Fence, cluster.Resource.Actual);
        Assert.True(cluster.Home.IsOn);
    }

    [SimulatedFact]
    public void A_watchdog_proves_it_off_and_its_guest_runs_elsewhere()
    {
        var cluster = Swapped(hasWatchdogs: true);

        Assert.True(cluster.World.RunUntil(() => cluster.Runs, TimeSpan.FromSeconds(60)));
        Assert.Empty(cluster.Home.Guests);
        Assert.Null(cluster.World.Oracles.Violation);
    }

    private static OneGuestCluster Swapped(bool hasWatchdogs)
    {
        var cluster = new OneGuestCluster(hasBmcs: !hasWatchdogs, hasWatchdogs: hasWatchdogs, shape: settings => settings with { BootTime = TimeSpan.FromMilliseconds(100) });
        cluster.Home.SwapFor("the machine that was replaced");
        return cluster;
    }
}

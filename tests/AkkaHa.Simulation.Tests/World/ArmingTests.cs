using AkkaHa.Core.State;
using AkkaHa.Simulation.Tests.Workers;

namespace AkkaHa.Simulation.Tests.World;

/// <summary>
/// A node is partitioned while the cluster is disarmed, and has not rejoined when an operator arms it.
/// </summary>
public sealed class ArmingTests
{
    [SimulatedTheory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_guest_of_a_partitioned_node_is_killed_only_if_the_node_does_not_join_in_time(bool isReconnected)
    {
        var cluster = new OneGuestCluster(hasBmcs: true);
        cluster.Client.Submit(cluster.Other, new SetArmed(false, "work on the network"));
        cluster.World.RunFor(TimeSpan.FromSeconds(5));
        cluster.CutOff(cluster.Home.Name);
        cluster.World.RunFor(TimeSpan.FromSeconds(30));

        cluster.Client.Submit(cluster.Other, new SetArmed(true, ""));
        Assert.True(cluster.World.RunUntil(() => cluster.World.Oracles.State.IsArmed, TimeSpan.FromSeconds(5)));
        if (isReconnected)
            cluster.Reconnect(cluster.Home.Name);

        Assert.Equal(isReconnected, !cluster.World.RunUntil(() => !cluster.Home.Guests.ContainsKey(OneGuestCluster.Vm), TimeSpan.FromSeconds(40)));
    }
}

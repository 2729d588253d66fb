using AkkaHa.Simulation.Tests.Workers;

namespace AkkaHa.Simulation.Tests.World;

/// <summary>The CRM does not reach a node's fence device, and another member uses it.</summary>
public sealed class RelayedFenceTests
{
    [SimulatedTheory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_slow_device_switches_the_node_off_unless_it_has_come_back_meanwhile(bool comesBack)
    {
        var cluster = new OneGuestCluster(hasBmcs: true, shape: settings => settings with { FenceTime = TimeSpan.FromSeconds(25) });
        var crm = cluster.World.Machine(cluster.Client.Status(cluster.Home.Name)!.CrmNode!.Value);
        var lost = cluster.World.Machines.Values.First(machine => machine != crm && machine != cluster.Home);
        crm.IsFencePathCut = true;
        lost.CrashDaemon(restartAfter: TimeSpan.FromHours(1));
        Assert.True(cluster.World.RunUntil(() => cluster.World.Oracles.State.Nodes[lost.Name].Fence is { Open: true }, TimeSpan.FromSeconds(90)));
        cluster.World.RunFor(TimeSpan.FromSeconds(12));

        if (comesBack)
            lost.StartDaemon();

        Assert.Equal(!comesBack, cluster.World.RunUntil(() => !lost.IsOn, TimeSpan.FromSeconds(40)));
        Assert.Equal(comesBack, cluster.World.Oracles.State.Nodes[lost.Name].IsOnline);
    }
}

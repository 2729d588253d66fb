using AkkaHa.Core.State;
using AkkaHa.Simulation.Runs;
using AkkaHa.Simulation.Tests.Processes;
using AkkaHa.Simulation.Tests.World;

namespace AkkaHa.Simulation.Tests.Drills;

public sealed class PowerOffDrillTests
{
    [SimulatedTheory]
    [InlineData(true)]
    [InlineData(false)]
    public void It_passes_only_if_a_device_has_powered_the_node_off(bool isBmcWorking)
    {
        // The simulation cannot read a canary's disk, which would fail the drill.
        var guest = OperatorClient.Definition(OneGuestCluster.Vm, 512) with { IsCanary = false };
        var cluster = new OneGuestCluster(hasBmcs: true, shape: w => w with { HasStorage = true }, guest: guest);
        foreach (var machine in cluster.World.Machines.Values)
            machine.IsFencePathCut = !isBmcWorking;

        cluster.Client.Submit(cluster.Other, new BeginDrill(DrillKind.PowerOff, cluster.Home.Name) { RisksAll = true });

        var world = cluster.World;
        Assert.True(world.RunUntil(() => world.Oracles.State.Drills is [{ IsOpen: false }], TimeSpan.FromMinutes(5)));
        var drill = world.Oracles.State.Drills[0];
        Assert.NotNull(drill.RecoveredAt);
        Assert.True(drill.Issues.Count == (isBmcWorking ? 0 : 1), string.Join("\n", drill.Issues));
        Assert.Equal(isBmcWorking, drill.HasPassed);
    }
}

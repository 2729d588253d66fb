using AkkaHa.Core.State;
using AkkaHa.Protocol.Operator;
using AkkaHa.Simulation.Runs;
using AkkaHa.Simulation.Tests.Workers;
using AkkaHa.Simulation.Tests.World;

namespace AkkaHa.Simulation.Tests.Drills;

public sealed class PowerOffDrillTests
{
    [SimulatedTheory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_drill_passes_only_if_a_device_has_powered_the_node_off(bool isBmcWorking)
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
        Assert.Equal(isBmcWorking, drill.HasPassed);
        // A drill that cannot cut the power must not cost the guest.
        Assert.Equal(isBmcWorking, drill.Timeline.Exists(moment => moment.Event == "node-lost"));
        Assert.Equal(isBmcWorking, drill.RecoveredAt is not null);
    }

    [SimulatedTheory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_cluster_learns_of_the_cut_only_by_missing_the_node(bool isCrm)
    {
        var cluster = new ScriptedCluster();
        var crm = cluster.Ask<StatusReply>(StatusRequest.Instance).CrmNode;
        var target = cluster.Hosts.First(host => host.Name == crm == isCrm);
        cluster.Add(cluster.Hosts.IndexOf(target), ScriptedCluster.Vm(100));

        cluster.Commit(new BeginDrill(DrillKind.PowerOff, target.Name) { RisksAll = true });
        cluster.Await(() => !target.IsOn, 10);
        cluster.Run(0.5);

        Assert.True(cluster.State.Nodes[target.Name].IsOnline);
        cluster.Await(() => cluster.State.Drills is [{ HasPassed: true }], 200);
        Assert.Single(cluster.Log.OfType<LoseNode>());
    }

    [SimulatedTheory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_drill_in_which_nothing_fails_over_is_refused_or_has_not_passed(bool takesNodeDown)
    {
        var cluster = new ScriptedCluster();
        cluster.Add(0, ScriptedCluster.Vm(100));
        var drill = new BeginDrill(takesNodeDown ? DrillKind.PowerOff : DrillKind.Maintenance, cluster.Hosts[2].Name);
        if (takesNodeDown)
            Assert.Contains("No guest would fail over", cluster.Refusal(drill), StringComparison.Ordinal);

        cluster.Commit(drill with { IsForced = takesNodeDown });

        cluster.Await(() => cluster.State.Drills is [{ IsOpen: false }], 200);
        var issue = Assert.Single(cluster.State.Drills[0].Issues);
        Assert.StartsWith("nothing failed over", issue, StringComparison.Ordinal);
    }
}

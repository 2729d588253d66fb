using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Simulation.Tests.Workers;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Tests.World;

/// <summary>
/// A guest goes down, and no CRM sees when. A minute later it is started manually on a host without a daemon.
/// </summary>
[Trait("Tier", "Long")]
public sealed class UnseenEndTests
{
    [SimulatedTheory]
    [InlineData(MoveKind.Migrate)]
    [InlineData(MoveKind.Relocate)]
    internal void A_guest_waits_for_the_silent_host_after_both_nodes_of_its_move_lose_power(MoveKind kind)
    {
        var (cluster, host) = Moving(kind, nodes: 3);
        var (source, target) = (cluster.Home, cluster.World.Machine(cluster.Other));
        source.CutMains();
        target.CutMains();

        StartByHandLater(cluster, host);
        source.RestoreMains();
        target.RestoreMains();

        AssertRunsOnlyOn(cluster, host);
    }

    [SimulatedFact]
    public void A_guest_waits_for_the_silent_host_if_its_migration_source_is_proven_off_late()
    {
        var (cluster, host) = Moving(MoveKind.Migrate, nodes: 5);
        cluster.Home.CutMains();

        StartByHandLater(cluster, host);
        cluster.Home.RestoreMains();

        AssertRunsOnlyOn(cluster, host);
    }

    [SimulatedTheory]
    [InlineData(MoveKind.Migrate)]
    [InlineData(MoveKind.Relocate)]
    internal void A_guest_waits_for_the_silent_host_if_only_the_daemons_were_down_during_its_move(MoveKind kind)
    {
        var (cluster, host) = Moving(kind, nodes: 3);
        cluster.Home.CrashDaemon(restartAfter: TimeSpan.FromSeconds(70));
        cluster.World.Machine(cluster.Other).CrashDaemon(restartAfter: TimeSpan.FromSeconds(70));
        cluster.Home.ExitGuest(cluster.Guest, GuestExitReason.Crashed, "it crashed");

        StartByHandLater(cluster, host);

        AssertRunsOnlyOn(cluster, host);
    }

    [SimulatedFact]
    public void A_guest_waits_for_the_silent_host_if_its_node_died_with_the_majority_and_stays_dead()
    {
        var (cluster, host) = WithSilentHost(nodes: 5);
        var others = cluster.World.Machines.Values.Where(machine => machine != cluster.Home && machine != host).ToList();
        cluster.Home.CutMains();
        others.ForEach(machine => machine.CutMains());

        StartByHandLater(cluster, host);
        others.ForEach(machine => machine.RestoreMains());
        Assert.True(cluster.World.RunUntil(() => cluster.Resource.Actual == ActualState.Fence, TimeSpan.FromSeconds(600)), cluster.Resource.ToString());
        cluster.Home.RestoreMains();

        AssertRunsOnlyOn(cluster, host);
    }

    [SimulatedFact]
    public void A_guest_killed_manually_while_in_error_waits_for_a_host_that_is_on_again()
    {
        var cluster = new OneGuestCluster(hasBmcs: true);
        var host = cluster.World.Machine(cluster.Third);
        host.PowerOff("somebody has switched it off");
        Assert.True(cluster.World.RunUntil(() => cluster.World.Oracles.State.Nodes[host.Name].IsTakenForOff, TimeSpan.FromSeconds(60)));
        FailToStop(cluster);
        cluster.Home.StopsHang = cluster.Home.KillsHang = false;
        cluster.World.RunFor(TimeSpan.FromSeconds(120));
        host.DaemonHeld = true;
        host.PowerOn();

        StartByHandLater(cluster, host);
        cluster.Client.Submit(cluster.Other, new ClearError(OneGuestCluster.Vm));

        Assert.True(cluster.World.RunUntil(() => cluster.Resource.Owner is null, TimeSpan.FromSeconds(10)));
        Assert.True(cluster.Resource.Evidence.IsLate(cluster.Resource.AwaySince!.Value));
        AssertRunsOnlyOn(cluster, host);
    }

    [SimulatedFact]
    public void A_guest_with_a_failed_stop_and_a_lost_node_waits_for_the_silent_host_after_the_error_is_cleared()
    {
        var (cluster, host) = WithSilentHost(nodes: 5);
        FailToStop(cluster);
        cluster.Home.CutMains();
        cluster.Home.StopsHang = cluster.Home.KillsHang = false;

        StartByHandLater(cluster, host);
        cluster.Home.RestoreMains();
        Assert.True(cluster.World.RunUntil(() => cluster.Resource.Owner is null, TimeSpan.FromSeconds(120)));
        cluster.Client.Submit(cluster.Other, new ClearError(OneGuestCluster.Vm));

        AssertRunsOnlyOn(cluster, host);
    }

    private static void FailToStop(OneGuestCluster cluster)
    {
        cluster.Home.StopsHang = cluster.Home.KillsHang = true;
        cluster.Client.Submit(cluster.Other, new MoveResource(OneGuestCluster.Vm, cluster.Other, MoveKind.Relocate, "an operator wants it"));
        Assert.True(cluster.World.RunUntil(() => cluster.Resource.Actual == ActualState.Error, TimeSpan.FromSeconds(300)), cluster.Resource.ToString());
    }

    private static (OneGuestCluster Cluster, Machine Host) Moving(MoveKind kind, int nodes)
    {
        var (cluster, host) = WithSilentHost(nodes);
        cluster.Client.Submit(cluster.Other, new MoveResource(OneGuestCluster.Vm, cluster.Other, kind, "an operator wants it"));
        Assert.True(cluster.World.RunUntil(() => kind == MoveKind.Migrate ? cluster.Guest.Stage == MigrationStage.Copying : cluster.Resource.Actual == ActualState.Relocating, TimeSpan.FromSeconds(10)));
        return (cluster, host);
    }

    private static (OneGuestCluster Cluster, Machine Host) WithSilentHost(int nodes)
    {
        var cluster = new OneGuestCluster(hasBmcs: false, shape: settings => settings with { Nodes = [.. Enumerable.Range(1, nodes).Select(n => new NodeName($"n{n}"))] });
        var (world, host) = (cluster.World, cluster.World.Machine(cluster.Third));
        host.HoldDaemon();
        Assert.True(world.RunUntil(() => world.Oracles.State.Nodes[host.Name].HostMayBeOn, TimeSpan.FromSeconds(60)));
        cluster.CutOff(host.Name);
        world.RunFor(TimeSpan.FromSeconds(20));
        return (cluster, host);
    }

    private static void StartByHandLater(OneGuestCluster cluster, Machine host)
    {
        cluster.World.RunFor(TimeSpan.FromSeconds(60));
        host.Continue(host.Spawn(cluster.Guest.Definition, Token.None));
    }

    private static void AssertRunsOnlyOn(OneGuestCluster cluster, Machine host)
    {
        cluster.World.RunFor(TimeSpan.FromSeconds(120));

        Assert.Null(cluster.World.Oracles.Violation);
        Assert.Equal([host.Name], cluster.World.RunningOn(OneGuestCluster.Vm));
        Assert.True(cluster.Resource.Unheard.Any(boot => boot.Node == host.Name), cluster.Resource.ToString());
    }
}

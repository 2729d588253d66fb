using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Simulation.Tests.Workers;

namespace AkkaHa.Simulation.Tests.World;

/// <summary>A migration is aborted because its destination fails.</summary>
public sealed class AbortedMigrationTests
{
    [SimulatedTheory]
    [InlineData(true)]
    [InlineData(false)]
    public void An_abort_waits_until_a_hung_copy_at_the_destination_has_exited(bool isLibvirt)
    {
        var cluster = new OneGuestCluster(hasBmcs: true, shape: settings => settings with { SourcesEndEarly = isLibvirt });
        var target = cluster.World.Machine(cluster.Other);
        cluster.Client.Submit(cluster.Other, new MoveResource(OneGuestCluster.Vm, cluster.Other, MoveKind.Migrate, "an operator wants it"));
        Assert.True(cluster.World.RunUntil(() => cluster.Guest.Stage == MigrationStage.Copying, TimeSpan.FromSeconds(10)));
        target.KillsHang = true;
        cluster.Guest.Stage = MigrationStage.Failed;
        cluster.World.RunFor(TimeSpan.FromSeconds(20));
        Assert.Equal(MigrationPhase.Aborting, cluster.Resource.Migration?.Phase);

        target.KillsHang = false;

        Assert.True(cluster.World.RunUntil(() => cluster.Resource.Actual == ActualState.Started, TimeSpan.FromSeconds(20)));
        Assert.Same(cluster.Guest, cluster.Home.Guests[OneGuestCluster.Vm]);
    }

    [SimulatedFact]
    public void The_guest_is_not_handed_over_to_a_node_that_is_out_of_reach()
    {
        var cluster = new OneGuestCluster(hasBmcs: true);
        var target = cluster.World.Machines.Values.Last(machine => machine != cluster.Home);
        cluster.Client.Submit(cluster.Home.Name, new MoveResource(OneGuestCluster.Vm, target.Name, MoveKind.Migrate, "an operator wants it"));
        Assert.True(cluster.World.RunUntil(() => cluster.Guest.Stage == MigrationStage.Copying, TimeSpan.FromSeconds(10)));
        var crm = cluster.World.Machine(cluster.Resource.Token.Epoch.Node);
        Assert.NotSame(target, crm);
        cluster.Guest.IsCopyStalled = true;
        cluster.World.RunFor(TimeSpan.FromSeconds(10));
        target.Daemon!.Suspend();
        // Long enough to be missed, but not to be declared lost.
        cluster.World.RunFor(TimeSpan.FromSeconds(3.2));

        cluster.Guest.IsCopyStalled = false;

        Assert.True(cluster.World.RunUntil(() => cluster.Guest.Stage == MigrationStage.AtSwitchOver, TimeSpan.FromSeconds(1)));
        Assert.True(cluster.World.RunUntil(() => cluster.Resource.Actual == ActualState.Started, TimeSpan.FromSeconds(60)));
        Assert.Same(cluster.Guest, cluster.Home.Guests.GetValueOrDefault(OneGuestCluster.Vm));
    }
}

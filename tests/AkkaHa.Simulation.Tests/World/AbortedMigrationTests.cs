using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Simulation.Tests.Processes;

namespace AkkaHa.Simulation.Tests.World;

/// <summary>A migration is given up while processes hang on its destination, as on a storage that does not answer.</summary>
public sealed class AbortedMigrationTests
{
    [SimulatedTheory]
    [InlineData(true)]
    [InlineData(false)]
    public void It_ends_when_the_copy_there_has_ended(bool isLibvirt)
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
}

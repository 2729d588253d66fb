using AkkaHa.Core.State;
using AkkaHa.Core.Tests.Decisions.Placement;

namespace AkkaHa.Core.Tests.Decisions.Moves;

/// <summary>One of the two nodes is lost while the guest's memory is still being copied.</summary>
public class LostNodeTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void A_migration_is_aborted_with_the_name_of_the_lost_node(int lost)
    {
        var cluster = new Cluster(3) { MigratesLive = true };
        foreach (var node in cluster.State.Nodes.Values)
            cluster.Change(state => state.With(node with { MigratesLive = true }));
        cluster.Add(100, on: 1).Run();
        cluster.Give(new MoveResource(Cluster.Vm(100), Cluster.Node(2), MoveKind.Migrate, "for the test"));

        cluster.Lose(lost);

        Assert.Equal(MigrationPhase.Aborting, cluster[100].Migration!.Phase);
        Assert.Equal($"its migration to pve2 was aborted: pve{lost} was lost", cluster[100].Reason);
    }
}

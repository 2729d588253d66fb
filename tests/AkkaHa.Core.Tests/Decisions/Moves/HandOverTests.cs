using AkkaHa.Core.Decisions.Crm;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.Tests.Decisions.Placement;

namespace AkkaHa.Core.Tests.Decisions.Moves;

/// <summary>
/// The fate of a guest that has arrived at its destination depends on what is known about its source.
/// </summary>
public class HandOverTests
{
    private readonly Cluster _cluster = new(3) { MigratesLive = true };

    public HandOverTests()
    {
        foreach (var node in _cluster.State.Nodes.Values)
            _cluster.Change(state => state.With(node with { MigratesLive = true }));
        _cluster.Add(100, on: 1).Run();
        _cluster.Give(new MoveResource(Cluster.Vm(100), Cluster.Node(2), MoveKind.Migrate, "for the test"));
        _cluster.Give(new HandOver(Cluster.Vm(100)));
    }

    [Fact]
    public void A_migration_in_progress_completes_when_the_cluster_is_disarmed()
    {
        var cluster = DisarmedWhileMoving();

        Assert.Equal("pve2", cluster.Run().Where(1));
    }

    [Fact]
    public void A_migration_back_waits_until_the_former_source_process_has_exited()
    {
        _cluster.KeepSending(100, node: 1);
        Assert.Equal("pve2", _cluster.Run().Where(100));

        _cluster.Give(new MoveResource(Cluster.Vm(100), Cluster.Node(1), MoveKind.Migrate, "for the test"));
        Assert.Empty(Orders.Outstanding(_cluster.State, _cluster.Seen()));

        _cluster.Amend = report => report;
        Assert.Equal("pve1", _cluster.Run().Where(100));
    }

    [Fact]
    public void A_guest_stays_at_its_source_if_the_destination_is_lost_while_disarmed()
    {
        var cluster = DisarmedWhileMoving();
        cluster.Obey();
        cluster.CutOff(2);

        Assert.Contains(Manager.Decide(cluster.State, cluster.Seen() with { Members = [Cluster.Node(1), Cluster.Node(3)] }, cluster.Manager), command => command is AbortMigration);
    }

    [Fact]
    public void The_arrived_copy_is_killed_if_the_source_died_silently_and_may_have_resumed()
    {
        _cluster.Kill(1);

        Assert.Null(_cluster[100].Migration);
        Assert.Equal((ActualState.Stopping, Cluster.Node(2)), (_cluster[100].Actual, _cluster[100].Owner!.Value.Node));
    }

    [Fact]
    public void The_arrived_copy_continues_if_the_source_confirmed_the_hand_over_before_it_died()
    {
        _cluster.Give(new ReleaseGuest(Cluster.Vm(100), _cluster.State.Nodes[Cluster.Node(1)].Session!.Value, _cluster[100].Token, ReleaseCause.Departed, null));
        _cluster.Kill(1);

        Assert.Equal((MigrationPhase.Arriving, Cluster.Node(2)), (_cluster[100].Migration!.Phase, _cluster[100].Owner!.Value.Node));
    }

    [Theory]
    [InlineData("nfs", true, true)]
    [InlineData("nfs", false, false)]
    [InlineData("other", true, false)]
    public void A_migration_is_aborted_if_only_its_destination_loses_a_storage_of_the_guest(
        string storage, bool isUpOnSource, bool isGivenUp)
    {
        var cluster = Moving();

        cluster.Storages(1, (storage, isUpOnSource));
        cluster.Storages(2, (storage, false));

        var aborts = Manager.Decide(cluster.State, cluster.Seen(), cluster.Manager).OfType<AbortMigration>();
        Assert.Equal(isGivenUp ? ["pve2 cannot access storage nfs"] : [], aborts.Select(abort => abort.Reason));
    }

    private static Cluster DisarmedWhileMoving()
    {
        var cluster = Moving();
        cluster.Give(new SetArmed(false, "work on the network"));
        return cluster;
    }

    /// <summary>vm:1 is on its way from pve1 to pve2.</summary>
    private static Cluster Moving()
    {
        var cluster = new Cluster(3) { MigratesLive = true };
        cluster.Change(state => state.Nodes.Values.Aggregate(state, (next, node) => next.With(node with { MigratesLive = true })));
        cluster.Add(1, on: 1).Run();
        cluster.Give(new MoveResource(Cluster.Vm(1), Cluster.Node(2), MoveKind.Migrate, "a test"));
        return cluster;
    }
}

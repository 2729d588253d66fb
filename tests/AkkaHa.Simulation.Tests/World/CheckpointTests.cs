using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Simulation.Tests.Workers;

namespace AkkaHa.Simulation.Tests.World;

/// <summary>
/// HA was told to leave a guest alone, and its memory is then sent away through QEMU's monitor, to a file or to another
/// node.
/// </summary>
public sealed class CheckpointTests
{
    private static readonly ResourceId _vm = OneGuestCluster.Vm;

    [SimulatedTheory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_guest_is_kept_and_can_be_continued(bool isDisarmed)
    {
        var cluster = Sent(isDisarmed);
        cluster.World.RunFor(TimeSpan.FromSeconds(30));
        Assert.Same(cluster.Guest, cluster.Home.Guests.GetValueOrDefault(_vm));

        cluster.Home.Continue(cluster.Guest);
        HandBack(cluster, isDisarmed);

        Assert.Equal(ActualState.Started, cluster.Resource.Actual);
        Assert.Same(cluster.Guest, cluster.Home.Guests[_vm]);
    }

    [SimulatedTheory]
    [InlineData(false, 1)]
    [InlineData(false, 30)]
    [InlineData(true, 1)]
    [InlineData(true, 30)]
    public void A_source_that_is_left_over_ends_once_HA_is_in_charge_again_and_the_guest_is_adopted_where_it_runs(bool isDisarmed, int seconds)
    {
        var cluster = Sent(isDisarmed);
        var target = cluster.World.Machine(cluster.Other);
        var moved = target.Spawn(cluster.Guest.Definition, Token.None);
        target.Continue(moved);
        cluster.World.RunFor(TimeSpan.FromSeconds(seconds));

        HandBack(cluster, isDisarmed);

        Assert.Empty(cluster.Home.Guests);
        Assert.Same(moved, target.Guests.GetValueOrDefault(_vm));
        Assert.Equal((ActualState.Started, target.Name), (cluster.Resource.Actual, cluster.Resource.Owner?.Node));
        Assert.Empty(cluster.World.Oracles.State.Incidents);
    }

    private static OneGuestCluster Sent(bool isDisarmed)
    {
        var cluster = new OneGuestCluster(hasBmcs: true);
        cluster.Client.Submit(cluster.Other, isDisarmed ? new SetArmed(false, "a checkpoint") : new SetRequested(_vm, RequestedState.Ignored));
        cluster.World.RunFor(TimeSpan.FromSeconds(3));
        (cluster.Guest.State, cluster.Guest.Stage) = (RunState.Stopped, MigrationStage.Completed);
        return cluster;
    }

    private static void HandBack(OneGuestCluster cluster, bool isDisarmed)
    {
        cluster.Client.Submit(cluster.Other, isDisarmed ? new SetArmed(true, "") : new SetRequested(_vm, RequestedState.Started));
        cluster.World.RunFor(TimeSpan.FromSeconds(40));
        Assert.Null(cluster.World.Oracles.Violation);
    }
}

using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Simulation.Devices;
using AkkaHa.Simulation.Tests.Workers;

namespace AkkaHa.Simulation.Tests.World;

/// <summary>A migrated guest is paused on a destination whose storage hangs.</summary>
public sealed class SlowArrivalTests
{
    private static readonly ResourceId _vm = OneGuestCluster.Vm;

    [SimulatedTheory]
    [InlineData(false, false, false)]
    [InlineData(false, true, false)]
    [InlineData(true, false, false)]
    [InlineData(true, true, false)]
    [InlineData(false, false, true)]
    [InlineData(true, true, true)]
    public void An_arrived_guest_never_resumes_beside_a_manually_started_copy(bool isLibvirt, bool startsOnSource, bool isDisarmed)
    {
        var cluster = Arriving(isLibvirt);
        var byHand = startsOnSource ? cluster.Home : cluster.World.Machine(cluster.Third);
        if (isDisarmed)
            cluster.Client.Submit(cluster.Third, new SetArmed(false, "work on the storage"));

        var copy = byHand.Spawn(cluster.Guest.Definition, Token.None);
        byHand.Continue(copy);
        cluster.World.RunFor(TimeSpan.FromSeconds(40));

        Assert.Null(cluster.World.Oracles.Violation);
        Assert.Empty(cluster.World.Machine(cluster.Other).Guests);
        Assert.Contains(cluster.World.Oracles.State.Incidents, incident => incident.Text.Contains($"was started on {byHand.Name}", StringComparison.Ordinal));
        if (isDisarmed)
            cluster.Client.Submit(cluster.Third, new SetArmed(true, ""));
        Assert.True(cluster.World.RunUntil(() => cluster.Resource.Actual == ActualState.Started, TimeSpan.FromSeconds(20)));
        Assert.Same(copy, cluster.World.Machine(cluster.Resource.Owner!.Value.Node).Guests[_vm]);
    }

    [SimulatedTheory]
    [InlineData(false)]
    [InlineData(true)]
    public void Without_another_copy_an_arrived_guest_resumes_when_the_storage_responds(bool isLibvirt)
    {
        var cluster = Arriving(isLibvirt);
        var target = cluster.World.Machine(cluster.Other);
        var arrived = target.Guests[_vm];

        target.Storage = StorageState.Healthy;

        Assert.True(cluster.World.RunUntil(() => cluster.Resource.Actual == ActualState.Started, TimeSpan.FromSeconds(5)));
        Assert.Equal(RunState.Running, arrived.State);
    }

    private static OneGuestCluster Arriving(bool isLibvirt)
    {
        var cluster = new OneGuestCluster(hasBmcs: true, shape: settings => settings with { SourcesEndEarly = isLibvirt });
        cluster.Client.Submit(cluster.Other, new MoveResource(_vm, cluster.Other, MoveKind.Migrate, "an operator wants it"));
        Assert.True(cluster.World.RunUntil(() => cluster.Guest.Stage == MigrationStage.Copying, TimeSpan.FromSeconds(10)));
        cluster.World.Machine(cluster.Other).Storage = StorageState.Hanging;
        // Otherwise the target resumes the guest at once, without its storage.
        cluster.Guest.OmitsSourceLeft = true;
        Assert.True(cluster.World.RunUntil(() => cluster.Resource.Migration?.Phase == MigrationPhase.Arriving, TimeSpan.FromSeconds(10)));
        cluster.World.RunFor(TimeSpan.FromSeconds(1));
        return cluster;
    }
}

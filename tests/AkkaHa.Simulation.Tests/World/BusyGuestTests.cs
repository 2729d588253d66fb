using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Simulation.Tests.Workers;

namespace AkkaHa.Simulation.Tests.World;

/// <summary>A node is emptied while its guest changes memory faster than the network carries it.</summary>
public sealed class BusyGuestTests
{
    [SimulatedTheory]
    [InlineData(false)]
    [InlineData(true)]
    public void Maintenance_migrates_a_busy_guest_at_the_first_attempt_and_shows_the_progress(bool isLibvirt)
    {
        var cluster = new OneGuestCluster(hasBmcs: true, shape: world => world with { SourcesEndEarly = isLibvirt });
        cluster.Guest.NeededDowntime = TimeSpan.FromSeconds(2);

        cluster.Client.Submit(cluster.Other, new SetMaintenance(cluster.Home.Name, true));

        Assert.True(cluster.World.RunUntil(IsShown, TimeSpan.FromSeconds(15)));
        Assert.True(cluster.World.RunUntil(() => HasMoved(cluster), TimeSpan.FromSeconds(30)));
        Assert.NotEqual(MigrationStage.Failed, cluster.Guest.Stage);
        Assert.Null(cluster.World.Oracles.Violation);

        bool IsShown() => cluster.Client.Status(cluster.Other) is { } status
            && status.Resources.Any(r => r.Reason.Contains("downtime raised to 600 ms", StringComparison.Ordinal))
            && status.Nodes.Any(n => n.Reason.Contains("downtime raised to 600 ms", StringComparison.Ordinal));
    }

    [SimulatedFact]
    public void A_reboot_relocates_a_guest_that_never_converges_once_the_deadline_has_passed()
    {
        var cluster = new OneGuestCluster(hasBmcs: true);
        cluster.Guest.NeededDowntime = TimeSpan.FromMinutes(1);
        cluster.Client.Submit(cluster.Other, new SetShutdownPolicy(ShutdownPolicy.Migrate));
        cluster.World.RunFor(TimeSpan.FromSeconds(1));
        cluster.Client.Submit(cluster.Other, new BeginLeave(cluster.Home.Name, LeaveKind.Reboot));
        cluster.World.RunFor(TimeSpan.FromSeconds(40));
        Assert.Equal(MigrationStage.Copying, cluster.Guest.Stage);

        cluster.Home.Daemon!.MigrationDeadline.Expire();

        Assert.True(cluster.World.RunUntil(() => HasMoved(cluster), TimeSpan.FromSeconds(30)));
        Assert.Null(cluster.World.Oracles.Violation);
    }

    private static bool HasMoved(OneGuestCluster cluster) =>
        cluster.Resource.Actual == ActualState.Started && cluster.Resource.Owner?.Node != cluster.Home.Name;
}

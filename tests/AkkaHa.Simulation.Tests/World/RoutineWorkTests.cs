using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Core.State;
using AkkaHa.Protocol.Operator;
using AkkaHa.Simulation.Runs;
using AkkaHa.Simulation.Tests.Workers;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Tests.World;

public sealed class RoutineWorkTests
{
    private OneGuestCluster Cluster => field ??= new(hasBmcs: true);

    private SimulatedWorld World => Cluster.World;

    private IEnumerable<string> Alerts => World.Oracles.Availability.Alerts.Select(alert => alert.Kind);

    [SimulatedFact]
    public void A_saved_guest_raises_an_alert_outlasts_its_daemon_and_boots_elsewhere_when_its_host_dies()
    {
        Cluster.Home.Save(Cluster.Guest);
        Run(60);
        Assert.Equal([EventKinds.Problem], Alerts);

        Cluster.Home.CrashDaemon(TimeSpan.FromSeconds(1));
        Run(60);
        Assert.False(Cluster.Runs);
        Assert.Equal((ActualState.Started, 0), (Cluster.Resource.Actual, Cluster.Resource.FailedStarts));

        Cluster.Home.CutMains();
        Run(60);
        Assert.NotEqual(Cluster.Home.Name, Assert.Single(World.RunningOn(OneGuestCluster.Vm)));
    }

    [SimulatedFact]
    public void The_backup_of_a_stopped_guest_outlasts_its_daemon_and_leaves_it_stopped()
    {
        Cluster.Client.Submit(Cluster.Other, new SetRequested(OneGuestCluster.Vm, RequestedState.Stopped));
        Run(30);

        new RoutineWork(World, Cluster.Client)
            .StartPaused(Cluster.Home, Cluster.Guest, TimeSpan.FromSeconds(60), false);
        Run(10);
        Cluster.Home.CrashDaemon(TimeSpan.FromSeconds(1));
        Run(40);
        Assert.Equal(RunState.Prelaunch, Cluster.Home.Guests[OneGuestCluster.Vm].State);
        Assert.Equal([Cluster.Home.Boot], Cluster.Resource.MayRun);

        Run(60);
        Assert.False(Cluster.Runs);
        Assert.Equal((RequestedState.Stopped, ActualState.Stopped),
            (Cluster.Resource.Requested, Cluster.Resource.Actual));
    }

    [SimulatedFact]
    public void A_rolling_reboot_waits_for_a_backup_without_an_alert()
    {
        Cluster.Guest.Operation = new(OperationKind.Backup, "a backup");
        Cluster.Home.Daemon!.Driver.ReportOperation();
        Cluster.Client.Submit(Cluster.Other, new BeginRolling([Cluster.Home.Name], "", Reboots: true));
        Run(300);
        Assert.True(Cluster.Guest.CanWrite && World.Oracles.State.Rolling!.IsActive);

        Cluster.Guest.Operation = null;

        Assert.True(World.RunUntil(() => !World.Oracles.State.Rolling!.IsActive, TimeSpan.FromMinutes(5)));
        Assert.Null(World.Oracles.State.Rolling!.Problem);
        Assert.Empty(Alerts);
    }

    private void Run(double seconds) =>
        Assert.True(World.RunFor(TimeSpan.FromSeconds(seconds)), $"{World.Oracles.Violation}");
}

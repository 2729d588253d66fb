using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Simulation.Devices;
using AkkaHa.Simulation.Runs;
using AkkaHa.Simulation.Tests.Workers;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Tests.World;

/// <summary>Guests that take long to start and to exit.</summary>
public sealed class LargeGuestTests
{
    private static readonly ResourceId _vm = OneGuestCluster.Vm;

    [SimulatedFact]
    public void A_slow_start_happens_once_and_the_status_says_how_long_it_has_taken()
    {
        var cluster = Large(settings => settings with { SlowStartMax = TimeSpan.FromMinutes(4) });

        cluster.World.RunFor(TimeSpan.FromSeconds(15));

        Await(cluster, () => cluster.Client.Status(cluster.Other)?.Resources.Single().Reason == "in progress for 20 s", seconds: 1);
        Await(cluster, () => cluster.Resource.Actual == ActualState.Started, seconds: 240);
        Assert.Same(cluster.Guest, cluster.Home.Guests[_vm]);
    }

    [SimulatedFact]
    public void Twenty_slow_starts_do_not_hold_up_a_quick_guest()
    {
        var cluster = Large(settings => settings with
        {
            SlowStartMax = TimeSpan.FromMinutes(8),
            NodeConfiguration = "placement.starts-per-node = 4",
        });
        var quick = ResourceId.Vm(900);
        foreach (var id in Enumerable.Range(0, 20).Select(n => ResourceId.Vm(103 + (2 * n))).Append(quick))
            cluster.Client.Submit(cluster.Other, new AddResource(OperatorClient.Definition(id, 512), RequestedState.Started));

        var resources = () => cluster.World.Oracles.State.Resources;
        Await(cluster, () => resources().GetValueOrDefault(quick)?.Actual == ActualState.Started, seconds: 15);

        Assert.Equal(21, resources().Values.Count(resource => resource.Actual == ActualState.Starting));
    }

    [SimulatedFact]
    public void A_slow_start_is_cancelled_when_its_node_loses_the_storage()
    {
        var cluster = Large(settings => settings with { HasStorage = true, SlowStartMax = TimeSpan.FromMinutes(30) });

        cluster.Home.Storage = StorageState.Hanging;

        Await(cluster, () => cluster.Resource.Owner is { } owner && owner.Node != cluster.Home.Name, seconds: 60);
    }

    [SimulatedFact]
    public void A_kill_that_takes_a_minute_is_no_failed_stop()
    {
        var cluster = Running(settings => settings with { SlowKillMax = TimeSpan.FromSeconds(100) });
        cluster.Home.StopsHang = true;

        cluster.Client.Submit(cluster.Other, new SetRequested(_vm, RequestedState.Stopped));

        Await(cluster, () => cluster.Resource.Actual is ActualState.Stopped or ActualState.Error, seconds: 200);
        Assert.Equal(ActualState.Stopped, cluster.Resource.Actual);
        Assert.True(cluster.Guest.IsExiting);
    }

    [SimulatedFact]
    public void A_kill_that_never_ends_fails_at_the_limit_of_its_guest()
    {
        var cluster = Running(settings => settings);
        var patient = cluster.Resource.Definition with { StopTimeout = TimeSpan.FromMinutes(5) };
        cluster.Client.Submit(cluster.Other, new SetResource(patient));
        cluster.World.RunFor(TimeSpan.FromSeconds(2));
        (cluster.Home.StopsHang, cluster.Home.KillsHang) = (true, true);

        cluster.Client.Submit(cluster.Other, new SetRequested(_vm, RequestedState.Stopped));

        cluster.World.RunFor(TimeSpan.FromMinutes(4.9));
        Assert.False(cluster.Guest.IsKilled);
        cluster.World.RunFor(TimeSpan.FromMinutes(5));
        Assert.Equal((true, ActualState.Stopping), (cluster.Guest.IsKilled, cluster.Resource.Actual));
        Await(cluster, () => cluster.Resource.Actual == ActualState.Error, seconds: 20);
    }

    [SimulatedFact]
    public void A_source_that_takes_long_to_exit_is_no_second_copy()
    {
        var cluster = Running(settings => settings with { SlowKillMax = TimeSpan.FromMinutes(4) });
        cluster.Client.Submit(cluster.Other, new MoveResource(_vm, cluster.Other, MoveKind.Migrate, "a test"));

        Await(cluster, () => cluster.Guest.IsExiting, seconds: 10);

        AssertKeepsRunningOnTarget(cluster);
    }

    [SimulatedFact]
    public void The_target_of_a_migration_resumes_the_guest_before_any_commit()
    {
        var cluster = Migrating();

        AwaitResume(cluster);

        Assert.Equal(MigrationPhase.Preparing, cluster.Resource.Migration?.Phase);
        AssertKeepsRunningOnTarget(cluster);
    }

    [SimulatedFact]
    public void The_guest_survives_a_source_that_is_lost_before_the_hand_over_is_committed()
    {
        var cluster = Migrating();
        AwaitResume(cluster);

        cluster.CutOff(cluster.Home.Name);

        AssertKeepsRunningOnTarget(cluster);
    }

    [SimulatedFact]
    public void The_guest_survives_a_loss_of_quorum_before_the_hand_over_is_committed()
    {
        var cluster = Migrating();
        var target = cluster.World.Machine(cluster.Other);
        AwaitResume(cluster);
        var arrived = target.Guests[_vm];

        foreach (var node in cluster.World.Machines.Keys)
            cluster.CutOff(node);
        cluster.World.RunFor(TimeSpan.FromSeconds(90));
        Assert.Same(arrived, target.Guests.GetValueOrDefault(_vm));
        foreach (var node in cluster.World.Machines.Keys)
            cluster.Reconnect(node);

        AssertKeepsRunningOnTarget(cluster);
    }

    [SimulatedFact]
    public void The_guest_survives_a_source_that_rejoins_before_its_target_in_the_middle_of_the_hand_over()
    {
        var cluster = Migrating();
        AwaitResume(cluster);

        foreach (var node in cluster.World.Machines.Keys)
            cluster.CutOff(node);
        cluster.World.RunFor(TimeSpan.FromSeconds(30));
        Assert.Equal(MigrationPhase.HandingOver, cluster.Resource.Migration?.Phase);
        var entries = cluster.World.Oracles.State.AppliedIndex;
        foreach (var node in cluster.World.Machines.Keys)
            cluster.Reconnect(node);
        cluster.CutOff(cluster.Other);
        Await(cluster, () => cluster.World.Oracles.State.AppliedIndex > entries, seconds: 60);
        cluster.World.RunFor(TimeSpan.FromSeconds(1));
        cluster.Reconnect(cluster.Other);

        AssertKeepsRunningOnTarget(cluster);
    }

    // In small steps: the commits follow within milliseconds.
    private static void AwaitResume(OneGuestCluster cluster)
    {
        var arrived = cluster.World.Machine(cluster.Other).Guests[_vm];
        var end = cluster.World.Elapsed + TimeSpan.FromSeconds(10);
        while (arrived.State != RunState.Running && cluster.World.Elapsed < end)
            cluster.World.RunFor(TimeSpan.FromMilliseconds(0.1));
        Assert.Equal(RunState.Running, arrived.State);
    }

    private static void AssertKeepsRunningOnTarget(OneGuestCluster cluster)
    {
        var target = cluster.World.Machine(cluster.Other);
        var arrived = target.Guests[_vm];
        cluster.World.RunFor(TimeSpan.FromMinutes(2));
        Assert.Null(cluster.World.Oracles.Violation);
        Assert.Equal((ActualState.Started, cluster.Other), (cluster.Resource.Actual, cluster.Resource.Owner?.Node));
        Assert.Same(arrived, target.Guests.GetValueOrDefault(_vm));
        Assert.DoesNotContain(cluster.World.Oracles.State.Incidents, incident => incident.Subject == $"{_vm}");
    }

    private static OneGuestCluster Migrating()
    {
        var cluster = Running(settings => settings with { SourcesEndEarly = true });
        cluster.Client.Submit(cluster.Other, new MoveResource(_vm, cluster.Other, MoveKind.Migrate, "a test"));
        Await(cluster, () => cluster.Guest.Stage == MigrationStage.Copying, seconds: 10);
        return cluster;
    }

    private static OneGuestCluster Running(Func<WorldSettings, WorldSettings> shape)
    {
        var cluster = Large(shape);
        Await(cluster, () => cluster.Resource.Actual == ActualState.Started, seconds: 60);
        return cluster;
    }

    private static OneGuestCluster Large(Func<WorldSettings, WorldSettings> shape) =>
        new(hasBmcs: true, shape: settings => shape(settings with { HasSlowGuests = true }));

    private static void Await(OneGuestCluster cluster, Func<bool> condition, int seconds) =>
        Assert.True(cluster.World.RunUntil(condition, TimeSpan.FromSeconds(seconds)), $"{cluster.Resource}");
}

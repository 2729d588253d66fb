using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Protocol.Operator;
using AkkaHa.Simulation.Tests.Workers;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Tests.World;

/// <summary>Hosts with only watchdogs lose their only network, and with it quorum and storage.</summary>
public sealed class HoldTests
{
    [SimulatedTheory]
    [InlineData(20, true)]
    [InlineData(90, true)]
    [InlineData(300, true)]
    [InlineData(90, false)]
    public void Guests_are_held_through_a_switch_reboot_and_continue_within_ten_seconds(int seconds, bool hasHeartbeat)
    {
        var cluster = new FreezeCluster(
            Fencing.Watchdogs, hasStorage: hasHeartbeat, shape: world => world with { HasNfs = true });

        cluster.Unplug(cluster.All);
        cluster.Run(seconds);
        Assert.All(cluster.All, machine => Assert.True(IsHeld(machine)));
        cluster.PlugIn(cluster.All);
        cluster.Run(10);

        Assert.DoesNotContain(cluster.All, IsHeld);
        cluster.Run(90);
        cluster.AssertWhole();
        Assert.DoesNotContain(EventKinds.GuestKilled, cluster.Alerts);
    }

    [SimulatedTheory]
    [InlineData(0, 45)]
    [InlineData(20, 45)]
    [InlineData(45, 45)]
    public void Ports_may_return_45_seconds_apart(int second, int third)
    {
        var cluster = HeldCluster();

        cluster.PlugIn(cluster.Third);
        cluster.Run(second);
        cluster.PlugIn(cluster.Second);
        cluster.Run(third - second);
        cluster.PlugIn(cluster.Home);
        cluster.Run(10);

        Assert.DoesNotContain(cluster.All, IsHeld);
        cluster.Run(90);
        cluster.AssertWhole();
    }

    [SimulatedTheory]
    [InlineData(0.5, 10)]
    [InlineData(2, 12)]
    [InlineData(5, 20)]
    [InlineData(12, 9)]
    public void A_switch_that_flaps_costs_no_guest(double up, double down)
    {
        var cluster = HeldCluster();

        for (var flap = 0; flap < 4; flap++)
        {
            cluster.PlugIn(cluster.All);
            cluster.Run(up);
            cluster.Unplug(cluster.All);
            cluster.Run(down);
        }

        AssertContinues(cluster);
    }

    [SimulatedTheory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_hold_outlasts_a_crash_or_a_restart_of_the_daemon(bool crashes)
    {
        var cluster = HeldCluster();

        if (crashes)
            cluster.Home.CrashDaemon(restartAfter: TimeSpan.FromSeconds(30));
        else
            cluster.Home.Daemon!.Stop(restartAfter: TimeSpan.FromSeconds(2));
        cluster.Run(150);

        AssertContinues(cluster);
    }

    [SimulatedFact]
    public void Status_says_since_when_guests_are_held_and_what_ends_it()
    {
        var cluster = HeldCluster();

        var status = cluster.Status(cluster.Home);

        Assert.Contains(status.Problems, problem => problem.Contains("has held vm:101 since", StringComparison.Ordinal)
            && problem.Contains("continues when quorum returns", StringComparison.Ordinal));
        var shown = status.Resources.Single(guest => guest.Id == OneGuestCluster.Vm);
        Assert.Contains("held", shown.Reason, StringComparison.Ordinal);
    }

    [SimulatedTheory]
    [InlineData(true)]
    [InlineData(false)]
    public void An_unplugged_host_is_failed_over_as_fast_as_without_a_hold_and_returns_empty(bool hasWritesInFlight)
    {
        double Failover(FreezeCluster cluster)
        {
            cluster.Run(90);
            cluster.Unplug(cluster.Home);
            return cluster.Failover();
        }

        var cluster = new FreezeCluster(Fencing.Watchdogs, shape: world => world with { HasNfs = hasWritesInFlight });
        var boot = cluster.Home.Boot;
        var seconds = Failover(cluster);
        Assert.True(IsHeld(cluster.Home));
        cluster.PlugIn(cluster.Home);
        cluster.Run(60);

        cluster.AssertUntouched(cluster.Second, cluster.Third);
        Assert.Empty(cluster.Home.Guests);
        Assert.True(cluster.HomeRecord.IsOnline);
        // Only a reset discards what the kernel still has to send.
        Assert.Equal(hasWritesInFlight, cluster.Home.Boot != boot);
        Assert.InRange(seconds, 0, Failover(new FreezeCluster(Fencing.Watchdogs, "lease.hold = off")) + 1);
    }

    [SimulatedTheory]
    [InlineData("lease.hold = off", 15)]
    [InlineData("lease.hold = 60s", 75)]
    public void Guests_are_killed_when_the_hold_is_off_or_has_lasted_too_long(string settings, int seconds)
    {
        var cluster = new FreezeCluster(Fencing.Watchdogs, settings);

        cluster.Unplug(cluster.All);
        cluster.Run(seconds);

        Assert.All(cluster.All, machine => Assert.Empty(machine.Guests));
        AssertAllRunAgain(cluster);
        Assert.Contains(EventKinds.GuestKilled, cluster.Alerts);
    }

    [SimulatedFact]
    public void A_guest_that_cannot_be_held_is_killed_with_an_alert_and_the_others_are_held()
    {
        var cluster = new FreezeCluster(
            Fencing.Watchdogs, shape: world => world with { Unholdable = [OneGuestCluster.Vm] });
        cluster.DoubleGuests();

        cluster.Unplug(cluster.All);
        cluster.Run(50);

        Assert.True(Assert.Single(cluster.Home.Guests.Values).IsHeld);
        Assert.DoesNotContain(OneGuestCluster.Vm, cluster.Home.Guests.Keys);
        AssertAllRunAgain(cluster);
        Assert.Single(cluster.Alerts, EventKinds.GuestKilled);
    }

    [SimulatedTheory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_migration_of_a_last_guest_costs_only_that_guest_and_no_reset(bool hasWritesInFlight)
    {
        var cluster = new FreezeCluster(Fencing.Watchdogs, shape: world => world with { HasNfs = hasWritesInFlight });
        var (boot, source) = (cluster.Home.Boot, cluster.Home.Guests[OneGuestCluster.Vm]);
        var move = new MoveResource(OneGuestCluster.Vm, cluster.Second.Name, MoveKind.Migrate, "a test");
        Assert.IsType<CommandAccepted>(cluster.Ask(cluster.Home, new Submit(move)));
        Assert.True(cluster.World.RunUntil(() => source.Stage == MigrationStage.Copying, TimeSpan.FromSeconds(10)));
        source.IsCopyStalled = true;

        cluster.Unplug(cluster.All);
        cluster.Run(60);

        Assert.Empty(cluster.Home.Guests);
        AssertAllRunAgain(cluster);
        Assert.Equal(boot, cluster.Home.Boot);
        cluster.AssertUntouched(cluster.Second, cluster.Third);
    }

    [SimulatedFact]
    public void A_filter_that_fails_ends_the_hold()
    {
        var cluster = HeldCluster();

        cluster.Home.Watchdog.HoldHost.IsFilterBroken = true;
        cluster.Run(3);

        Assert.Empty(cluster.Home.Guests);
        AssertAllRunAgain(cluster);
    }

    [SimulatedFact]
    public void A_host_whose_daemon_stays_down_is_reset()
    {
        var cluster = HeldCluster();
        var boot = cluster.Home.Boot;

        cluster.Home.CrashDaemon(restartAfter: TimeSpan.FromHours(1));
        cluster.Run(120);

        Assert.NotEqual(boot, cluster.Home.Boot);
        AssertAllRunAgain(cluster);
    }

    [SimulatedFact]
    public void A_forced_quorum_restarts_the_held_guests_because_they_may_have_run_elsewhere()
    {
        var cluster = HeldCluster();
        cluster.Second.CutMains();
        cluster.Third.CutMains();
        cluster.PlugIn(cluster.All);

        var force = new ForceExpected(1, [cluster.Second.Name, cluster.Third.Name], true);
        Assert.IsType<CommandAccepted>(cluster.Ask(cluster.Home, force));
        cluster.Run(90);

        Assert.Null(cluster.World.Oracles.Violation);
        Assert.False(cluster.IsUntouched(cluster.Home));
        Assert.Equal([cluster.Home.Name], cluster.World.RunningOn(OneGuestCluster.Vm));
    }

    private static bool IsHeld(Machine machine) => machine.Guests.Values.Any(guest => guest.IsHeld);

    private static FreezeCluster HeldCluster()
    {
        var cluster = new FreezeCluster(Fencing.Watchdogs);
        cluster.Unplug(cluster.All);
        cluster.Run(30);
        Assert.All(cluster.All, machine => Assert.True(IsHeld(machine)));
        return cluster;
    }

    private static void AssertContinues(FreezeCluster cluster)
    {
        cluster.PlugIn(cluster.All);
        cluster.Run(10);
        Assert.DoesNotContain(cluster.All, IsHeld);
        cluster.Run(90);
        cluster.AssertWhole();
    }

    private static void AssertAllRunAgain(FreezeCluster cluster)
    {
        cluster.PlugIn(cluster.All);
        cluster.Run(90);
        Assert.Null(cluster.World.Oracles.Violation);
        Assert.All(cluster.World.Oracles.State.Resources.Keys, id => Assert.Single(cluster.World.RunningOn(id)));
    }
}

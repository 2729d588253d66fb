using AkkaHa.Core.Decisions.Starts;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Simulation.Tests.Workers;

namespace AkkaHa.Simulation.Tests.World;

/// <summary>A guest is migrated manually to a host outside the cluster, and no CRM learns of it at once.</summary>
public sealed class DepartureTests
{
    [SimulatedTheory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_node_that_was_cut_off_still_knows_that_its_guest_has_left(bool isDaemonRestarted)
    {
        var cluster = new OneGuestCluster(hasBmcs: false);
        cluster.CutOff(cluster.Home.Name);
        cluster.Home.ExitGuest(cluster.Guest, GuestExitReason.MigratedAway, "somebody has migrated it");
        cluster.World.RunFor(TimeSpan.FromSeconds(14));
        if (isDaemonRestarted)
            cluster.Home.CrashDaemon(TimeSpan.FromSeconds(1));

        cluster.Reconnect(cluster.Home.Name);

        AssertParked(cluster);
    }

    [SimulatedFact]
    public void A_source_killed_at_lease_expiry_is_not_mistaken_for_the_guest()
    {
        var cluster = new OneGuestCluster(hasBmcs: false, shape: OneGuestCluster.WithoutFreeze);
        cluster.CutOff(cluster.Home.Name);
        (cluster.Guest.State, cluster.Guest.IsLeftPaused) = (RunState.Paused, true);
        Assert.True(cluster.World.RunUntil(() => !cluster.Runs, TimeSpan.FromSeconds(20)));
        cluster.World.RunFor(TimeSpan.FromSeconds(14));
        cluster.Home.CrashDaemon(TimeSpan.FromSeconds(1));

        cluster.Reconnect(cluster.Home.Name);

        AssertParked(cluster);
    }

    [SimulatedFact]
    public void A_cleared_guest_that_runs_there_again_is_restarted_after_a_lease_expiry_kills_it()
    {
        var cluster = new OneGuestCluster(hasBmcs: false, shape: OneGuestCluster.WithoutFreeze);
        cluster.Home.ExitGuest(cluster.Guest, GuestExitReason.MigratedAway, "somebody has migrated it");
        AssertParked(cluster);
        cluster.Client.Submit(cluster.Other, new ClearError(OneGuestCluster.Vm));
        Assert.True(cluster.World.RunUntil(() => cluster.Home.Guests.ContainsKey(OneGuestCluster.Vm), TimeSpan.FromSeconds(20)));
        cluster.World.RunFor(TimeSpan.FromSeconds(5));

        cluster.CutOff(cluster.Home.Name);
        cluster.World.RunFor(TimeSpan.FromSeconds(20));
        Assert.False(cluster.Runs);
        cluster.Reconnect(cluster.Home.Name);

        Assert.True(cluster.World.RunUntil(() => cluster.Runs, TimeSpan.FromSeconds(60)));
    }

    [SimulatedTheory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_ignored_guest_that_was_started_and_migrated_manually_needs_operator_confirmation_to_start(bool isDisarmed)
    {
        var cluster = new OneGuestCluster(hasBmcs: false);
        var host = cluster.World.Machine(cluster.Other);
        cluster.Client.Submit(cluster.Other, isDisarmed ? new SetArmed(false, "somebody moves guests") : new SetRequested(OneGuestCluster.Vm, RequestedState.Ignored));
        cluster.World.RunFor(TimeSpan.FromSeconds(5));
        cluster.Home.ExitGuest(cluster.Guest, GuestExitReason.Crashed, "somebody has destroyed it");
        host.Continue(host.Spawn(cluster.Guest.Definition, Token.None));
        cluster.World.RunFor(TimeSpan.FromSeconds(12));
        host.ExitGuest(host.Guests[OneGuestCluster.Vm], GuestExitReason.MigratedAway, "somebody has migrated it");
        cluster.World.RunFor(TimeSpan.FromSeconds(5));

        cluster.Client.Submit(cluster.Other, isDisarmed ? new SetArmed(true, "") : new SetRequested(OneGuestCluster.Vm, RequestedState.Started));

        AssertParked(cluster);
        cluster.Client.Submit(cluster.Other, new ClearError(OneGuestCluster.Vm));
        Assert.True(cluster.World.RunUntil(() => cluster.Runs, TimeSpan.FromSeconds(20)));
    }

    [SimulatedFact]
    public void A_guest_that_is_migrated_away_while_HA_waits_for_its_shutdown_is_not_taken_for_stopped()
    {
        var cluster = new OneGuestCluster(hasBmcs: false);
        cluster.Home.StopsHang = true;
        cluster.Client.Submit(cluster.Other, new MoveResource(OneGuestCluster.Vm, cluster.Other, MoveKind.Relocate, "an operator wants it"));
        cluster.World.RunFor(TimeSpan.FromSeconds(3));

        cluster.Home.ExitGuest(cluster.Guest, GuestExitReason.MigratedAway, "somebody has migrated it");

        AssertParked(cluster);
    }

    private static void AssertParked(OneGuestCluster cluster)
    {
        Assert.False(cluster.World.RunUntil(() => cluster.Runs, TimeSpan.FromSeconds(60)));
        Assert.Equal(StartCheck.Migrated(cluster.Resource)!.Describe(), cluster.Resource.Reason);
    }
}

using AkkaHa.Core.Decisions.Starts;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Simulation.Tests.Processes;

namespace AkkaHa.Simulation.Tests.World;

/// <summary>A migration by hand has lost its client, and libvirt keeps the source paused. The destination may be a host that is no node.</summary>
public sealed class PausedSourceTests
{
    private static readonly ResourceId _vm = OneGuestCluster.Vm;

    [SimulatedTheory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public void When_its_node_dies_the_guest_is_started_only_on_an_operators_word(bool isHypervisorSilent, bool isDisarmed)
    {
        var cluster = LeavePaused(isDisarmed);
        cluster.Home.IsHypervisorSilent = isHypervisorSilent;
        cluster.World.RunFor(TimeSpan.FromSeconds(15));

        cluster.Home.PowerOff("somebody has pressed its button");
        cluster.Client.Submit(cluster.Other, new SetArmed(true, ""));

        Assert.False(cluster.World.RunUntil(() => cluster.Runs, TimeSpan.FromSeconds(60)));
        Assert.Equal(StartCheck.Migrated(cluster.Resource)!.Describe(), cluster.Resource.Reason);
        cluster.Client.Submit(cluster.Other, new ClearError(_vm));
        Assert.True(cluster.World.RunUntil(() => cluster.Runs, TimeSpan.FromSeconds(20)));
    }

    [SimulatedTheory]
    [InlineData(1)]
    [InlineData(8)]
    [InlineData(12)]
    [InlineData(40)]
    public void However_long_its_daemon_is_away_the_guest_is_not_started_anew(int seconds)
    {
        var cluster = LeavePaused(isDisarmed: false, hasBmcs: false);

        cluster.Home.CrashDaemon(TimeSpan.FromSeconds(seconds));

        Assert.False(cluster.World.RunUntil(() => cluster.World.Machines.Values.Any(machine => machine.Guests.GetValueOrDefault(_vm) is { IsLeftPaused: false }), TimeSpan.FromSeconds(90)));
    }

    [SimulatedTheory]
    [InlineData(false)]
    [InlineData(true)]
    public void Neither_a_migration_that_is_refused_nor_a_new_daemon_whose_hypervisor_is_silent_says_that_it_runs_again(bool isRestarted)
    {
        var cluster = LeavePaused(isDisarmed: false);

        cluster.Home.IsHypervisorSilent = isRestarted;
        if (isRestarted)
            cluster.Home.CrashDaemon(TimeSpan.FromSeconds(1));
        else
            cluster.Client.Submit(cluster.Other, new MoveResource(_vm, cluster.Other, MoveKind.Migrate, "an operator wants it"));

        Assert.False(cluster.World.RunUntil(() => !cluster.Resource.IsMovedByHand, TimeSpan.FromSeconds(30)));
    }

    [SimulatedFact]
    public void Once_it_is_resumed_it_fails_over_as_any_other()
    {
        var cluster = LeavePaused(isDisarmed: false);
        cluster.Home.Continue(cluster.Guest);
        cluster.World.RunFor(TimeSpan.FromSeconds(15));

        cluster.Home.PowerOff("somebody has pressed its button");

        Assert.True(cluster.World.RunUntil(() => cluster.Runs, TimeSpan.FromSeconds(30)));
    }

    [SimulatedFact]
    public void A_node_that_has_reported_the_guest_beside_its_source_is_waited_for_however_long_ago_it_was_lost()
    {
        var cluster = new OneGuestCluster(hasBmcs: false);
        var (source, target) = (cluster.Guest, cluster.World.Machine(cluster.Other));
        source.State = RunState.Paused;
        target.Continue(target.Spawn(source.Definition, Token.None));
        cluster.World.RunFor(TimeSpan.FromSeconds(15));
        target.Daemon!.Suspend();
        cluster.CutOff(cluster.Other);
        cluster.World.RunFor(TimeSpan.FromSeconds(60));

        cluster.Home.ExitGuest(source, GuestExitReason.Crashed, "somebody has quit it");

        cluster.World.RunFor(TimeSpan.FromSeconds(30));
        Assert.Null(cluster.World.Oracles.Violation);
        Assert.Equal(ActualState.Fence, cluster.Resource.Actual);
    }

    private static OneGuestCluster LeavePaused(bool isDisarmed, bool hasBmcs = true)
    {
        var cluster = new OneGuestCluster(hasBmcs);
        if (isDisarmed)
            cluster.Client.Submit(cluster.Other, new SetArmed(false, "somebody moves guests"));
        (cluster.Guest.State, cluster.Guest.IsLeftPaused) = (RunState.Paused, true);
        cluster.World.RunFor(TimeSpan.FromSeconds(15));
        return cluster;
    }
}

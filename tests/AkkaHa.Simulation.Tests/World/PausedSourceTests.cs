using AkkaHa.Core.Decisions.Starts;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Simulation.Tests.Workers;

namespace AkkaHa.Simulation.Tests.World;

/// <summary>
/// A manual migration has lost its client, and libvirt keeps the source paused. The destination may be outside the
/// cluster.
/// </summary>
public sealed class PausedSourceTests
{
    private static readonly ResourceId _vm = OneGuestCluster.Vm;

    [SimulatedTheory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public void When_the_paused_source_dies_the_guest_needs_operator_confirmation_to_start(bool isHypervisorSilent, bool isDisarmed)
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
    public void The_guest_is_not_restarted_however_long_its_daemon_is_down(int seconds)
    {
        var cluster = LeavePaused(isDisarmed: false, hasBmcs: false);

        cluster.Home.CrashDaemon(TimeSpan.FromSeconds(seconds));

        Assert.False(cluster.World.RunUntil(() => cluster.World.Machines.Values.Any(machine => machine.Guests.GetValueOrDefault(_vm) is { IsLeftPaused: false }), TimeSpan.FromSeconds(90)));
    }

    [SimulatedTheory]
    [InlineData(false)]
    [InlineData(true)]
    public void Neither_a_refused_migration_nor_a_new_daemon_with_a_silent_hypervisor_marks_the_source_as_running(bool isRestarted)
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
    public void A_resumed_source_fails_over_as_usual()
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
        var cluster = new OneGuestCluster(hasBmcs, shape: OneGuestCluster.LeavingFencedOff);
        if (isDisarmed)
            cluster.Client.Submit(cluster.Other, new SetArmed(false, "somebody moves guests"));
        (cluster.Guest.State, cluster.Guest.IsLeftPaused) = (RunState.Paused, true);
        cluster.World.RunFor(TimeSpan.FromSeconds(15));
        return cluster;
    }
}

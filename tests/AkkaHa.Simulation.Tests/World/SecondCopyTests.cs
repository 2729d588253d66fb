using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Simulation.Devices;
using AkkaHa.Simulation.Tests.Workers;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Tests.World;

/// <summary>
/// A second copy was started by mistake, and suspended at once. Its memory becomes older than its disks.
/// </summary>
public sealed class SecondCopyTests
{
    [SimulatedFact]
    public void A_second_copy_is_killed_as_a_split_brain_and_the_guest_keeps_running()
    {
        var cluster = new OneGuestCluster(hasBmcs: true);

        var other = SuspendedCopy(cluster);

        Assert.True(cluster.World.RunUntil(() => other.Guests.Count == 0, TimeSpan.FromSeconds(20)), string.Join('\n', cluster.World.Trace.Tail));
        Assert.StartsWith("split-brain", cluster.Resource.Reason, StringComparison.Ordinal);
        Assert.Same(cluster.Guest, cluster.Home.Guests[OneGuestCluster.Vm]);
    }

    [SimulatedFact]
    public void A_copy_whose_kill_fails_is_shown_in_the_status_and_killed_again_until_it_is_gone()
    {
        var cluster = new OneGuestCluster(hasBmcs: true);
        cluster.World.Misbehave(OneGuestCluster.Vm, new GuestBehaviour { StopFails = true });
        var other = SuspendedCopy(cluster);
        cluster.World.RunFor(TimeSpan.FromSeconds(30));
        var isNamed = cluster.World.RunUntil(
            () => cluster.Client.Status(other.Name)?.Problems.Exists(text => text.StartsWith($"the second copy of vm:101 on {other.Name} has not stopped", StringComparison.Ordinal)) == true, TimeSpan.FromSeconds(5));

        cluster.World.Misbehave(OneGuestCluster.Vm, new GuestBehaviour());

        Assert.True(cluster.World.RunUntil(() => other.Guests.Count == 0 && !cluster.Resource.IsSplit, TimeSpan.FromSeconds(5)), string.Join('\n', cluster.World.Trace.Tail));
        Assert.True(isNamed);
        Assert.Same(cluster.Guest, cluster.Home.Guests[OneGuestCluster.Vm]);
    }

    [SimulatedFact]
    public void A_second_copy_is_also_killed_while_a_migration_waits_for_the_proof_that_its_destination_is_off()
    {
        var cluster = new OneGuestCluster(hasBmcs: false);
        cluster.Client.Submit(cluster.Home.Name, new MoveResource(OneGuestCluster.Vm, cluster.Third, MoveKind.Migrate, "an operator asked"));
        Assert.True(cluster.World.RunUntil(() => cluster.Guest.SendsTo is not null, TimeSpan.FromSeconds(10)));
        cluster.World.Machine(cluster.Third).Unplug();
        cluster.World.RunFor(TimeSpan.FromSeconds(30));
        Assert.Equal(MigrationPhase.Aborting, cluster.Resource.Migration?.Phase);

        var other = SuspendedCopy(cluster);

        Assert.True(cluster.World.RunUntil(() => other.Guests.Count == 0, TimeSpan.FromSeconds(20)), string.Join('\n', cluster.World.Trace.Tail));
        Assert.StartsWith("split-brain", cluster.Resource.Reason, StringComparison.Ordinal);
        Assert.Equal(RunState.Running, cluster.Home.Guests[OneGuestCluster.Vm].State);
    }

    [SimulatedFact]
    public void A_copy_at_a_migration_destination_is_killed_at_once_and_reported()
    {
        var cluster = new OneGuestCluster(hasBmcs: true);
        var other = cluster.World.Machine(cluster.Other);
        // Set to running without notifying the oracles, which would fail the test.
        (other.Spawn(cluster.Guest.Definition, Token.None).State, other.StopsHang) = (RunState.Running, true);

        cluster.Client.Submit(cluster.Home.Name, new MoveResource(OneGuestCluster.Vm, other.Name, MoveKind.Migrate, "an operator asked"));

        Assert.True(cluster.World.RunUntil(() => other.Guests.Count == 0, TimeSpan.FromSeconds(2)), string.Join('\n', cluster.World.Trace.Tail));
        Assert.Contains(cluster.World.Oracles.State.Incidents, incident => incident.Text.StartsWith("split-brain: vm:101 was to move", StringComparison.Ordinal));
    }

    [SimulatedTheory]
    [InlineData(0, false)]
    [InlineData(15, true)]
    public void A_guest_that_has_ended_while_it_was_in_error_waits_for_a_node_that_was_lost_meanwhile(int seenForSeconds, bool isOwnerRestarted)
    {
        var cluster = new OneGuestCluster(hasBmcs: false);
        var other = SuspendedCopy(cluster);
        Assert.True(cluster.World.RunUntil(() => other.Guests.Count == 0, TimeSpan.FromSeconds(20)));
        cluster.World.RunFor(TimeSpan.FromSeconds(5));
        cluster.Home.ExitGuest(cluster.Guest, GuestExitReason.Crashed, "somebody has ended it");
        other.Continue(other.Spawn(cluster.Guest.Definition, Token.None));
        cluster.World.RunFor(TimeSpan.FromSeconds(seenForSeconds));
        cluster.CutOff(other.Name);
        other.CrashDaemon(restartAfter: TimeSpan.FromHours(1));
        cluster.World.RunFor(TimeSpan.FromSeconds(60));
        if (isOwnerRestarted)
            cluster.Home.CrashDaemon(restartAfter: TimeSpan.FromSeconds(1));
        cluster.World.RunFor(TimeSpan.FromSeconds(30));

        cluster.Client.Submit(cluster.Home.Name, new ClearError(OneGuestCluster.Vm));
        cluster.World.RunFor(TimeSpan.FromSeconds(30));

        Assert.Null(cluster.World.Oracles.Violation);
        Assert.Equal(ActualState.Fence, cluster.Resource.Actual);
    }

    [SimulatedFact]
    public void A_third_copy_is_killed_even_if_the_second_cannot_be_and_the_error_was_cleared()
    {
        var cluster = new OneGuestCluster(hasBmcs: false);
        cluster.World.Misbehave(OneGuestCluster.Vm, new GuestBehaviour { StopFails = true, OnlyOn = cluster.Other });
        SuspendedCopy(cluster);
        cluster.World.RunFor(TimeSpan.FromSeconds(20));
        cluster.Client.Submit(cluster.Home.Name, new ClearError(OneGuestCluster.Vm));
        cluster.World.RunFor(TimeSpan.FromSeconds(5));

        var third = SuspendedCopy(cluster, cluster.Third);

        Assert.True(cluster.World.RunUntil(() => third.Guests.Count == 0, TimeSpan.FromSeconds(20)), string.Join('\n', cluster.World.Trace.Tail));
    }

    [SimulatedFact]
    public void A_guest_that_was_started_by_hand_while_its_node_was_lost_waits_for_the_node_that_has_reported_it()
    {
        var cluster = new OneGuestCluster(hasBmcs: false, shape: settings => settings with { Nodes = [.. settings.Nodes, new("n4"), new("n5")] });
        var other = cluster.World.Machine(cluster.Other);
        cluster.Home.Unplug();
        cluster.World.RunFor(TimeSpan.FromSeconds(20));
        other.Continue(other.Spawn(cluster.Guest.Definition, Token.None));
        cluster.World.RunFor(TimeSpan.FromSeconds(15));
        cluster.CutOff(other.Name);
        other.CrashDaemon(restartAfter: TimeSpan.FromHours(1));
        cluster.World.RunFor(TimeSpan.FromSeconds(60));

        cluster.Home.PlugIn();
        cluster.Home.PowerOn();
        cluster.World.RunFor(TimeSpan.FromSeconds(60));

        Assert.Null(cluster.World.Oracles.Violation);
        Assert.Equal([other.Boot], cluster.Resource.MayRun);
    }

    [SimulatedFact]
    public void An_ignored_guest_does_not_give_up_its_disks_while_a_node_that_may_run_it_is_lost()
    {
        var cluster = new OneGuestCluster(hasBmcs: false);
        foreach (var requested in new[] { RequestedState.Stopped, RequestedState.Ignored })
        {
            cluster.Client.Submit(cluster.Home.Name, new SetRequested(OneGuestCluster.Vm, requested));
            cluster.World.RunFor(TimeSpan.FromSeconds(15));
        }

        cluster.CutOff(cluster.Other);
        cluster.World.RunFor(TimeSpan.FromSeconds(50));
        string? refusal = null;

        cluster.Client.Submit(cluster.Home.Name, new RemoveResource(OneGuestCluster.Vm), why => refusal = why);

        cluster.World.RunFor(TimeSpan.FromSeconds(5));
        Assert.StartsWith($"vm:101 keeps its disks for now: it is ignored, so it may have been started on {cluster.Other}", refusal, StringComparison.Ordinal);
    }

    private static Machine SuspendedCopy(OneGuestCluster cluster, NodeName? on = null)
    {
        var other = cluster.World.Machine(on ?? cluster.Other);
        var copy = other.Spawn(cluster.Guest.Definition, Token.None);
        (copy.State, copy.Pause) = (RunState.Paused, Standstill.Paused);
        return other;
    }
}

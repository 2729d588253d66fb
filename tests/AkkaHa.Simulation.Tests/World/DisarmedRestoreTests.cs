using AkkaHa.Cluster.StateLog;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Protocol.Operator;
using AkkaHa.Simulation.Runs;
using AkkaHa.Simulation.Tests.Workers;

namespace AkkaHa.Simulation.Tests.World;

/// <summary>
/// A guest is removed and moved to a host outside the cluster. The cluster then continues with a log in which it is
/// still started: a backup, or the log of a node that was off.
/// </summary>
public sealed class DisarmedRestoreTests
{
    private OneGuestCluster Cluster => field ??= new OneGuestCluster(hasBmcs: true);

    [SimulatedTheory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_guest_that_the_operator_removes_again_is_never_started(bool hasOnlyVote)
    {
        RestoreDisarmed(hasOnlyVote);

        Cluster.Client.Submit(Cluster.Home.Name, new RemoveResource(OneGuestCluster.Vm));
        Await(IsRemoved);
        Cluster.Client.Submit(Cluster.Home.Name, new SetArmed(true, "all is corrected"));
        Await(() => Cluster.World.Oracles.State.IsArmed);

        AssertStaysOff();
    }

    [SimulatedTheory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_guest_that_the_operator_keeps_is_started_once_the_cluster_is_armed(bool hasOnlyVote)
    {
        RestoreDisarmed(hasOnlyVote);

        Cluster.Client.Submit(Cluster.Home.Name, new SetArmed(true, "it has been shut down there"));

        Await(() => Cluster.Runs);
    }

    [SimulatedTheory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_node_that_missed_the_removal_and_continues_alone_starts_the_guest_unless_it_is_disarmed(bool disarms)
    {
        var (world, client, home, stale) = (Cluster.World, Cluster.Client, Cluster.Home, Cluster.Other);
        var known = world.Oracles.State.AppliedIndex;
        world.Machine(stale).Unplug();
        world.RunFor(TimeSpan.FromSeconds(30));
        client.Submit(home.Name, new RemoveResource(OneGuestCluster.Vm));
        Await(IsRemoved);
        home.ExitGuest(Cluster.Guest, GuestExitReason.MigratedAway, "somebody has migrated it");
        home.PowerOff("it fails");
        world.Machine(Cluster.Third).PowerOff("it fails");
        world.Oracles.Rewind(known);
        world.Machine(stale).PlugIn();
        world.RunFor(TimeSpan.FromSeconds(60));

        client.Force(stale, new ForceExpected(1, [home.Name, Cluster.Third], OperatorKnowsOff: true) { Disarms = disarms });

        Await(() => world.Oracles.State.Configuration?.Generation > 1);
        Assert.Equal(!disarms, world.RunUntil(() => Cluster.Runs, TimeSpan.FromSeconds(120)));
    }

    private void RestoreDisarmed(bool hasOnlyVote)
    {
        var (world, client, home) = (Cluster.World, Cluster.Client, Cluster.Home);
        var others = world.Machines.Values.Where(machine => machine != home).ToList();
        foreach (var other in others.Where(_ => hasOnlyVote))
        {
            client.Change(home.Name, new ChangeVoter(VoterChange.Remove, other.Name));
            Await(() => !world.Oracles.Log.Voters.ContainsKey(other.Name));
            world.RunFor(TimeSpan.FromSeconds(20));
        }

        var backup = home.Disk.Copy(ReplicaActor.Id);
        client.Submit(home.Name, new RemoveResource(OneGuestCluster.Vm));
        Await(IsRemoved);
        home.ExitGuest(Cluster.Guest, GuestExitReason.MigratedAway, "somebody has migrated it");
        world.RunFor(TimeSpan.FromSeconds(10));

        home.Daemon!.Stop(TimeSpan.FromSeconds(1));
        Await(() => home.Daemon is null);
        foreach (var other in others.Where(_ => !hasOnlyVote))
            other.Unplug();
        new DiskRestore(world, world.Chance) { Disarms = true }.RollBack(backup, home);
        if (!hasOnlyVote)
            new MajorityLoss(world, client, world.Chance).ContinueAlone(home.Name);

        Await(() => client.Status(home.Name) is { IsStale: false, IsQuorate: true });
        AssertStaysOff();
        Assert.True(Cluster.Resource.IsWanted);
    }

    private bool IsRemoved() => Cluster.World.Oracles.State.Resources.GetValueOrDefault(OneGuestCluster.Vm) is null or { Removed: true };

    private void AssertStaysOff()
    {
        Assert.False(Cluster.World.RunUntil(() => Cluster.Runs, TimeSpan.FromSeconds(60)), "The guest was started.");
        Assert.Null(Cluster.World.Oracles.Violation);
    }

    private void Await(Func<bool> condition) => Assert.True(Cluster.World.RunUntil(condition, TimeSpan.FromSeconds(120)), Cluster.World.Oracles.Violation?.ToString());
}

using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Simulation.Tests.Workers;

namespace AkkaHa.Simulation.Tests.World;

public sealed class InterventionTests
{
    [SimulatedFact]
    public void A_move_a_restart_a_fence_and_a_failover_are_each_reported_once_and_a_first_start_is_not()
    {
        var (cluster, id) = (new ScriptedCluster(), ResourceId.Vm(100));
        var (done, host) = (cluster.World.Interventions, cluster.Hosts[0]);
        cluster.Add(2, ScriptedCluster.Vm(100));

        cluster.Commit(new MoveResource(id, host.Name, MoveKind.Migrate, "a test"));
        cluster.Await(() => done.Count == 1, 60);
        host.ExitGuest(host.Guests[id], GuestExitReason.Crashed, "a panic");
        cluster.Await(() => done.Count == 2, 60);
        host.CutMains();
        cluster.Await(() => done.Count == 4, 60);

        Assert.Equal(["Move n1", "Restart n1", "Fence n1", "Failover n2"], done.Select(d => $"{d.Kind} {d.Node}"));
        Assert.Contains("a test", done[0].Text, StringComparison.Ordinal);
        Assert.Contains("a panic", done[1].Text, StringComparison.Ordinal);
    }

    [SimulatedTheory]
    [InlineData(MoveKind.Migrate, "could not be migrated")]
    [InlineData(MoveKind.Relocate, "could not be moved, and was restarted on n3")]
    internal void A_move_that_does_not_come_about_is_a_failure(MoveKind kind, string text)
    {
        var cluster = new ScriptedCluster(shape: settings => settings with { Nodes = [new("n1"), new("n3")] });
        var (id, target) = (ResourceId.Vm(100), cluster.Hosts[0]);
        cluster.Add(1, ScriptedCluster.Vm(100));
        cluster.World.Misbehave(id, kind == MoveKind.Migrate
            ? new() { MigrationFailures = 99 }
            : new() { StartFailures = 99, OnlyOn = target.Name });

        cluster.Commit(new MoveResource(id, target.Name, kind, "a test"));
        cluster.Await(() => cluster.World.Interventions.Count > 0, 60);

        var done = Assert.Single(cluster.World.Interventions);
        Assert.True(done.IsFailure);
        Assert.Contains(text, done.Text, StringComparison.Ordinal);
        Assert.DoesNotContain("a test", done.Text, StringComparison.Ordinal);
    }
}

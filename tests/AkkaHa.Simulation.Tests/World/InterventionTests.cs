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
}

using Akka.Cluster.Tools.Singleton;
using AkkaHa.Cluster;
using AkkaHa.Protocol.Operator;
using AkkaHa.Simulation.Tests.Workers;

namespace AkkaHa.Simulation.Tests.World;

public sealed class HandOverTests
{
    // A node that is left over from a dissolved cluster sends this to the address of that cluster's oldest node.
    [SimulatedFact]
    public void A_CRM_that_is_handed_over_to_a_node_outside_the_cluster_is_replaced_and_no_guest_restarts()
    {
        var cluster = new ScriptedCluster();
        cluster.Add(0, ScriptedCluster.Vm(101));
        var (guest, epoch) = (cluster.Hosts[0].Guests.Values.Single(), Status().Epoch);
        var request = typeof(ClusterSingletonManager).Assembly
            .GetType("Akka.Cluster.Tools.Singleton.HandOverToMe", throwOnError: true)!;

        cluster.World.Machines[epoch.Node].Daemon!
            .Tell(ActorNames.CrmManager, Activator.CreateInstance(request, nonPublic: true)!);
        cluster.Run(10);

        Assert.False(Status().IsStale);
        Assert.NotEqual(epoch, Status().Epoch);
        Assert.True(guest.CanWrite);

        StatusReply Status() => cluster.Ask<StatusReply>(StatusRequest.Instance);
    }
}

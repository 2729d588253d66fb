using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Simulation.Runs;
using AkkaHa.Simulation.Tests.Workers;
using AkkaHa.Simulation.Tests.World;

namespace AkkaHa.Simulation.Tests.Drills;

public sealed class StoppedDrillTests
{
    [SimulatedFact]
    public void A_guest_returns_only_when_the_fault_is_over()
    {
        var cluster = new OneGuestCluster(hasBmcs: true);
        var crm = cluster.Resource.Token.Epoch.Node;
        var struck = cluster.World.Machines.Keys.Last(node => node != crm);
        var noCanary = ResourceId.Vm(102);
        cluster.Client.Submit(crm, new AddResource(OperatorClient.Definition(noCanary, 512), RequestedState.Started));
        cluster.World.RunFor(TimeSpan.FromSeconds(10));
        cluster.Client.Submit(crm, new MoveResource(noCanary, struck, MoveKind.Migrate, "an operator wants it"));
        cluster.World.RunFor(TimeSpan.FromSeconds(20));
        cluster.Client.Submit(crm, new BeginDrill(DrillKind.Partition, struck) { IsForced = true });
        Assert.True(cluster.World.RunUntil(() => cluster.World.Oracles.State.OpenDrill?.Phase == DrillPhase.Struck, TimeSpan.FromSeconds(60)));
        cluster.World.RunFor(TimeSpan.FromSeconds(0.5));

        cluster.Client.Submit(crm, new StopDrill("an operator has had enough"));

        Assert.True(cluster.World.RunUntil(() => cluster.World.Oracles.State.Resources[noCanary].Actual != ActualState.Started, TimeSpan.FromSeconds(200)));
        Assert.Equal(DrillPhase.Returning, cluster.World.Oracles.State.OpenDrill?.Phase);
    }
}

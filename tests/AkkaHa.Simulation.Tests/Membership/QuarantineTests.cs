using Akka.Actor;
using Akka.Remote;
using AkkaHa.Simulation.Tests.Workers;

namespace AkkaHa.Simulation.Tests.Membership;

/// <summary>A quarantined system is accepted again only with a new uid, which means a new actor system.</summary>
public sealed class QuarantineTests : IDisposable
{
    private readonly SimulatedNodes _nodes = new(3);

    [SimulatedFact]
    public void A_joining_node_restarts_its_actor_system_when_another_node_quarantines_it()
    {
        Quarantine("n2");

        _nodes.Await(() => _nodes.Starts(1) == 2, "n1 has a new actor system");
    }

    [SimulatedFact]
    public void A_quarantine_by_a_non_node_is_ignored()
    {
        Quarantine("stranger");
        _nodes.Pass(5);

        Assert.Equal(1, _nodes.Starts(1));
    }

    public void Dispose() => _nodes.Dispose();

    private void Quarantine(string by)
    {
        _nodes.Start(SimulatedNodes.Name(1));
        _nodes.Pass(1);
        _nodes.System(SimulatedNodes.Name(1)).EventStream.Publish(
            new ThisActorSystemQuarantinedEvent(_nodes[1].SelfAddress, new Address("akka.tcp", "akkaha", by, 4400)));
    }
}

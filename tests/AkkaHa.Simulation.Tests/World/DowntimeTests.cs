using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Protocol.Operator;
using AkkaHa.Simulation.Tests.Workers;
using static AkkaHa.Simulation.Tests.World.ScriptedCluster;

namespace AkkaHa.Simulation.Tests.World;

public sealed class DowntimeTests
{
    private const string Refused = "ct:1 cannot migrate live; give --allow-downtime";

    private static readonly ResourceDefinition _container = Vm(1) with { Id = ResourceId.Parse("ct:1") };

    private ScriptedCluster Cluster => field ??= new();

    private NodeName Home => Cluster.Hosts[2].Name;

    private NodeName? Place =>
        Cluster.State.Resources[_container.Id] is { Actual: ActualState.Started } guest ? guest.Owner?.Node : null;

    [SimulatedFact]
    public void A_maintenance_restarts_a_container_only_if_downtime_is_allowed()
    {
        Cluster.Add(2, _container);

        foreach (var isOn in new[] { true, false })
        {
            var order = new SetMaintenance(Home, isOn);
            Cluster.Log.Clear();
            Assert.Contains(Refused, Cluster.Refusal(order), StringComparison.Ordinal);
            Cluster.Run(5);
            Assert.Empty(Cluster.Log.OfType<MoveResource>());

            Cluster.Ask<CommandAccepted>(new Submit(order) { AllowsDowntime = true });
            Cluster.Await(() => Place is { } node && (node != Home) == isOn, 60);
        }
    }

    [SimulatedFact]
    public void The_removal_of_its_node_needs_the_same_permission()
    {
        Cluster.Add(2, _container);
        var removal = new ChangeNode(Home, Removes: true);

        Assert.Contains(Refused, Cluster.Ask<CommandRefused>(removal).Reason, StringComparison.Ordinal);

        Cluster.Ask<NodeChangeProgress>(removal with { AllowsDowntime = true });
        Cluster.Await(() => Place is { } node && node != Home, 60);
    }
}

using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Protection;
using AkkaHa.Core.State;
using AkkaHa.Protocol.Operator;
using AkkaHa.Simulation.Tests.Workers;

namespace AkkaHa.Simulation.Tests.World;

/// <summary>Two hosts with 4 GiB. A guest uses a quarter of its memory, or all if its number divides by 4.</summary>
public sealed class MeasuredMemoryTests
{
    private ScriptedCluster Cluster => field ??= new(
        shape: world => world with { Arbiters = [new("n3")], MeasuresMemory = true });

    [SimulatedFact]
    public void Guests_that_use_little_come_back_beyond_the_configured_memory()
    {
        Add(host: 0, ScriptedCluster.Vm(1, gib: 3));
        Add(host: 1, ScriptedCluster.Vm(2, gib: 3));
        var verdict = Cluster.Ask<StatusReply>(StatusRequest.Instance).Resources[0].Verdict!;

        Cluster.Hosts[0].CutMains();

        Assert.Equal(ProtectionState.Protected, verdict.State);
        Assert.Contains(verdict.Answers, answer => answer.Reason == Reasons.Overcommit);
        Cluster.Await(() => Cluster.Running is [1, 2], 30);
        Assert.EndsWith("overcommits the node's memory", Cluster.Log.OfType<PlaceStart>().Last().Why);
    }

    [SimulatedFact]
    public void They_come_back_by_priority_as_far_as_the_memory_lasts()
    {
        Add(host: 0, ScriptedCluster.Vm(4, gib: 1));
        Add(host: 0, ScriptedCluster.Vm(8, gib: 1) with { Priority = 10 });
        Add(host: 1, ScriptedCluster.Vm(12, gib: 2));
        Add(host: 1, ScriptedCluster.Vm(1, gib: 2));

        Cluster.Hosts[0].CutMains();
        Cluster.Run(40);

        Assert.Equal([1, 8, 12], Cluster.Running);
    }

    [SimulatedFact]
    public void A_guest_that_fits_by_its_configuration_waits_while_the_memory_is_taken()
    {
        Add(host: 0, ScriptedCluster.Vm(4, gib: 2));
        Add(host: 1, ScriptedCluster.Vm(8, gib: 2));

        Cluster.Hosts[0].CutMains();
        Cluster.Run(40);

        Assert.Equal([8], Cluster.Running);
        var explained = Cluster.Ask<ExplainReply>(new ExplainRequest(ResourceId.Vm(4)));
        Assert.Contains("vm:4 really needs 2048 MiB", explained.Why);
    }

    [SimulatedTheory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_drain_or_a_migration_is_carried_out_if_the_guest_really_fits(bool isDrain)
    {
        Add(host: 0, ScriptedCluster.Vm(1, gib: 3));
        Add(host: 1, ScriptedCluster.Vm(2, gib: 3));

        Cluster.Commit(isDrain
            ? new SetMaintenance(Cluster.Hosts[0].Name, Enable: true)
            : new MoveResource(ResourceId.Vm(1), Cluster.Hosts[1].Name, MoveKind.Migrate, "a test"));

        Cluster.Await(() => Cluster.Hosts[0].Guests.Count == 0 && Cluster.Running is [1, 2], 30);
    }

    private void Add(int host, ResourceDefinition guest)
    {
        Cluster.Add(host, guest);
        Cluster.Await(() => Cluster.State.Resources[guest.Id].Data.NeededMemoryMib is not null, 15);
        Cluster.Run(2);
    }
}

using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Protocol.Operator;
using AkkaHa.Simulation.Tests.Workers;

namespace AkkaHa.Simulation.Tests.World;

public sealed class ForcedStartTests
{
    private static readonly ResourceId Id = ResourceId.Vm(1);

    [SimulatedFact]
    public void A_waiting_guest_starts_on_a_named_node_once_the_operator_accepts_what_is_against_it()
    {
        var cluster = new ScriptedCluster(shape: world => world with { Arbiters = [new("n3")] });
        cluster.Add(0, ScriptedCluster.Vm(1));
        cluster.Add(1, ScriptedCluster.Vm(2));
        cluster.Commit(new PutAffinity(new(new("apart"), AffinityKind.Apart, Strict: true, [Id, ResourceId.Vm(2)])));
        cluster.Hosts[0].CutMains();
        cluster.Await(() => cluster.State.Resources[Id].Actual == ActualState.Recovery, 30);
        cluster.Run(5);
        var order = new MoveResource(Id, cluster.Hosts[1].Name, MoveKind.Relocate, "a test");

        var refusal = cluster.Refusal(order);
        var accepted = cluster.Ask<CommandAccepted>(new Submit(order with { IsForced = true }));

        Assert.Contains("Use --force to accept that it hosts vm:2, which must be kept apart", refusal);
        Assert.StartsWith("start vm:1 on n2, accepting that it hosts vm:2", accepted.Summary);
        cluster.Await(() => cluster.State.Resources[Id] is { Actual: ActualState.Started, ForcedOn: null }, 10);
    }

    [SimulatedFact]
    public void Force_does_not_override_a_missing_proof()
    {
        var cluster = new ScriptedCluster(shape: world => world with { HasBmcs = false });
        cluster.Add(2, ScriptedCluster.Vm(1));
        cluster.Hosts[2].Pause();
        cluster.Await(() => cluster.State.Resources[Id].Actual == ActualState.Fence, 60);

        var refusal = cluster.Refusal(
            new MoveResource(Id, cluster.Hosts[1].Name, MoveKind.Relocate, "a test") { IsForced = true });

        Assert.Contains("never overrides a missing proof: waits for a proof that n3 is off", refusal);
    }
}

using AkkaHa.Core.Decisions.Placement;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Simulation.Tests.Workers;
using AkkaHa.Simulation.Tests.World;

namespace AkkaHa.Simulation.Tests.Mutations;

[ChangesCode]
[Trait("Tier", "Long")]
public sealed class CapacityMutationTests
{
    [SimulatedFact]
    public void The_oracle_finds_a_guest_that_yields_without_being_expendable()
    {
        using var mistake = Mistake.Make(nameof(CapacityMistakes.EveryGuestYields));
        var cluster = new ScriptedCluster();
        for (var host = 0; host < 3; host++)
            cluster.Add(host, ScriptedCluster.Vm(host + 1, gib: 4) with { Priority = host });

        cluster.Hosts[2].CutMains();
        cluster.World.RunFor(TimeSpan.FromSeconds(20));

        Assert.Equal("A3", cluster.World.Oracles.Violation?.Rule);
    }
}

internal static class CapacityMistakes
{
    [Patch(typeof(RoomFinder), nameof(RoomFinder.ExpendableIn))]
    public static class EveryGuestYields
    {
        public static void Postfix(ClusterState state, ref ILookup<NodeName, ResourceRecord> __result) =>
            __result = state.Resources.Values.Where(guest => guest.Owner is not null)
                .ToLookup(guest => guest.Owner!.Value.Node);
    }
}

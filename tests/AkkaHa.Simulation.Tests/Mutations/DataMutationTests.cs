using AkkaHa.Core.Decisions.Placement;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Core.Node;
using AkkaHa.Simulation.Runs;
using AkkaHa.Simulation.Tests.Workers;
using AkkaHa.Simulation.Tests.World;

namespace AkkaHa.Simulation.Tests.Mutations;

internal static class DataMistakes
{
    /// <summary>A series that exists counts, however far behind it is.</summary>
    [Patch(typeof(MarkLedger), "AgeOf")]
    public static class IdIsEnough
    {
        public static void Postfix(ref MarkAge __result) =>
            __result = __result == MarkAge.Missing ? __result : MarkAge.Current;
    }

    /// <summary>A node forgets that it has seen a series advance elsewhere.</summary>
    [Patch(typeof(MarkLedger), nameof(MarkLedger.Heard))]
    public static class VerdictForgotten
    {
        public static void Prefix(ref MarkSeries? advanced) => advanced = null;
    }

    /// <summary>A replica is used whenever the newest disk cannot be fetched.</summary>
    [Patch(typeof(ReplicaLag), nameof(ReplicaLag.TakeRefusal))]
    public static class AnyReplicaWillDo
    {
        public static void Postfix(ref string? __result) => __result = null;
    }
}

[ChangesCode]
[Trait("Tier", "Long")]
public sealed class DataMutationTests
{
    [SimulatedTheory]
    [InlineData(nameof(DataMistakes.IdIsEnough))]
    [InlineData(nameof(DataMistakes.VerdictForgotten))]
    public void A_guest_starts_on_an_old_copy_only_with_the_mistake(string mistake)
    {
        using (Mistake.Make(mistake))
            Assert.Equal("D1", BrokenRule());

        Assert.Null(BrokenRule());
    }

    [SimulatedFact]
    public void Random_seeds_find_a_replica_that_is_used_without_need()
    {
        using var mistake = Mistake.Make(nameof(DataMistakes.AnyReplicaWillDo));

        Assert.Contains(ReplicatedDiskTests.RandomPlans(20), plan => Run.Of(plan).Violation?.Rule == "D1");
    }

    private static string? BrokenRule()
    {
        var cluster = OldShareTests.Start();
        cluster.Hosts[0].Mounted = cluster.Hosts[1].Mounted = cluster.World.Oracles.Data.Copy(cluster.World.Share);
        cluster.Run(25);
        cluster.Hosts[2].CutMains();
        cluster.World.RunFor(TimeSpan.FromSeconds(30));
        return cluster.World.Oracles.Violation?.Rule;
    }
}

using AkkaHa.Simulation.Tests.Workers;
using AkkaHa.Simulation.Tests.World;

namespace AkkaHa.Simulation.Tests.Mutations;

[ChangesCode]
[Trait("Tier", "Long")]
public sealed class HoldMutationTests
{
    [SimulatedTheory]
    [InlineData(nameof(HoldMistakes.KillsInsteadOfHolding), "A1")]
    [InlineData(nameof(HoldMistakes.ResetsInAHold), "A1")]
    [InlineData(nameof(HoldMistakes.ThawsBeforeTheKill), "S3")]
    [InlineData(nameof(HoldMistakes.LiftsTheFilterAfterTheKill), "S3")]
    [InlineData(nameof(HoldMistakes.ReleasesWithoutAMajority), "S2")]
    public void A_mistake_breaks_its_rule_and_the_same_run_is_clean_without_it(string mistake, string rule)
    {
        using (Mistake.Make(mistake))
            Assert.Equal(rule, BrokenRule());
        Assert.Null(BrokenRule());
    }

    // The switch reboots, and one host returns only after its guest was recovered.
    private static string? BrokenRule()
    {
        var cluster = new FreezeCluster(Fencing.Watchdogs, shape: world => world with { HasNfs = true });
        cluster.Run(50);
        cluster.Unplug(cluster.All);
        cluster.Run(30);
        cluster.PlugIn(cluster.Second, cluster.Third);
        cluster.Run(100);
        cluster.PlugIn(cluster.Home);
        cluster.Run(30);
        return cluster.World.Oracles.Violation?.Rule;
    }
}

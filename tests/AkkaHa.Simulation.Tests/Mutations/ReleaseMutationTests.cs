using AkkaHa.Simulation.Tests.Workers;
using AkkaHa.Simulation.Tests.World;

namespace AkkaHa.Simulation.Tests.Mutations;

[ChangesCode]
[Trait("Tier", "Long")]
public sealed class ReleaseMutationTests
{
    [SimulatedTheory]
    [InlineData(nameof(ReleaseMistakes.ReadingNeverExpires))]
    [InlineData(nameof(ReleaseMistakes.PowerNotReadAgain))]
    [InlineData(nameof(ReleaseMistakes.SharedOwnerReleased))]
    public void A_running_host_is_released_only_with_the_mistake(string mistake)
    {
        Func<OneGuestCluster> run = mistake switch
        {
            nameof(ReleaseMistakes.ReadingNeverExpires) => NfsReleaseTests.WithLateRelease,
            nameof(ReleaseMistakes.PowerNotReadAgain) => NfsReleaseTests.WithOldProof,
            _ => NfsReleaseTests.WithTwin,
        };
        AssertFound(mistake, "A2", run);
    }

    [SimulatedFact]
    public void A_running_osd_is_declared_dead_only_if_a_reading_never_expires() =>
        AssertFound(nameof(ReleaseMistakes.ReadingNeverExpires), "A2", CephReleaseTests.WithRebootDuringStall);

    [SimulatedFact]
    public void A_running_osd_is_declared_dead_only_if_a_new_crm_trusts_an_old_proof() =>
        AssertFound(nameof(ReleaseMistakes.PowerNotReadAgain), "A2", CephReleaseTests.WithOldProof);

    [SimulatedFact]
    public void An_old_panic_shortens_the_grace_only_with_the_mistake() =>
        AssertFound(nameof(ReleaseMistakes.OldPanicCounts), "A1", PanicTests.WithOldPanicAndShortCut);

    private static void AssertFound(string mistake, string rule, Func<OneGuestCluster> run)
    {
        using (Mistake.Make(mistake))
            Assert.Equal(rule, run().World.Oracles.Violation?.Rule);

        Assert.Null(run().World.Oracles.Violation);
    }
}

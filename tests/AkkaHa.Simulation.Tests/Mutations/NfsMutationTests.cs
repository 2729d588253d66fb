using AkkaHa.Simulation.Tests.Processes;
using AkkaHa.Simulation.Tests.World;

namespace AkkaHa.Simulation.Tests.Mutations;

[ChangesCode]
[Trait("Tier", "System")]
public sealed class NfsMutationTests
{
    [SimulatedTheory]
    [InlineData(nameof(NfsMistakes.ReadingNeverExpires))]
    [InlineData(nameof(NfsMistakes.PowerNotReadAgain))]
    [InlineData(nameof(NfsMistakes.SharedOwnerReleased))]
    public void A_running_host_is_released_only_with_the_mistake(string mistake)
    {
        Func<OneGuestCluster> run = mistake switch
        {
            nameof(NfsMistakes.ReadingNeverExpires) => NfsReleaseTests.WithLateRelease,
            nameof(NfsMistakes.PowerNotReadAgain) => NfsReleaseTests.WithOldProof,
            _ => NfsReleaseTests.WithTwin,
        };
        using (Mistake.Make(mistake))
            Assert.Equal("A2", run().World.Oracles.Violation?.Rule);

        Assert.Null(run().World.Oracles.Violation);
    }
}

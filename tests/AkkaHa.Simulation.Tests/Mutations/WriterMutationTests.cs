using AkkaHa.Simulation.Tests.Workers;
using AkkaHa.Simulation.Tests.World;

namespace AkkaHa.Simulation.Tests.Mutations;

[ChangesCode]
[Trait("Tier", "Long")]
public sealed class WriterMutationTests
{
    [SimulatedTheory]
    [InlineData(nameof(WriterMistakes.BorrowerForgotten))]
    [InlineData(nameof(WriterMistakes.OldListTrusted))]
    [InlineData(nameof(WriterMistakes.UnlistedGuestStarted))]
    public void The_mistake_gives_a_disk_a_second_writer(string mistake)
    {
        using var planted = Mistake.Make(mistake);

        var cluster = mistake == nameof(WriterMistakes.BorrowerForgotten)
            ? LeftoverTests.WithMovedDiskAndSilentHost(1)
            : LeftoverTests.WithReturningHost(isDisarmed: mistake == nameof(WriterMistakes.UnlistedGuestStarted));

        Assert.Equal("S1", cluster.World.Oracles.Violation?.Rule);
    }
}

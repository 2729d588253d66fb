using AkkaHa.Simulation.Devices;
using AkkaHa.Simulation.Tests.Workers;
using AkkaHa.Simulation.Tests.World;

namespace AkkaHa.Simulation.Tests.Mutations;

[ChangesCode]
[Trait("Tier", "Long")]
public sealed class FreezeMutationTests
{
    [SimulatedTheory]
    [InlineData(nameof(FreezeMistakes.KillsWithoutQuorum), "A1")]
    [InlineData(nameof(FreezeMistakes.KillsSilently), "A1")]
    [InlineData(nameof(FreezeMistakes.FencesAtOnce), "A1")]
    [InlineData(nameof(FreezeMistakes.NoStandIn), "A1")]
    [InlineData(nameof(FreezeMistakes.DenialNotRead), "S3")]
    [InlineData(nameof(FreezeMistakes.DenialNotWritten), "S3")]
    [InlineData(nameof(FreezeMistakes.AnyAreaExtends), "S3")]
    [InlineData(nameof(FreezeMistakes.FeederBlockIgnored), "S3")]
    [InlineData(nameof(FreezeMistakes.ReadAloneExtends), "S3")]
    [InlineData(nameof(FreezeMistakes.FreezesWithoutStorage), "S2")]
    [InlineData(nameof(FreezeMistakes.EndedTooEarly), "S3")]
    public void A_mistake_breaks_its_rule_and_the_same_run_is_clean_without_it(string mistake, string rule)
    {
        using (Mistake.Make(mistake))
            Assert.Equal(rule, BrokenRule(mistake));
        Assert.Null(BrokenRule(mistake));
    }

    private static string? BrokenRule(string mistake)
    {
        var fencing = mistake == nameof(FreezeMistakes.EndedTooEarly) ? Fencing.None : Fencing.Watchdogs;
        // A hold would save the guests that some of these mistakes cost.
        var cluster = new FreezeCluster(fencing, "lease.hold = off");
        var (home, second, third) = (cluster.Home, cluster.Second, cluster.Third);
        cluster.CutOff(home);
        switch (mistake)
        {
            case nameof(FreezeMistakes.NoStandIn):
                home.CrashDaemon(TimeSpan.FromSeconds(30));
                break;
            case nameof(FreezeMistakes.FeederBlockIgnored):
                home.CrashDaemon(TimeSpan.FromHours(1));
                cluster.Run(40);
                break;
            case nameof(FreezeMistakes.DenialNotRead):
                cluster.Run(30);
                break;
            case nameof(FreezeMistakes.ReadAloneExtends):
                home.CrashDaemon(TimeSpan.FromHours(1));
                home.HeartbeatWrites = StorageState.Failing;
                break;
            case nameof(FreezeMistakes.DenialNotWritten):
                second.Storage = second.SecondStorage = third.Storage = third.SecondStorage = StorageState.Hanging;
                break;
            case nameof(FreezeMistakes.AnyAreaExtends):
                home.Storage = second.SecondStorage = third.SecondStorage = StorageState.Hanging;
                break;
            case nameof(FreezeMistakes.FreezesWithoutStorage) or nameof(FreezeMistakes.KillsSilently):
                home.Storage = home.SecondStorage = StorageState.Hanging;
                break;
            case nameof(FreezeMistakes.EndedTooEarly):
                home.KillsHang = true;
                break;
        }

        cluster.Run(42);
        return cluster.World.Oracles.Violation?.Rule;
    }
}

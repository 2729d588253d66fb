using AkkaHa.Core.Decisions;
using AkkaHa.Core.Decisions.Following;
using AkkaHa.Core.Tests.Decisions.Placement;

namespace AkkaHa.Core.Tests.Decisions.Following;

public sealed class HaSchedulingTests
{
    private static readonly PlacementSettings _own = PlacementSettings.Default with { SizesStartsByHost = true };

    [Fact]
    public void Options_that_are_not_set_change_nothing() => Assert.Equal(_own, new HaScheduling().Over(_own));

    [Fact]
    public void The_number_of_workers_limits_starts_and_migrations()
    {
        var settings = new HaScheduling { MaxWorkers = 1 }.Over(_own);

        Assert.Equal((1, 1), (settings.StartLimit(hostCpus: 32), settings.MigrationsPerNode));
    }

    [Fact]
    public void Balancing_begins_at_the_threshold_and_not_in_the_basic_mode()
    {
        var basic = new HaScheduling { Balances = true, BalanceThreshold = 0.5 };

        Assert.False(basic.Over(_own).Balance.IsAutomatic);
        Assert.True((basic with { WeighsLoad = true }).Over(_own).Balance is { IsAutomatic: true, Tolerance: 0.25 });
    }

    [Theory]
    [InlineData(false, "pve2")]
    [InlineData(true, "pve3")]
    public void A_recovery_goes_by_the_number_of_guests_or_by_their_size(bool weighsLoad, string node)
    {
        var cluster = new Cluster(3) { Settings = new HaScheduling { WeighsLoad = weighsLoad }.Over(_own) };
        cluster.Add(100, on: 1).Add(101, Cluster.Definition(101, memoryMib: 8192), on: 2);
        cluster.Add(102, on: 3).Add(103, on: 3).Run();

        cluster.Kill(1);

        Assert.Equal(node, cluster.Run().Where(100));
    }
}

using AkkaHa.Core.Decisions;
using AkkaHa.Core.Decisions.Placement;

namespace AkkaHa.Core.Tests.Decisions.Placement;

public sealed class StartLimitTests
{
    [Theory]
    [InlineData(true, 1, 2)]
    [InlineData(true, 4, 4)]
    [InlineData(true, 128, 16)]
    [InlineData(true, 0, 8)] // An earlier version does not report its CPUs.
    [InlineData(false, 4, 8)]
    public void A_host_starts_one_guest_per_CPU_unless_the_limit_is_set(bool isAuto, int hostCpus, int expected)
    {
        var cluster = new Cluster(2) { Amend = report => report with { HostCpus = hostCpus } };
        for (var vm = 1; vm <= 20; vm++)
            cluster.Add(vm, on: 1);
        cluster.Run().Kill(1);
        var settings = PlacementSettings.Default with { SizesStartsByHost = isAuto };

        Assert.Equal(expected, Plan.Starts(cluster.State, cluster.Seen(), settings).Count());
    }
}

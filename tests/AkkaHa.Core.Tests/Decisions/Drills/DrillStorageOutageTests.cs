using AkkaHa.Core.Decisions.Drills;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Tests.Decisions.Drills;

public sealed class DrillStorageOutageTests
{
    private static readonly TimeSpan _now = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan _lasts = TimeSpan.FromSeconds(30);
    private static readonly ProbeResult _good = new(true, TimeSpan.FromMilliseconds(3));
    private static readonly DrillStorageOutage _taken = default(DrillStorageOutage).Apply(_lasts, _now);

    [Fact]
    public void A_drill_affects_only_shared_storages_and_only_for_its_duration()
    {
        Assert.Equal("a drill is simulating its failure on this node", _taken.Read(_good, isShared: true, _now).Error);
        Assert.Same(_good, _taken.Read(_good, isShared: false, _now));
        Assert.Same(_good, _taken.Read(_good, isShared: true, _now + _lasts));
    }

    [Fact]
    public void A_repeated_order_does_not_extend_the_outage() =>
        Assert.Equal(_taken, _taken.Apply(_lasts, _now + TimeSpan.FromSeconds(10)));

    [Fact]
    public void The_outage_can_be_ended_early() => Assert.Same(_good, _taken.Apply(TimeSpan.Zero, _now).Read(_good, isShared: true, _now));
}

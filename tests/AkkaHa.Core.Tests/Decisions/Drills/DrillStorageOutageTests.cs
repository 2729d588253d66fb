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
    public void A_drill_takes_the_shared_storages_alone_and_for_its_time()
    {
        Assert.Equal("a drill is simulating its failure on this node", _taken.Read(_good, isShared: true, _now).Error);
        Assert.Same(_good, _taken.Read(_good, isShared: false, _now));
        Assert.Same(_good, _taken.Read(_good, isShared: true, _now + _lasts));
    }

    [Fact]
    public void Told_again_it_lasts_no_longer() => Assert.Equal(_taken, _taken.Apply(_lasts, _now + TimeSpan.FromSeconds(10)));

    [Fact]
    public void It_can_be_ended_early() => Assert.Same(_good, _taken.Apply(TimeSpan.Zero, _now).Read(_good, isShared: true, _now));
}

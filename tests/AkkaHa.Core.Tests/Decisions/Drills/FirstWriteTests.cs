using AkkaHa.Core.Decisions.Drills;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.Tests.Decisions.Placement;

namespace AkkaHa.Core.Tests.Decisions.Drills;

public sealed class FirstWriteTests
{
    private readonly Cluster _cluster = new(3) { CanaryWrites = [] };

    public FirstWriteTests()
    {
        _cluster.Add(9, Cluster.Definition(9) with { IsCanary = true }, on: 2).Run();
        _cluster.Give(new BeginDrill(DrillKind.PowerOff, Cluster.Node(2)) { At = _cluster.Clock });
        _cluster.Canaries = CanaryDuties.Count(Drill, 0, "");
        _cluster.Run().Clock += TimeSpan.FromSeconds(3);
        _cluster.SwitchOff(2);
        Assert.NotNull(_cluster.Run().Where(9));
    }

    private Drill Drill => _cluster.State.Drills[^1];

    [Theory]
    [InlineData(true, 30)]
    [InlineData(false, 3)]
    public void A_drill_counts_until_the_canary_writes_if_its_disk_is_readable(bool isReadable, int seconds)
    {
        _cluster.CanaryWrites = [new CanaryWrite(Drill.Index - 1, Cluster.Vm(9), _cluster.Clock)];
        _cluster.Run().Clock += TimeSpan.FromSeconds(27);
        Assert.Equal((DrillPhase.Struck, null), (Drill.Phase, Drill.RecoveredAt));

        _cluster.CanaryWrites = [new CanaryWrite(Drill.Index, Cluster.Vm(9), isReadable ? _cluster.Clock : null)];
        _cluster.Run();

        Assert.Equal(TimeSpan.FromSeconds(seconds), Drill.RecoveredAt - Drill.StruckAt);
    }

    [Fact]
    public void A_canary_that_never_writes_fails_the_drill_and_the_node_is_brought_back()
    {
        _cluster.Clock += Drill.Rto + DrillSteps.WatchLimit;
        _cluster.Run();

        Assert.Equal(DrillPhase.Healing, Drill.Phase);
        Assert.Contains("vm:9 runs, but has not written to its disk", Drill.Issues);
    }
}

using AkkaHa.Core.Decisions.Drills;
using AkkaHa.Core.State;
using AkkaHa.Core.Tests.Decisions.Placement;

namespace AkkaHa.Core.Tests.Decisions.Drills;

public class DrillRefusalsTests
{
    [Theory]
    [InlineData(DrillKind.PowerOff, "can power it off and on")]
    [InlineData(DrillKind.Partition, "would wait for an operator to confirm that it is off")]
    [InlineData(DrillKind.ServiceStop, "would wait for an operator to confirm that it is off")]
    internal void No_drill_takes_down_a_node_that_has_only_manual_fence_devices(DrillKind kind, string reason)
    {
        var cluster = new Cluster(3).Run();
        var drill = new BeginDrill(kind, Cluster.Node(2)) { IsForced = true };

        Assert.Null(DrillRefusals.Of(cluster.State, drill, cluster.Seen(), cluster.Manager));
        Assert.Contains(reason, DrillRefusals.Of(cluster.State, drill, cluster.Seen(), cluster.Manager with { Unswitchable = [drill.Node] }), StringComparison.Ordinal);
    }

    [Fact]
    public void A_drill_does_not_pass_if_its_canary_cannot_reach_the_node()
    {
        var cluster = new Cluster(3).Add(9, Cluster.Definition(9) with { IsCanary = true }, on: 1).Run();

        cluster.Submit(new BeginDrill(DrillKind.Migrate, Cluster.Node(2)));
        cluster.Canaries = CanaryDuties.Count(cluster.State.OpenDrill!, 0, "");
        cluster.Run();

        Assert.Null(cluster.State.Drills[^1].StruckAt);
        Assert.StartsWith("no canary runs on pve2", cluster.State.Drills[^1].Interrupted, StringComparison.Ordinal);
    }

    [Fact]
    public void A_drill_does_not_take_down_a_host_that_cannot_be_fenced()
    {
        var cluster = new Cluster(3) { HasFenceDevices = false }.Add(1, on: 2).Run();

        var refusal = cluster.Refusal(new BeginDrill(DrillKind.Partition, Cluster.Node(2)) { RisksAll = true });

        Assert.Contains("vm:1 would stay down (pve2 has no trusted fence", refusal, StringComparison.Ordinal);
    }

    [Fact]
    public void A_guest_fails_over_although_the_drill_s_node_is_back_before_it_is_placed()
    {
        var cluster = new Cluster(3).Add(1, on: 2).Run();
        cluster.Submit(new BeginDrill(DrillKind.Partition, Cluster.Node(2)) { RisksAll = true });
        Assert.NotNull(cluster.Run().State.OpenDrill?.StruckAt);

        cluster.PowerOn(Cluster.Node(2));

        Assert.Equal(Cluster.Node(1), Assert.Single(cluster.Run().State.Drills[^1].Guests).To);
    }
}

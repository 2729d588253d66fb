using AkkaHa.Core.Decisions.Drills;
using AkkaHa.Core.Decisions.Maintenance;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.Tests.Decisions.Placement;

namespace AkkaHa.Core.Tests.Decisions.Maintenance;

/// <summary>A guest was set to ignored and moved manually to pve3. Only that node knows.</summary>
public sealed class IgnoredGuestTests
{
    private static readonly NodeName _host = Cluster.Node(3);

    [Fact]
    public void No_drill_takes_down_the_node_that_an_ignored_guest_was_moved_to()
    {
        var cluster = Moved();

        var refusal = DrillRefusals.Of(cluster.State, new BeginDrill(DrillKind.PowerOff, _host), cluster.Seen(), cluster.Manager);

        Assert.Contains("vm:1 would go down there", refusal, StringComparison.Ordinal);
    }

    [Fact]
    public void The_node_that_an_ignored_guest_was_moved_to_is_not_reported_as_empty()
    {
        var cluster = Moved();
        cluster.Give(new SetMaintenance(_host, true));

        var node = cluster.Run().State.Nodes[_host];

        Assert.Equal("in maintenance; still there: vm:1", Evacuations.Progress(cluster.State, node, cluster.Seen().ReportOf(node)));
    }

    private static Cluster Moved()
    {
        var cluster = new Cluster(3).Add(1, on: 1).Run();
        cluster.Give(new SetRequested(Cluster.Vm(1), RequestedState.Ignored));
        cluster.Run().Die(1, node: 1);
        cluster.Run().RunByHand(1, node: 3);
        return cluster.Run();
    }
}

using AkkaHa.Core.Decisions.Crm;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.Tests.Decisions.Placement;

namespace AkkaHa.Core.Tests.Decisions.Crm;

public sealed class HealthDecisionTests
{
    private static readonly HealthCheck Check = new(HealthKind.Tcp, "10.0.0.5:22");

    [Fact]
    public void A_node_monitors_its_HA_guests_and_no_ignored_ones()
    {
        var cluster = new Cluster(2);
        cluster.Add(1, With(1), on: 1).Add(2, on: 1).Add(3, With(3), on: 2).Add(4, With(4), RequestedState.Stopped).Run();
        Assert.Equal([Cluster.Vm(1)], Of(cluster, 1));
        Assert.Equal([Cluster.Vm(3)], Of(cluster, 2));

        cluster.Give(new SetRequested(Cluster.Vm(3), RequestedState.Ignored));
        Assert.Empty(Of(cluster, 2));
        cluster.Give(new SetArmed(false, "network work"));
        Assert.Empty(Of(cluster, 1));
    }

    [Fact]
    public void A_node_gets_its_health_checks_on_each_change_and_periodically()
    {
        var (cluster, sent) = (new Cluster(2), new SentChecks());
        cluster.Add(1, With(1), on: 1).Run();

        Assert.Equal("pve1: vm:1; pve2: nothing", Told(0));
        Assert.Equal("", Told(9));
        Assert.Equal("pve1: vm:1", Told(10));

        cluster.Give(new SetRequested(Cluster.Vm(1), RequestedState.Ignored));
        Assert.Equal("pve1: nothing, hands off vm:1; pve2: nothing, hands off vm:1", Told(11));
        Assert.Equal("", Told(20));
        Assert.Equal("pve1: nothing, hands off vm:1; pve2: nothing, hands off vm:1", Told(21));

        cluster.Give(new SetRequested(Cluster.Vm(1), RequestedState.Stopped));
        cluster.Run();
        Assert.Equal("pve1: nothing; pve2: nothing", Told(22));
        Assert.Equal("pve1: nothing; pve2: nothing", Told(32));

        string Told(int second) => string.Join("; ", sent.Due(cluster.State, new Dictionary<NodeName, NodeReport>(), TimeSpan.FromSeconds(second)).Select(
            told => $"{told.Session.Node}: {(told.Checks.IsEmpty ? "nothing" : string.Join(", ", told.Checks.Keys))}{string.Concat(told.LeftAlone.Select(id => $", hands off {id}"))}"));
    }

    [Theory]
    [InlineData("nas", true, true)]
    [InlineData("nas", false, false)]
    [InlineData("other", false, true)]
    public void A_guest_is_not_checked_while_its_node_does_not_reach_its_storage(string storage, bool isUp, bool isChecked)
    {
        var cluster = new Cluster(1);
        cluster.Add(1, With(1) with { Disks = [new DiskDefinition("nas", "/nas/vm-1.raw")] }, on: 1).Run();
        var report = cluster.Seen().Reports[Cluster.Node(1)];
        var reports = new Dictionary<NodeName, NodeReport> { [Cluster.Node(1)] = report with { Storages = report.Storages.SetItem(storage, new StorageSight(isUp)) } };

        Assert.Equal(isChecked, new SentChecks().Due(cluster.State, reports, TimeSpan.Zero).Single().Checks.ContainsKey(Cluster.Vm(1)));
    }

    [Fact]
    public void A_permanently_hung_guest_fails_over_at_once()
    {
        var cluster = new Cluster(2);
        cluster.Add(1, With(1) with { MaxRestart = 5 }, on: 1).Run();

        cluster.Hang(1, node: 1);
        cluster.Run();

        Assert.Equal("pve2", cluster.Where(1));
    }

    [Fact]
    public void A_hung_guest_without_another_node_is_retried_after_a_delay()
    {
        var cluster = new Cluster(1);
        cluster.Add(1, With(1) with { MaxRelocate = 0 }, on: 1).Run();

        cluster.Hang(1, node: 1);
        cluster.Run();

        Assert.Equal(ActualState.Error, cluster[1].Actual);
        cluster.Clock += TimeSpan.FromSeconds(11);
        Assert.Equal("pve1", cluster.Run().Where(1));
    }

    [Fact]
    public void An_invalid_health_check_is_refused() =>
        Assert.Contains("'nowhere' is not HOST:PORT", new Cluster(1).TryGive(
            new AddResource(With(1) with { Health = Check with { Target = "nowhere" } }, RequestedState.Started)), StringComparison.Ordinal);

    private static ResourceDefinition With(int vm) => Cluster.Definition(vm) with { Health = Check };

    private static IEnumerable<ResourceId> Of(Cluster cluster, int node) => HealthDuties.Of(cluster.State)[Cluster.Node(node)].Keys;
}

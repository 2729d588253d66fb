using AkkaHa.Core.Decisions.Placement;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.Tests.Decisions.Placement;

namespace AkkaHa.Core.Tests.Decisions.Starts;

public sealed class StartCheckTests
{
    [Fact]
    public void Every_kind_of_blocker_has_a_text() => Assert.All(Enum.GetValues<BlockerKind>(), kind =>
        Assert.NotEmpty(new StartBlocker(kind, Cluster.Vm(1), Cluster.Node(1)) { Detail = "detail" }.Describe()));

    [Fact]
    public void A_guest_of_a_failed_node_has_a_blocker_at_each_step()
    {
        var cluster = new Cluster(3).Add(1, on: 1).Run();
        Assert.Null(cluster.Blocker(1));

        cluster.CutOff(1);
        Assert.Equal(new(BlockerKind.NodeAbsent, Cluster.Vm(1), Cluster.Node(1)), cluster.Blocker(1));
        cluster.Lose(1);
        Assert.Equal(new(BlockerKind.FencePending, Cluster.Vm(1), Cluster.Node(1)), cluster.Blocker(1));
        cluster.SwitchOff(1);
        cluster.Storages(2, ("nfs", false));
        cluster.Storages(3, ("nfs", false));
        Assert.Equal(BlockerKind.NoNode, cluster.Blocker(1)?.Kind);
        cluster.Give(new SetArmed(false, "storage repair"));
        Assert.Equal(BlockerKind.Disarmed, cluster.Blocker(1)?.Kind);
    }

    [Fact]
    public void A_guest_has_a_blocker_when_its_lost_node_returns_before_it_has_answered()
    {
        var cluster = new Cluster(3).Add(1, on: 1);
        cluster.Lose(2);

        cluster.RestartDaemon(2);
        cluster.ComeBack(2);
        cluster.CutOff(3);
        cluster.Give(new AdmitBoot(cluster.Seen().Reports[Cluster.Node(2)]));

        Assert.Equal(ActualState.Fence, cluster[1].Actual);
        Assert.Equal(new(BlockerKind.NodeAbsent, Cluster.Vm(1), Cluster.Node(3)), cluster.Blocker(1));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void An_absent_host_delays_another_nodes_failover_only_if_it_has_manual_tools(bool hasTools)
    {
        var cluster = new Cluster(5, hasManualTools: hasTools).Add(1, on: 1).Run();
        cluster.Kill(1);
        cluster.CutOff(3);

        Assert.Equal(hasTools, cluster.Run().Where(1) is null);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_log_exempts_a_silent_host_only_after_the_entry_that_enables_it(bool isEnabled)
    {
        var cluster = new Cluster(3, hasManualTools: false).Add(1, requested: RequestedState.Stopped).Run();
        cluster.Change(state => state with { ExemptsHosts = isEnabled });
        cluster.Leave(3);

        cluster.Give(new SetRequested(Cluster.Vm(1), RequestedState.Started));

        Assert.Equal(isEnabled, cluster.Run().Where(1) is not null);
    }

    [Fact]
    public void A_guest_that_was_not_managed_waits_for_an_exempt_host_too()
    {
        var cluster = new Cluster(3, hasManualTools: false);
        cluster.Give(new EnableExemptions());
        cluster.Leave(3);

        Assert.Equal(BlockerKind.HostMayBeOn, cluster.Add(1).Run().Blocker(1)?.Kind);
    }

    [Fact]
    public void A_stopped_guest_gives_up_its_former_disk_though_no_host_is_asked()
    {
        var cluster = new Cluster(3, hasManualTools: false).Add(1, on: 1).Run();
        cluster.Give(new SetResource(Cluster.Definition(1) with { Disks = Cluster.Definition(9).Disks }));
        Assert.NotNull(cluster[1].StartedAs);

        cluster.Give(new SetRequested(Cluster.Vm(1), RequestedState.Stopped));

        Assert.Null(cluster.Run()[1].StartedAs);
    }

    [Fact]
    public void A_guest_that_waits_for_an_operator_does_not_use_up_the_concurrent_starts()
    {
        var cluster = new Cluster(2).Add(1, on: 1).Add(2, on: 1).Run();
        cluster.Kill(1);
        var report = cluster.Seen().Reports[Cluster.Node(2)];
        var written = new GuestReport(Cluster.Vm(1), Guid.Empty, GuestState.Stopped, Token.None) { DiskWriter = "vm:9" };
        report = report with { Guests = report.Guests.SetItem(written.Id, written) };
        var seen = cluster.Seen() with { Reports = cluster.Seen().Reports.SetItem(Cluster.Node(2), report) };

        var starts = Plan.Starts(cluster.State, seen, cluster.Settings with { StartsPerNode = 1 });

        Assert.Equal(Cluster.Vm(2), Assert.IsType<PlaceStart>(Assert.Single(starts)).Id);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_plan_for_a_guest_that_was_ignored_is_what_the_failover_does(bool isDaemonStopped)
    {
        var cluster = new Cluster(5).Add(1, on: 1).Run();
        cluster.Give(new SetRequested(Cluster.Vm(1), RequestedState.Ignored));
        if (isDaemonStopped)
            cluster.Leave(3);
        cluster.Give(new SetRequested(Cluster.Vm(1), RequestedState.Started));

        var (plan, shown) = (cluster.Run().IfFails(1), Assert.Single(cluster.Verdicts()));
        cluster.Kill(1);

        var verdict = Assert.Single(plan.Moves).Verdict;
        Assert.Equal(isDaemonStopped, verdict.Target is null);
        Assert.Equal(cluster.Run().Where(1), verdict.Target?.Value);
        Assert.Equal(cluster.Blocker(1)?.Describe() ?? "", verdict.Problem);
        Assert.Equal(verdict.Problem, shown.Problem);
    }
}

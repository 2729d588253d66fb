using AkkaHa.Core.Decisions.Crm;
using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Decisions.Maintenance;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.Tests.Decisions.Placement;

namespace AkkaHa.Core.Tests.State;

public sealed class AdmissionTests
{
    [Fact]
    public void A_boot_that_reports_lease_free_guests_is_trusted_even_if_the_log_has_no_disarming()
    {
        // The log was restored from an older backup.
        var cluster = new Cluster(3);
        cluster.Kill(2);
        cluster.PowerOn(Cluster.Node(2));

        cluster.Give(new AdmitBoot(cluster.Seen().Reports[Cluster.Node(2)] with { LeaseFreeSince = 3 }));

        Assert.NotNull(cluster.State.Nodes[Cluster.Node(2)].LeaseFreeSince);
        Assert.True(Assert.Single(Disarming.Unacknowledged(cluster.State, cluster.Seen())).IsArmed);
    }

    [Fact]
    public void A_boot_that_was_armed_and_disarmed_by_entries_that_a_restored_log_lacks_is_armed_again()
    {
        var (cluster, pve2) = (new Cluster(3), Cluster.Node(2));
        cluster.Give(new SetArmed(false, "restored"));
        var seen = cluster.Seen();
        seen = seen with { Reports = seen.Reports.SetItem(pve2, seen.Reports[pve2] with { ArmedAt = 1032, LeaseFreeSince = 1036 }) };
        Assert.Contains("guests on pve2 run without leases",
            Assert.Single(Disarming.Problems(cluster.State, seen).Texts()), StringComparison.Ordinal);

        cluster.Give(new SetArmed(true, "all is corrected"));

        Assert.Contains(new LeaseRule(seen.Reports[pve2].Session, IsArmed: true, 1036), Disarming.Unacknowledged(cluster.State, seen));
    }

    [Fact]
    public void A_node_whose_disks_boot_in_another_machine_is_admitted_once_the_old_machine_is_proven_off()
    {
        var (cluster, pve2) = (new Cluster(3).Add(1, on: 2).Run(), Cluster.Node(2));
        cluster.Change(state => state.With(state.Nodes[pve2] with { SystemUuid = SystemUuid.Parse("4c4c4544-0001-4710-8052-b4c04f563233") }));
        var old = cluster.State.Nodes[pve2].Admitted!.Value;
        cluster.PowerOn(pve2);
        var report = cluster.Seen().Reports[pve2] with { SystemUuid = SystemUuid.Parse("4c4c4544-0002-4710-8052-b4c04f563233") };
        IEnumerable<LogCommand> Decide() => Manager.Decide(cluster.State, cluster.Seen() with { Reports = cluster.Seen().Reports.SetItem(pve2, report) }, cluster.Manager);

        var lost = Assert.Single(Decide().OfType<LoseNode>());
        Assert.Equal(old, lost.Boot);
        cluster.Give(lost);
        Assert.Contains("akkaha fence confirm pve2", Assert.Single(Decide().OfType<RecordIncident>()).Text, StringComparison.Ordinal);
        Assert.Contains("is not proven off", cluster.TryGive(new AdmitBoot(report)), StringComparison.Ordinal);
        Assert.Contains(old, cluster[1].MayRun);

        cluster.Give(new ProveBoot(new Proof(old, ProofKind.Operator, "anna", cluster.State.Nodes[pve2].DenialIndex!.Value)));
        cluster.Give(Assert.Single(Decide().OfType<AdmitBoot>()));
        Assert.Equal(report.SystemUuid, cluster.State.Nodes[pve2].SystemUuid);
    }

    [Fact]
    public void A_new_guest_may_be_running_on_a_node_proven_off_only_by_time_until_an_operator_confirms()
    {
        var (cluster, pve2) = (new Cluster(3).Add(1, on: 2).Run(), Cluster.Node(2));
        var boot = cluster.State.Nodes[pve2].Admitted!.Value;
        Proof Proven(ProofKind kind) => new(boot, kind, "somebody", cluster.State.Nodes[pve2].DenialIndex!.Value);
        cluster.Lose(2);
        cluster.Give(new ProveBoot(Proven(ProofKind.Bound)));
        cluster.Add(2).Run();
        Assert.Equal(ActualState.Started, cluster[1].Actual);
        Assert.Equal((ActualState.Recovery, boot), (cluster[2].Actual, Assert.Single(cluster[2].MayRun, b => b.Node == pve2)));

        Assert.NotNull(cluster.TryGive(new ProveBoot(Proven(ProofKind.Bound))));
        cluster.Give(new ProveBoot(Proven(ProofKind.Operator)));
        Assert.Equal(ActualState.Started, cluster.Run()[2].Actual);
    }

    [Theory]
    [InlineData(true, "pve3")]
    [InlineData(false, "pve1")]
    public void A_guest_of_a_node_confirmed_as_off_waits_for_a_host_whose_daemon_is_stopped(bool isStartedThereByHand, string home)
    {
        var (cluster, pve2) = (new Cluster(3).Add(1, on: 2).Run(), Cluster.Node(2));
        var starts = cluster.Starts.Count;
        cluster.Leave(3);
        cluster.Lose(2);
        if (isStartedThereByHand)
            cluster.RunByHand(1, node: 3);
        cluster.Give(new ProveBoot(new Proof(cluster.State.Nodes[pve2].Admitted!.Value, ProofKind.Operator, "anna", cluster.State.Nodes[pve2].DenialIndex!.Value)) { AsksHosts = true });

        WaitsForPve3(cluster, starts, isStartedThereByHand, home);
    }

    [Theory]
    [InlineData(true, "pve3")]
    [InlineData(false, "pve1")]
    public void A_pending_start_also_waits_for_a_host_whose_daemon_stops_meanwhile(bool isStartedThereByHand, string home)
    {
        var (cluster, pve2) = (new Cluster(3).Add(1, on: 2).Run(), Cluster.Node(2));
        var starts = cluster.Starts.Count;
        var boot = cluster.State.Nodes[pve2].Admitted!.Value;
        cluster.Give(new LoseNode(boot, "it is not heard") { At = cluster.Clock, Since = cluster.Clock, HoldsStrangers = true });
        cluster.CutOff(2);
        cluster.Clock += TimeSpan.FromMinutes(5);
        cluster.Give(new ProveBoot(new Proof(boot, ProofKind.Device, "bmc", cluster.State.Nodes[pve2].DenialIndex!.Value)));
        cluster.Leave(3);
        if (isStartedThereByHand)
            cluster.RunByHand(1, node: 3);

        WaitsForPve3(cluster, starts, isStartedThereByHand, home);
    }

    [Theory]
    [InlineData(29, false)]
    [InlineData(31, true)]
    public void A_late_start_first_queries_silent_hosts(int seconds, bool isAsked)
    {
        var (cluster, pve2) = (new Cluster(5).Add(1, on: 2).Run(), Cluster.Node(2));
        cluster.Leave(3);
        var boot = cluster.State.Nodes[pve2].Admitted!.Value;
        cluster.Give(new LoseNode(boot, "it is not heard") { At = cluster.Clock, Since = cluster.Clock, HoldsStrangers = true });
        cluster.Clock += TimeSpan.FromSeconds(seconds);
        cluster.SwitchOff(2);

        Assert.Equal(isAsked ? ActualState.Recovery : ActualState.Started, cluster.Run()[1].Actual);
        Assert.Equal(isAsked ? [Cluster.Node(3)] : [], cluster[1].Unheard.Select(b => b.Node));
    }

    [Fact]
    public void A_guest_that_is_requested_again_waits_until_a_node_with_a_stopped_daemon_reports_it_absent()
    {
        var cluster = new Cluster(3).Add(1, on: 1).Run();
        cluster.Leave(3);
        cluster.Give(new SetRequested(Cluster.Vm(1), RequestedState.Stopped));
        Assert.Equal(ActualState.Stopped, cluster.Run()[1].Actual);
        cluster.Give(new SetRequested(Cluster.Vm(1), RequestedState.Started));
        Assert.Equal(ActualState.Recovery, cluster.Run()[1].Actual);
        Assert.Equal([Cluster.Node(3)], LostNodes.Awaited(cluster.State, cluster.Seen()));

        cluster.RestartDaemon(3);
        cluster.ComeBack(3);
        Assert.Equal(ActualState.Started, cluster.Run()[1].Actual);
    }

    [Fact]
    public void An_older_log_without_waits_for_offline_hosts_replays_to_the_same_state()
    {
        var cluster = new Cluster(3);
        cluster.Give(new LeaveNode(cluster.Seen().Reports[Cluster.Node(3)] with { IsLeaving = true }));
        cluster.CutOff(3);
        Assert.Equal(ActualState.Started, cluster.Add(1).Run()[1].Actual);
    }

    /// <summary>
    /// The guest is not started until the daemon of pve3 is back, and then only if it does not run there.
    /// </summary>
    private static void WaitsForPve3(Cluster cluster, int starts, bool isThere, string home)
    {
        Assert.Equal((ActualState.Recovery, starts), (cluster.Run()[1].Actual, cluster.Starts.Count));

        cluster.RestartDaemon(3);
        cluster.ComeBack(3);
        Assert.Equal(home, cluster.Run().Where(1));
        Assert.Equal(isThere ? starts : starts + 1, cluster.Starts.Count);
    }
}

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
    public void A_boot_that_says_that_its_guests_live_without_leases_is_believed_though_the_log_knows_of_no_disarming()
    {
        // A log that was restored from a backup of before.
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
    public void A_node_whose_disks_start_in_another_machine_is_admitted_once_the_one_before_is_proven_off()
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
    public void A_guest_that_is_new_to_HA_may_run_on_a_node_that_only_time_has_proven_off_until_a_person_says_otherwise()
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
    public void A_guest_of_a_node_that_a_person_has_confirmed_as_off_waits_for_one_whose_daemon_is_stopped(bool isStartedThereByHand, string home)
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
    public void A_guest_that_waits_for_a_start_waits_for_a_host_too_whose_daemon_is_stopped_then(bool isStartedThereByHand, string home)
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
    public void A_late_start_has_hosts_that_answer_nobody_asked_first(int seconds, bool isAsked)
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
    public void A_guest_that_is_wanted_again_waits_for_a_node_whose_daemon_is_stopped_until_that_says_that_it_is_not_there()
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
    public void A_log_of_an_earlier_version_in_which_nobody_waited_for_an_offline_host_gives_the_state_that_it_gave_then()
    {
        var cluster = new Cluster(3);
        cluster.Give(new LeaveNode(cluster.Seen().Reports[Cluster.Node(3)] with { IsLeaving = true }));
        cluster.CutOff(3);
        Assert.Equal(ActualState.Started, cluster.Add(1).Run()[1].Actual);
    }

    /// <summary>The guest is started nowhere before the daemon of pve3 is back, and then only if it does not run there.</summary>
    private static void WaitsForPve3(Cluster cluster, int starts, bool isThere, string home)
    {
        Assert.Equal((ActualState.Recovery, starts), (cluster.Run()[1].Actual, cluster.Starts.Count));

        cluster.RestartDaemon(3);
        cluster.ComeBack(3);
        Assert.Equal(home, cluster.Run().Where(1));
        Assert.Equal(isThere ? starts : starts + 1, cluster.Starts.Count);
    }
}

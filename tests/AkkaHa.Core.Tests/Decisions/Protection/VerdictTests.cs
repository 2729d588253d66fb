using System.Collections.Immutable;
using AkkaHa.Core.Decisions;
using AkkaHa.Core.Decisions.Problems;
using AkkaHa.Core.Decisions.Protection;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.Model.Protection;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Nodes;
using AkkaHa.Core.Tests.Decisions.Placement;

namespace AkkaHa.Core.Tests.Decisions.Protection;

public sealed class VerdictTests
{
    private static readonly NodeName _pve1 = Cluster.Node(1);

    private readonly Cluster _cluster = new Cluster(3).Add(1, on: 1).Run();

    private GuestVerdict Verdict => Judge(_cluster);

    [Fact]
    public void A_protected_guest_has_a_reason_and_an_age_for_each_question()
    {
        ArmWatchdog();
        _cluster.Amend = report => report with { FenceTestAge = TimeSpan.FromMinutes(4) };

        Assert.Equal((ProtectionState.Protected, Cluster.Node(2), null), (Verdict.State, Verdict.Target, Verdict.Gap));
        Assert.Equal(Enum.GetValues<Question>(), Verdict.Answers.Select(answer => answer.Reason.Question));
        Assert.All(Verdict.Answers, answer => Assert.NotNull(answer.Age));
        Assert.Equal(TimeSpan.FromMinutes(4), Verdict.Brief().OldestEvidence);
    }

    [Theory]
    [InlineData("works", false, "device-only", "Protected")]
    [InlineData("none", true, "watchdog-only", "Protected")]
    [InlineData("fails", true, "watchdog-only", "Protected")]
    [InlineData("old", true, "watchdog-only", "Protected")]
    [InlineData("old", false, "device-untested", "Unknown")]
    [InlineData("untested", false, "device-untested", "Unknown")]
    [InlineData("fails", false, "device-failed", "Unprotected")]
    [InlineData("distrusted", false, "device-failed", "Unprotected")]
    [InlineData("none", false, "no-fencing", "Unprotected")]
    public void Without_both_a_tested_device_and_a_watchdog_it_says_what_is_missing(
        string device, bool hasWatchdog, string reason, string state)
    {
        if (hasWatchdog)
            ArmWatchdog();
        if (device == "distrusted")
            _cluster.Give(new JudgeDevice(_pve1, "bmc", IsBelieved: false, "a test"));
        _cluster.HasFenceDevices = device != "none";
        _cluster.Amend = report => device switch
        {
            "fails" => report with { Problems = [new(ProblemKinds.FenceDeviceFailed, "bmc", "") { Node = _pve1 }] },
            "old" => report with { FenceTestAge = FenceCover.MaxTestAge },
            "untested" => report with { FenceTestAge = NodeReport.Untested },
            _ => report,
        };

        Assert.Equal((reason, state), ((Verdict.Objection ?? Verdict.Gap)?.Reason.Name, $"{Verdict.State}"));
        Assert.Equal(state == "Unprotected", Verdict.Target is null);
    }

    [Fact]
    public void A_stopped_daemon_costs_its_own_guests_and_the_spare_vote_of_all_others()
    {
        _cluster.Add(2, on: 2).Run();
        _cluster.Change(state => state.With(state.Nodes[_pve1] with { Daemon = DaemonState.Stopped }));

        Assert.Equal(Reasons.DaemonStopped, Verdict.Objection?.Reason);
        Assert.Equal(Reasons.NoQuorum, Judge(_cluster, vm: 2).Objection?.Reason);
    }

    [Theory]
    [InlineData(false, false, "device-held-up")]
    [InlineData(true, true, "blocked")]
    [InlineData(true, false, null)]
    public void Another_host_s_stopped_daemon_holds_up_an_anonymous_device_and_a_late_start(
        bool isConfirmed, bool hasManualTools, string? reason)
    {
        var cluster = new Cluster(5, hasManualTools: hasManualTools).Add(1, on: 1).Run();
        cluster.Hosts = new() { ConfirmedDevices = isConfirmed ? [(_pve1, "bmc")] : [] };
        cluster.Change(state => state.With(state.Nodes[Cluster.Node(5)] with { Daemon = DaemonState.Stopped }));
        cluster.CutOff(5);

        Assert.Equal(reason, Judge(cluster).Objection?.Reason.Name);
    }

    [Fact]
    public void An_ignored_guest_is_not_protected_and_a_stopped_one_has_no_verdict()
    {
        _cluster.Add(2, on: 1, requested: RequestedState.Stopped).Run();
        _cluster.Give(new SetRequested(Cluster.Vm(1), RequestedState.Ignored));

        Assert.Equal(Reasons.Ignored, Assert.Single(_cluster.Run().Verdicts()).Objection?.Reason);
        Assert.Equal(Reasons.Ignored, Assert.Single(_cluster.IfFails(1).Moves).Verdict.Objection?.Reason);
    }

    [Fact]
    public void The_guest_of_a_lost_node_is_not_protected()
    {
        _cluster.Lose(1);

        Assert.Equal(Reasons.NotRunning, Assert.Single(_cluster.Verdicts()).Objection?.Reason);
    }

    [Theory]
    [InlineData(1, "host-silent")]
    [InlineData(2, "standby-silent")]
    public void An_old_report_makes_the_verdict_unknown(int node, string reason)
    {
        var seen = _cluster.Seen();
        var report = seen.Reports[Cluster.Node(node)];
        seen = (seen with { Reports = seen.Reports.Remove(Cluster.Node(node)) })
            .WithReport(report, seen.Now - Verdicts.MaxReportAge, isAwaited: true);

        var objection = Assert.Single(_cluster.Verdicts(seen)).Objection!;

        Assert.Equal((reason, ProtectionState.Unknown), (objection.Reason.Name, objection.Reason.State));
        Assert.Equal(Verdicts.MaxReportAge, objection.Age);
    }

    [Theory]
    [InlineData(59, null, "trial-passed")]
    [InlineData(120, null, "trial-overdue")]
    [InlineData(1, "virtlogd is down", "no-standby")]
    public void The_standby_s_trial_start_is_evidence_until_it_is_too_old(int minutes, string? failure, string reason)
    {
        var standby = new StandbyStatus { Proofs = [new("qemu", TimeSpan.FromMinutes(minutes), failure)] };
        _cluster.Amend = report => report with { Drivers = ["qemu"], Standby = standby };

        Assert.Equal(reason, Verdict.Answers.Single(answer => answer.Reason.Question == Question.Standby).Reason.Name);
    }

    [Fact]
    public void A_change_that_its_host_cannot_replicate_ends_the_protection()
    {
        var problem = new Problem(ProblemKinds.NoFailover, "vm:1", "its changes are not replicated");
        _cluster.Amend = report => report.Session.Node == _pve1 ? report with { Problems = [problem] } : report;

        Assert.Equal((Reasons.NotReplicated, problem.Text), (Verdict.Objection?.Reason, Verdict.Problem));
    }

    [Fact]
    public void Nodes_that_fail_together_share_the_room_and_the_votes()
    {
        var cluster = new Cluster(5, memoryMib: 1000);
        foreach (var node in Enumerable.Range(1, 4))
            cluster.Add(node, Cluster.Definition(node, 600), on: node);

        Assert.All(cluster.Run().Verdicts(), verdict => Assert.Equal(Cluster.Node(5), verdict.Target));
        Assert.Equal([null, Reasons.NoRoom], cluster.IfFails(1, 2).Moves.Select(m => m.Verdict.Objection?.Reason));
        Assert.All(cluster.IfFails(1, 2, 3).Moves, m => Assert.Equal(Reasons.NoQuorum, m.Verdict.Objection?.Reason));
    }

    [Fact]
    public void A_verdict_is_a_problem_unless_another_problem_gives_its_cause()
    {
        _cluster.HasFenceDevices = false;

        Assert.Equal(ProblemKinds.NotProtected, Assert.Single(_cluster.VerdictProblems()).Kind);
        Assert.Empty(_cluster.VerdictProblems(new Problem(ProblemKinds.NoFencing, Problem.WholeCluster, "")));
    }

    [Fact]
    public void A_setting_that_is_not_understood_makes_the_verdict_unknown_and_keeps_no_guest_down()
    {
        _cluster.Amend = report => report with
        {
            FenceTestAge = TimeSpan.Zero,
            Standby = report.Standby with { Unjudged = report.Standby.Unjudged.Add(Cluster.Vm(1), "cxl0") },
        };

        Assert.Equal((ProtectionState.Unknown, Reasons.UnknownSetting), (Verdict.State, Verdict.Objection?.Reason));
        Assert.Contains("cxl0", Assert.Single(_cluster.VerdictProblems()).Text);
        _cluster.Kill(1);
        Assert.Equal("pve2", _cluster.Run().Where(1));
    }

    [Theory]
    [InlineData("node-down", "pve3", 1, true)]
    [InlineData("node-down", "", 1, true)]
    [InlineData("node-down", "pve3", -1, false)]
    [InlineData("node-down", "pve2", 1, false)]
    [InlineData("link-down", "", 1, false)]
    public void Verdicts_are_checked_again_once_the_absence_of_a_node_is_muted(
        string kind, string subject, int hours, bool isDue)
    {
        _cluster.Kill(3);

        _cluster.Run().Change(state => state with { Mutes = [new(kind, subject, _cluster.Clock.AddHours(hours))] });

        Assert.Equal(isDue, VerdictProblems.AreDue(_cluster.State, _cluster.Seen()));
    }

    [Fact]
    public void A_muted_absence_does_not_stand_for_the_verdicts_that_it_causes()
    {
        GuestVerdict[] heldUp = [Verdict with { Answers = [new(Reasons.DeviceHeldUp, TimeSpan.Zero)] }];
        Problem[] listed = [new(ProblemKinds.NodeDown, "pve3", "")];
        Assert.Empty(VerdictProblems.Of(_cluster.State, _cluster.Seen(), heldUp, listed));

        _cluster.Change(state => state with { Mutes = [new("node-down", "pve3", _cluster.Clock.AddHours(1))] });

        Assert.Single(VerdictProblems.Of(_cluster.State, _cluster.Seen(), heldUp, listed));
    }

    [Fact]
    public void A_comparison_that_waits_for_a_hanging_storage_is_no_problem_of_its_own()
    {
        var storage = _cluster[1].Definition.Disks[0].Storage;
        GuestVerdict[] comparing = [Verdict with { Answers = [new(Reasons.Comparing, TimeSpan.Zero)] }];
        Assert.Single(VerdictProblems.Of(_cluster.State, _cluster.Seen(), comparing, []));

        _cluster.See(2, storage, new StorageSight(IsUp: false, HasFailed: true));

        Assert.Empty(VerdictProblems.Of(_cluster.State, _cluster.Seen(), comparing, []));
    }

    [Fact]
    public void A_manual_fence_device_and_a_single_host_are_unprotected_by_choice()
    {
        (_cluster.HasFenceDevices, _cluster.Hosts) = (false, new() { FencedManually = [_pve1] });

        foreach (var cluster in new[] { _cluster, new Cluster(1).Add(1).Run() })
        {
            Assert.Equal(ProtectionState.Unprotected, Judge(cluster).State);
            Assert.Empty(cluster.VerdictProblems());
        }
    }

    [Fact]
    public void A_large_cluster_s_forecast_is_kept_for_a_moment_and_promises_nothing_for_a_moved_guest()
    {
        var cluster = Enumerable.Range(2, 100).Aggregate(_cluster, (next, vm) => next.Add(vm, on: 3)).Run();
        var seen = cluster.Seen();
        var forecast = TargetForecast.Refresh(null, cluster.State, seen, cluster.Settings);
        TargetForecast After(double seconds, Observations now) => TargetForecast.Refresh(
            forecast, cluster.State, now with { Now = now.Now + TimeSpan.FromSeconds(seconds) }, cluster.Settings);
        Assert.Same(forecast, After(20, seen));

        cluster.Submit(new MoveResource(Cluster.Vm(1), Cluster.Node(2), MoveKind.Relocate, "a test"));
        seen = cluster.Run().Seen();

        Assert.Same(forecast, After(0.1, seen));
        var verdict = new Verdicts(cluster.State, seen, cluster.Manager).OfEachNode(forecast).First();
        Assert.Equal(Reasons.NotPlaced, verdict.Objection?.Reason);
        Assert.NotSame(forecast, After(1, seen));
    }

    // Each case also checks that the plan for the guest's node says the same as the status.
    [Fact]
    public void A_fenced_host_without_a_start_guard_leaves_the_verdict_unknown_since_its_power_may_be_back()
    {
        _cluster.PowerOn(Cluster.Node(4));
        _cluster.Run().Kill(4);
        _cluster.Hosts = HostEvidence.None with { Readable = [Cluster.Node(4)] };

        Assert.Equal(Reasons.PowerUnread, Judge(_cluster.Run()).Objection?.Reason);
    }

    private static GuestVerdict Judge(Cluster cluster, int vm = 1)
    {
        var verdict = cluster.Verdicts().Single(each => each.Id == Cluster.Vm(vm));
        ImmutableSortedSet<NodeName> host = [verdict.Host!.Value];
        var plan = new Verdicts(cluster.State, cluster.Seen(), cluster.Manager).If(host);
        Assert.Equal<Answer>(verdict.Answers, plan.Moves.Single(move => move.Verdict.Id == verdict.Id).Verdict.Answers);
        return verdict;
    }

    private void ArmWatchdog()
    {
        var terms = new LeaseTerms(TimeSpan.FromSeconds(10), TimeSpan.FromSeconds(10), IsArmed: true);
        _cluster.Change(state => state.With(state.Nodes[_pve1] with { Terms = terms }));
    }
}

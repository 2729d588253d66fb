using System.Collections.Immutable;
using AkkaHa.Core.Decisions;
using AkkaHa.Core.Decisions.Crm;
using AkkaHa.Core.Decisions.Starts;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.Tests.Decisions.Placement;

namespace AkkaHa.Core.Tests.Decisions.Starts;

public sealed class MemberAnswerTests
{
    private static readonly TimeSpan _moment = TimeSpan.FromMilliseconds(1);
    private readonly Cluster _cluster = new Cluster(3).Add(1, on: 1).Run();

    [Fact]
    public void A_guest_starts_only_after_all_nodes_have_just_reported_it_absent()
    {
        _cluster.Kill(1);
        var now = Seen(TimeSpan.Zero);
        Assert.Empty(Starts(now));

        var searches = Searches(now);
        Assert.Equal([Cluster.Node(2), Cluster.Node(3)], searches.Select(s => s.Session.Node));
        Assert.All(searches, s => Assert.Equal(Cluster.Vm(1), Assert.Single(s.Unwatched).Id));

        Assert.Single(Starts(Seen(HostEvidence.MaxAge, answered: searches[0].Round)));
        Assert.Empty(Searches(Seen(HostEvidence.MaxAge, answered: searches[0].Round)));
        // It may have been started manually since.
        Assert.Empty(Starts(Seen(HostEvidence.MaxAge + _moment, answered: searches[0].Round)));
        Assert.Equal(2, Searches(Seen(HostEvidence.MaxAge + _moment, answered: searches[0].Round)).Count);
    }

    [Fact]
    public void A_guest_whose_disk_has_another_writer_waits_indefinitely_and_names_the_writer()
    {
        _cluster.Kill(1);
        var answered = Seen(StartCheck.AnswerTimeout, answered: Round(Seen(StartCheck.AnswerTimeout))) with { SoughtSince = Seen(TimeSpan.Zero).SoughtSince.SetItem(Cluster.Vm(1), TimeSpan.Zero) };
        var report = answered.Reports[Cluster.Node(3)];
        var written = answered with
        {
            Reports = answered.Reports.SetItem(Cluster.Node(3), report with { Guests = report.Guests.SetItem(Cluster.Vm(1), report.Of(Cluster.Vm(1))! with { DiskWriter = Cluster.Vm(2).ToString() }) }),
        };

        Assert.Single(Starts(answered));
        Assert.Empty(Starts(written));
        Assert.Empty(Sought(written));
        Assert.Single(Sought(Seen(TimeSpan.Zero)));
        Assert.StartsWith("vm:2 on pve3 writes", _cluster.Blocker(1, written)?.Text, StringComparison.Ordinal);
    }

    [Fact]
    public void A_search_uses_the_current_disk_of_a_guest_and_its_new_disk_only_for_a_start()
    {
        var (old, next) = (new DiskDefinition("nfs", "/mnt/old.raw"), new DiskDefinition("nfs", "/mnt/new.raw"));
        var changed = _cluster[1] with { Definition = _cluster[1].Definition with { Disks = [next] }, StartedAs = _cluster[1].Definition with { Disks = [old] } };

        Assert.Equal([old], changed.Recognized.Disks);
        Assert.Equal([old, next], (changed with { Actual = ActualState.Fence }).Recognized.Disks);
        Assert.Equal([old, next], (changed with { Owner = null }).Recognized.Disks);
        Assert.Equal([next], (changed with { StartedAs = null }).Recognized.Disks);
    }

    [Fact]
    public void Answers_count_after_many_new_generations_too()
    {
        _cluster.Epoch = new Epoch(9_000_001, Cluster.Node(2), 1);
        _cluster.Kill(1);

        Assert.Single(Starts(Seen(TimeSpan.Zero, answered: Searches(Seen(TimeSpan.Zero))[0].Round)));
    }

    [Theory]
    [InlineData(9_000_001)]
    [InlineData(long.MaxValue)]
    public void A_query_id_is_never_negative_because_a_report_would_omit_it(long epoch)
    {
        _cluster.Epoch = new Epoch(epoch, Cluster.Node(2), 1);

        Assert.True(Round(_cluster.Seen()) >= 0);
    }

    [Fact]
    public void Answers_to_a_CRM_with_the_same_low_epoch_bits_and_a_faster_clock_are_ignored()
    {
        _cluster.Kill(1);
        var round = Searches(Seen(TimeSpan.FromDays(1)))[0].Round;
        _cluster.Epoch = _cluster.Epoch with { Number = _cluster.Epoch.Number + (1L << 24) };

        Assert.Empty(Starts(Seen(TimeSpan.Zero, answered: round)));
    }

    [Fact]
    public void An_answer_for_an_earlier_start_does_not_count_for_the_next_one()
    {
        _cluster.Kill(1);
        var round = Searches(Seen(TimeSpan.Zero))[0].Round;
        Assert.Single(Starts(Seen(TimeSpan.Zero, answered: round)));

        Assert.Empty(Starts(Seen(TimeSpan.Zero, answered: round, asOf: _cluster[1].Token.Index - 1)));
        var asOf = _cluster.State.AppliedIndex;
        _cluster.Give(new SetRequested(Cluster.Vm(1), RequestedState.Stopped));
        _cluster.Give(new SetRequested(Cluster.Vm(1), RequestedState.Started));
        Assert.Empty(Starts(Seen(TimeSpan.Zero, answered: round, asOf: asOf)));
        Assert.Single(Starts(Seen(TimeSpan.Zero, answered: round)));
    }

    [Fact]
    public void A_node_whose_daemon_is_away_for_a_moment_has_not_answered()
    {
        _cluster.Kill(1);
        var round = Searches(Seen(TimeSpan.Zero))[0].Round;
        var answered = Seen(TimeSpan.Zero, answered: round);

        Assert.Empty(Starts(answered with { Members = answered.Members.Remove(Cluster.Node(3)), Reports = answered.Reports.Remove(Cluster.Node(3)) }));
    }

    [Fact]
    public void A_node_that_was_lost_since_a_stopped_guest_was_wanted_again_is_proven_off_first()
    {
        _cluster.Give(new SetRequested(Cluster.Vm(1), RequestedState.Stopped));
        _cluster.Run();
        _cluster.Give(new SetRequested(Cluster.Vm(1), RequestedState.Started));
        Assert.Single(Starts(Seen(TimeSpan.Zero, answered: Searches(Seen(TimeSpan.Zero))[0].Round)));

        _cluster.Lose(3);
        Assert.Equal(ActualState.Fence, _cluster[1].Actual);
        Assert.Equal(Cluster.Node(3), Assert.Single(_cluster[1].Unheard).Node);
        Assert.Empty(Starts(Seen(StartCheck.AnswerTimeout)));
    }

    [Fact]
    public void A_node_whose_daemon_is_down_delays_a_possible_manual_start_for_longer()
    {
        _cluster.Kill(1);
        var asked = Seen(TimeSpan.Zero).WithSought([_cluster[1]], TimeSpan.FromHours(1));
        var late = asked with { Now = asked.Now + StartCheck.AnswerTimeout };

        Assert.Single(Starts(late));
        Assert.Empty(Starts(late with { Members = late.Members.Remove(Cluster.Node(3)) }));
    }

    [Fact]
    public void Answers_to_another_CRM_are_ignored()
    {
        _cluster.Kill(1);
        var round = Searches(Seen(TimeSpan.Zero))[0].Round;
        _cluster.Epoch = new Epoch(2, Cluster.Node(2), 1);

        Assert.Empty(Starts(Seen(TimeSpan.Zero, answered: round)));
    }

    [Fact]
    public void An_answer_from_before_its_node_was_proven_off_is_ignored_because_the_guest_could_still_have_moved()
    {
        _cluster.Kill(1);
        var (round, provenAt) = (Searches(Seen(TimeSpan.Zero))[0].Round, _cluster.State.Nodes[Cluster.Node(1)].ProvenIndex);

        Assert.Empty(Starts(Seen(TimeSpan.Zero, answered: round, asOf: provenAt - 1)));
        Assert.Single(Starts(Seen(TimeSpan.Zero, answered: round, asOf: provenAt)));
    }

    [Fact]
    public void An_unresponsive_node_delays_a_guest_only_for_a_limited_time()
    {
        _cluster.Kill(1);
        var asked = Seen(TimeSpan.Zero).WithSought([_cluster[1]], TimeSpan.FromHours(1));

        Assert.Empty(Starts(asked with { Now = asked.Now + StartCheck.AnswerTimeout - _moment }));
        Assert.Single(Starts(asked with { Now = asked.Now + StartCheck.AnswerTimeout }));
    }

    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 0)]
    public void After_a_quick_reboot_only_a_change_made_since_makes_a_guest_wait_for_every_answer(
        bool isChangedBefore, int starts)
    {
        var change = new SetResource(_cluster[1].Definition with { MaxRestart = 5 });
        _cluster.PowerOn(Cluster.Node(1));
        var admission = new AdmitBoot(_cluster.Seen().Reports[Cluster.Node(1)]);
        _cluster.Give(isChangedBefore ? change : admission);
        _cluster.Give(isChangedBefore ? admission : change);
        var asked = Seen(TimeSpan.Zero).WithSought([_cluster[1]], TimeSpan.FromHours(1));

        Assert.Equal(starts, Starts(asked with { Now = asked.Now + StartCheck.AnswerTimeout }).Count());
    }

    [Fact]
    public void A_guest_that_an_operator_starts_waits_for_every_answer_and_names_the_missing_nodes()
    {
        _cluster.Give(new SetRequested(Cluster.Vm(1), RequestedState.Stopped));
        _cluster.Run();
        _cluster.Give(new SetRequested(Cluster.Vm(1), RequestedState.Started));
        var asked = Seen(TimeSpan.Zero).WithSought([_cluster[1]], TimeSpan.FromHours(1));
        var late = asked with { Now = asked.Now + StartCheck.AnswerTimeout };

        Assert.Empty(Starts(late));
        Assert.Equal(new(BlockerKind.AnswerOverdue, Cluster.Vm(1), Cluster.Node(1)), _cluster.Blocker(1, late));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_guest_that_comes_out_of_error_waits_for_every_answer_until_it_has_run(bool isCleared)
    {
        _cluster.Kill(1);
        _cluster.Give(new ParkResource(Cluster.Vm(1), "its starts have failed"));
        _cluster.Give(isCleared ? new ClearError(Cluster.Vm(1)) : new SetRequested(Cluster.Vm(1), RequestedState.Started));
        var asked = Seen(TimeSpan.Zero).WithSought([_cluster[1]], TimeSpan.FromHours(1));

        Assert.Empty(Starts(asked with { Now = asked.Now + StartCheck.AnswerTimeout }));
        _cluster.Run();
        Assert.Equal((ActualState.Started, false), (_cluster[1].Actual, _cluster[1].AwaitsEveryAnswer));
    }

    [Fact]
    public void A_guest_that_is_thawed_waits_for_every_answer()
    {
        _cluster.Give(new SetShutdownPolicy(ShutdownPolicy.Freeze));
        _cluster.Give(new BeginLeave(Cluster.Node(1), LeaveKind.Reboot));
        _cluster.Run();
        _cluster.Give(new CancelLeave(Cluster.Node(1)));
        _cluster.Give(new Thaw(Cluster.Vm(1)));
        var asked = Seen(TimeSpan.Zero).WithSought([_cluster[1]], TimeSpan.FromHours(1));

        Assert.Empty(Starts(asked with { Now = asked.Now + StartCheck.AnswerTimeout }));
        Assert.Single(Starts(Seen(TimeSpan.Zero, answered: Round(asked))));
    }

    [Fact]
    public void A_node_that_first_joined_after_a_guest_exited_is_awaited_indefinitely()
    {
        _cluster.Kill(1);
        var asked = Seen(TimeSpan.Zero).WithSought([_cluster[1]], TimeSpan.FromHours(1));
        var late = asked with { Now = asked.Now + StartCheck.AnswerTimeout };
        var joined = _cluster.State.With(_cluster.State.Nodes[Cluster.Node(3)] with { AdmittedIndex = _cluster.State.AppliedIndex });

        Assert.Single(Starts(late));
        Assert.Empty(Manager.Decide(joined, late, _cluster.Manager).OfType<PlaceStart>());
    }

    [Fact]
    public void A_node_that_did_not_answer_in_time_is_still_queried_after_the_start()
    {
        _cluster.Kill(1);
        var asked = Seen(TimeSpan.Zero).WithSought([_cluster[1]], TimeSpan.FromHours(1));
        _cluster.Run();
        Assert.Equal(ActualState.Started, _cluster[1].Actual);

        var later = Seen(TimeSpan.Zero) with { SoughtSince = asked.SoughtSince, Now = asked.Now + StartCheck.AnswerTimeout };
        Assert.Contains(_cluster[1], Sought(later));
        Assert.Empty(Sought(later with { SoughtSince = later.SoughtSince.Clear() }));
    }

    [Fact]
    public void When_another_writer_disappears_all_nodes_are_queried_again_with_a_full_timeout()
    {
        _cluster.Kill(1);
        var answered = Seen(StartCheck.AnswerTimeout, answered: Round(Seen(StartCheck.AnswerTimeout - _moment))).WithSought([_cluster[1]], TimeSpan.Zero);
        var free = answered.Reports[Cluster.Node(3)];
        var written = free with { Guests = free.Guests.SetItem(Cluster.Vm(1), free.Of(Cluster.Vm(1))! with { DiskWriter = "vm:2" }) };

        var vanished = (answered with { Reports = answered.Reports.Remove(Cluster.Node(3)) })
            .WithReport(written, answered.Now, isAwaited: false).WithReport(free with { Sequence = free.Sequence + 1 }, answered.Now, isAwaited: false);

        Assert.Single(Starts(answered));
        Assert.Empty(Starts(vanished));
        Assert.Equal(2, Searches(vanished).Count);
    }

    private static long Round(Observations seen) => SearchRound.Of(seen).Number;

    private ImmutableList<ResourceRecord> Sought(Observations seen) =>
        StartProbes.Due(_cluster.State, seen, _cluster.Settings).Searches;

    private IEnumerable<PlaceStart> Starts(Observations seen) => Manager.Decide(_cluster.State, seen, _cluster.Manager).OfType<PlaceStart>();

    private ImmutableList<GuestSearch> Searches(Observations seen) => GuestSearch.Open(_cluster.State, seen, Sought(seen));

    private Observations Seen(TimeSpan later, long? answered = null, long? asOf = null)
    {
        var seen = _cluster.Seen();
        return seen with
        {
            Now = seen.Now + later,
            Reports = seen.Reports.ToImmutableSortedDictionary(r => r.Key, r => r.Value with
            {
                HidesStrangers = true,
                Guests = answered is { } round
                    ? r.Value.Guests.SetItem(Cluster.Vm(1), new GuestReport(Cluster.Vm(1), Guid.Empty, GuestState.Stopped, Token.None) { SearchRound = round, SearchedAsOf = asOf ?? _cluster.State.AppliedIndex })
                    : r.Value.Guests,
            }),
        };
    }
}

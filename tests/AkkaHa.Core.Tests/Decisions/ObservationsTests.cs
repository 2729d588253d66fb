using System.Collections.Immutable;
using AkkaHa.Core.Decisions;
using AkkaHa.Core.Decisions.Audit;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Tests.Decisions;

public sealed class ObservationsTests
{
    private static readonly NodeName _pve1 = new("pve1");
    private static readonly NodeName _pve2 = new("pve2");
    private static readonly Observations _start = new Observations { Now = default, LeadingSince = default }
        .WithMembers([_pve1, _pve2], [], ImmutableSortedDictionary<NodeName, Absence>.Empty, Second(1));

    [Fact]
    public void An_older_report_does_not_replace_a_newer_one()
    {
        var seen = _start.WithReport(Report(_pve1, session: 2, sequence: 5), Second(2), isAwaited: false);

        Assert.Same(seen, seen.WithReport(Report(_pve1, session: 2, sequence: 4, runs: 100), Second(3), isAwaited: false));
        Assert.Same(seen, seen.WithReport(Report(_pve1, session: 1, sequence: 9, runs: 100), Second(3), isAwaited: false));
        Assert.Equal(1, seen.WithReport(Report(_pve1, session: 3, sequence: 1), Second(3), isAwaited: false).Reports[_pve1].Sequence);
    }

    [Fact]
    public void An_unchanged_report_is_only_a_sign_of_life()
    {
        var first = _start.WithReport(Report(_pve1, session: 1, sequence: 1), Second(2), isAwaited: false);

        var second = first.WithReport(Report(_pve1, session: 1, sequence: 2), Second(9), isAwaited: false);

        Assert.Equal(first.Timeless, second.Timeless);
        Assert.Equal(Second(9), second.HeardAt[_pve1]);
        Assert.Equal(3, second.WithReport(Report(_pve1, session: 1, sequence: 3), Second(9), isAwaited: true).Reports[_pve1].Sequence);
    }

    [Fact]
    public void Silence_counts_from_the_last_sign_of_life_unless_the_CRMs_node_stalled()
    {
        var seen = _start.WithReport(Report(_pve1, session: 1, sequence: 1), Second(9), isAwaited: false) with { Now = Second(12) };

        Assert.Equal((false, true), (seen.IsSilent(_pve1, Second(10)), seen.IsSilent(_pve2, Second(10))));
        var settings = ManagerSettings.Default with { SilenceLimit = Second(8) };
        seen = seen.LookAgain(settings, Second(1)).LookAgain(settings, Second(3));
        Assert.True(seen.IsSilent(_pve2, Second(10)));
        Assert.Equal((false, true), (seen.IsOutdated(settings, Second(5)), seen.IsOutdated(settings, Second(12))));

        seen = seen.LookAgain(settings, Second(12));

        Assert.False(seen.IsSilent(_pve2, Second(10)));
        Assert.False(seen.IsOutdated(settings, Second(12)));
    }

    [Fact]
    public void An_off_reading_counts_only_if_the_node_has_neither_responded_nor_joined_since_it_began()
    {
        var seen = _start.WithMembers([_pve1], [], _start.Absences.Add(_pve2, new Absence(Second(5), false)), Second(5));

        Assert.Equal([_pve2], seen.WithoutPowerOf(_pve2, askedAt: Second(5), answers: false).WithoutPower);
        Assert.Same(seen, seen.WithoutPowerOf(_pve2, askedAt: Second(4), answers: false));
        Assert.Same(seen, seen.WithoutPowerOf(_pve2, askedAt: Second(5), answers: true));
        Assert.Same(seen, seen.WithoutPowerOf(_pve1, askedAt: Second(5), answers: false));
    }

    [Fact]
    public void An_absent_node_is_missed_from_its_last_report_or_its_last_heartbeat()
    {
        var absences = _start.Absences.Add(_pve1, new Absence(Second(15), true) { MissedSince = Second(12) }).Add(_pve2, new Absence(Second(15), true) { MissedSince = Second(12) });
        var seen = _start.WithReport(Report(_pve1, session: 1, sequence: 1), Second(9), isAwaited: false).WithMembers([], [], absences, Second(15)) with
        {
            Now = Second(20),
            Clock = DateTimeOffset.UnixEpoch + Second(1020),
        };

        Assert.Equal(DateTimeOffset.UnixEpoch + Second(1009), seen.MissedSince(_pve1));
        Assert.Equal(DateTimeOffset.UnixEpoch + Second(1012), seen.MissedSince(_pve2));
    }

    [Fact]
    public void Reachability_counts_from_a_return_and_restarts_with_a_new_or_stalled_CRM()
    {
        var gone = _start.WithMembers([_pve1, _pve2], [_pve2], _start.Absences, Second(2));
        var back = gone.WithMembers([_pve1, _pve2], [], _start.Absences, Second(60));

        Assert.Equal([_pve1], gone.ReachedSince.Keys);
        Assert.Equal([Second(1), Second(60)], back.ReachedSince.Values);
        Assert.Equal([Second(70), Second(70)], back.AsLeader(Second(70)).ReachedSince.Values);
        Assert.Equal([Second(80), Second(80)], back.LookAgain(ManagerSettings.Default, Second(80)).ReachedSince.Values);
    }

    [Fact]
    public void Rejoining_without_a_report_does_not_reset_the_silence_timer()
    {
        var seen = _start;
        for (var joined = 1; joined < 40; joined += 10)
            seen = seen.WithMembers([_pve1], [], _start.Absences, Second(joined + 7)).WithMembers([_pve1, _pve2], [], _start.Absences, Second(joined + 10));

        Assert.False((seen with { Now = Second(42) }).IsSilent(_pve2, Second(30)));
        Assert.True((seen with { Now = Second(43) }).IsSilent(_pve2, Second(30)));
    }

    [Fact]
    public void A_node_that_has_reported_gets_its_full_timeout_when_it_rejoins()
    {
        var seen = _start.WithMembers([_pve1], [], _start.Absences, Second(25)).WithMembers([_pve1, _pve2], [], _start.Absences, Second(26))
            .WithReport(Report(_pve2, session: 1, sequence: 1), Second(27), isAwaited: false)
            .WithMembers([_pve1], [], _start.Absences, Second(50)).WithMembers([_pve1, _pve2], [], _start.Absences, Second(100));

        Assert.False((seen with { Now = Second(129) }).IsSilent(_pve2, Second(30)));
    }

    [Fact]
    public void An_off_reading_is_discarded_on_arming_and_when_the_CRM_is_deposed()
    {
        var seen = _start.WithMembers([_pve1], [], _start.Absences, Second(2)).WithoutPowerOf(_pve2, Second(3), answers: false);

        Assert.Equal([_pve2], seen.WithArming(ClusterState.Empty, ClusterState.Empty, Second(600)).WithoutPower);
        Assert.Empty(seen.WithArming(ClusterState.Empty with { DisarmedSince = 1 }, ClusterState.Empty, Second(600)).WithoutPower);
        Assert.Empty(seen.Deposed().WithoutPower);
    }

    [Fact]
    public void A_report_is_discarded_when_its_node_leaves()
    {
        var seen = _start.WithReport(Report(_pve1, session: 1, sequence: 1), Second(2), isAwaited: false);

        seen = seen.WithMembers([_pve2], [], ImmutableSortedDictionary<NodeName, Absence>.Empty, Second(3));

        Assert.Empty(seen.Reports);
        Assert.Equal([_pve2], seen.HeardAt.Keys);
    }

    [Fact]
    public void A_split_brain_needs_two_more_reports_from_both_nodes_a_second_apart()
    {
        var auditor = new Auditor();
        var seen = Both(_start, 1) with { Now = Second(5) };
        Assert.Equal([_pve1, _pve2], auditor.Audit(Running(), seen));
        seen = seen.WithReport(Report(_pve1, session: 1, sequence: 2, runs: 100), Second(5), auditor.IsSuspicious);
        Assert.Empty(auditor.Audit(Running(), seen with { Now = Second(6) }));

        // The source of a manual migration may not have exited yet.
        seen = Both(seen, 3);
        Assert.Empty(auditor.Duplicated(Running(), seen.Reports));

        Assert.Equal([_pve1, _pve2], auditor.Audit(Running(), seen with { Now = Second(7) }));
        Assert.Empty(auditor.Duplicated(Running(), seen.Reports));
        Assert.Equal([ResourceId.Vm(100)], auditor.Duplicated(Running(), Both(seen, 4).Reports));
    }

    [Fact]
    public void Copies_reported_while_disarmed_are_queried_again_after_arming()
    {
        var (auditor, armed, disarmed) = (new Auditor(), Running(), Running() with { DisarmedSince = 9 });
        auditor.Audit(disarmed, Both(_start, 1) with { Now = Second(5) });
        auditor.Audit(disarmed, Both(_start, 2) with { Now = Second(6) });
        var seen = Both(_start, 3) with { Now = Second(60) };

        Assert.Equal([ResourceId.Vm(100)], auditor.Duplicated(disarmed, seen.Reports));
        Assert.Empty(auditor.Duplicated(armed, seen.Reports));
        Assert.Equal([_pve1, _pve2], auditor.Audit(armed, seen));
    }

    [Fact]
    public void A_node_that_reports_a_cached_copy_is_queried_until_it_has_scanned()
    {
        var auditor = new Auditor();
        auditor.Audit(Running(), Both(_start, 1, -1, -1) with { Now = Second(5) });

        Assert.Equal([_pve2], auditor.Audit(Running(), Both(_start, 2, auditor.Round, -1) with { Now = Second(6) }));
        var first = auditor.Round;
        Assert.Equal([_pve1, _pve2], auditor.Audit(Running(), Both(_start, 3, first, first) with { Now = Second(7) }));

        Assert.Empty(auditor.Duplicated(Running(), Both(_start, 4, auditor.Round, first).Reports));
        Assert.Empty(auditor.Duplicated(Running(), Both(_start, 4, auditor.Round, long.MaxValue).Reports));
        Assert.Equal([ResourceId.Vm(100)], auditor.Duplicated(Running(), Both(_start, 4, auditor.Round, auditor.Round).Reports));
    }

    [Fact]
    public void A_node_that_cannot_scan_hides_a_second_copy_for_at_most_ten_seconds()
    {
        var auditor = new Auditor();
        for (var second = 5; second <= 15; second++)
        {
            Assert.Empty(auditor.Duplicated(Running(), Both(_start, second, auditor.Round, -1).Reports));
            auditor.Audit(Running(), Both(_start, second, auditor.Round, -1) with { Now = Second(second) });
        }

        Assert.Equal([ResourceId.Vm(100)], auditor.Duplicated(Running(), Both(_start, 16, auditor.Round, -1).Reports));
    }

    [Fact]
    public void Delayed_reports_do_not_count_as_answers()
    {
        var auditor = new Auditor();
        for (var second = 5; second <= 20; second++)
            auditor.Audit(Running(), Both(_start, 1, auditor.Round, -1) with { Now = Second(second) });
        auditor.Audit(Running(), Both(_start, 2, auditor.Round, -1) with { Now = Second(21) });

        Assert.Empty(auditor.Duplicated(Running(), Both(_start, 3, auditor.Round, -1).Reports));
    }

    // Nodes of an earlier version report no rounds.
    private static Observations Both(Observations seen, int sequence, long? pve1Round = null, long? pve2Round = null) => seen
        .WithReport(Report(_pve1, session: 1, sequence, runs: 100) with { AuditRound = pve1Round }, Second(5), isAwaited: true)
        .WithReport(Report(_pve2, session: 1, sequence, runs: 100) with { AuditRound = pve2Round }, Second(5), isAwaited: true);

    private static ClusterState Running()
    {
        var cluster = new Placement.Cluster(2).Add(100);
        cluster.Run();
        return cluster.State;
    }

    private static NodeReport Report(NodeName node, int session, int sequence, int? runs = null) => new(
        new Session(new Boot(node, new BootId("boot-1")), session), "machine", sequence, 64,
        runs is { } vm
            ? ImmutableSortedDictionary<ResourceId, GuestReport>.Empty.Add(ResourceId.Vm(vm), new GuestReport(ResourceId.Vm(vm), default, GuestState.Running, Token.None))
            : ImmutableSortedDictionary<ResourceId, GuestReport>.Empty);

    private static TimeSpan Second(int number) => TimeSpan.FromSeconds(number);
}

using System.Collections.Immutable;
using AkkaHa.Core.Decisions;
using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Decisions.Lifecycle;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.Tests.Decisions.Placement;

namespace AkkaHa.Core.Tests.Decisions;

/// <summary>A restarted daemon that has lost all records of its guests.</summary>
public class GuestSearchTests
{
    private readonly Cluster _cluster = new(3);

    public GuestSearchTests()
    {
        _cluster.Add(1, on: 1).Add(2, on: 2).Run();
        _cluster.RestartDaemon(1);
    }

    [Fact]
    public void A_guest_missing_from_a_new_session_is_searched_for_before_the_session_opens()
    {
        var seen = Seen();
        Assert.Empty(Admissions.Decide(_cluster.State, seen, _cluster.Manager));

        var search = Assert.Single(GuestSearch.Open(_cluster.State, seen));
        Assert.Equal((Cluster.Node(1), Cluster.Vm(1)), (search.Session.Node, Assert.Single(search.Placed).Id));
    }

    [Theory]
    [InlineData(GuestState.Running, ActualState.Started)]
    [InlineData(GuestState.Stopped, ActualState.Recovery)]
    internal void The_log_follows_the_search_result(GuestState found, ActualState actual)
    {
        var seen = Seen(new GuestReport(Cluster.Vm(1), Guid.Empty, found, Token.None));
        Assert.Empty(GuestSearch.Open(_cluster.State, seen));

        _cluster.Give(Assert.IsType<OpenSession>(Assert.Single(Admissions.Decide(_cluster.State, seen, _cluster.Manager))));
        Assert.Equal(actual, _cluster[1].Actual);
    }

    [Fact]
    public void For_an_older_node_an_unlisted_guest_counts_as_absent()
    {
        var seen = Seen(searches: false);
        Assert.Empty(GuestSearch.Open(_cluster.State, seen));
        Assert.IsType<OpenSession>(Assert.Single(Admissions.Decide(_cluster.State, seen, _cluster.Manager)));
    }

    [Fact]
    public void A_node_that_finds_manual_starts_only_by_search_must_answer_the_search()
    {
        _cluster.Add(3);
        var seen = Asked(_cluster.Seen(), guest: null);
        Assert.Null(Unheard(seen));
        Assert.Equal(3, GuestSearch.Open(_cluster.State, seen).Count(search => search.Unwatched.Any(g => g.Id == Cluster.Vm(3))));

        var stopped = new GuestReport(Cluster.Vm(3), Guid.Empty, GuestState.Stopped, Token.None);
        Assert.Null(Unheard(Asked(seen, stopped with { SearchedAsOf = _cluster[3].UnheardSince - 1 })));
        Assert.IsType<ReleaseUnheard>(Unheard(Asked(seen, stopped with { SearchedAsOf = _cluster.State.AppliedIndex })));
    }

    [Fact]
    public void A_leaving_node_first_reports_any_manually_started_guest()
    {
        _cluster.Add(3);
        var stopped = new GuestReport(Cluster.Vm(3), Guid.Empty, GuestState.Stopped, Token.None) { SearchedAsOf = _cluster.State.AppliedIndex };

        Assert.DoesNotContain(Admissions.Decide(_cluster.State, Leaving(guest: null), _cluster.Manager), c => c is LeaveNode);
        Assert.Contains(Admissions.Decide(_cluster.State, Leaving(stopped), _cluster.Manager), c => c is LeaveNode);

        Observations Leaving(GuestReport? guest) => Asked(_cluster.Seen(), guest) is var seen
            ? seen with { Reports = seen.Reports.SetItem(Cluster.Node(3), seen.Reports[Cluster.Node(3)] with { IsLeaving = true }) }
            : seen;
    }

    private LogCommand? Unheard(Observations seen) => NextStep.Decide(_cluster.State, _cluster[3], seen, new NodeViews(_cluster.State, seen));

    /// <summary>All nodes have answered the query, but their scans do not show unmanaged instances.</summary>
    private Observations Asked(Observations seen, GuestReport? guest) => seen with
    {
        Reports = seen.Reports.ToImmutableSortedDictionary(r => r.Key, r => r.Value with
        {
            Session = _cluster.State.Nodes[r.Key].Session!.Value,
            AsOf = _cluster.State.AppliedIndex,
            HidesStrangers = true,
            Guests = guest is null ? r.Value.Guests : r.Value.Guests.SetItem(guest.Id, guest),
        }),
    };

    private Observations Seen(GuestReport? found = null, bool searches = true)
    {
        var seen = _cluster.Seen();
        var report = seen.Reports[Cluster.Node(1)] with { SearchesGuests = searches };
        var guests = report.Guests.Clear();
        return seen with { Reports = seen.Reports.SetItem(Cluster.Node(1), report with { Guests = found is null ? guests : guests.Add(found.Id, found) }) };
    }
}

using System.Collections.Immutable;
using AkkaHa.Core.Decisions;
using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Decisions.Lifecycle;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.Tests.Decisions.Placement;

namespace AkkaHa.Core.Tests.Decisions;

/// <summary>A daemon that starts anew and has lost all that was kept of its guests.</summary>
public class GuestSearchTests
{
    private readonly Cluster _cluster = new(3);

    public GuestSearchTests()
    {
        _cluster.Add(1, on: 1).Add(2, on: 2).Run();
        _cluster.RestartDaemon(1);
    }

    [Fact]
    public void A_guest_that_a_new_session_does_not_name_is_looked_for_before_the_session_is_opened()
    {
        var seen = Seen();
        Assert.Empty(Admissions.Decide(_cluster.State, seen, _cluster.Manager));

        var search = Assert.Single(GuestSearch.Open(_cluster.State, seen));
        Assert.Equal((Cluster.Node(1), Cluster.Vm(1)), (search.Session.Node, Assert.Single(search.Placed).Id));
    }

    [Theory]
    [InlineData(GuestState.Running, ActualState.Started)]
    [InlineData(GuestState.Stopped, ActualState.Recovery)]
    public void What_the_search_has_found_is_what_the_log_goes_by(GuestState found, ActualState actual)
    {
        var seen = Seen(new GuestReport(Cluster.Vm(1), Guid.Empty, found, Token.None));
        Assert.Empty(GuestSearch.Open(_cluster.State, seen));

        _cluster.Give(Assert.IsType<OpenSession>(Assert.Single(Admissions.Decide(_cluster.State, seen, _cluster.Manager))));
        Assert.Equal(actual, _cluster[1].Actual);
    }

    [Fact]
    public void A_node_of_an_earlier_version_speaks_by_what_it_leaves_out()
    {
        var seen = Seen(searches: false);
        Assert.Empty(GuestSearch.Open(_cluster.State, seen));
        Assert.IsType<OpenSession>(Assert.Single(Admissions.Decide(_cluster.State, seen, _cluster.Manager)));
    }

    [Fact]
    public void Where_a_guest_that_was_started_by_hand_is_seen_only_by_who_asks_for_it_silence_is_no_answer()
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
    public void A_node_that_leaves_answers_first_whether_somebody_has_started_a_guest_there()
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

    /// <summary>All nodes have been asked what runs there, and hide strangers.</summary>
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

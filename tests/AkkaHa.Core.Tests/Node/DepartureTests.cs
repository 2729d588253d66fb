using System.Collections.Immutable;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Core.Node;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Tests.Node;

/// <summary>Three voters, each with a guest.</summary>
public class DepartureTests
{
    private static readonly ImmutableArray<NodeName> _nodes = [new("pve1"), new("pve2"), new("pve3")];
    private static readonly LeaseTerms _terms = new(TimeSpan.FromSeconds(10), TimeSpan.Zero, IsArmed: false);

    private ClusterState _state = ClusterState.Empty with
    {
        Configuration = new Configuration(1, 0, _nodes.ToImmutableSortedDictionary(n => n, n => new Voter(n, Guid.Empty, 1))),
        Nodes = _nodes.ToImmutableSortedDictionary(n => n, n => new NodeRecord(n, n.Value, NodeCondition.Online) { Admitted = BootOf(n), Terms = _terms, TermsIndex = 1 }),
        Resources = _nodes.Select((n, i) => new ResourceRecord(Definition(i), RequestedState.Started, ActualState.Started) { MayRun = [BootOf(n)] }).ToImmutableSortedDictionary(r => r.Id, r => r),
    };

    private ImmutableSortedSet<NodeName> _members = [.. _nodes];

    [Fact]
    public void One_of_three_daemons_may_stop()
    {
        Restart(1, at: 10);
        Assert.Equal(Departure.Free, Of(1));
    }

    [Fact]
    public void The_second_of_two_that_are_stopped_at_once_waits_for_the_first_to_return()
    {
        Restart(1, at: 10);
        Restart(2, at: 11);
        Assert.Equal(Departure.Free, Of(1));
        Assert.Equal([_nodes[2]], Of(2).Dependents);

        _members = _members.Remove(_nodes[0]);
        Assert.Equal([_nodes[2]], Of(2).Dependents);

        Return(1);
        Assert.Equal(Departure.Free, Of(2));
    }

    [Fact]
    public void When_all_daemons_stop_none_waits_once_all_have_requested_restart_leases()
    {
        Restart(1, at: 10);
        Restart(2, at: 11);
        Restart(3, at: 12);
        Assert.Equal(Departure.Free, Of(1));
        Assert.All([2, 3], number => Assert.Equal((0, false), (Of(number).Dependents.Count, Of(number).MayGoAtOnce)));
    }

    [Fact]
    public void A_daemon_that_depends_on_an_arbiter_waits_one_round_to_see_whether_it_stays()
    {
        _state = _state with { Nodes = _state.Nodes.Remove(_nodes[2]) };
        Restart(1, at: 10);
        var (stopped, mayGo) = Stop(1).Check(_state, _members, _round, Second(1));

        Assert.False(mayGo);
        Assert.True(stopped.Check(_state, _members, _round, Second(3)).MayGo);
        Assert.False(stopped.Check(_state, _members.Remove(_nodes[2]), _round, Second(3)).MayGo);
    }

    [Fact]
    public void A_node_that_left_cleanly_is_not_counted_on()
    {
        var left = _state.Nodes[_nodes[0]];
        _state = _state.With(left with { Condition = NodeCondition.Offline, Proof = new Proof(BootOf(_nodes[0]), ProofKind.CleanLeave, "pve1", 10) });
        Restart(2, at: 11);
        Assert.Equal([_nodes[2]], Of(2).Dependents);
    }

    [Fact]
    public void No_daemon_waits_for_a_node_without_guests_or_without_a_lease()
    {
        Restart(1, at: 10);
        Restart(2, at: 11);
        var armed = _state;
        _state = armed with { Resources = armed.Resources.Remove(Definition(2).Id) };
        Assert.Empty(Of(2).Dependents);
        _state = armed.With(armed.Nodes[_nodes[2]] with { LeaseFreeSince = 3 });
        Assert.Empty(Of(2).Dependents);
        _state = armed with { DisarmedSince = 3 };
        Assert.Equal(Departure.Free, Of(2));
    }

    [Fact]
    public void In_a_disarmed_cluster_a_daemon_stays_until_a_node_with_a_watchdog_can_get_its_restart_lease()
    {
        var guarded = _state.Nodes[_nodes[2]] with { LeaseFreeSince = 3, Terms = _terms with { WatchdogTimeout = TimeSpan.FromSeconds(3) } };
        _state = _state.With(guarded) with { DisarmedSince = 3 };
        Restart(1, at: 10);
        Restart(2, at: 11);
        Assert.Equal(Departure.Free, Of(1));
        var (stopped, mayGo) = Stop(2).Check(_state, _members, _round, Second(1));
        (stopped, var mayGoLater) = stopped.Check(_state, _members, _round, Second(4));
        Assert.Equal((false, false), (mayGo, mayGoLater));
        Assert.Empty(stopped.Dependents);

        _state = _state.With(guarded with { Terms = guarded.Terms with { RestartsAt = Second(4) }, TermsIndex = 12 });
        (stopped, mayGo) = stopped.Check(_state, _members, _round, Second(5));

        Assert.False(mayGo);
        Assert.True(stopped.Check(_state, _members, _round, Second(7)).MayGo);
    }

    [Fact]
    public void A_vote_that_completes_no_majority_does_not_delay_a_stop()
    {
        _members = [_nodes[1]];
        Restart(2, at: 11);
        Assert.Equal(Departure.Free, Of(2));
    }

    [Fact]
    public void A_daemon_stays_for_nodes_that_need_its_vote_but_only_until_its_deadline()
    {
        Restart(1, at: 10);
        Restart(2, at: 11);
        var (stopped, mayGo) = Stop(2).Check(_state, _members, _round, Second(1));
        Assert.Equal((false, true), (mayGo, stopped.IsNeeded));
        Assert.False(stopped.Check(_state, _members, _round, Second(59)).MayGo);

        (stopped, mayGo) = stopped.Check(_state, _members, _round, Second(60));
        Assert.True(mayGo);
        Assert.Equal([_nodes[2]], stopped.Dependents);
    }

    [Fact]
    public void A_daemon_stays_until_its_departure_is_in_the_log()
    {
        var stopped = Stop(1);
        Assert.False(stopped.Check(_state, _members, _round, Second(1)).MayGo);
        Assert.True((stopped with { IsLogged = false }).Check(_state, _members, _round, Second(1)).MayGo);
        Restart(1, at: 10);
        Assert.True(stopped.Check(_state, _members, _round, Second(1)).MayGo);
    }

    [Fact]
    public void Other_stopping_daemons_get_one_round_to_obtain_their_restart_leases()
    {
        foreach (var number in new[] { 1, 2, 3 })
            Restart(number, at: 9 + number);
        var (stopped, mayGo) = Stop(3).Check(_state, _members, _round, Second(1));
        Assert.False(mayGo);
        Assert.False(stopped.Check(_state, _members, _round, Second(2)).MayGo);
        Assert.True(stopped.Check(_state, _members, _round, Second(3)).MayGo);
    }

    private static readonly TimeSpan _round = TimeSpan.FromSeconds(2);

    private StoppedDaemon Stop(int number) => new(_nodes[number - 1], IsLogged: true, Second(0), Timeout: Second(60));

    private static TimeSpan Second(int number) => TimeSpan.FromSeconds(number);

    private Departure Of(int number) => Departure.Of(_state, _members, _nodes[number - 1]);

    private void Restart(int number, long at) =>
        _state = _state.With(_state.Nodes[_nodes[number - 1]] with { Terms = _terms with { NodeTtl = TimeSpan.FromSeconds(60), RestartsAt = TimeSpan.FromSeconds(at) }, TermsIndex = at });

    private void Return(int number)
    {
        _members = _members.Add(_nodes[number - 1]);
        _state = _state.With(_state.Nodes[_nodes[number - 1]] with { Terms = _terms, TermsIndex = 20 });
    }

    private static Boot BootOf(NodeName node) => new(node, new BootId($"boot of {node}"));

    private static ResourceDefinition Definition(int number) => new(ResourceId.Vm(100 + number), Guid.Empty, "", 64, 1, []);
}

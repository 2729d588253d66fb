using System.Collections.Immutable;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Tests.Membership;

public class FormationTests
{
    private static readonly NodeName _pve1 = new("pve1");
    private static readonly NodeName _pve2 = new("pve2");
    private static readonly NodeName _pve3 = new("pve3");
    private static readonly ImmutableSortedSet<NodeName> _three = [_pve1, _pve2, _pve3];
    private static readonly TimeSpan _now = TimeSpan.FromMinutes(5);

    [Fact]
    public void An_isolated_node_only_polls_and_reports_what_it_waits_for()
    {
        var (formation, steps) = Node(_pve1).Tick(_now);

        Assert.IsType<FormationStep.Ask>(Assert.Single(steps));
        Assert.Equal("no quorum: 1 of 3 votes are here and 2 are needed; no answer from pve2, pve3", formation.WaitsFor(_now));
    }

    [Fact]
    public void The_newest_configuration_identifies_the_cluster_until_one_is_committed()
    {
        var (committed, newest) = (Guid.NewGuid(), Guid.NewGuid());
        Configuration Of(Guid cluster) => new(1, 0, ImmutableSortedDictionary<NodeName, Voter>.Empty) { ClusterId = cluster };

        Assert.Equal(newest, Formation.ClusterOf(committed: null, Of(newest)));
        Assert.Equal(committed, Formation.ClusterOf(Of(committed), Of(newest)));
        Assert.Null(Formation.ClusterOf(committed: null, Of(Guid.Empty)));
    }

    [Fact]
    public void The_lowest_name_of_a_majority_forms_the_cluster_with_a_majority_of_promises()
    {
        var (candidate, steps) = Node(_pve1).Heard(Outside(_pve2), _now).Tick(_now);
        var request = Assert.Single(steps.OfType<FormationStep.RequestPromises>());
        Assert.Equal([_pve2], request.Voters);

        var (_, formed) = candidate.Answered(_pve2, request.Round, granted: true, _now);

        Assert.IsType<FormationStep.Form>(Assert.Single(formed));
    }

    [Fact]
    public void A_higher_name_does_not_form_a_cluster_while_it_hears_a_lower_one()
    {
        var (_, steps) = Node(_pve2).Heard(Outside(_pve1), _now).Heard(Outside(_pve3), _now).Tick(_now);

        Assert.Empty(steps.OfType<FormationStep.RequestPromises>());
    }

    [Fact]
    public void The_next_name_forms_the_cluster_if_the_lowest_does_not_in_time()
    {
        var (waiting, none) = Node(_pve2).Heard(Outside(_pve1), _now).Heard(Outside(_pve3), _now).Tick(_now);
        var later = _now + FormationSettings.Default.QuorumTimeout;
        var (candidate, steps) = waiting.Heard(Outside(_pve1), later).Heard(Outside(_pve3), later).Tick(later);

        Assert.Empty(none.OfType<FormationStep.RequestPromises>());
        var request = Assert.Single(steps.OfType<FormationStep.RequestPromises>());
        Assert.IsType<FormationStep.Form>(Assert.Single(candidate.Answered(_pve3, request.Round, granted: true, later).Steps));
    }

    [Fact]
    public void A_promise_is_exclusive_until_it_expires()
    {
        var (promised, first) = Node(_pve3).Requested(_pve2, _now);
        var (_, second) = promised.Requested(_pve1, _now);
        var (_, later) = promised.Requested(_pve1, _now + FormationSettings.Default.PromiseTtl);

        Assert.True(first);
        Assert.False(second);
        Assert.True(later);
    }

    [Fact]
    public void A_promise_that_comes_too_late_forms_nothing()
    {
        var (candidate, steps) = Node(_pve1).Heard(Outside(_pve2), _now).Tick(_now);
        var round = steps.OfType<FormationStep.RequestPromises>().Single().Round;

        var (_, late) = candidate.Answered(_pve2, round, granted: true, _now + FormationSettings.Default.PromiseTtl);

        Assert.Empty(late);
    }

    [Fact]
    public void A_candidate_that_promised_a_lower_name_does_not_use_the_promises_it_had_requested()
    {
        var (candidate, steps) = Node(_pve2).Heard(Outside(_pve3), _now).Tick(_now);
        var round = steps.OfType<FormationStep.RequestPromises>().Single().Round;

        var (promised, answer) = candidate.Requested(_pve1, _now);
        var (_, formed) = promised.Answered(_pve3, round, granted: true, _now);

        Assert.True(answer);
        Assert.Empty(formed);
    }

    [Fact]
    public void A_quorate_cluster_is_joined_rather_than_another_one_formed()
    {
        var (_, steps) = Node(_pve1).Heard(Outside(_pve2), _now).Heard(new FormationAnswer(_pve3, 1, FormationStanding.Quorate, 1), _now).Tick(_now);

        Assert.Equal(new FormationStep.Join(_pve3), Assert.Single(steps));
    }

    [Fact]
    public void A_newly_started_node_waits_for_answers_before_it_forms_a_cluster()
    {
        var started = Node(_pve1) with { StartedAt = _now };
        var heard = started.Heard(Outside(_pve2), _now);

        Assert.Empty(heard.Tick(_now).Steps.OfType<FormationStep.RequestPromises>());
        Assert.Single(heard.Heard(Outside(_pve3), _now).Tick(_now).Steps.OfType<FormationStep.RequestPromises>());
        var later = _now + FormationSettings.Default.AnswerTtl;
        Assert.Single(started.Heard(Outside(_pve2), later).Tick(later).Steps.OfType<FormationStep.RequestPromises>());
    }

    [Fact]
    public void A_cluster_is_joined_only_once_its_voters_are_persisted()
    {
        var voters = Committed(2, 56, _pve1);
        var quorate = new FormationAnswer(_pve1, 1, FormationStanding.Quorate, 2) { Committed = voters };
        var node = Node(_pve2) with { StartedAt = _now };

        var (waiting, asks) = node.Heard(quorate, _now).Tick(_now);
        var (_, joins) = waiting.Remembering(voters.Version).Tick(_now);

        Assert.IsType<FormationStep.Ask>(Assert.Single(asks));
        Assert.Equal(new FormationStep.Join(_pve1), Assert.Single(joins));
    }

    [Fact]
    public void A_node_with_a_failed_journal_joins_after_a_timeout()
    {
        var later = _now + FormationSettings.Default.QuorumTimeout;
        var quorate = new FormationAnswer(_pve1, 1, FormationStanding.Quorate, 1) { Committed = Committed(1, 56, _pve1) };

        var (_, steps) = (Node(_pve2) with { StartedAt = _now }).Heard(quorate, later).Tick(later);

        Assert.Equal(new FormationStep.Join(_pve1), Assert.Single(steps));
    }

    [Fact]
    public void A_node_with_a_failed_journal_does_not_join_a_cluster_that_has_excluded_voters()
    {
        var later = _now + FormationSettings.Default.QuorumTimeout;
        var quorate = new FormationAnswer(_pve1, 1, FormationStanding.Quorate, 2) { Committed = Committed(2, 56, _pve1) };
        var node = (Node(_pve2) with { StartedAt = _now }).Heard(quorate, later);

        Assert.DoesNotContain(node.Tick(later).Steps, step => step is FormationStep.Join);
        Assert.Contains("as soon as its akkaha.data-directory is writable", node.WaitsFor(later), StringComparison.Ordinal);
        Assert.Equal(new FormationStep.Join(_pve1), Assert.Single(node.Remembering(new ConfigurationVersion(2, 40)).Tick(later).Steps));
    }

    [Fact]
    public void The_generation_of_an_older_release_is_persisted_only_if_its_node_is_quorate()
    {
        var answer = new FormationAnswer(_pve1, 1, FormationStanding.Quorate, 2) { Electorate = new Electorate(new ConfigurationVersion(2, 70), [_pve1]) };

        Assert.Equal(new ConfigurationVersion(2, -1), answer.ToRemember?.Version);
        Assert.Equal([_pve1], answer.ToRemember!.Voters.Keys);
        Assert.Null((answer with { Standing = FormationStanding.Forming }).ToRemember);
        Assert.Null((answer with { Electorate = new Electorate(new ConfigurationVersion(1, 70), [_pve1]) }).ToRemember);
    }

    [Fact]
    public void A_node_whose_replica_has_no_vote_is_not_awaited_and_forms_no_cluster()
    {
        var (_, steps) = Node(_pve2).Heard(Outside(_pve1) with { HasNoVote = true }, _now).Heard(Outside(_pve3), _now).Tick(_now);
        var (alone, none) = Node(_pve2).Heard(Outside(_pve1) with { HasNoVote = true }, _now).Tick(_now);

        Assert.Equal([_pve3], Assert.Single(steps.OfType<FormationStep.RequestPromises>()).Voters);
        Assert.IsType<FormationStep.Ask>(Assert.Single(none));
        Assert.Equal([_pve2], alone.Heard(_now));
    }

    [Fact]
    public void A_restored_vote_counts_even_if_only_the_other_node_knows_of_it()
    {
        var replica = Guid.NewGuid();
        var alone = new Electorate(new ConfigurationVersion(2, 50), [_pve3]);
        var both = new Electorate(new ConfigurationVersion(2, 66), [_pve1, _pve3]);
        var pve1 = (Node(_pve1) with { IsSound = false, Replica = replica }).Knowing(alone, _now);
        var pve3 = Outside(_pve3) with { Electorate = both };

        Assert.True(pve1.HasNoVote);
        Assert.True(pve1.Heard(pve3 with { YourReplica = Guid.NewGuid() }, _now).HasNoVote);
        var named = pve1.Heard(pve3 with { YourReplica = replica }, _now);
        Assert.False(named.HasNoVote);
        Assert.Equal([_pve3], Assert.Single(named.Tick(_now).Steps.OfType<FormationStep.RequestPromises>()).Voters);
        // What only one node knows is valid only while that node is heard.
        Assert.True(named.Tick(_now + FormationSettings.Default.AnswerTtl).Next.HasNoVote);
    }

    [Fact]
    public void A_node_reports_a_quorate_cluster_only_as_its_member()
    {
        var outside = Node(_pve1);
        Assert.Equal(FormationStanding.Outside, outside.Standing([], []));
        Assert.Equal(FormationStanding.Quorate, outside.Standing([_pve1, _pve2], [_pve1, _pve2]));
        Assert.Equal(FormationStanding.Outside, outside.Standing([_pve2, _pve3], [_pve2, _pve3]));
        var joined = outside.Heard(new FormationAnswer(_pve2, 1, FormationStanding.Quorate, 0), _now).Tick(_now).Next;
        Assert.Equal(FormationStanding.Forming, joined.Standing([_pve1, _pve2], [_pve1]));
        Assert.Equal(FormationStanding.Forming, joined.Standing([_pve1, _pve2], [_pve1, _pve2], isLeaving: true));
    }

    [Fact]
    public void A_member_yields_only_to_another_member_and_a_joining_node_records_any_quarantine()
    {
        var joined = Node(_pve1).Heard(new FormationAnswer(_pve2, 1, FormationStanding.Quorate, 0), _now).Tick(_now).Next;
        Assert.True(joined.GivesWayTo(_pve2, [_pve1, _pve2]));
        Assert.False(joined.GivesWayTo(_pve3, [_pve1, _pve2]));
        Assert.False(Node(_pve1).GivesWayTo(_pve2, [_pve1, _pve2]));
        Assert.Null(joined.QuarantinedBy(_pve3, _now).Quarantine);
        Assert.Equal(_pve3, Node(_pve1).QuarantinedBy(_pve3, _now).Quarantine?.By);
    }

    [Fact]
    public void A_responding_node_with_a_silent_daemon_has_a_stalled_connection()
    {
        var node = Node(_pve1).Heard(Outside(_pve2), _now);
        Assert.Equal([_pve3], node.Stalled(_three, _ => true, _now));
        Assert.Empty(node.Stalled(_three, _ => false, _now));
    }

    [Fact]
    public void Committed_voters_are_persisted_once_and_older_ones_never()
    {
        var node = Node(_pve1).Remembering(Committed(2, 5, _pve1).Version);
        Assert.True(node.MustRemember(Committed(2, 6, _pve1)));
        Assert.False(node.MustRemember(Committed(2, 5, _pve1)));
        Assert.False(node.MustRemember(null));
    }

    [Fact]
    public void The_newest_generation_is_joined()
    {
        var (_, steps) = Node(_pve1)
            .Heard(new FormationAnswer(_pve2, 1, FormationStanding.Quorate, 1), _now)
            .Heard(new FormationAnswer(_pve3, 1, FormationStanding.Quorate, 2), _now)
            .Tick(_now);

        Assert.Equal(new FormationStep.Join(_pve3), Assert.Single(steps));
    }

    [Fact]
    public void Voters_known_to_another_node_count_while_its_answer_is_valid_and_older_ones_get_no_promise()
    {
        var two = new Electorate(new ConfigurationVersion(1, 9), [_pve1, _pve2]);
        var one = new Electorate(new ConfigurationVersion(2, 12), [_pve1]);
        var told = Node(_pve2).Heard(Outside(_pve1) with { Electorate = two }, _now);

        Assert.Equal(two, told.Electorate);
        Assert.False(told.Requested(_pve1, _now, new ConfigurationVersion(1, 3)).IsGranted);
        Assert.True(told.Requested(_pve1, _now, two.Version).IsGranted);
        Assert.Equal(_three, told.Tick(_now + FormationSettings.Default.AnswerTtl).Next.Electorate.Voters);
        // One vote of an operator's new generation forms a cluster, and the node that was left out forms none.
        Assert.IsType<FormationStep.RequestPromises>(Node(_pve1).Knowing(two, _now).Heard(Outside(_pve2), _now).Tick(_now).Steps[^1]);
        Assert.IsType<FormationStep.Form>(Assert.Single(Node(_pve1).Knowing(one, _now).Tick(_now).Steps));
        Assert.IsType<FormationStep.Ask>(Assert.Single(Node(_pve2).Heard(Outside(_pve1) with { Electorate = one }, _now).Heard(Outside(_pve3), _now).Tick(_now).Steps));
        Assert.IsType<FormationStep.Ask>(Assert.Single((Node(_pve1) with { IsSound = false }).Heard(Outside(_pve2), _now).Tick(_now).Steps));
    }

    [Fact]
    public void A_forming_cluster_is_joined_only_by_nodes_that_promised_it()
    {
        var forming = new FormationAnswer(_pve1, 1, FormationStanding.Forming, 0);
        var (promised, _) = Node(_pve2).Requested(_pve1, _now);

        Assert.Equal(new FormationStep.Join(_pve1), Assert.Single(promised.Heard(forming, _now).Tick(_now).Steps));
        Assert.Empty(Node(_pve2).Heard(forming, _now).Tick(_now).Steps.OfType<FormationStep.Join>());
    }

    [Fact]
    public void A_node_with_different_settings_does_not_join_and_names_them_unless_they_may_differ()
    {
        var longer = new Agreement(Agreement.None.Values.Add("akkaha.lease.node-ttl", "12 s"));
        var shorter = new Agreement(Agreement.None.Values.Add("akkaha.lease.node-ttl", "10 s"));
        var quorate = new FormationAnswer(_pve3, 1, FormationStanding.Quorate, 1) { Agreement = shorter };
        var other = (Node(_pve1) with { Agreement = longer }).Heard(quorate, _now).Heard(Outside(_pve2) with { Agreement = shorter }, _now);

        Assert.Equal([new FormationStep.Ask()], other.Tick(_now).Steps);
        Assert.Contains("akkaha.lease.node-ttl is 12 s here and 10 s on pve2; akkaha.lease.node-ttl is 12 s here and 10 s on pve3", other.WaitsFor(_now), StringComparison.Ordinal);
        Assert.Contains("set akkaha.settings-may-differ = on", other.WaitsFor(_now), StringComparison.Ordinal);
        Assert.Equal(new FormationStep.Join(_pve3), Assert.Single((other with { MayDiffer = true }).Tick(_now).Steps));
    }

    [Fact]
    public void Nodes_that_agree_form_a_cluster_without_one_that_differs_and_promise_it_nothing()
    {
        var differs = Outside(_pve1) with { Agreement = new Agreement(Agreement.None.Values.Add("akkaha.quorum.resolver", "keep-oldest")) };
        var own = new Agreement(Agreement.None.Values.Add("akkaha.quorum.resolver", "vote-majority"));
        var pve2 = (Node(_pve2) with { Agreement = own }).Heard(differs, _now).Heard(Outside(_pve3) with { Agreement = own }, _now);

        Assert.False(pve2.Requested(_pve1, _now).IsGranted);
        Assert.Equal([_pve3], pve2.Tick(_now).Steps.OfType<FormationStep.RequestPromises>().Single().Voters);
    }

    [Fact]
    public void Configured_votes_are_compared_only_until_the_log_has_voters()
    {
        var two = new Agreement(Agreement.None.Values.Add(Agreement.VotesKey, "pve1 pve2"));
        var three = new Agreement(Agreement.None.Values.Add(Agreement.VotesKey, "pve1 pve2 pve3"));
        var answer = new FormationAnswer(_pve3, 1, FormationStanding.Quorate, 1) { Agreement = three };
        var joining = Node(_pve1) with { Agreement = two };

        Assert.Empty(joining.Heard(answer, _now).Tick(_now).Steps.OfType<FormationStep.Join>());
        Assert.Single(joining.Heard(answer with { Electorate = new Electorate(new ConfigurationVersion(1, 9), _three) }, _now).Tick(_now).Steps.OfType<FormationStep.Join>());
    }

    [Theory]
    [InlineData(3)]
    [InlineData(5)]
    [InlineData(7)]
    public void A_cluster_is_formed_only_while_a_majority_of_promises_to_it_holds(int voters)
    {
        var names = Enumerable.Range(1, voters).Select(i => new NodeName($"pve{i}")).ToImmutableSortedSet();
        for (var seed = 0; seed < 500; seed++)
        {
            var chance = new Random(seed);
            var nodes = names.ToDictionary(n => n, n => new Formation(n, names, FormationSettings.Default));
            var promises = new Dictionary<NodeName, (NodeName To, TimeSpan Until)>();
            var now = _now;
            for (var step = 0; step < 200; step++)
            {
                now += TimeSpan.FromMilliseconds(chance.Next(0, 120));
                var self = names[chance.Next(voters)];
                foreach (var other in names.Where(n => n != self && chance.Next(2) == 0))
                    nodes[self] = nodes[self].Heard(Outside(other), now);
                (nodes[self], var steps) = nodes[self].Tick(now);
                foreach (var request in steps.OfType<FormationStep.RequestPromises>())
                {
                    promises[self] = (self, now + FormationSettings.Default.PromiseTtl);
                    foreach (var voter in request.Voters.Where(_ => chance.Next(3) != 0))
                    {
                        (nodes[voter], var isGranted) = nodes[voter].Requested(self, now);
                        if (isGranted)
                            promises[voter] = (self, now + FormationSettings.Default.PromiseTtl);
                        (nodes[self], var more) = nodes[self].Answered(voter, request.Round, isGranted, now);
                        if (more.OfType<FormationStep.Form>().Any())
                            Assert.True(promises.Values.Count(p => p.To == self && p.Until > now) >= Majorities.Of(voters), $"seed {seed}");
                    }
                }
            }
        }
    }

    private static Configuration Committed(long generation, long index, params NodeName[] voters) =>
        new(generation, index, voters.ToImmutableSortedDictionary(n => n, n => new Voter(n, Guid.NewGuid(), 1)));

    private static Formation Node(NodeName self) => new(self, _three, FormationSettings.Default);

    private static FormationAnswer Outside(NodeName node) => new(node, 1, FormationStanding.Outside, 0);
}

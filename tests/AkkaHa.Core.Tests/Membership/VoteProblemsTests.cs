using System.Collections.Immutable;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Tests.Membership;

public class VoteProblemsTests
{
    private static readonly ImmutableSortedSet<NodeName> _three = Nodes("pve1", "pve2", "pve3");

    [Fact]
    public void A_single_vote_among_three_nodes_is_reported_with_the_next_command() =>
        Assert.Equal("1 of 1 votes: if pve1 fails, the cluster loses quorum; pve2 has no vote: akkaha voter add pve2",
            Assert.Single(VoteProblems.Of(Nodes("pve1"), _three, _three).Texts()));

    [Fact]
    public void Two_votes_depend_on_each_other_until_a_third_is_added() =>
        Assert.Equal(
            "2 of 2 votes: if pve1 or pve2 fails, the cluster loses quorum; pve3 has no vote: akkaha voter add pve3",
            Assert.Single(VoteProblems.Of(Nodes("pve1", "pve2"), _three, _three).Texts()));

    [Fact]
    public void A_majority_without_a_spare_vote_is_reported_even_if_no_node_can_get_one() =>
        Assert.Equal("2 of 3 votes: if pve1 or pve3 fails, the cluster loses quorum",
            Assert.Single(VoteProblems.Of(_three, _three, Nodes("pve1", "pve3")).Texts()));

    [Fact]
    public void A_voter_missing_from_the_settings_is_reported_with_a_remedy() =>
        Assert.Equal(
            "pve3 has a vote but is not configured as a voter here. A node without a vote in its own settings never becomes CRM. "
                + "Add it to akkaha.nodes with votes = 1 on every node and restart the daemons, or remove its vote: akkaha voter remove pve3",
            VoteProblems.Of(_three, Nodes("pve1", "pve2"), Nodes("pve1", "pve2")).Texts().First());

    [Fact]
    public void An_excluded_voter_must_stay_off_until_it_learns_of_its_exclusion()
    {
        Assert.Empty(VoteProblems.Unaware([]));
        Assert.StartsWith("pve2 and pve3 do not know yet that their votes are gone: keep them off or unplugged", Assert.Single(VoteProblems.Unaware(Nodes("pve2", "pve3"))), StringComparison.Ordinal);
        Assert.StartsWith("pve2 does not know yet that its vote is gone: keep it off", Assert.Single(VoteProblems.Unaware(Nodes("pve2"))), StringComparison.Ordinal);
    }

    [Fact]
    public void A_log_that_was_restored_everywhere_leads_to_the_next_command() =>
        Assert.Contains("power off all other nodes and continue from this one: akkaha quorum expected 1 --dead pve2,pve3", VoteProblems.WayOut(new NodeName("pve1"), isRolledBack: true, _three, [], [], _three), StringComparison.Ordinal);

    [Fact]
    public void The_restored_log_of_the_only_voter_leads_to_the_same_command() =>
        Assert.Contains(
            "No other node has one, so power off all other nodes and continue from this one: akkaha quorum expected 1 --dead pve2,pve3",
            VoteProblems.WayOut(new NodeName("pve1"), isRolledBack: true, Nodes("pve1"), [], Nodes("pve1"), _three), StringComparison.Ordinal);

    [Fact]
    public void Nothing_is_reported_if_any_node_may_fail_or_there_is_only_one()
    {
        Assert.Empty(VoteProblems.Of(_three, _three, _three));
        Assert.Empty(VoteProblems.Of(Nodes("pve1"), Nodes("pve1"), Nodes("pve1")));
    }

    [Fact]
    public void Without_quorum_the_advice_is_to_restore_the_others_and_only_a_voter_may_continue_alone()
    {
        Assert.Equal(
            "bring pve2 or pve3 back; only if they are off and stay off (add --disarm if they ran without this node): akkaha quorum expected 1 --dead pve2,pve3",
            VoteProblems.WayOut(new NodeName("pve1"), isRolledBack: false, _three, Nodes("pve1"), [], _three));
        Assert.StartsWith("bring pve3 back, and pve2 will vote again automatically; only if pve3 stays off permanently", VoteProblems.WayOut(new NodeName("pve1"), isRolledBack: false, _three, Nodes("pve1"), Nodes("pve2"), _three), StringComparison.Ordinal);
        Assert.Equal("all voters are reachable: wait for them to form a cluster", VoteProblems.WayOut(new NodeName("pve1"), isRolledBack: false, _three, _three, [], _three));
        Assert.StartsWith("all voters (pve1) are unreachable", VoteProblems.WayOut(new NodeName("pve2"), isRolledBack: false, Nodes("pve1"), [], [], _three), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(2, true)]
    [InlineData(30, false)]
    public void A_new_node_has_some_seconds_to_get_its_vote(int seconds, bool isExcused)
    {
        var reached = Nodes("pve3").ToDictionary(node => node, _ => TimeSpan.Zero);

        Assert.Equal(isExcused, VoteProblems.JustJoined(Nodes("pve3"), reached, TimeSpan.FromSeconds(seconds)).Any());
    }

    [Fact]
    public void An_arbiter_is_not_advised_to_go_on_alone()
    {
        Assert.Equal(
            "an arbiter cannot go on without a host: bring pve1 or pve2 back, or repair the network",
            VoteProblems.WithoutHosts(_three, here: Nodes("pve3"), arbiters: Nodes("pve3")));
        Assert.Null(VoteProblems.WithoutHosts(_three, here: Nodes("pve1"), arbiters: Nodes("pve3")));
    }

    private static ImmutableSortedSet<NodeName> Nodes(params string[] names) => [.. names.Select(n => new NodeName(n))];
}

using System.Collections.Immutable;
using AkkaHa.Core.Leases;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Tests.Leases;

public class LeaseHolderTests
{
    private static readonly Boot _boot = new(new NodeName("pve3"), new BootId("b1"));
    private static readonly Configuration _three = Configuration(0, "pve1", "pve2", "pve3");
    private static readonly LeaseHolder _holder = new(_boot, TimeSpan.FromSeconds(10));

    [Fact]
    public void A_lease_counts_from_the_request_and_not_from_the_answers()
    {
        var (holder, request) = _holder.Begin(At(100));
        (holder, var first) = holder.OnAnswer(Grant(request, "pve1"));
        Assert.Null(first);
        (holder, _) = holder.Begin(At(104));
        (holder, var granted) = holder.OnAnswer(Grant(request, "pve2"));
        Assert.Equal(At(110), granted!.Until);
        Assert.True(holder.IsHeld(At(109.9)));
        Assert.False(holder.IsHeld(At(110)));
    }

    [Fact]
    public void Voters_missing_from_the_settings_are_asked_once_an_answer_names_them()
    {
        ImmutableSortedSet<NodeName> configured = [new("pve1")];
        var (holder, request) = _holder.Begin(At(100));
        Assert.Equal(["pve1", "pve3"], holder.Voters(configured).Select(node => node.Value));

        (holder, _) = holder.OnAnswer(Grant(request, "pve1"));

        Assert.Equal(["pve1", "pve2", "pve3"], holder.Voters(configured).Select(node => node.Value));
    }

    [Fact]
    public void Grants_of_two_rounds_make_no_majority_and_one_voter_counts_once()
    {
        var (holder, one) = _holder.Begin(At(100));
        (holder, var two) = holder.Begin(At(101));
        Assert.NotEqual(one.Number, two.Number);
        (holder, var a) = holder.OnAnswer(Grant(one, "pve1"));
        (holder, var b) = holder.OnAnswer(Grant(two, "pve2"));
        (_, var c) = holder.OnAnswer(Grant(two, "pve2"));
        Assert.All([a, b, c], granted => Assert.Null(granted));
    }

    [Fact]
    public void A_later_daemon_of_the_same_boot_never_reuses_a_request_number()
    {
        var (first, one) = _holder.Begin(At(100));
        var (_, two) = first.Begin(At(100));
        var (_, later) = _holder.Begin(At(101));
        Assert.True(one.Number < two.Number && two.Number < later.Number);
    }

    [Fact]
    public void Grants_are_counted_under_the_newest_configuration_in_any_answer()
    {
        var five = Configuration(7, "pve1", "pve2", "pve3", "pve4", "pve5");
        var (holder, request) = _holder.Begin(At(100));
        (holder, _) = holder.OnAnswer(Grant(request, "pve4", five));
        (holder, var two) = holder.OnAnswer(Grant(request, "pve1"));
        (holder, var three) = holder.OnAnswer(Grant(request, "pve2"));
        Assert.Null(two);
        Assert.NotNull(three);
        Assert.Equal(five, holder.Configuration);
    }

    [Fact]
    public void An_uncommitted_configuration_also_needs_a_majority_of_the_committed_one()
    {
        // pve4 led, added pve5 and was cut off with it. The others have removed pve4 since, and deny this boot; pve3 has not heard of that yet.
        var four = Configuration(0, "pve1", "pve2", "pve3", "pve4");
        var never = Configuration(52, "pve1", "pve2", "pve3", "pve4", "pve5");
        var (holder, request) = _holder.Begin(At(100));
        (holder, var own) = holder.OnAnswer(Grant(request, "pve3", four));
        (holder, var leader) = holder.OnAnswer(Grant(request, "pve4", never) with { Earlier = [four] });
        (holder, var added) = holder.OnAnswer(Grant(request, "pve5", never) with { Earlier = [four] });
        Assert.All([own, leader, added], granted => Assert.Null(granted));
        (_, var committed) = holder.OnAnswer(Grant(request, "pve1", four));
        Assert.NotNull(committed);
    }

    [Fact]
    public void A_lagging_voter_does_not_block_a_lease_from_the_new_configuration()
    {
        var five = Configuration(7, "pve2", "pve3", "pve4", "pve5", "pve6");
        var (holder, request) = _holder.Begin(At(100));
        (holder, _) = holder.OnAnswer(Grant(request, "pve3"));
        (holder, _) = holder.OnAnswer(Grant(request, "pve4", five));
        (holder, _) = holder.OnAnswer(Grant(request, "pve5", five));
        (_, var granted) = holder.OnAnswer(Grant(request, "pve6", five));
        Assert.NotNull(granted);
    }

    [Fact]
    public void A_lease_never_exceeds_the_admitted_duration_whatever_the_current_settings_are()
    {
        var (holder, request) = new LeaseHolder(_boot, TimeSpan.FromSeconds(20)).Begin(At(100));
        (holder, _) = holder.OnAnswer(Grant(request, "pve1"));
        (_, var granted) = holder.OnAnswer(Grant(request, "pve2"));
        Assert.Equal(At(110), granted!.Until);
    }

    [Fact]
    public void Refusals_and_replicas_outside_the_configuration_do_not_count()
    {
        var (holder, request) = _holder.Begin(At(100));
        (holder, _) = holder.OnAnswer(Grant(request, "pve1"));
        var other = Grant(request, "pve2");
        (holder, var amnesiac) = holder.OnAnswer(other with { From = other.From with { Replica = new Guid(99, 0, 0, new byte[8]) } });
        (holder, var refused) = holder.OnAnswer(Grant(request, "pve3") with { Refusal = LeaseRefusal.Denied });
        Assert.Null(amnesiac);
        Assert.Null(refused);
        Assert.Contains("pve3 denies this boot", holder.WaitsFor(), StringComparison.Ordinal);
    }

    [Fact]
    public void The_highest_promised_epoch_among_the_answers_is_reported()
    {
        var (holder, request) = _holder.Begin(At(100));
        (holder, _) = holder.OnAnswer(Grant(request, "pve3") with { Refusal = LeaseRefusal.NotAdmitted, Promised = new Epoch(9, new NodeName("pve2"), 1) });
        (holder, _) = holder.OnAnswer(Grant(request, "pve1"));
        (_, var granted) = holder.OnAnswer(Grant(request, "pve2"));
        Assert.Equal(9, granted!.Promised.Number);
    }

    [Fact]
    public void The_promise_of_a_node_that_has_unknowingly_lost_its_vote_is_ignored()
    {
        var one = Configuration(35, "pve1");
        var (holder, request) = _holder.Begin(At(100));
        (holder, _) = holder.OnAnswer(Grant(request, "pve2") with { Promised = new Epoch(9, new NodeName("pve2"), 1) });
        (_, var granted) = holder.OnAnswer(Grant(request, "pve1", one));
        Assert.Equal(5, granted!.Promised.Number);
    }

    [Fact]
    public void A_promise_counts_while_the_removal_of_its_voter_is_uncommitted()
    {
        var two = Configuration(35, "pve1", "pve3");
        var (holder, request) = _holder.Begin(At(100));
        (holder, _) = holder.OnAnswer(Grant(request, "pve2") with { Promised = new Epoch(9, new NodeName("pve2"), 1) });
        (holder, _) = holder.OnAnswer(Grant(request, "pve1", two) with { Earlier = [_three] });
        (_, var granted) = holder.OnAnswer(Grant(request, "pve3"));
        Assert.Equal(9, granted!.Promised.Number);
    }

    [Fact]
    public void The_promise_of_a_node_that_alone_knows_of_its_vote_is_ignored()
    {
        var one = Configuration(35, "pve1");
        var added = Configuration(40, "pve1", "pve2");
        var (holder, request) = _holder.Begin(At(100));
        (holder, _) = holder.OnAnswer(Grant(request, "pve2", added) with { Earlier = [one], Promised = new Epoch(9, new NodeName("pve2"), 1) });
        (_, var granted) = holder.OnAnswer(Grant(request, "pve1", one));
        Assert.Equal(5, granted!.Promised.Number);
    }

    private static TimeSpan At(double seconds) => TimeSpan.FromSeconds(seconds);

    private static LeaseAnswer Grant(LeaseRequest request, string voter, Configuration? configuration = null) => new(
        new VoterIdentity(new NodeName(voter), Id(voter), 1), _boot, request.Number, LeaseRefusal.None, configuration ?? _three, new Epoch(5, new NodeName("pve1"), 1))
    { NodeTtl = _holder.NodeTtl };

    private static Guid Id(string voter) => new(voter[3] - '0', 0, 0, new byte[8]);

    private static Configuration Configuration(long index, params string[] voters) =>
        new(1, index, voters.ToImmutableSortedDictionary(v => new NodeName(v), v => new Voter(new NodeName(v), Id(v), 1)));
}

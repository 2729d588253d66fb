using System.Collections.Immutable;
using AkkaHa.Core.Leases;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.Tests.Decisions.Placement;
using static AkkaHa.Core.Tests.Leases.GrantLedgerTests;

namespace AkkaHa.Core.Tests.Leases;

public class ConfirmationTests
{
    private static readonly Boot _boot = new(new NodeName("pve3"), new BootId("b1"));
    private static readonly Epoch _epoch = new(5, new NodeName("pve1"), 1);
    private static readonly Configuration _configuration = new(
        1, 0, Enumerable.Range(1, 3).Select(Cluster.Node).ToImmutableSortedDictionary(n => n, n => new Voter(n, Guid.Empty, 1)));

    private readonly Confirmation _word = new(new BoundCase(_boot, 9, LeaseTerms.None), "root@pve1", _configuration, _epoch);

    [Fact]
    public void A_confirmation_counts_once_a_majority_has_no_active_lease()
    {
        var heard = _word.WithAnswer(From(1, TimeSpan.Zero));
        Assert.False(heard.IsAccepted);
        heard = heard.WithAnswer(From(2, TimeSpan.Zero));
        Assert.True(heard.IsAccepted);
        Assert.Equal(new ProveBoot(new Proof(_boot, ProofKind.Operator, "the word of root@pve1", 9)) { AsksHosts = true }, heard.Command);
    }

    [Fact]
    public void One_voter_that_may_have_granted_a_lease_contradicts_a_confirmation()
    {
        var heard = _word.WithAnswer(From(1, TimeSpan.Zero)).WithAnswer(From(2, TimeSpan.Zero)).WithAnswer(From(3, Seconds(3.2)));
        Assert.False(heard.IsAccepted);
        Assert.True(heard.IsContradicted);
        Assert.Contains("may have renewed its lease", heard.RefusalReason, StringComparison.Ordinal);
        Assert.Contains("try again in 4 s", heard.RefusalReason, StringComparison.Ordinal);
    }

    [Fact]
    public void Undecided_voters_and_answers_to_another_query_do_not_count()
    {
        var other = new BoundAnswer(Voter(2), _word.Question with { DenialIndex = 8 }, null, null) { LeaseLeft = TimeSpan.Zero };
        var heard = _word.WithAnswer(From(1, TimeSpan.Zero)).WithAnswer(other).WithAnswer(From(2, null)).WithAnswer(From(3, null));
        Assert.False(heard.IsAccepted);
        Assert.True(heard.IsAnswered);
        Assert.Contains("3 of 3 answered: it has no vote", heard.RefusalReason, StringComparison.Ordinal);
    }

    [Fact]
    public void A_confirmation_applies_only_to_the_boot_that_was_seen_as_lost()
    {
        var cluster = new Cluster(3);
        var seen = cluster.State.Nodes[Cluster.Node(3)].Admitted!.Value.Id;
        Assert.Contains("it is online", Confirmation.Refusal(cluster.State, Cluster.Node(3), seen), StringComparison.Ordinal);
        Assert.Contains("akkaha arm", Confirmation.Refusal(cluster.State with { DisarmedSince = 1 }, Cluster.Node(3), seen), StringComparison.Ordinal);
        cluster.Lose(3);
        Assert.Null(Confirmation.Refusal(cluster.State, Cluster.Node(3), seen));
        Assert.Contains("not a cluster node", Confirmation.Refusal(cluster.State, Cluster.Node(7), seen), StringComparison.Ordinal);

        cluster.PowerOn(Cluster.Node(3));
        cluster.Run();
        cluster.Lose(3);
        Assert.Contains("it has rebooted", Confirmation.Refusal(cluster.State, Cluster.Node(3), seen), StringComparison.Ordinal);
    }

    [Fact]
    public void Fence_devices_are_asked_about_a_lost_node_unless_the_operator_insists()
    {
        var cluster = new Cluster(3);
        var seen = cluster.State.Nodes[Cluster.Node(3)].Admitted!.Value.Id;
        Assert.False(Confirmation.NeedsDeviceCheck(cluster.State, Cluster.Node(3), seen, isForced: false));
        cluster.Lose(3);
        Assert.True(Confirmation.NeedsDeviceCheck(cluster.State, Cluster.Node(3), seen, isForced: false));
        Assert.False(Confirmation.NeedsDeviceCheck(cluster.State, Cluster.Node(3), seen, isForced: true));

        var word = Confirmation.Of(cluster.State, Cluster.Node(3), "root@pve1", _epoch, Seconds(10));
        cluster.Give(word.Command);
        Assert.True(Confirmation.IsNeedless(cluster.State, Cluster.Node(3)));
        Assert.False(Confirmation.NeedsDeviceCheck(cluster.State, Cluster.Node(3), seen, isForced: false));
    }

    [Fact]
    public void The_voters_have_a_second_to_answer()
    {
        var cluster = new Cluster(3);
        cluster.Lose(3);
        var word = Confirmation.Of(cluster.State, Cluster.Node(3), "root@pve1", _epoch, Seconds(10));
        Assert.Equal((false, true), (word.IsLate(Seconds(11)), word.IsLate(Seconds(11.1))));
    }

    private BoundAnswer From(int node, TimeSpan? left) =>
        new(Voter(node), _word.Question, null, left is null ? "it has no vote" : null) { LeaseLeft = left };

    private static VoterIdentity Voter(int node) => new(Cluster.Node(node), Guid.Empty, 1);
}

using System.Collections.Immutable;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Tests.Membership;

/// <summary>A member that has just joined is too busy to report.</summary>
public sealed class JoinGraceTests
{
    private static readonly Peer _old = new(new NodeName("pve1"), 1);
    private static readonly Peer _new = new(new NodeName("pve2"), 1);

    [Theory]
    [InlineData(0, 0)]
    [InlineData(15, 15)]
    [InlineData(600, 15)]
    public void A_long_silent_grace_does_not_hold_up_an_election_for_as_long(int silentGrace, int joinGrace) =>
        Assert.Equal(TimeSpan.FromSeconds(joinGrace), ResolverSettings.JoinGraceFor(TimeSpan.FromSeconds(silentGrace)));

    [Theory]
    [InlineData(0, 14, LinkCondition.Changing)]
    [InlineData(1, 14, LinkCondition.Changing)]
    [InlineData(1, 15, LinkCondition.Cut)]
    [InlineData(20, 22, LinkCondition.Cut)]
    internal void The_links_of_a_new_member_count_as_cut_only_after_the_grace_period(int silentFrom, int judgedAt, LinkCondition expected)
    {
        var joined = TimeSpan.FromMinutes(1);
        var links = new Links(ResolverSettings.Default with { JoinGrace = TimeSpan.FromSeconds(15) })
            .Observe([_old], ImmutableHashSet<(Peer, Peer)>.Empty, _ => true, TimeSpan.Zero);

        for (var second = 0; second <= judgedAt; second++)
        {
            HashSet<(Peer, Peer)> apart = second >= silentFrom ? [(_old, _new)] : [];
            links = links.Observe([_old, _new], apart, peer => peer == _old, joined + TimeSpan.FromSeconds(second));
        }

        Assert.Equal(expected, links.Between(_old, _new, joined + TimeSpan.FromSeconds(judgedAt)));
    }
}

using AkkaHa.Core.Membership;

namespace AkkaHa.Core.Tests.Membership;

public sealed class SurroundingsTests
{
    private static readonly Electorate _voters = new(ConfigurationVersion.None, [new("pve1"), new("pve2")]);

    [Fact]
    public void Members_are_classified_by_stage_and_the_oldest_eligible_one_hosts_the_CRM()
    {
        var seen = Surroundings.Of(
            Peer(1),
            [
                Sight(5, MemberStage.Leaving),
                Sight(4, MemberStage.Up) with { MayHostCrm = false },
                Sight(2, MemberStage.Up) with { IsStalled = true, IsMissing = true },
                Sight(1, MemberStage.Up),
                Sight(3, MemberStage.Joining) with { IsMissing = true },
            ],
            _voters, isSound: true);

        Assert.Equal([Peer(1), Peer(2), Peer(4), Peer(5)], seen.Settled);
        Assert.Equal([Peer(3)], seen.Joining);
        Assert.Equal([Peer(2), Peer(3), Peer(4), Peer(5)], seen.Hears);
        Assert.Equal([Peer(2)], seen.Stalled);
        Assert.Equal([Peer(2)], seen.Missing);
        Assert.Equal([Peer(1), Peer(2)], seen.Hosts);
        Assert.Equal((Peer(2), true), (seen.Crm, seen.Votes));
    }

    [Fact]
    public void A_joining_or_unsound_member_has_no_vote_but_counts_itself()
    {
        var seen = Surroundings.Of(Peer(1), [Sight(1, MemberStage.Joining)], _voters, isSound: false);
        Assert.Equal([Peer(1)], seen.Settled);
        Assert.Equal((0, 0, null, false), (seen.Joining.Count, seen.Hosts.Count, seen.Crm, seen.Votes));
    }

    private static Peer Peer(int number) => new(new($"pve{number}"), number);

    private static MemberSight Sight(int number, MemberStage stage) => new(Peer(number), stage, MayHostCrm: true, IsHeard: true, IsStalled: false, IsMissing: false);
}

using AkkaHa.Core.Membership;

namespace AkkaHa.Core.Tests.Membership;

public sealed class ClusterStayTests
{
    private static readonly TimeSpan _limit = TimeSpan.FromSeconds(10);

    [Fact]
    public void A_node_leaves_a_cluster_that_has_had_no_majority_for_too_long()
    {
        var stay = new ClusterStay(Second(0)).Watch(isQuorate: true, Votes(1), _limit, Second(5)).Next;

        Assert.Null(stay.Watch(isQuorate: false, Votes(1), _limit, Second(14)).End);
        Assert.Equal("has had no majority of the 3 votes for 10 s; leaving the cluster to rejoin", stay.Watch(isQuorate: false, Votes(1), _limit, Second(15)).End);
    }

    [Fact]
    public void A_node_leaves_a_cluster_of_an_older_generation_unless_its_own_log_catches_up()
    {
        var (stay, end) = new ClusterStay(Second(0)).OnVotersReported(Votes(2), Votes(1), Second(1));
        Assert.Null(end);

        Assert.Null(stay.OnVotersReported(Votes(2), Votes(2), Second(9)).Next.OnVotersReported(Votes(3), Votes(2), Second(10)).End);
        Assert.Equal(
            "is in a cluster of generation 1, but an operator forced generation 2; leaving to join the new one", stay.OnVotersReported(Votes(2), Votes(1), Second(6)).End);
    }

    [Fact]
    public void A_node_that_has_missed_the_first_configuration_does_not_blame_an_operator()
    {
        var configured = new Electorate(ConfigurationVersion.None, Votes(1).Voters);

        var (_, end) = new ClusterStay(Second(0), Second(1)).OnVotersReported(Votes(1), configured, Second(6));

        Assert.Equal("has not received the voters that other nodes report; leaving the cluster to rejoin", end);
    }

    [Theory]
    [InlineData(false, 6, false)]
    [InlineData(false, 8, true)]
    [InlineData(true, 60, false)]
    public void A_node_that_has_handed_the_CRM_over_rejoins_unless_it_is_leaving(bool isLeaving, int now, bool rejoins)
    {
        var stay = new ClusterStay(Second(0));

        Assert.Null(stay.WatchHandOver(isLeaving, Second(now)));
        Assert.Equal(
            rejoins, (stay with { HandedOverAt = Second(5) }).WatchHandOver(isLeaving, Second(now)) is not null);
    }

    private static Electorate Votes(long generation) => new(new ConfigurationVersion(generation, 0), [new("pve1"), new("pve2"), new("pve3")]);

    private static TimeSpan Second(int number) => TimeSpan.FromSeconds(number);
}

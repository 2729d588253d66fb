using System.Net;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Linux.Network;

namespace AkkaHa.Devices.Tests.Linux.Network;

public sealed class LinkHealthTests
{
    private static readonly LinkSettings Settings = new(
        new LinkPair(IPAddress.Parse("10.0.0.1"), IPAddress.Parse("10.0.1.1")), new SortedDictionary<NodeName, LinkPair>(), 4400);

    [Fact]
    public void The_second_link_is_taken_only_while_it_answers_and_the_first_does_not()
    {
        var health = new LinkHealth(At(0), LinkChoice.First).WithAnswer(true, At(0.1), Settings.LinkTimeout);

        Assert.Equal(LinkChoice.First, health.Decide(At(2), Settings).Choice);
        health = health.WithAnswer(false, At(2), Settings.LinkTimeout);
        Assert.Equal(LinkChoice.First, health.Decide(At(1.0), Settings).Choice);
        Assert.Equal(LinkChoice.Second, health.Decide(At(2), Settings).Choice);
    }

    [Fact]
    public void No_route_changes_before_the_first_answer_is_due()
    {
        var health = new LinkHealth(At(0), LinkChoice.First).WithAnswer(false, At(0.1), Settings.LinkTimeout);

        Assert.Equal(LinkChoice.First, health.Decide(At(0.5), Settings).Choice);
        Assert.Equal(LinkChoice.Second, health.Decide(At(1.05), Settings).Choice);
    }

    [Fact]
    public void Traffic_returns_to_the_first_link_once_it_is_stable_or_the_second_is_silent()
    {
        var health = new LinkHealth(At(0), LinkChoice.Second);
        for (var t = 1.0; t < 3; t += 0.5)
            health = health.WithAnswer(true, At(t), Settings.LinkTimeout).WithAnswer(false, At(t), Settings.LinkTimeout);
        Assert.Equal(LinkChoice.Second, health.Decide(At(3), Settings).Choice);

        // An interruption restarts the count.
        for (var t = 4.5; t < 8; t += 0.5)
            health = health.WithAnswer(true, At(t), Settings.LinkTimeout).WithAnswer(false, At(t), Settings.LinkTimeout);
        Assert.Equal(LinkChoice.Second, health.Decide(At(8), Settings).Choice);
        for (var t = 8.0; t < 10; t += 0.5)
            health = health.WithAnswer(true, At(t), Settings.LinkTimeout);
        Assert.Equal(LinkChoice.First, health.Decide(At(9.5), Settings).Choice);
    }

    [Fact]
    public void A_degraded_first_link_is_left_for_a_sound_one_and_not_used_again_while_it_answers_badly()
    {
        var health = Answering(new LinkHealth(At(0), LinkChoice.First), 0, 60, LinkGrade.Degraded, LinkGrade.Sound);
        Assert.Equal(LinkChoice.Second, health.Choice);
        Assert.Equal(LinkGrade.Sound, health.Best(At(60), Settings.LinkTimeout));

        health = Answering(health, 60, 64, LinkGrade.Sound, LinkGrade.Sound);
        Assert.Equal(LinkChoice.Second, health.Choice);
        Assert.Equal(LinkChoice.First, Answering(health, 64, 66, LinkGrade.Sound, LinkGrade.Sound).Choice);
    }

    [Fact]
    public void Traffic_stays_where_it_is_while_both_links_are_degraded()
    {
        foreach (var choice in Enum.GetValues<LinkChoice>())
        {
            var health = Answering(new LinkHealth(At(0), choice), 0, 60, LinkGrade.Degraded, LinkGrade.Degraded);

            Assert.Equal(choice, health.Choice);
            Assert.Equal(LinkGrade.Degraded, health.Best(At(60), Settings.LinkTimeout));
        }
    }

    [Fact]
    public void A_node_follows_its_peer_to_the_second_link_and_does_not_keep_it_there()
    {
        var asking = Answering(new LinkHealth(At(0), LinkChoice.First), 0, 10, LinkGrade.Degraded, LinkGrade.Sound);
        Assert.True(asking.RequestsSecond(At(10), Settings.LinkTimeout));

        var asked = Answering(new LinkHealth(At(0), LinkChoice.First), 0, 10, LinkGrade.Sound, LinkGrade.Sound);
        asked = Answering(asked.WithRequest(At(10)), 10, 14, LinkGrade.Sound, LinkGrade.Sound);

        Assert.Equal(LinkChoice.Second, asked.Choice);
        Assert.False(asked.RequestsSecond(At(14), Settings.LinkTimeout));
        Assert.Equal(LinkChoice.First, Answering(asked, 14, 16, LinkGrade.Sound, LinkGrade.Sound).Choice);
    }

    private static LinkHealth Answering(LinkHealth health, double from, double until, LinkGrade first, LinkGrade second)
    {
        for (var t = from; t <= until; t += 0.5)
        {
            health = health.WithAnswer(true, At(t), Settings.LinkTimeout, first)
                .WithAnswer(false, At(t), Settings.LinkTimeout, second).Decide(At(t), Settings);
        }

        return health;
    }

    private static TimeSpan At(double seconds) => TimeSpan.FromSeconds(seconds);
}

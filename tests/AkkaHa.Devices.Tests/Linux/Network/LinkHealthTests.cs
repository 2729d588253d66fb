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

    private static TimeSpan At(double seconds) => TimeSpan.FromSeconds(seconds);
}

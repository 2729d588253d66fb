using AkkaHa.Devices.Linux.Network;

namespace AkkaHa.Devices.Tests.Linux.Network;

public sealed class ProbePaceTests
{
    private static readonly TimeSpan Often = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan SilentAfter = TimeSpan.FromSeconds(1);

    private readonly ProbePace _pace = new(Often, SilentAfter);

    [Fact]
    public void While_all_nodes_answer_they_are_probed_seldom() =>
        Assert.InRange(ProbesWithin(SilentAfter, from: TimeSpan.Zero, answersUntil: SilentAfter), 3, 4);

    [Fact]
    public void A_node_that_never_answered_is_probed_often() => Assert.Equal(Often, _pace.Next(SilentAfter, [SilentAfter, null]));

    [Fact]
    public void A_node_that_stops_answering_is_probed_often_before_it_counts_as_silent() =>
        Assert.InRange(ProbesWithin(SilentAfter, from: TimeSpan.Zero, answersUntil: TimeSpan.Zero), 5, 10);

    [Fact]
    public void After_a_missed_answer_nodes_are_probed_often_for_ten_seconds()
    {
        _pace.Next(SilentAfter, [TimeSpan.Zero]);

        Assert.Equal(Often, _pace.Next(TimeSpan.FromSeconds(10.9), [TimeSpan.FromSeconds(10.9)]));
        Assert.True(_pace.Next(TimeSpan.FromSeconds(11), [TimeSpan.FromSeconds(11)]) > Often);
    }

    [Fact]
    public void An_interval_that_is_set_longer_is_kept() => Assert.Equal(SilentAfter, new ProbePace(SilentAfter, SilentAfter).Next(SilentAfter, [SilentAfter]));

    /// <summary>The number of probes sent in a period, to a node that answers at once until it falls silent.</summary>
    private int ProbesWithin(TimeSpan time, TimeSpan from, TimeSpan answersUntil)
    {
        var (count, answered) = (0, from);
        for (var now = from; now < from + time; now += _pace.Next(now, [answered]))
        {
            count++;
            if (now <= answersUntil)
                answered = now;
        }

        return count;
    }

    [Fact]
    public void A_long_timeout_does_not_delay_the_first_missed_probe() =>
        Assert.Equal(Often * 6, new ProbePace(Often, TimeSpan.FromSeconds(5)).MissingAfter);
}

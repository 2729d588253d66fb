using AkkaHa.Core.Decisions;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Maintenance;

namespace AkkaHa.Core.Tests.Decisions;

public sealed class ClockTests
{
    private static readonly DateTimeOffset Noon = new(2027, 1, 2, 12, 0, 0, TimeSpan.Zero);
    private static readonly NodeName Crm = new("pve1"), Self = new("pve2");

    private static readonly ClusterState Timing =
        ClusterState.Empty with { Shutdown = new BeginShutdown(TimeSpan.FromMinutes(5), PowersOff: false) };

    [Theory]
    [InlineData(true, 10, 10)]
    [InlineData(false, 10, -890)]
    [InlineData(true, 4000, 3100)]
    public void A_step_of_the_host_clock_is_followed_unless_something_is_timed(bool isTiming, int after, int expected)
    {
        var state = isTiming ? Timing : ClusterState.Empty;
        var clock = new ClusterClock().Tick(Noon, Seconds(0), state);

        foreach (var now in (int[])[1, after])
            clock = clock.Tick(Noon.AddSeconds(now - 900), Seconds(now), state);

        Assert.Equal(Noon.AddSeconds(expected), clock.Read(Noon.AddSeconds(after - 900), Seconds(after)));
    }

    [Fact]
    public void A_delayed_message_is_not_a_skew_and_does_not_set_the_inherited_clock_back()
    {
        var readings = new ClockReadings()
            .With(new(Crm, Noon, Noon), Noon, Seconds(0))
            .With(new(Crm, Noon.AddSeconds(5), Noon.AddSeconds(5)), Noon.AddSeconds(30), Seconds(30));

        Assert.Empty(readings.Problems(Self));
        Assert.Equal(Noon.AddSeconds(40), readings.Inherited(Seconds(40)).Read(Noon.AddHours(1), Seconds(40)));
    }

    private static TimeSpan Seconds(int count) => TimeSpan.FromSeconds(count);
}

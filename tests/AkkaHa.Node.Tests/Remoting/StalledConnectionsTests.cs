using AkkaHa.Node.Remoting;

namespace AkkaHa.Node.Tests.Remoting;

public sealed class StalledConnectionsTests
{
    private static readonly TimeSpan _start = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan _pause = TimeSpan.FromMilliseconds(200);

    [Fact]
    public void Connections_whose_messages_are_not_received_are_dropped_after_a_second() =>
        Assert.Equal(StalledConnections.FlowingLimit, LostAfter(_ => true));

    [Fact]
    public void Stalled_streams_get_time_to_recover_from_packet_loss() =>
        Assert.Equal(StalledConnections.BlockedLimit, LostAfter(_ => false));

    [Fact]
    public void An_intermittent_stream_counts_as_stalled() =>
        Assert.Equal(StalledConnections.BlockedLimit, LostAfter(look => look % 5 != 0));

    [Fact]
    public void Hearing_from_the_peer_resets_the_state()
    {
        var before = StalledConnections.Next(null, areFlowing: true, _start);
        Assert.False(StalledConnections.Next(before, areFlowing: true, _start + StalledConnections.BlockedLimit).NeedReconnect);
    }

    [Theory]
    [InlineData(0, 0, false)]
    [InlineData(1.2, 10, true)]
    [InlineData(5, 20, false)]
    public void Connections_on_a_slow_link_get_a_limited_time_to_catch_up(double delay, double stalledFor, bool waits)
    {
        var stall = new StalledConnections(_start, _start, _start + TimeSpan.FromSeconds(stalledFor));

        Assert.Equal(waits, stall.MayCatchUp(TimeSpan.FromSeconds(delay)));
    }

    /// <summary>How long it takes until they count as lost.</summary>
    private static TimeSpan LostAfter(Func<int, bool> areFlowing)
    {
        StalledConnections? deaf = null;
        for (var look = 0; deaf is not { NeedReconnect: true }; look++)
            deaf = StalledConnections.Next(deaf, areFlowing(look), _start + (look * _pause));
        return deaf.Value.CheckedAt - _start;
    }
}

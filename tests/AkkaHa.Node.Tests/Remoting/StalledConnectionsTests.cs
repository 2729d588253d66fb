using AkkaHa.Node.Remoting;

namespace AkkaHa.Node.Tests.Remoting;

public sealed class StalledConnectionsTests
{
    private static readonly TimeSpan _start = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan _pause = TimeSpan.FromMilliseconds(200);

    [Fact]
    public void Connections_that_carry_messages_which_nobody_hears_are_lost_after_a_second() =>
        Assert.Equal(StalledConnections.FlowingLimit, LostAfter(_ => true));

    [Fact]
    public void Streams_that_stand_still_get_the_time_to_recover_from_lost_packets() =>
        Assert.Equal(StalledConnections.BlockedLimit, LostAfter(_ => false));

    [Fact]
    public void A_stream_that_moves_only_now_and_then_counts_as_held_up() =>
        Assert.Equal(StalledConnections.BlockedLimit, LostAfter(look => look % 5 != 0));

    [Fact]
    public void Everything_begins_anew_once_the_peer_was_heard()
    {
        var before = StalledConnections.Next(null, areFlowing: true, _start);
        Assert.False(StalledConnections.Next(before, areFlowing: true, _start + StalledConnections.BlockedLimit).NeedReconnect);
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

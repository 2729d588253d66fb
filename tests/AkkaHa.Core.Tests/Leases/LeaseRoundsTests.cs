using AkkaHa.Core.Leases;

namespace AkkaHa.Core.Tests.Leases;

/// <summary>Round 1 is under way when the actor of vm:100 asks for a fresh one.</summary>
public sealed class LeaseRoundsTests
{
    private static readonly TimeSpan _now = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan _patience = TimeSpan.FromSeconds(3);
    private static readonly LeaseRounds<string> _asked = new LeaseRounds<string>(_patience).Begin(1).Ask("vm:100", _now).Next;

    [Fact]
    public void A_round_sent_before_a_request_is_not_fresh()
    {
        var (granted, begins) = _asked.Grant(1);

        Assert.True(begins);
        Assert.Empty(granted.Hold(1).Answered);
        Assert.Equal(["vm:100"], granted.Begin(2).Hold(2).Answered);
    }

    [Fact]
    public void A_request_between_rounds_starts_one_and_a_repeated_request_does_not()
    {
        var (asked, begins) = new LeaseRounds<string>(_patience).Ask("vm:100", _now);

        Assert.True(begins);
        Assert.False(asked.Ask("vm:100", _now).Begins);
    }

    [Fact]
    public void After_a_grant_the_next_round_keeps_its_schedule_unless_one_is_requested() =>
        Assert.False(new LeaseRounds<string>(_patience).Begin(1).Grant(1).Begins);

    [Fact]
    public void Without_a_majority_the_next_round_begins_at_once()
    {
        Assert.True(_asked.End(1, _now).Begins);
        Assert.False(_asked.Begin(2).End(1, _now).Begins);
        Assert.False(_asked.Grant(1).Next.End(1, _now).Begins);
    }

    [Fact]
    public void A_waiter_is_notified_of_its_timeout()
    {
        Assert.Empty(_asked.End(1, _now).GivenUp);
        Assert.Equal(["vm:100"], _asked.End(1, _now + _patience).GivenUp);
    }
}

using AkkaHa.Core.Leases;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Tests.Leases;

public sealed class GuestHoldTests
{
    private static readonly TimeSpan _start = TimeSpan.FromSeconds(100);
    private static readonly Session _session = new(new Boot(new NodeName("pve1"), new BootId("b1")), 1);
    private static readonly FreezeTerms _terms =
        new(1, NeedsStorage: true, TimeSpan.FromSeconds(7), []) { HoldLimit = TimeSpan.FromMinutes(15) };
    private static readonly FreezePermit _permit = new(_session, Guid.AllBitsSet, new(2, 10), _terms, 1, []);
    private static readonly FreezeState _state = new FreezeState(_terms).Accept(_permit);
    private static readonly GuestHold _hold = GuestHold.Begin(_state, _start);

    [Fact]
    public void A_hold_lasts_until_its_limit()
    {
        Assert.Null(_hold.WhyEnds(_state, _start + TimeSpan.FromSeconds(899)));
        Assert.Equal(HoldEnd.TimedOut, _hold.WhyEnds(_state, _start + TimeSpan.FromSeconds(900)));
    }

    [Fact]
    public void A_denial_ends_a_hold() => Assert.Equal(HoldEnd.Denied, _hold.WhyEnds(_state.Deny(new(2, 11)), _start));

    [Fact]
    public void Only_a_log_gap_that_is_new_ends_a_hold()
    {
        var restored = _state with { GapEpoch = 3 };

        Assert.Equal(HoldEnd.LogGap, _hold.WhyEnds(restored, _start));
        Assert.Null(GuestHold.Begin(restored, _start).WhyEnds(restored, _start));
    }

    [Fact]
    public void Both_the_committed_and_the_proposed_terms_must_include_a_hold()
    {
        var without = _terms with { HoldLimit = TimeSpan.Zero };
        var notYet = new FreezeState(without).Accept(_permit with { Terms = without }).Propose(_terms);

        Assert.Equal(HoldEnd.NotPermitted, _hold.WhyEnds(notYet, _start));
        Assert.Equal(HoldEnd.NotPermitted, _hold.WhyEnds(_state.Propose(without), _start));
        Assert.Equal(HoldEnd.NotPermitted, _hold.WhyEnds(null, _start));
    }

    [Fact]
    public void An_end_is_final() =>
        Assert.Equal(HoldEnd.Denied, (_hold with { End = HoldEnd.Denied }).WhyEnds(_state, _start));
}

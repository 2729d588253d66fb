using System.Collections.Immutable;
using AkkaHa.Core.Leases;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Tests.Leases;

public sealed class FreezeStateTests
{
    private static readonly Guid _x = new(1, 0, 0, new byte[8]);
    private static readonly Guid _y = new(2, 0, 0, new byte[8]);
    private static readonly Session _session = new(new Boot(new NodeName("pve1"), new BootId("b1")), 1);
    private static readonly FreezeTerms _terms = new(1, NeedsStorage: true, TimeSpan.FromSeconds(7), [_x]);
    private static readonly FreezePermit _permit = new(_session, Guid.AllBitsSet, new(2, 10), _terms, 1, []);
    private static readonly FreezeState _state = new FreezeState(_terms).Accept(_permit);

    [Fact]
    public void An_extension_counts_from_the_start_of_a_write_to_the_named_area()
    {
        Assert.Equal(TimeSpan.FromSeconds(107), Extension(_state, _x));
        Assert.Null(Extension(_state, _y));
    }

    [Fact]
    public void Old_and_new_terms_both_apply_until_the_new_ones_are_committed()
    {
        var open = _state.Propose(_terms with { Areas = [_y] });

        Assert.Null(Extension(open, _x));
        Assert.Null(Extension(open, _y));
        Assert.NotNull(Extension(open, _x, _y));
        Assert.Same(open, open.Propose(_terms));
        Assert.NotNull(Extension(open.Accept(_permit with { Terms = open.Proposed, AsOf = new(2, 11) }), _y));
    }

    [Fact]
    public void An_overrun_and_a_spared_guest_need_the_commit_and_end_with_the_next_proposal()
    {
        var (overrun, guest) = (TimeSpan.FromSeconds(32), ResourceId.Vm(100));
        var proposed = _state.Propose(_terms with { Overrun = overrun, Spared = [guest] });
        var committed = proposed.Accept(_permit with { Terms = proposed.Proposed, AsOf = new(2, 11) });
        static (TimeSpan, int) InForce(FreezeState state) => (state.Overrun, state.Spared.Count);

        Assert.Equal((TimeSpan.Zero, 0), InForce(proposed));
        Assert.Equal((overrun, 1), InForce(committed));
        Assert.Equal((TimeSpan.Zero, 0), InForce(committed.Propose(_terms)));
        Assert.Equal((TimeSpan.Zero, 1), InForce(committed.Deny(new(2, 12))));
    }

    [Fact]
    public void A_proposal_without_areas_ends_extensions_at_once() =>
        Assert.Null(Extension(_state.Propose(_terms with { Areas = [] }), _x));

    [Fact]
    public void The_later_of_permit_and_denial_counts_even_if_a_restore_has_lowered_the_index()
    {
        var denied = _state.Deny(new(3, 5));

        Assert.True(_state.Deny(new(1, 99)).IsPermitted);
        Assert.False(denied.Accept(_permit with { AsOf = new(2, 11) }).IsPermitted);
        Assert.True(denied.Accept(_permit with { AsOf = new(3, 6) }).IsPermitted);
    }

    [Theory]
    [InlineData(10, 11, true)]
    [InlineData(10, 9, false)]
    public void A_timer_starts_when_both_copies_hold_this_very_denial(int first, int second, bool starts)
    {
        var denials = CommittedDenials.None.Follow(
            ClusterState.Empty with { ClusterId = _permit.Cluster, LeftOut = [_session.Node] }, new(2, 10));
        var record = new HeartbeatRecord(_session.Boot, 1, Pulse.Leased) { Denied = [_session.Node] };
        var image = new HeartbeatImage(_x, ImmutableSortedDictionary<int, HeartbeatRecord>.Empty
            .Add(1, record with { AsOf = new(2, first) }).Add(2, record with { AsOf = new(2, second) }));

        var history = AreaHistory.After(null, new(image, default, default)).Count(denials, slot: 1, default);

        Assert.Equal(starts, history.DurableSince(_session.Node, denials.Nodes[_session.Node]) is not null);
        Assert.NotEmpty(history.WithDenials(record, CommittedDenials.None, slot: 1).Denied);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void An_area_is_shared_only_with_a_writer_that_carries_denials(bool isVoter)
    {
        HeartbeatImage Image(int counter) => new(_x, ImmutableSortedDictionary<int, HeartbeatRecord>.Empty
            .Add(1, new(_session.Boot, counter, Pulse.Leased) { AsOf = isVoter ? _permit.AsOf : default }));

        var first = AreaHistory.After(null, new(Image(1), default, default));
        var history = AreaHistory.After(first, new(Image(2), default, default));

        Assert.Equal(isVoter, history.IsSharedBy(new NodeName("pve2")));
    }

    private static TimeSpan? Extension(FreezeState state, params Guid[] read) =>
        state.Extension(id => read.Contains(id) ? TimeSpan.FromSeconds(100) : null, TimeSpan.FromSeconds(105));
}

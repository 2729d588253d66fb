using System.Collections.Immutable;
using AkkaHa.Core.Leases;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Tests.Leases;

/// <summary>The voter has slot 1 and the denied boot slot 2. Each read takes a second.</summary>
public sealed class AreaHistoryTests
{
    private static readonly Boot _voter = new(new NodeName("pve1"), new BootId("b1"));
    private static readonly Boot _lost = new(new NodeName("pve2"), new BootId("b2"));
    private static readonly CommittedDenials _denials = CommittedDenials.None.Follow(
        ClusterState.Empty with { ClusterId = Guid.AllBitsSet, LeftOut = [_lost.Node] }, new(2, 10));

    private HeartbeatImage _image = new(Guid.AllBitsSet, ImmutableSortedDictionary<int, HeartbeatRecord>.Empty);
    private AreaHistory? _history;

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(HeartbeatImage.FeederCopy)]
    public void The_bound_counts_from_the_end_of_the_read_that_showed_the_last_write_to_any_block(int copy)
    {
        Read(0);
        Beat(0, counter: 1);
        Read(2);
        Beat(copy, counter: 2);
        Read(4);
        Read(6);

        Deny(20);
        Read(22);

        Assert.Equal(5, BoundSince());
    }

    [Fact]
    public void The_last_heartbeat_counts_only_after_a_read_that_began_with_the_denial_in_place()
    {
        BeatOnce();
        Assert.Null(BoundSince());

        Deny(20);

        Assert.Equal(21, BoundSince());
    }

    [Fact]
    public void A_boot_that_may_extend_on_a_read_alone_is_timed_from_the_denial()
    {
        BeatOnce();
        Deny(20);
        Read(22);

        Assert.Equal((3, 21), (BoundSince(), BoundSince(writesFirst: false)));
    }

    [Fact]
    public void A_boot_that_still_writes_is_timed_from_the_denial()
    {
        BeatOnce();
        Deny(20);
        Beat(1, counter: 2);
        Read(22);

        Assert.Equal(21, BoundSince());
    }

    [Fact]
    public void A_block_that_stays_torn_may_hide_a_heartbeat()
    {
        _image = _image with { Torn = [HeartbeatImage.Block(2, HeartbeatImage.FeederCopy)] };
        BeatOnce();
        Deny(20);
        Read(22);

        Assert.Equal(21, BoundSince());
    }

    [Fact]
    public void A_slot_that_was_never_seen_changing_is_timed_from_the_denial()
    {
        Beat(0, counter: 1);
        Read(0);
        Deny(20);
        Read(22);

        Assert.Equal(21, BoundSince());
    }

    [Fact]
    public void A_write_counts_only_if_the_next_read_shows_it()
    {
        var written = new HeartbeatRecord(_lost, TimeSpan.FromSeconds(7).Ticks, Pulse.Leased);
        TimeSpan? WrittenAt() => new AreaRead(_image, default, default).Following(written).WrittenAt;

        Beat(0, written.Counter - 1);
        Assert.Null(WrittenAt());
        Beat(1, written.Counter);
        Assert.Equal(TimeSpan.FromSeconds(7), WrittenAt());
    }

    private void BeatOnce()
    {
        Read(0);
        Beat(0, counter: 1);
        Read(2);
    }

    private void Beat(int copy, long counter) => Write(2, copy, new(_lost, counter, Pulse.Leased));

    private void Deny(int second)
    {
        var denial = new HeartbeatRecord(_voter, 1, Pulse.Leased) { AsOf = _denials.AsOf, Denied = [_lost.Node] };
        Write(1, 0, denial);
        Write(1, 1, denial);
        Read(second);
    }

    private void Write(int slot, int copy, HeartbeatRecord record) =>
        _image = _image with { Records = _image.Records.SetItem(HeartbeatImage.Block(slot, copy), record) };

    private void Read(int second)
    {
        var read = new AreaRead(_image, TimeSpan.FromSeconds(second), TimeSpan.FromSeconds(second + 1));
        _history = AreaHistory.After(_history, read).Count(_denials, slot: 1, read.Ended);
    }

    private double? BoundSince(bool writesFirst = true)
    {
        var ttl = LeaseSettings.Default.NodeTtl;
        var entry = new RollEntry(_lost, 10, new(ttl, ttl, IsArmed: true), 1)
        {
            Freeze = new(1, NeedsStorage: true, ttl, [_image.Id]) { WritesFirst = writesFirst },
            HeartbeatSlot = 2,
        };
        return _history!.BoundSince(entry, _denials.Nodes[_lost.Node])?.TotalSeconds;
    }
}

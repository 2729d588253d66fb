using System.Collections.Immutable;
using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Nodes;

namespace AkkaHa.Core.Tests.Decisions.Failures;

/// <summary>pve1 has powered pve2 off, and pve3 was lost earlier.</summary>
public sealed class FenceReadingTests
{
    private static readonly NodeName _pve1 = new("pve1");
    private static readonly NodeName _pve2 = new("pve2");
    private static readonly NodeName _pve3 = new("pve3");
    private static readonly FenceReading _off = new(IsOff: true, IsOn: false, "off");
    private static readonly FenceReading _on = new(IsOff: false, IsOn: true, "on");
    private static readonly NodePowerReading _bmc2 = new(_pve2, 0, "ipmi", ReadsMachine: true, _off);
    private static readonly NodePowerReading _bmc3 = _bmc2 with { Node = _pve3 };
    private static readonly FenceTask _task = new(new FenceAttempt(new Boot(_pve2, new BootId("boot-2")), 20, true), 19) { Lost = [_pve3] };
    private static readonly FenceView _sight = new(TimeSpan.FromSeconds(100), _task, [null, null], [[], []]);

    private readonly FenceOperation _pursuit = new FenceOperation(_pve1, _pve2, [["bmc2"], ["plug2"]], TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(30)).Proceed(_sight, TimeSpan.MaxValue).Next;

    [Fact]
    public void A_lost_node_that_the_same_kind_of_device_reads_off_does_not_block_the_proof() => Assert.True(IsProven(_bmc2, _bmc3));

    [Fact]
    public void An_outlet_and_a_BMC_may_belong_to_the_same_machine() => Assert.False(IsProven(_bmc2, _bmc3 with { Means = "agent" }));

    [Fact]
    public void A_lost_node_that_does_not_read_off_blocks_the_proof() => Assert.False(IsProven(_bmc2, _bmc3 with { Reading = _on }));

    [Fact]
    public void A_BMC_in_another_level_that_reads_on_outranks_an_outlet()
    {
        Assert.False(IsProven(_bmc2, _bmc3, _bmc2 with { Level = 1, Reading = _on }));
        Assert.True(IsProven(_bmc2, _bmc3, _bmc2 with { Level = 1, Reading = _on, ReadsMachine = false }));
    }

    [Fact]
    public void A_BMC_also_outranks_an_outlet_when_another_member_reads_both()
    {
        bool IsProvenBy(params ImmutableList<FenceReading> words) =>
            _pursuit.Relayed(0, isReading: true, permit: 0, words, _sight with { Fence = _task with { Lost = [] } }, TimeSpan.MaxValue).Steps.Exists(s => s is FenceStep.Prove);
        Assert.False(IsProvenBy(_off, _on));
        Assert.True(IsProvenBy(_off, _off with { IsOff = false }));
    }

    [Fact]
    public void A_relay_reads_only_the_BMCs_that_it_can_use() => Assert.Equal(
        ["bmc2"],
        FenceRelays.ReadAgainst(["bmc2", "plug2", "old2"], [[("bmc2", true, true), ("plug2", true, false)], [("old2", true, true), ("ssh2", false, false)], [("bmc4", true, true)]]));

    [Fact]
    public void At_most_two_observers_relay_and_only_with_proving_devices()
    {
        ImmutableSortedSet<NodeName> witnesses = [_pve1, _pve2, _pve3, new("pve4"), new("pve5"), new("pve6")];
        var relays = FenceRelays.Levels(_task with { Observers = witnesses }, _pve1, witnesses.Remove(_pve3), [[("bmc2", true)], [("plug2", true), ("ssh2", false)]]);
        Assert.Equal(["pve4 bmc2", "pve5 bmc2"], relays.Select(r => $"{r.By} {string.Join('+', r.Devices)}"));
    }

    [Fact]
    public void A_distrusted_device_rules_out_its_level()
    {
        Assert.Equal("crossed", DistrustedDevices.RefusalOfLevel([null, "crossed"]));
        Assert.Null(DistrustedDevices.RefusalOfLevel([null, null]));
    }

    [Fact]
    public void A_device_without_mains_power_delays_a_fence_only_just_after_its_node_was_lost()
    {
        var fence = _task with { Offline = [new("pve4")] };
        Assert.False(LivenessPoll.IsReadAlong(fence, new("pve4"), wasSilent: true));
        Assert.True(LivenessPoll.IsReadAlong(fence, new("pve4"), wasSilent: false));
        Assert.True(LivenessPoll.IsReadAlong(fence, _pve3, wasSilent: true));
    }

    [Fact]
    public void A_relay_gets_more_time_to_use_its_devices_than_to_request_a_permit()
    {
        Assert.True(FenceRelays.Timeout(isReading: false, permit: 0) < FenceRelays.Timeout(isReading: false, permit: 7));
        Assert.Equal(FenceRelays.Timeout(isReading: false, permit: 7), FenceRelays.Timeout(isReading: true, permit: 0));
    }

    [Fact]
    public void An_order_to_a_relay_is_repeated_only_while_the_CRM_has_authority()
    {
        Assert.Equal([new FenceStep.Permit(0, 7)], _pursuit.Relayed(0, isReading: false, permit: 7, [], _sight, until: _sight.Now).Steps);
        Assert.Contains(
            new FenceStep.Report("level 1 failed: this CRM has no quorum"), _pursuit.Relayed(0, isReading: false, permit: 7, [], _sight, until: _sight.Now - TimeSpan.FromSeconds(1)).Steps);
    }

    private bool IsProven(params ImmutableList<NodePowerReading> round)
    {
        var evidence = PowerEvidence.Of(_pve2, 0, round, host: null);
        return _pursuit.WasRead(0, evidence, evidence.OthersOff(0, round), _sight).Steps.Exists(s => s is FenceStep.Prove);
    }
}

using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Tests.Decisions.Failures;

public class DeviceReadingsTests
{
    private static readonly NodeName _pve2 = new("pve2");
    private static readonly DeviceReading _off = new(new DeviceUse(_pve2, "bmc2"), ProvesOff: true, IsOff: true);

    [Fact]
    public void A_device_that_twice_reads_a_responding_node_as_off_is_wrong()
    {
        var (once, none) = new DeviceReadings([]).Add([_off], [_pve2]);
        var (_, wrong) = once.Add([_off], [_pve2]);

        Assert.Empty(none);
        Assert.Equal(("bmc2", _pve2, false), (Assert.Single(wrong).Device, wrong[0].Node, wrong[0].IsBelieved));
    }

    [Fact]
    public void A_restarting_BMC_reads_off_only_briefly()
    {
        var (once, _) = new DeviceReadings([]).Add([_off], [_pve2]);
        var (on, _) = once.Add([_off with { IsOff = false }], [_pve2]);

        Assert.Empty(on.Add([_off], [_pve2]).Wrong);
    }

    [Fact]
    public void An_untested_device_stays_suspect()
    {
        var (once, _) = new DeviceReadings([]).Add([_off], [_pve2]);
        var (other, _) = once.Add([], [_pve2]);

        Assert.Single(other.Add([_off], [_pve2]).Wrong);
    }

    [Fact]
    public void A_repaired_device_is_trusted_once_it_reads_a_responding_node_as_on()
    {
        var on = _off with { IsOff = false, IsOn = true };

        Assert.True(Assert.Single(DistrustedDevices.TrustedAgain([(_pve2, "bmc2")], [on], [_pve2], isNodeNamed: true)).IsBelieved);
        Assert.Empty(DistrustedDevices.TrustedAgain([(_pve2, "bmc2")], [on], [], isNodeNamed: true));
        Assert.Empty(DistrustedDevices.TrustedAgain([(_pve2, "bmc2")], [_off], [_pve2], isNodeNamed: true));
        Assert.Empty(DistrustedDevices.TrustedAgain([], [on], [_pve2], isNodeNamed: true));
        Assert.Empty(DistrustedDevices.TrustedAgain([(_pve2, "bmc2")], [on], [_pve2], isNodeNamed: false));
    }

    [Fact]
    public void A_distrusted_device_is_rejected_until_an_operator_tests_it()
    {
        var on = _off with { IsOff = false, IsOn = true };

        Assert.Contains("is no longer used. Fix it", on.Objection("ipmi", [_pve2], [(_pve2, "bmc2")], isFixed: false), StringComparison.Ordinal);
        Assert.Null(on.Objection("ipmi", [_pve2], [(_pve2, "bmc2")], isFixed: true));
        Assert.Contains("the device controls another machine", _off.Objection("ipmi", [_pve2], [], isFixed: true), StringComparison.Ordinal);
    }

    [Fact]
    public void A_test_covers_a_long_absent_node_if_all_its_proving_devices_were_read()
    {
        var minute = TimeSpan.FromMinutes(1);

        Assert.True(DeviceReadings.Cover(minute, mayBeOn: false, [_off.Use], [_off]));
        Assert.False(DeviceReadings.Cover(minute, mayBeOn: false, [_off.Use, new DeviceUse(_pve2, "plug2")], [_off]));
        Assert.False(DeviceReadings.Cover(minute - TimeSpan.FromSeconds(1), mayBeOn: false, [_off.Use], [_off]));
    }

    [Theory]
    [InlineData(false, false, true)]
    [InlineData(true, true, true)]
    [InlineData(true, false, false)]
    public void A_silent_device_gives_no_evidence_about_a_host_that_may_be_on(bool mayBeOn, bool readsOff, bool tells) =>
        Assert.Equal(tells, DeviceReadings.Cover(TimeSpan.FromMinutes(1), mayBeOn, [_off.Use], [_off with { IsOff = readsOff }]));

    [Fact]
    public void A_level_proves_a_node_off_only_if_all_its_devices_can_and_none_is_distrusted()
    {
        Assert.True(DistrustedDevices.AreProof([(true, null), (true, null)]));
        Assert.False(DistrustedDevices.AreProof([(true, null), (false, null)]));
        Assert.False(DistrustedDevices.AreProof([(true, null), (true, DistrustedDevices.Refusal([(_pve2, "bmc2")], _pve2, "bmc2"))]));
        Assert.True(DistrustedDevices.AreProof([(true, DistrustedDevices.Refusal([(_pve2, "bmc2")], _pve2, "plug2"))]));
    }

    [Fact]
    public void A_switch_by_a_non_proving_device_is_not_an_off_reading()
    {
        Assert.Equal(new FenceReading(false, false, "done (this device does not prove a node off)"), FenceReading.OfSwitch(isDone: true, isProof: false, isOn: false, readsMachine: true, "done"));
        Assert.True(FenceReading.OfSwitch(isDone: true, isProof: true, isOn: false, readsMachine: true, "done").IsOff);
    }

    [Fact]
    public void Only_a_device_inside_the_machine_can_show_that_it_still_runs()
    {
        Assert.True(FenceReading.OfSwitch(isDone: false, isProof: false, isOn: true, readsMachine: true, "still on").IsOn);
        Assert.False(FenceReading.OfSwitch(isDone: false, isProof: false, isOn: true, readsMachine: false, "still on").IsOn);
    }

    [Fact]
    public void A_device_that_proves_nothing_need_not_read_the_power()
    {
        Assert.False((_off with { IsOff = false }).Works([]));
        Assert.True((_off with { IsOff = false, ProvesOff = false }).Works([]));
        Assert.False(_off.Works(["it switches pve3"]));
    }

    [Fact]
    public void A_host_lacks_fencing_if_no_level_proves_it_off_and_none_is_manual()
    {
        NodeName[] hosts = [new("pve1"), _pve2, new("pve3"), new("pve4")];

        Assert.Equal(["pve3", "pve4"], DistrustedDevices.HostsWithoutFencing(hosts, [(hosts[0], [(true, false), (true, false)]), (_pve2, [(false, true)]), (hosts[2], [(true, false), (false, false)])]).Select(n => n.Value));
        Assert.Empty(DistrustedDevices.HostsWithoutFencing([_pve2], []));
    }

    [Fact]
    public void An_off_reading_is_not_contradicted_for_a_silent_node_or_a_non_proving_device()
    {
        Assert.False(_off.IsContradicted([]));
        Assert.False((_off with { ProvesOff = false }).IsContradicted([_pve2]));
        Assert.True(_off.IsContradicted([_pve2]));
    }
}

using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Tests.Decisions.Failures;

public class DeviceReadingsTests
{
    private static readonly NodeName _pve2 = new("pve2");
    private static readonly DeviceReading _off = new(new DeviceUse(_pve2, "bmc2"), ProvesOff: true, IsOff: true);

    [Fact]
    public void A_device_that_reads_a_node_off_twice_while_that_answers_is_wrong()
    {
        var (once, none) = new DeviceReadings([]).Add([_off], [_pve2]);
        var (_, wrong) = once.Add([_off], [_pve2]);

        Assert.Empty(none);
        Assert.Equal(("bmc2", _pve2, false), (Assert.Single(wrong).Device, wrong[0].Node, wrong[0].IsBelieved));
    }

    [Fact]
    public void A_controller_that_restarts_reads_off_for_a_moment_only()
    {
        var (once, _) = new DeviceReadings([]).Add([_off], [_pve2]);
        var (on, _) = once.Add([_off with { IsOff = false }], [_pve2]);

        Assert.Empty(on.Add([_off], [_pve2]).Wrong);
    }

    [Fact]
    public void What_was_not_tested_stays_in_doubt()
    {
        var (once, _) = new DeviceReadings([]).Add([_off], [_pve2]);
        var (other, _) = once.Add([], [_pve2]);

        Assert.Single(other.Add([_off], [_pve2]).Wrong);
    }

    [Fact]
    public void A_device_that_was_mended_is_believed_once_it_reads_a_node_on_that_answers()
    {
        var on = _off with { IsOff = false, IsOn = true };

        Assert.True(Assert.Single(DistrustedDevices.TrustedAgain([(_pve2, "bmc2")], [on], [_pve2], isNodeNamed: true)).IsBelieved);
        Assert.Empty(DistrustedDevices.TrustedAgain([(_pve2, "bmc2")], [on], [], isNodeNamed: true));
        Assert.Empty(DistrustedDevices.TrustedAgain([(_pve2, "bmc2")], [_off], [_pve2], isNodeNamed: true));
        Assert.Empty(DistrustedDevices.TrustedAgain([], [on], [_pve2], isNodeNamed: true));
        Assert.Empty(DistrustedDevices.TrustedAgain([(_pve2, "bmc2")], [on], [_pve2], isNodeNamed: false));
    }

    [Fact]
    public void A_device_that_is_not_believed_is_objected_to_until_a_person_has_it_tested()
    {
        var on = _off with { IsOff = false, IsOn = true };

        Assert.Contains("is no longer used. Fix it", on.Objection("ipmi", [_pve2], [(_pve2, "bmc2")], isFixed: false), StringComparison.Ordinal);
        Assert.Null(on.Objection("ipmi", [_pve2], [(_pve2, "bmc2")], isFixed: true));
        Assert.Contains("the device controls another machine", _off.Objection("ipmi", [_pve2], [], isFixed: true), StringComparison.Ordinal);
    }

    [Fact]
    public void A_test_tells_of_a_node_that_was_away_for_long_if_all_its_proving_devices_were_read()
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
    public void A_silent_device_tells_nothing_of_a_host_that_may_be_on(bool mayBeOn, bool readsOff, bool tells) =>
        Assert.Equal(tells, DeviceReadings.Cover(TimeSpan.FromMinutes(1), mayBeOn, [_off.Use], [_off with { IsOff = readsOff }]));

    [Fact]
    public void A_level_proves_a_node_off_only_if_each_of_its_devices_can_and_nothing_speaks_against_any()
    {
        Assert.True(DistrustedDevices.AreProof([(true, null), (true, null)]));
        Assert.False(DistrustedDevices.AreProof([(true, null), (false, null)]));
        Assert.False(DistrustedDevices.AreProof([(true, null), (true, DistrustedDevices.Refusal([(_pve2, "bmc2")], _pve2, "bmc2"))]));
        Assert.True(DistrustedDevices.AreProof([(true, DistrustedDevices.Refusal([(_pve2, "bmc2")], _pve2, "plug2"))]));
    }

    [Fact]
    public void A_device_that_has_switched_a_node_off_and_cannot_prove_that_does_not_read_it_off()
    {
        Assert.Equal(new FenceReading(false, false, "done (this device does not prove a node off)"), FenceReading.OfSwitch(isDone: true, isProof: false, isOn: false, readsMachine: true, "done"));
        Assert.True(FenceReading.OfSwitch(isDone: true, isProof: true, isOn: false, readsMachine: true, "done").IsOff);
    }

    [Fact]
    public void Only_a_device_of_the_machine_itself_can_tell_that_it_runs_on()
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
    public void Fencing_was_left_out_for_a_host_that_no_level_proves_off_unless_a_person_is_to()
    {
        NodeName[] hosts = [new("pve1"), _pve2, new("pve3"), new("pve4")];

        Assert.Equal(["pve3", "pve4"], DistrustedDevices.HostsWithoutFencing(hosts, [(hosts[0], [(true, false), (true, false)]), (_pve2, [(false, true)]), (hosts[2], [(true, false), (false, false)])]).Select(n => n.Value));
        Assert.Empty(DistrustedDevices.HostsWithoutFencing([_pve2], []));
    }

    [Fact]
    public void A_silent_node_may_be_off_and_a_device_that_proves_nothing_may_say_so()
    {
        Assert.False(_off.IsContradicted([]));
        Assert.False((_off with { ProvesOff = false }).IsContradicted([_pve2]));
        Assert.True(_off.IsContradicted([_pve2]));
    }
}

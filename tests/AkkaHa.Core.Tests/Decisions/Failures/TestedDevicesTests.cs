using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Tests.Decisions.Failures;

public sealed class TestedDevicesTests
{
    private static readonly DeviceUse _bmc = new(new NodeName("pve1"), "bmc");
    private static readonly DeviceUse _pdu = new(new NodeName("pve1"), "pdu");
    private static readonly TimeSpan _soon = TimeSpan.FromSeconds(5);

    [Fact]
    public void A_first_failure_is_not_reported_and_triggers_a_retest()
    {
        var (once, broken, _) = TestedDevices.None.Add(Works((_bmc, false), (_pdu, true)));

        Assert.Empty(broken);
        Assert.Empty(once.Failing);
        Assert.Equal(_soon, once.NextTestIn(_soon, isAnyAway: false));
        Assert.Null(once.Add(Works((_bmc, true))).Next.NextTestIn(_soon, isAnyAway: false));
    }

    [Fact]
    public void A_second_failure_is_reported_once()
    {
        var (twice, broken, _) = Failed(1).Add(Works((_bmc, false)));

        Assert.Equal([_bmc], broken);
        Assert.Equal([_bmc], twice.Failing);
        Assert.Equal(TestedDevices.RetestInterval, twice.NextTestIn(_soon, isAnyAway: false));
        Assert.Empty(twice.Add(Works((_bmc, false))).Broken);
    }

    [Fact]
    public void All_devices_are_retested_while_a_node_is_absent() =>
        Assert.Equal(TestedDevices.RetestInterval, TestedDevices.None.NextTestIn(_soon, isAnyAway: true));

    [Fact]
    public void A_departing_node_advances_the_next_test_and_a_long_absent_one_does_not()
    {
        Assert.Equal(TestedDevices.RetestInterval, TestedDevices.AfterLoss([new("pve1")], [new("pve1"), new("pve2")]));
        Assert.Null(TestedDevices.AfterLoss([new("pve1"), new("pve2")], [new("pve1")]));
    }

    [Fact]
    public void A_recovered_device_is_reported_and_untested_ones_are_unchanged()
    {
        Assert.Equal([_bmc], Failed(2).Add(Works((_pdu, true))).Next.Failing);

        var (again, _, mended) = Failed(2).Add(Works((_bmc, true)));

        Assert.Equal([_bmc], mended);
        Assert.Empty(again.Failing);
    }

    private static TestedDevices Failed(int times) => Enumerable.Range(0, times).Aggregate(TestedDevices.None, (tested, _) => tested.Add(Works((_bmc, false))).Next);

    private static Dictionary<DeviceUse, bool> Works(params (DeviceUse Use, bool Works)[] results) => results.ToDictionary(r => r.Use, r => r.Works);
}

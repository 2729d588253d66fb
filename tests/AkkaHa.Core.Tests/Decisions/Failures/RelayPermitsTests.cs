using AkkaHa.Core.Decisions.Failures;

namespace AkkaHa.Core.Tests.Decisions.Failures;

public sealed class RelayPermitsTests
{
    private static readonly TimeSpan _now = TimeSpan.FromMinutes(1);

    [Fact]
    public void An_order_runs_once_and_only_if_it_is_repeated_within_a_second()
    {
        var (asked, first) = new RelayPermits().Take(isReading: false, 0, _now);
        var (done, inTime) = asked.Take(isReading: false, first!.Value, _now + TimeSpan.FromSeconds(1));
        Assert.Null(inTime);
        Assert.NotNull(done.Take(isReading: false, first.Value, _now + TimeSpan.FromSeconds(1)).Again);
        Assert.NotNull(asked.Take(isReading: false, first.Value, _now + TimeSpan.FromSeconds(1.1)).Again);
    }

    [Fact]
    public void An_order_to_read_is_carried_out_at_once() => Assert.Null(new RelayPermits().Take(isReading: true, 0, _now).Again);

    [Theory]
    [InlineData(false, true, "bmc", null)]
    [InlineData(false, false, "bmc", "pve3 has not had quorum recently")]
    [InlineData(true, false, "bmc", null)]
    [InlineData(true, true, "plug", "pve3 has no device 'plug' that proves pve2 off")]
    public void A_member_without_quorum_switches_nothing_for_the_CRM_and_uses_only_proving_devices(
        bool isReading, bool hasMajority, string device, string? refusal) =>
        Assert.Equal(refusal, RelayPermits.Refusal(new("pve3"), new("pve2"), isReading, hasMajority, [device], ["bmc"]));
}

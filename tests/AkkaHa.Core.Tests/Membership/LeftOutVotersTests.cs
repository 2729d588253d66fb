using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Tests.Membership;

public sealed class LeftOutVotersTests
{
    private static readonly NodeName _pve2 = new("pve2");
    private static readonly LevelReading _off = new(On: null, Uncertainty: null);
    private static readonly LevelReading _mute = new(On: null, Uncertainty: "the BMC does not answer");
    private static readonly LevelReading _on = new(On: "the PDU delivers power", Uncertainty: "the PDU delivers power");

    [Fact]
    public void A_responding_host_has_power_whatever_devices_and_operator_say_and_silence_proves_nothing()
    {
        Assert.Equal([_pve2], Asked(1, _off).AskHosts().Silent);
        Assert.StartsWith("pve2 has power (it answers)", Asked(1, _off).AskHosts().WithHostProbe(_pve2, "it answers").Refusal(isConfirmed: true), StringComparison.Ordinal);
        Assert.Null(Asked(1, _off).AskHosts().WithHostProbe(_pve2, on: null).Refusal(isConfirmed: false));
        Assert.Contains("the BMC does not answer", Asked(1, _mute).AskHosts().WithHostProbe(_pve2, on: null).Refusal(isConfirmed: false), StringComparison.Ordinal);
    }

    [Fact]
    public void A_node_unknown_to_the_log_must_be_off_unless_its_host_responds()
    {
        static LeftOutVoters Unknown(LevelReading reading) => Asked(1, reading).AskHosts() with { Unknown = [_pve2] };

        Assert.Contains("may have joined the cluster", Unknown(_on).WithHostProbe(_pve2, on: null).Refusal(isConfirmed: true), StringComparison.Ordinal);
        Assert.Contains("is not proven off", Unknown(_mute).WithHostProbe(_pve2, on: null).Refusal(isConfirmed: false), StringComparison.Ordinal);
        Assert.Null(Unknown(_off).WithHostProbe(_pve2, on: null).Refusal(isConfirmed: false));
        Assert.Null(Unknown(_on).WithHostProbe(_pve2, "it answers").Refusal(isConfirmed: false));
    }

    [Fact]
    public void One_level_that_reads_off_proves_a_voter_off()
    {
        Assert.Null(Asked(2, _mute, _off).Refusal(isConfirmed: false));
        Assert.Null(Asked(2, _off, _mute).Refusal(isConfirmed: false));
    }

    [Fact]
    public void A_manual_confirmation_counts_if_no_device_can_read_the_power()
    {
        Assert.Contains("pve2 is not proven off (the BMC does not answer)", Asked(1, _mute).Refusal(isConfirmed: false), StringComparison.Ordinal);
        Assert.Null(Asked(1, _mute).Refusal(isConfirmed: true));
        Assert.Contains("no fence device that can prove", Asked(0).Refusal(isConfirmed: false), StringComparison.Ordinal);
    }

    [Fact]
    public void An_on_reading_outranks_any_confirmation_and_any_other_level()
    {
        Assert.Contains("pve2 has power (the PDU delivers power)", Asked(2, _on, _off).Refusal(isConfirmed: true), StringComparison.Ordinal);
        Assert.NotNull(Asked(2, _off, _on).Refusal(isConfirmed: true));
    }

    [Fact]
    public void Only_a_forced_manual_confirmation_skips_the_devices()
    {
        Assert.False(LeftOutVoters.AreRead(isConfirmed: true, isForced: true));
        Assert.True(LeftOutVoters.AreRead(isConfirmed: true, isForced: false));
        Assert.True(LeftOutVoters.AreRead(isConfirmed: false, isForced: true));
    }

    [Fact]
    public void After_a_manual_confirmation_a_silent_device_is_awaited_only_for_its_normal_response_time()
    {
        Assert.Equal(TimeSpan.FromSeconds(3), LeftOutVoters.Timeout(isConfirmed: true));
        Assert.Null(LeftOutVoters.Timeout(isConfirmed: false));
    }

    [Fact]
    public void Silent_voters_are_named() => Assert.Equal([_pve2], Asked(2, _off).Silent);

    private static LeftOutVoters Asked(int levels, params LevelReading[] readings) =>
        readings.Aggregate(LeftOutVoters.Of(new Dictionary<NodeName, int> { [_pve2] = levels }), (voters, reading) => voters.WithReading(_pve2, reading));
}

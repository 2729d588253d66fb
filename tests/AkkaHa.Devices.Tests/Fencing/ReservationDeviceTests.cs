using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing;
using static AkkaHa.Devices.Tests.Fencing.ImitatedArray;

namespace AkkaHa.Devices.Tests.Fencing;

[Trait("Tier", "Quick")]
public sealed class ReservationDeviceTests
{
    private readonly ImitatedArray _array = new();

    public static TheoryData<string> Agents => ["fence_mpath", "fence_scsi"];

    [Theory]
    [InlineData("R12", "R12", PowerState.On, "has a key on all LUNs")]
    [InlineData("R1", "R1", PowerState.Off, "has no key")]
    [InlineData("1", "1", PowerState.Unknown, "a of device 'san' is not reserved")]
    [InlineData("R12", "12", PowerState.Unknown, "b of device 'san' is not reserved")]
    [InlineData("R1", "", PowerState.Unknown, "b of device 'san' is not reserved")]
    [InlineData("R1", "R12", PowerState.Unknown, "pve2 has keys, but none on a")]
    [InlineData("R12", "R2", PowerState.Unknown, "pve1 has no key on b")]
    [InlineData("R1", "R17", PowerState.Unknown, "the key 0x7, which is no node's plug")]
    public async Task A_node_is_off_only_if_every_LUN_is_reserved_and_lacks_its_key(
        string a, string b, PowerState state, string detail)
    {
        (_array.A.State, _array.B.State) = (a, b);

        foreach (var agent in Agents)
        {
            var reading = await _array.Device(Settings(agent)).StatusAsync(Other);
            Assert.Equal(state, reading.State);
            Assert.Contains(detail, reading.Detail);
        }
    }

    [Theory]
    [InlineData("Exclusive Access, registrants only", PowerState.Off)]
    [InlineData("Write Exclusive, all registrants", PowerState.Off)]
    [InlineData("Write Exclusive", PowerState.Unknown)]
    [InlineData("obsolete [4]", PowerState.Unknown)]
    public async Task Only_a_reservation_for_registrants_counts(string type, PowerState state)
    {
        (_array.A.State, _array.B.State, _array.B.Type) = ("R1", "R1", type);

        foreach (var agent in Agents)
            Assert.Equal(state, (await _array.Device(Settings(agent)).StatusAsync(Other)).State);
    }

    [Theory]
    [InlineData("-k", 1, "")]
    [InlineData("-k", 0, "")]
    [InlineData("-k", 0, "  PR generation=0x7, 2 registered reservation keys follow:\n    0x1\n")]
    [InlineData("-r", 1, "")]
    [InlineData("-r", 0, "")]
    public async Task An_error_or_an_incomplete_answer_is_not_a_missing_key(string report, int code, string output)
    {
        (_array.A.State, _array.B.State) = ("R1", "R1");
        _array.Intercept = command =>
            command.Arguments.Contains(report) && command.Arguments[^1] == "b" ? Result(code, output) : null;

        Assert.Equal(PowerState.Unknown, (await _array.Device(Settings()).StatusAsync(Other)).State);
    }

    [Fact]
    public async Task A_command_is_repeated_after_a_unit_attention()
    {
        var attentions = 2;
        _array.Intercept = _ => attentions-- > 0 ? Result(6) : null;

        Assert.Equal(PowerState.On, (await _array.Device(Settings("fence_scsi")).StatusAsync(Other)).State);
    }

    [Theory]
    [InlineData(null)]
    [InlineData("0")]
    [InlineData("01")]
    [InlineData("pve2")]
    public async Task A_node_without_a_key_of_its_own_in_the_settings_never_reads_as_off(string? plug)
    {
        (_array.A.State, _array.B.State) = ("R1", "R1");
        var plugs = new Dictionary<NodeName, string> { [Self] = "1" };
        if (plug is not null)
            plugs[Other] = plug;

        var reading = await _array.Device(Settings() with { Plugs = plugs }).StatusAsync(Other);

        Assert.Equal(PowerState.Unknown, reading.State);
        Assert.Contains("plug", reading.Detail);
    }

    [Theory]
    [MemberData(nameof(Agents))]
    public async Task A_fence_removes_the_key_from_every_LUN(string agent)
    {
        Assert.True((await _array.Device(Settings(agent)).OffAsync(Other)).IsProof);

        Assert.Equal(("R1", "R1"), (_array.A.State, _array.B.State));
    }

    [Theory]
    [InlineData("12", "12")]
    [InlineData("R12", "")]
    [InlineData("R2", "R2")]
    public async Task A_fence_that_cannot_prove_anything_changes_no_key(string a, string b)
    {
        (_array.A.State, _array.B.State) = (a, b);

        foreach (var agent in Agents)
            Assert.Equal(FenceVerdict.Failed, (await _array.Device(Settings(agent)).OffAsync(Other)).Verdict);

        Assert.Equal((a, b), (_array.A.State, _array.B.State));
    }

    [Fact]
    public async Task A_node_that_is_fenced_during_its_own_fence_does_not_get_its_key_back()
    {
        _array.Intercept = command =>
        {
            if (command.Arguments.Contains("-o"))
                (_array.A.State, _array.B.State) = ("R2", "R2");
            return null;
        };

        Assert.False((await _array.Device(Settings("fence_scsi")).OffAsync(Other)).IsVerified);
        Assert.Equal(("R2", "R2"), (_array.A.State, _array.B.State));
    }

    [Fact]
    public async Task A_power_on_registers_no_key()
    {
        _array.A.State = "";

        foreach (var node in (NodeName[])[Self, Other])
            Assert.False((await _array.Device(Settings()).OnAsync(node)).IsVerified);

        Assert.Equal("", _array.A.State);
    }
}

using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Tests.Decisions.Failures;

public sealed class PowerEvidenceTests
{
    private static readonly NodeName _pve2 = new("pve2");

    [Theory]
    [InlineData("off", "off", HostReply.Silent, nameof(PowerVerdict.Off))]
    [InlineData("off", "off", HostReply.Reset, nameof(PowerVerdict.Disputed))]
    [InlineData("off", "off", HostReply.Accepted, nameof(PowerVerdict.Contradicted))]
    [InlineData("on", "off", HostReply.Silent, nameof(PowerVerdict.On))]
    [InlineData("mute", "off", HostReply.Reset, nameof(PowerVerdict.On))]
    [InlineData("mute", "off", HostReply.Silent, nameof(PowerVerdict.Inconclusive))]
    [InlineData("off", "on", HostReply.Silent, nameof(PowerVerdict.Inconclusive))]
    [InlineData("off", "mute", HostReply.Reset, nameof(PowerVerdict.Inconclusive))]
    internal void A_node_is_off_only_if_all_devices_say_so_and_its_host_is_silent(
        string bmc, string outlet, HostReply reply, string verdict)
    {
        NodePowerReading[] round =
        [
            new(_pve2, 0, "ipmi", ReadsMachine: true, Says(bmc)),
            new(_pve2, 0, "pdu", ReadsMachine: false, Says(outlet)),
        ];
        var host = HostAnswers.Weigh(_pve2, reply, isOwnBmcOff: bmc == "off");

        Assert.Equal(verdict, PowerEvidence.Of(_pve2, 0, round, host).Verdict.ToString());
    }

    [Theory]
    [InlineData(HostReply.Silent, false, false)]
    [InlineData(HostReply.Reset, false, true)]
    [InlineData(HostReply.Reset, true, false)]
    [InlineData(HostReply.Accepted, true, true)]
    internal void The_nodes_own_BMC_outranks_only_a_reset(HostReply reply, bool isOwnBmcOff, bool isOn) =>
        Assert.Equal(isOn, HostAnswers.IsOn(_pve2, reply, isOwnBmcOff));

    [Fact]
    public void One_on_reading_refutes_an_operator_and_unknown_readings_do_not()
    {
        static (bool, string?) Check(PowerEvidence read, int of) => (read.SettlesClaim(of), read.SignOfPower);
        Assert.Equal((true, "the BMC is on"), Check(Of("the PDU is mute", "the BMC is on"), of: 3));
        Assert.Equal((false, null), Check(Of("the PDU is mute"), of: 2));
        Assert.Equal((true, null), Check(Of("the PDU is mute", "the BMC is off"), of: 2));
    }

    [Fact]
    public void A_level_reads_off_only_if_all_of_its_devices_do_and_are_trusted()
    {
        Assert.Equal(new LevelReading(null, null), Of("one is off", "two is off").ToLevelReading(distrust: null));
        Assert.Equal(new LevelReading(null, "two is mute"), Of("one is off", "two is mute").ToLevelReading(null));
        Assert.Equal(
            new LevelReading("two is on", "two is on; one has lied"),
            Of("one is off", "two is on").ToLevelReading("one has lied"));
        Assert.Equal(new LevelReading(null, "one has lied"), Of("one is off").ToLevelReading("one has lied"));
    }

    private static PowerEvidence Of(params string[] readings) => new(_pve2, [.. readings.Select(Says)]);

    private static FenceReading Says(string text) =>
        new(text.EndsWith("off", StringComparison.Ordinal), text.EndsWith("on", StringComparison.Ordinal), text);
}

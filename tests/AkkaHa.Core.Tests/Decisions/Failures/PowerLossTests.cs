using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Tests.Decisions.Failures;

public sealed class PowerLossTests
{
    private static readonly NodePowerReading _off = new(new NodeName("pve2"), 0, "ipmi", ReadsMachine: true, new FenceReading(IsOff: true, IsOn: false, ""));
    private static readonly NodePowerReading _silent = _off with { Reading = new FenceReading(IsOff: false, IsOn: false, "") };
    private static readonly NodePowerReading _on = _off with { Reading = new FenceReading(IsOff: false, IsOn: true, "") };
    private static readonly PowerLoss _loss = new(Levels: 2, Times: 2);

    [Fact]
    public void A_power_loss_needs_consecutive_off_readings_while_all_other_nodes_respond()
    {
        Assert.Equal(PowerLossStep.ReadAgain, _loss.WasRead(1, Verdict(_off), othersAnswer: true).Step);
        Assert.Equal(PowerLossStep.Found, _loss.WasRead(2, Verdict(_off), othersAnswer: true).Step);
    }

    [Fact]
    public void With_another_node_silent_the_devices_must_identify_the_machine()
    {
        Assert.Equal(PowerLossStep.Identify, _loss.WasRead(2, Verdict(_off), othersAnswer: false).Step);
        Assert.Equal(PowerLossStep.Found, _loss.Identified(isTarget: true).Step);
        Assert.Equal(PowerLossStep.Wait, _loss.Identified(isTarget: false).Step);
    }

    [Fact]
    public void One_device_that_does_not_read_off_rules_out_its_level() =>
        Assert.Equal(PowerLossStep.Wait, _loss.WasRead(2, Verdict(_off, _silent), othersAnswer: true).Step);

    [Fact]
    public void The_check_is_abandoned_once_no_level_can_decide() =>
        Assert.Equal(PowerLossStep.GiveUp, _loss.WasRead(1, Verdict(_silent), othersAnswer: true).Next.Fail().Step);

    [Fact]
    public void A_machine_that_reads_on_has_power_whatever_its_outlets_read()
    {
        Assert.Equal(PowerLossStep.GiveUp, _loss.WasRead(1, Verdict(_on), othersAnswer: true).Step);
        Assert.Equal(PowerLossStep.Wait, _loss.WasRead(1, Verdict(_on with { ReadsMachine = false }), othersAnswer: true).Step);
    }

    private static PowerVerdict Verdict(params NodePowerReading[] round) => PowerEvidence.Of(_off.Node, 0, round, host: null).Verdict;
}

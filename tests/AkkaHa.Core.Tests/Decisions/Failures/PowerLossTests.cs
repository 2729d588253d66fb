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
    public void A_node_without_power_reads_off_so_often_in_a_row_while_all_others_answer()
    {
        Assert.Equal(PowerLossStep.ReadAgain, _loss.WasRead(1, Verdict(_off), othersAnswer: true).Step);
        Assert.Equal(PowerLossStep.Found, _loss.WasRead(2, Verdict(_off), othersAnswer: true).Step);
    }

    [Fact]
    public void With_another_node_silent_the_devices_must_name_this_very_machine()
    {
        Assert.Equal(PowerLossStep.Identify, _loss.WasRead(2, Verdict(_off), othersAnswer: false).Step);
        Assert.Equal(PowerLossStep.Found, _loss.Identified(isTarget: true).Step);
        Assert.Equal(PowerLossStep.Wait, _loss.Identified(isTarget: false).Step);
    }

    [Fact]
    public void One_device_of_a_level_that_does_not_read_off_is_enough_against_it() =>
        Assert.Equal(PowerLossStep.Wait, _loss.WasRead(2, Verdict(_off, _silent), othersAnswer: true).Step);

    [Fact]
    public void It_is_given_up_once_no_level_can_tell() =>
        Assert.Equal(PowerLossStep.GiveUp, _loss.WasRead(1, Verdict(_silent), othersAnswer: true).Next.Fail().Step);

    [Fact]
    public void A_machine_that_reads_on_has_power_whatever_its_plugs_read()
    {
        Assert.Equal(PowerLossStep.GiveUp, _loss.WasRead(1, Verdict(_on), othersAnswer: true).Step);
        Assert.Equal(PowerLossStep.Wait, _loss.WasRead(1, Verdict(_on with { ReadsMachine = false }), othersAnswer: true).Step);
    }

    private static PowerVerdict Verdict(params NodePowerReading[] round) => PowerEvidence.Of(_off.Node, 0, round, host: null).Verdict;
}

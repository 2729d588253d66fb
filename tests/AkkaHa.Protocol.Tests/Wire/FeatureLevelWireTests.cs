using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Protocol.Wire;
using AkkaHa.Protocol.Wire.StateLog;

namespace AkkaHa.Protocol.Tests.Wire;

public sealed class FeatureLevelWireTests
{
    // The field numbers in LogCommandPb's oneof that each release has added.
    private static readonly int[] Release01 =
    [
        1, 2, 3, 4, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19, 20, 21, 22, 23, 24, 25, 26, 27, 28, 29, 30, 31, 32, 33,
        34, 40, 41, 42, 43, 60, 61, 62, 63, 64, 65, 66, 67, 68, 69, 70, 71, 72, 73, 74, 75, 76, 77, 80, 81, 82, 83,
        84, 85, 95, 96, 97, 98, 99, 100,
    ];

    private static readonly int[] Release02 = [120, 130, 220, 221, 222, 240, 241, 242, 260];
    private static readonly int[] Release03 = [150, 151, 152, 153, 154, 155, 156, 157, 158, 159, 160];
    private static readonly int[] Release04 = [270, 271, 290, 300, 301];
    private const int FirstOfRelease06 = 600;

    [Fact]
    public void No_command_declares_a_level_whose_replicas_cannot_read_it()
    {
        // The lease protocol holds SetFreezeTerms back.
        var tooLow = Samples.Commands.Where(command =>
            command is not SetFreezeTerms && RequiredLevels.Of(command) < FirstReader(command));

        Assert.Empty(tooLow.Select(command => command.GetType().Name));
    }

    [Fact]
    public void An_older_replica_reads_the_level_entry_as_a_no_op() => Assert.Equal(
        LogCommandPb.CommandOneofCase.NoOp, new RaiseFeatureLevel(FeatureLevel.Current).ToWire().CommandCase);

    [Fact]
    public void A_snapshot_keeps_the_level_and_an_older_one_has_the_first()
    {
        var wire = (ClusterState.Empty with { RecordedLevel = FeatureLevel.Release04 }).ToWire();
        Assert.Equal(FeatureLevel.Release04, wire.FromWire().FeatureLevel);

        wire.FeatureLevel = 0;
        Assert.Equal(FeatureLevel.Release01, wire.FromWire().FeatureLevel);
    }

    private static FeatureLevel FirstReader(LogCommand command) => (int)command.ToWire().CommandCase switch
    {
        var number when Release01.Contains(number) => FeatureLevel.Release01,
        var number when Release02.Contains(number) => FeatureLevel.Release02,
        var number when Release03.Contains(number) => FeatureLevel.Release03,
        var number when Release04.Contains(number) => FeatureLevel.Release04,
        < FirstOfRelease06 => FeatureLevel.Release05,
        _ => FeatureLevel.Release06,
    };
}

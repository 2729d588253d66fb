using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Protocol.Wire;
using AkkaHa.Protocol.Wire.StateLog;

namespace AkkaHa.Protocol.Tests.Wire;

public sealed class FeatureLevelWireTests
{
    // The first field number in LogCommandPb's oneof that 0.5.0 does not know.
    private const int FirstOfRelease06 = 600;

    [Fact]
    public void No_command_declares_a_level_whose_replicas_cannot_read_it()
    {
        var tooLow = Samples.Commands.Where(command => RequiredLevels.Of(command) < FirstReader(command));

        Assert.Empty(tooLow.Select(command => command.GetType().Name));
    }

    [Fact]
    public void An_older_replica_reads_the_level_entry_as_a_no_op() => Assert.Equal(
        LogCommandPb.CommandOneofCase.NoOp, new RaiseFeatureLevel(FeatureLevel.Current).ToWire().CommandCase);

    [Fact]
    public void A_snapshot_keeps_the_level_and_an_older_one_has_the_oldest()
    {
        var wire = (ClusterState.Empty with { RecordedLevel = FeatureLevel.Release06 }).ToWire();
        Assert.Equal(FeatureLevel.Release06, wire.FromWire().FeatureLevel);

        wire.FeatureLevel = 0;
        Assert.Equal(FeatureLevel.Oldest, wire.FromWire().FeatureLevel);
    }

    private static FeatureLevel FirstReader(LogCommand command) =>
        (int)command.ToWire().CommandCase < FirstOfRelease06 ? FeatureLevel.Oldest : FeatureLevel.Release06;
}

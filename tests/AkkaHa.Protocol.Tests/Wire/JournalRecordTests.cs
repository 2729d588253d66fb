using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Protocol.Wire;
using AkkaHa.Protocol.Wire.StateLog;

namespace AkkaHa.Protocol.Tests.Wire;

public sealed class JournalRecordTests
{
    [Fact]
    public void Every_flipped_bit_and_every_cut_of_a_record_is_found()
    {
        foreach (var record in Samples.All.Where(sample => sample is JournalEvent or ReplicaImage))
        {
            var (manifest, bytes) = (WireFormat.ManifestOf(record), WireFormat.Write(record));
            Assert.Null(JournalRecord.Damage(manifest, bytes));
            for (var bit = 0; bit < bytes.Length * 8; bit += bit < 256 ? 1 : 13)
            {
                bytes[bit / 8] ^= (byte)(1 << (bit % 8));
                Assert.NotNull(JournalRecord.Damage(manifest, bytes));
                bytes[bit / 8] ^= (byte)(1 << (bit % 8));
                Assert.NotNull(JournalRecord.Damage(manifest, bytes[..Math.Max(bit / 8, 1)]));
            }
        }
    }

    [Fact]
    public void A_record_under_another_manifest_is_not_read() => Assert.Throws<FormatException>(
        () => WireFormat.Read("journal.pardoned", WireFormat.Write(new ReplicaStarted(4))));

    [Fact]
    public void Records_with_and_without_a_checksum_are_read_by_both_releases()
    {
        var old = Google.Protobuf.MessageExtensions.ToByteArray(new ReplicaStartedPb { StartCounter = 4 });

        Assert.Equal(new ReplicaStarted(4), WireFormat.Read("journal.started", old));
        Assert.Equal(4, ReplicaStartedPb.Parser.ParseFrom(WireFormat.Write(new ReplicaStarted(4))).StartCounter);
    }

    [Fact]
    public void An_older_leader_takes_a_damaged_replica_for_one_that_was_rolled_back()
    {
        var header = new ReplyHeader(new("pve1"), Guid.NewGuid(), 1, Epoch.None);

        var wire = new Refused(header, new Refusal.NotAVoter(LearnerReason.Damaged)).ToWire();

        Assert.Equal((int)LearnerReason.RolledBack, wire.NotAVoter);
    }

    [Fact]
    public void The_checksum_is_CRC_32C() => Assert.Equal(0xE3069283, Checksum.Of("56789", Checksum.Of("1234")));
}

using System.Collections.Immutable;
using AkkaHa.Cluster.StateLog;
using AkkaHa.Core.Log;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Node.State;
using Microsoft.Data.Sqlite;

namespace AkkaHa.Node.Tests.State;

// Not parallel: each test closes all pooled connections when it ends.
[Collection("SQLite connections")]
public sealed class TornJournalTests : IDisposable
{
    private static readonly NodeName _self = new("pve1");
    private static readonly Epoch _epoch = new(1, new NodeName("pve2"), 1);

    private readonly string _folder = Directory.CreateTempSubdirectory("akkaha-torn").FullName;

    public void Dispose()
    {
        SqliteConnection.ClearAllPools();
        Directory.Delete(_folder, recursive: true);
    }

    [Fact]
    public async Task A_journal_that_was_cut_at_any_byte_of_its_tail_recovers_to_a_prefix_of_what_was_written()
    {
        // The disk has two parts: the durable database file, and the write-ahead log, which a power cut may truncate
        // anywhere.
        var (file, header) = await Write(entries: 12);
        var wal = await File.ReadAllBytesAsync(file + "-wal.kept");
        Assert.True(wal.Length > 10_000, $"the write-ahead log has {wal.Length} bytes only");
        var chance = new Random(3);
        var cuts = Enumerable.Range(0, 14).Select(_ => chance.Next(wal.Length)).Append(0).Append(wal.Length).Order();
        var last = -2L;
        foreach (var cut in cuts)
        {
            var torn = Path.Combine(_folder, $"torn-{cut}.db");
            File.Copy(file + ".kept", torn);
            await File.WriteAllBytesAsync(torn + "-wal", wal[..cut]);
            var content = await VerifyOrEmpty(torn);
            var index = content?.Replica.Log.LastIndex ?? -2;

            Assert.True(index >= last, $"cut at {cut}: the log ends at {index}, and at {last} when it was cut earlier");
            last = index;
            if (content is not null)
            {
                Assert.Equal(header.Replica, content.Replica.Id);
                Assert.All(content.Replica.Log.Entries, e => Assert.Equal(e.Index == 0 ? "Genesis {pve1}" : "NoOp", e.Command.Describe()));
            }
        }

        Assert.Equal(12, last);
    }

    [Fact]
    public async Task A_backup_of_a_running_replica_holds_what_it_acknowledged_and_can_be_restored()
    {
        var (file, header) = await Write(entries: 5);
        var data = Directory.CreateDirectory(Path.Combine(_folder, "data")).FullName;
        File.Copy(file, StateStore.JournalIn(data));
        var backup = Path.Combine(_folder, "backup.db");

        var saved = await StateStore.BackUp(data, backup, _self);
        Assert.Equal((header.Replica, 5L), (saved.Replica.Id, saved.Replica.Log.LastIndex));
        await Assert.ThrowsAsync<StateException>(() => StateStore.BackUp(data, backup, _self));
        var (restored, kept) = await StateStore.Restore(backup, data, _self, DateTimeOffset.UnixEpoch);
        Assert.Equal((saved.Replica.Id, saved.Replica.CommitIndex), (restored.Replica.Id, restored.Replica.CommitIndex));
        Assert.Equal(saved.Replica.Log.Entries.Select(e => e.Describe()), restored.Replica.Log.Entries.SkipLast(1).Select(e => e.Describe()));
        Assert.IsType<MarkRestore>(restored.Replica.Log.Entries.Last().Command);
        Assert.Equal(StateStore.JournalIn(data) + ".before-19700101-000000", kept);
        Assert.Equal(restored.Describe(), (await StateStore.Verify(StateStore.JournalIn(data), _self)).Describe());
    }

    [Fact]
    public async Task A_restored_replica_has_no_vote_if_others_may_be_ahead_and_remembers_newer_voters()
    {
        var (file, header) = await Write(entries: 5);
        var data = Directory.CreateDirectory(Path.Combine(_folder, "data")).FullName;
        File.Copy(file, StateStore.JournalIn(data));
        var backup = Path.Combine(_folder, "backup.db");
        await StateStore.BackUp(data, backup, _self);
        var other = new NodeName("other");
        var now = new Configuration(1, 99, ImmutableSortedDictionary<NodeName, Voter>.Empty.Add(_self, new Voter(_self, header.Replica, 1)).Add(other, new Voter(other, Guid.NewGuid(), 1)))
        {
            ClusterId = (await StateStore.Verify(backup, _self)).Replica.Configuration!.ClusterId,
        };
        await using (var replica = RunningReplica.On(StateStore.JournalIn(data), _self))
            Assert.Equal(now.Version, (await replica.Ask<ConfigurationKept>(new HearConfiguration(now))).Version);

        await StateStore.Restore(backup, data, _self, DateTimeOffset.UnixEpoch);

        var restored = (await StateStore.Verify(StateStore.JournalIn(data), _self)).Replica;
        Assert.Equal((now.Version, LearnerReason.RolledBack), (restored.KnownConfiguration, restored.Learns));
    }

    [Fact]
    public async Task An_invalid_or_damaged_journal_is_reported()
    {
        var nothing = Path.Combine(_folder, "nothing.db");
        Assert.Contains(
            "does not exist",
            (await Assert.ThrowsAsync<StateException>(() => StateStore.Verify(nothing, _self))).Message,
            StringComparison.Ordinal);
        await File.WriteAllTextAsync(nothing, new string('x', 10_000));
        Assert.Contains("cannot be read as a journal", (await Assert.ThrowsAsync<StateException>(() => StateStore.Verify(nothing, _self))).Message, StringComparison.Ordinal);
        var (file, _) = await Write(entries: 5);
        var data = Directory.CreateDirectory(Path.Combine(_folder, "data")).FullName;
        File.Copy(file, StateStore.JournalIn(data));
        // A backup has no write-ahead log that could restore the truncated part.
        var backup = Path.Combine(_folder, "backup.db");
        await StateStore.BackUp(data, backup, _self);
        var bytes = await File.ReadAllBytesAsync(backup);
        await File.WriteAllBytesAsync(backup, bytes[..(bytes.Length / 2)]);
        await Assert.ThrowsAsync<StateException>(() => StateStore.Verify(backup, _self));
    }

    private async Task<StateContent?> VerifyOrEmpty(string file)
    {
        try
        {
            return await StateStore.Verify(file, _self);
        }
        catch (StateException e) when (e.Message.Contains("holds no state log", StringComparison.Ordinal))
        {
            return null;
        }
    }

    /// <summary>
    /// Runs a real replica on a real file. Copies of the file and its write-ahead log are taken while the replica runs.
    /// </summary>
    private async Task<(string File, ReplyHeader Header)> Write(int entries)
    {
        var file = Path.Combine(_folder, $"journal-{entries}.db");
        await using var replica = RunningReplica.On(file, _self);
        var promise = await replica.Ask<Promise>(new Prepare(new RequestHeader(_epoch.Node, _epoch, ConfigurationVersion.None, null)));
        var voter = new Voter(_self, promise.Header.Replica, promise.Header.StartCounter);
        var header = new RequestHeader(_epoch.Node, _epoch, new ConfigurationVersion(1, 0), voter);
        for (var index = 0; index <= entries; index++)
        {
            LogCommand command = index == 0 ? new Genesis(Guid.NewGuid(), ImmutableSortedDictionary<NodeName, Voter>.Empty.Add(_self, voter)) : new NoOp();
            var append = new Append(
                header, index - 1, index == 0 ? Epoch.None : _epoch, [new LogEntry(index, _epoch, command)], index, 1, ImmutableSortedDictionary<NodeName, Acknowledgement>.Empty);
            Assert.Equal(index, (await replica.Ask<Appended>(append)).MatchIndex);
        }

        File.Copy(file, file + ".kept");
        File.Copy(file + "-wal", file + "-wal.kept");
        return (file, promise.Header);
    }
}

using System.Collections.Immutable;
using AkkaHa.Cluster.StateLog;
using AkkaHa.Core.Log;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Node.State;
using AkkaHa.Protocol.Operator;
using AkkaHa.Protocol.Wire;
using AkkaHa.TestSupport;
using Microsoft.Data.Sqlite;

namespace AkkaHa.Node.Tests.State;

// Not parallel: each test closes all pooled connections when it ends.
[Collection("SQLite connections")]
public sealed class DamagedJournalTests : IDisposable
{
    private const int Entries = 12;

    private static readonly NodeName _self = new("pve1");
    private static readonly NodeName _other = new("pve2");
    private static readonly Epoch _epoch = new(1, _other, 1);

    private readonly string _folder = Directory.CreateTempSubdirectory("akkaha-damaged").FullName;

    private string Journal => StateStore.JournalIn(_folder);

    public void Dispose()
    {
        SqliteConnection.ClearAllPools();
        Directory.Delete(_folder, recursive: true);
    }

    [Theory]
    [InlineData("", 1)]
    [InlineData("-wal", 2)]
    [InlineData("-mark", 3)]
    public async Task Damage_at_a_random_place_is_found_or_changes_nothing(string part, int seed)
    {
        Dictionary<string, byte[]> files;
        await using (var replica = RunningReplica.On(Journal, _self))
        {
            await Fill(replica);
            files = ((string[])["", "-wal", "-mark"])
                .ToDictionary(each => each, each => File.ReadAllBytes(Journal + each));
        }

        // A daemon that has exited leaves no write-ahead log, and a killed one does.
        if (part == "")
            (files[""], files["-wal"]) = (await File.ReadAllBytesAsync(Journal), []);
        var (intact, chance, found) = (await Content(), new Random(seed), 0);
        for (var round = 0; round < (part == "-mark" ? 3 : 30); round++)
        {
            foreach (var (each, content) in files)
                await File.WriteAllBytesAsync(Journal + each, content);
            var damage = RandomDamage.Inflict(Journal + part, chance);

            if (JournalCheck.Damage(Journal) is not null)
                found++;
            else
                Assert.True(intact == await Content(), $"{damage} has changed the replica unnoticed");
        }

        // The mark is only a hint.
        Assert.Equal(part != "-mark", found > 0);
    }

    [Theory]
    [InlineData("UPDATE journal SET message = CAST(replace(message, '.raw', '.rax') AS BLOB)")]
    [InlineData("UPDATE snapshot SET snapshot = CAST(replace(snapshot, '.raw', '.rax') AS BLOB)")]
    [InlineData("UPDATE journal SET deleted = 1 WHERE ordering = (SELECT max(ordering) FROM journal)")]
    [InlineData("DELETE FROM journal WHERE ordering = (SELECT max(ordering) - 1 FROM journal)")]
    [InlineData("DELETE FROM journal WHERE ordering = (SELECT max(ordering) FROM journal)")]
    [InlineData("DELETE FROM snapshot")]
    public async Task A_changed_or_missing_record_is_neither_verified_nor_backed_up(string change)
    {
        await using (var replica = RunningReplica.On(Journal, _self))
            await Fill(replica);
        Execute(change);

        var refusal = await Assert.ThrowsAsync<StateException>(() => StateStore.Verify(Journal, _self));
        await Assert.ThrowsAsync<StateException>(() => StateStore.BackUp(_folder, Journal + ".backup", _self));

        Assert.Contains("is damaged", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_damaged_replica_does_not_vote_and_keeps_its_files_until_a_leader_resets_it()
    {
        RequestHeader header;
        Configuration voters;
        await using (var intact = RunningReplica.On(Journal, _self))
        {
            header = await Fill(intact);
            voters = (await intact.Ask<ReplicaStatus>(ReplicaStatusRequest.Instance)).Configuration!;
        }

        var damaged = (await File.ReadAllBytesAsync(Journal))[..9000];
        await File.WriteAllBytesAsync(Journal, damaged);
        await using var replica = RunningReplica.On(Journal, _self);

        var genesis = new Prepare(new RequestHeader(_other, _epoch, ConfigurationVersion.None, null));
        Assert.Equal(new Refusal.NotAVoter(LearnerReason.Damaged), (await replica.Ask<Refused>(genesis)).Why);
        await replica.Ask<ConfigurationKept>(new HearConfiguration(voters));
        var refused = await replica.Ask<Refused>(new Prepare(header));
        Assert.Equal(damaged, await File.ReadAllBytesAsync(Journal));

        await replica.RestartsAfter(() => replica.Tell(new ResetReplica(header, refused.Header.Replica)));

        var status = await replica.Ask<ReplicaStatus>(ReplicaStatusRequest.Instance);
        Assert.Equal((LearnerReason.OtherReplica, voters), (status.Learns, status.Configuration));
        Assert.Equal(damaged, await File.ReadAllBytesAsync(Journal + ".damaged"));
    }

    [Fact]
    public async Task A_journal_that_is_damaged_while_in_use_is_rewritten_from_memory_and_keeps_its_vote()
    {
        var settings = LogSettings.Default with { CheckEvery = TimeSpan.FromMilliseconds(100) };
        await using var replica = RunningReplica.On(Journal, _self, settings);
        var header = await Fill(replica);

        await replica.RestartsAfter(
            () => Execute("UPDATE journal SET message = CAST(replace(message, '.raw', '.rax') AS BLOB)"));

        await Append(replica, header, Entries, new NoOp());
        var content = await StateStore.Verify(Journal, _self);
        Assert.Equal((header.Addressee!.Replica, null), (content.Replica.Id, content.Replica.Learns));
        Assert.Equal(Entries - 1, content.State.Resources.Count);
        Assert.True(File.Exists(Journal + ".damaged"));
    }

    [Fact]
    public async Task A_damaged_file_in_a_backup_is_found()
    {
        await using (var replica = RunningReplica.On(Journal, _self))
            await Fill(replica);
        var backup = Path.Combine(_folder, "backup.db");
        await StateStore.BackUp(_folder, backup, _self, [new("/etc/node.conf", UnixFileMode.UserRead, [1, 2])]);

        Execute("UPDATE akkaha_files SET content = x'0103'", backup);

        await Assert.ThrowsAsync<StateException>(() => StateStore.Verify(backup, _self));
    }

    // Half of the entries are in a snapshot, which a replica saves before it identifies itself.
    private static async Task<RequestHeader> Fill(RunningReplica replica)
    {
        var first = await replica.Ask<Promise>(new Prepare(new(_other, _epoch, ConfigurationVersion.None, null)));
        var voter = new Voter(_self, first.Header.Replica, first.Header.StartCounter);
        var header = new RequestHeader(_other, _epoch, new ConfigurationVersion(1, 0), voter);
        var voters = ImmutableSortedDictionary<NodeName, Voter>.Empty.Add(_self, voter);
        await Append(replica, header, 0, new Genesis(Guid.NewGuid(), voters));
        for (var index = 1; index < Entries; index++)
        {
            var guest = new ResourceDefinition(
                ResourceId.Vm(100 + index), Guid.NewGuid(), "", 512, 1, [new("shared", $"/vm/{index}.raw")]);
            await Append(replica, header, index, new AddResource(guest, RequestedState.Stopped));
            if (index == Entries / 2)
                await replica.Ask<ReplicaIdentity>(ReplicaIdentityRequest.Instance);
        }

        return header;
    }

    private static Task<Appended> Append(RunningReplica replica, RequestHeader header, int index, LogCommand command) =>
        replica.Ask<Appended>(new Append(
            header, index - 1, index == 0 ? Epoch.None : _epoch, [new(index, _epoch, command)], index, 1,
            ImmutableSortedDictionary<NodeName, Acknowledgement>.Empty));

    private async Task<string> Content() => Convert.ToHexString(
        WireFormat.Write(new ReplicaImage((await StateStore.Verify(Journal, _self)).Replica.Condense())));

    private void Execute(string statement, string? file = null)
    {
        using var connection = StateFile.Connect(file ?? Journal);
        connection.Open();
        _ = StateFile.Rows(connection, statement).ToList();
    }
}

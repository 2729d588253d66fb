using Akka.Persistence.Sql.Config;
using AkkaHa.Cluster.StateLog;
using AkkaHa.Core.Log;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Protocol;
using AkkaHa.Protocol.Wire;
using Microsoft.Data.Sqlite;

namespace AkkaHa.Node.State;

/// <summary>A node's journal as files. Its work takes turns with that of the persistence plugin.</summary>
internal sealed class JournalFiles(string file, Action<string> warn) : IJournalFiles
{
    // The plugin creates its tables only when it starts. It adds the indexes that only queries need at its next start.
    private const string Tables = """
        CREATE TABLE journal (
          ordering INTEGER NOT NULL PRIMARY KEY AUTOINCREMENT, created INTEGER NOT NULL, deleted Bit NOT NULL,
          persistence_id NVarChar(255) NOT NULL, sequence_number INTEGER NOT NULL, message VarBinary NOT NULL,
          manifest NVarChar(500) NULL, identifier INTEGER NULL, writer_uuid NVarChar(128) NULL);
        CREATE UNIQUE INDEX journal_uq ON journal (persistence_id, sequence_number);
        CREATE TABLE tags (
          ordering_id INTEGER NOT NULL, tag NVarChar(64) NOT NULL, sequence_nr INTEGER NOT NULL,
          persistence_id NVarChar(255) NOT NULL, PRIMARY KEY (ordering_id, tag));
        CREATE TABLE snapshot (
          persistence_id NVarChar(255) NOT NULL, sequence_number INTEGER NOT NULL, created INTEGER NOT NULL,
          snapshot VarBinary NULL, manifest NVarChar(500) NULL, serializer_id INTEGER NULL,
          PRIMARY KEY (persistence_id, sequence_number));
        """;

    private volatile string? _damage;

    public string? Damage { get => _damage; set => _damage = value; }

    /// <summary>Shared by all actor systems, so that a new one waits for a write that hangs in the last one.</summary>
    public DataOptionsSetup Setup => field ??= StateJournal.Setup(file, Access, MarkCommit);

    private SemaphoreSlim Access { get; } = new(1);

    /// <summary>Checks the journal before anything else opens it, or creates it.</summary>
    /// <returns>Why an intact journal has no write-ahead log; otherwise null.</returns>
    public string? Open()
    {
        if (!File.Exists(file))
            JournalMark.Delete(file);
        Damage = FindDamage();
        return Damage is null ? StateFile.EnableWriteAheadLog(file) : null;
    }

    public Task CheckAsync() => InTurnAsync(() => Damage ??= FindDamage());

    public Task<bool> ReplaceAsync(ReplicaImage image, long sequenceNr)
    {
        // A replica that starts meanwhile waits for the new journal.
        (var damage, Damage) = (Damage, null);
        return InTurnAsync(() => Replace(image, sequenceNr, damage));
    }

    public Task RepairAsync(ReplicaImage image, long sequenceNr) => InTurnAsync(() =>
    {
        if (FindDamage() is not { } damage)
            return false;
        warn($"{file} is rewritten from memory, because it is damaged: {damage}");
        return Replace(image, sequenceNr, damage);
    });

    private async Task<T> InTurnAsync<T>(Func<T> work)
    {
        await Access.WaitAsync().ConfigureAwait(false);
        try
        {
            return await BlockingThreads.RunAsync(work).ConfigureAwait(false);
        }
        finally
        {
            Access.Release();
        }
    }

    private string? FindDamage()
    {
        try
        {
            return JournalCheck.Damage(file);
        }
        catch (SqliteException)
        {
            // The replica fails on that disk too, and retries.
            return null;
        }
    }

    private bool Replace(ReplicaImage image, long sequenceNr, string? damage)
    {
        try
        {
            StateFile.ReplaceDamaged(file, connection =>
            {
                using var create = new SqliteCommand(
                    Tables + "INSERT INTO snapshot VALUES ($id, $number, 0, $image, $manifest, $serializer)",
                    connection);
                create.Parameters.AddWithValue("$id", ReplicaActor.Id);
                create.Parameters.AddWithValue("$number", Math.Max(sequenceNr, 1));
                create.Parameters.AddWithValue("$image", WireFormat.Write(image));
                create.Parameters.AddWithValue("$manifest", WireFormat.ManifestOf(image));
                create.Parameters.AddWithValue("$serializer", AkkaHaSerializer.Id);
                create.ExecuteNonQuery();
            });
            JournalMark.Delete(file);
            Damage = null;
            return true;
        }
        catch (Exception e) when (e is SqliteException or IOException or UnauthorizedAccessException)
        {
            warn($"{file} is damaged, and cannot be replaced. Make its directory writable: {e.Message}");
            Damage = damage;
            return false;
        }
    }

    private void MarkCommit(SqliteConnection connection)
    {
        try
        {
            if (StateFile.Rows(connection, "SELECT max(ordering) FROM journal").Single() is [long row])
                JournalMark.Write(file, row);
        }
        catch (SqliteException)
        {
            // The commit has succeeded, and the earlier mark stays true.
        }
    }
}

using AkkaHa.Cluster.StateLog;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Protocol;
using AkkaHa.Protocol.Wire.StateLog;
using Microsoft.Data.Sqlite;

namespace AkkaHa.Node.State;

/// <summary>
/// Looks for damage in a journal. The plugin would fail on some of it, and silently skip the records that the rest
/// hides.
/// </summary>
internal static class JournalCheck
{
    /// <summary>Why a journal is damaged; null if it is intact or missing. It may be in use.</summary>
    /// <exception cref="SqliteException">It cannot be read now, as on a failing disk.</exception>
    public static string? Damage(string file)
    {
        if (!File.Exists(file))
            return null;
        // First, because a running daemon advances the mark after the journal.
        var committed = JournalMark.Read(file);
        try
        {
            using var connection = StateFile.Connect(file, SqliteOpenMode.ReadWrite);
            connection.Open();
            using var consistentView = connection.BeginTransaction(deferred: true);
            if (StateFile.Inconsistency(connection) is { } inconsistency)
                return inconsistency;
            var tables = StateFile.Rows(connection, "SELECT name FROM sqlite_master").Select(row => row[0]).ToList();
            var (snapshotAt, lastRow) = (0L, 0L);
            return (tables.Contains("snapshot") ? OfSnapshots(connection, out snapshotAt) : null)
                ?? (tables.Contains("journal") ? OfEvents(connection, snapshotAt, out lastRow) : null)
                ?? (lastRow < committed ? "its newest records are missing" : null);
        }
        catch (SqliteException e) when (StateFile.IsDamage(e))
        {
            return e.Message;
        }
    }

    private static string? OfSnapshots(SqliteConnection connection, out long newest)
    {
        const string Query =
            "SELECT persistence_id, serializer_id, manifest, snapshot, sequence_number, created FROM snapshot";
        newest = 0;
        foreach (var row in StateFile.Rows(connection, Query))
        {
            if (row is not [_, _, _, _, long number, long])
                return "a snapshot is malformed";
            if (OfRecord(row) is { } damage)
                return damage;
            newest = Math.Max(newest, number);
        }

        return null;
    }

    // The rows' own numbers have no gaps. Sequence numbers may, after a write that the plugin has rejected.
    private static string? OfEvents(SqliteConnection connection, long snapshotAt, out long lastRow)
    {
        const string Query = "SELECT persistence_id, identifier, manifest, message, sequence_number, created, "
            + "ordering, deleted, writer_uuid FROM journal ORDER BY ordering";
        const string Missing = "some of its records are missing";
        lastRow = 0;
        foreach (var row in StateFile.Rows(connection, Query))
        {
            if (row is not [_, _, _, _, long number, long, long ordering, long deleted, string or DBNull])
                return "a record is malformed";
            if (OfRecord(row) is { } damage)
                return damage;
            if (number > snapshotAt && (deleted != 0 || (lastRow > 0 && ordering != lastRow + 1)))
                return Missing;
            lastRow = ordering;
        }

        var issued = StateFile.Rows(connection, "SELECT seq FROM sqlite_sequence WHERE name = 'journal'").ToList();
        return lastRow == 0 || (issued is [[long last]] && last == lastRow) ? null : Missing;
    }

    private static string? OfRecord(object[] row) =>
        row is [ReplicaActor.Id, (long)AkkaHaSerializer.Id, string manifest, byte[] record, ..]
            ? JournalRecord.Damage(manifest, record)
            : "a record is malformed";
}

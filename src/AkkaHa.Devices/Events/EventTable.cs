using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Linux.Host;
using Microsoft.Data.Sqlite;

namespace AkkaHa.Devices.Events;

/// <summary>
/// A table of <see cref="SqliteEventStore"/>. The checksums of its rows are in a second table, because 0.5.0 could not
/// insert into one with a further column. The rows that it has written have none.
/// </summary>
[SuppressMessage("Security", "CA2100", Justification = "The statements contain only constants and numbers.")]
internal sealed class EventTable(string name, string columns)
{
    private const string Common =
        "sequence, at_unix_micros, kind, subject, text, epoch_number, epoch_node, epoch_process_uid, by";

    public static EventTable Own { get; } = new("event", Common);

    public static EventTable Copies { get; } = new("copy", Common + ", origin");

    public static void Create(SqliteConnection connection)
    {
        using var create = connection.CreateCommand();
        create.CommandText = """
            CREATE TABLE IF NOT EXISTS event (
              sequence INTEGER PRIMARY KEY,
              at_unix_micros INTEGER NOT NULL,
              kind TEXT NOT NULL,
              subject TEXT NOT NULL,
              text TEXT NOT NULL,
              epoch_number INTEGER NOT NULL,
              epoch_node TEXT NOT NULL,
              epoch_process_uid INTEGER NOT NULL,
              by TEXT NOT NULL);
            CREATE TABLE IF NOT EXISTS copy AS SELECT *, '' AS origin FROM event WHERE FALSE;
            CREATE TABLE IF NOT EXISTS event_checksum (id INTEGER PRIMARY KEY, checksum INTEGER NOT NULL);
            CREATE TABLE IF NOT EXISTS copy_checksum (id INTEGER PRIMARY KEY, checksum INTEGER NOT NULL);
            """;
        create.ExecuteNonQuery();
    }

    /// <exception cref="InvalidDataException">A row is damaged.</exception>
    public IEnumerable<StoredEvent> Newest(SqliteConnection connection, int limit)
    {
        // A damaged number puts its row out of order, which SQLite finds, except in the last row.
        var orphans = $"SELECT 1 FROM {name}_checksum WHERE id = (SELECT max(id) FROM {name}_checksum) "
            + $"AND NOT EXISTS (SELECT 1 FROM {name} WHERE rowid = id)";
        return StateFile.Rows(connection, orphans).Any()
            ? throw new InvalidDataException("an event is missing")
            : Rows(connection, $"ORDER BY {name}.rowid DESC LIMIT {limit}").Select(Checked).Reverse();
    }

    /// <inheritdoc cref="Newest" />
    public IEnumerable<StoredEvent> After(SqliteConnection connection, long row, int limit) =>
        Rows(connection, $"WHERE {name}.rowid > {row} ORDER BY {name}.rowid LIMIT {limit}").Select(Checked);

    /// <summary>The events that match their checksums, read from both ends of a damaged file.</summary>
    public List<StoredEvent> Intact(string file)
    {
        SortedDictionary<long, StoredEvent> intact = [];
        foreach (var direction in (string[])["ASC", "DESC"])
        {
            try
            {
                using var connection = StateFile.Connect(file, SqliteOpenMode.ReadWrite);
                connection.Open();
                foreach (var row in Rows(connection, $"WHERE checksum IS NOT NULL ORDER BY {name}.rowid {direction}"))
                {
                    if (Parse(row) is { } stored)
                        intact[(long)row[^2]] = stored;
                }
            }
            catch (SqliteException e) when (StateFile.IsDamage(e))
            {
                // The rest is out of reach from this end.
            }
        }

        return [.. intact.Values];
    }

    /// <summary>Appends events, and keeps only the newest.</summary>
    public bool Append(SqliteConnection connection, IReadOnlyList<StoredEvent> events, int kept)
    {
        using var transaction = connection.BeginTransaction();
        var parameters = columns.Split(", ").Select(column => "$" + column).ToList();
        using var insert = connection.CreateCommand();
        insert.CommandText = $"INSERT OR REPLACE INTO {name} ({columns}) VALUES ({string.Join(", ", parameters)}); "
            + $"INSERT OR REPLACE INTO {name}_checksum VALUES (last_insert_rowid(), $checksum)";
        foreach (var values in events.Select(e => ValuesOf(e)[..parameters.Count]))
        {
            insert.Parameters.Clear();
            foreach (var (parameter, value) in parameters.Zip(values))
                insert.Parameters.AddWithValue(parameter, value);
            insert.Parameters.AddWithValue("$checksum", ChecksumOf(values));
            insert.ExecuteNonQuery();
        }

        // The numbers jump after a loss. The events before it stay until enough have followed.
        using var trim = connection.CreateCommand();
        trim.CommandText = $"DELETE FROM {name} WHERE rowid <= "
            + $"(SELECT rowid FROM {name} WHERE rowid = (SELECT max(rowid) FROM {name}) - $kept); "
            + $"DELETE FROM {name}_checksum WHERE id < (SELECT min(rowid) FROM {name})";
        trim.Parameters.AddWithValue("$kept", kept);
        trim.ExecuteNonQuery();
        transaction.Commit();
        return true;
    }

    private static object[] ValuesOf(StoredEvent e) =>
    [
        e.Sequence, (e.At - DateTimeOffset.UnixEpoch).Ticks / TimeSpan.TicksPerMicrosecond, e.Kind, e.Subject, e.Text,
        e.Epoch.Number, e.Epoch.Node.Value, e.Epoch.ProcessUid, e.By, e.Origin.Value,
    ];

    private static long ChecksumOf(object[] values) =>
        Checksum.Of(string.Join('\n', values.Select(value => Convert.ToString(value, CultureInfo.InvariantCulture))));

    private static StoredEvent Checked(object[] row) =>
        Parse(row) ?? throw new InvalidDataException("an event does not match its checksum");

    private static StoredEvent? Parse(object[] row)
    {
        if (row is not [long sequence, long at, string kind, string subject, string text, long number, string node,
                long uid, string by, .. var origin, long, var checksum]
            || (checksum is not DBNull && !checksum.Equals(ChecksumOf(row[..^2]))))
            return null;
        try
        {
            var epoch = node.Length == 0 ? Epoch.None : new Epoch(number, new NodeName(node), uid);
            var time = DateTimeOffset.UnixEpoch.AddTicks(at * TimeSpan.TicksPerMicrosecond);
            return new(sequence, time, kind, subject, text, epoch, by)
            {
                Origin = origin is [string from] ? new(from) : default,
            };
        }
        catch (Exception e) when (e is ArgumentException or FormatException)
        {
            return null;
        }
    }

    private IEnumerable<object[]> Rows(SqliteConnection connection, FormattableString selection) => StateFile.Rows(
        connection,
        $"SELECT {columns}, {name}.rowid, checksum FROM {name} LEFT JOIN {name}_checksum ON id = {name}.rowid "
        + FormattableString.Invariant(selection));
}

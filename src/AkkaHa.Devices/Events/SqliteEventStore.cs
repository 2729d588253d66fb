using System.Data;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Processes;
using Microsoft.Data.Sqlite;

namespace AkkaHa.Devices.Events;

/// <summary>
/// Keeps the last <paramref name="retention"/> events in one SQLite table, readable with any SQL tool.
/// </summary>
internal sealed class SqliteEventStore(string file, int retention, TimeProvider time) : IEventStore
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    private readonly DeviceThread _thread = new("event store", abandonedLimit: 4);
    private readonly Lock _access = new();
    private bool _isReady;

    public Task<IReadOnlyList<StoredEvent>> NewestAsync(int limit) => RunAsync<IReadOnlyList<StoredEvent>>(connection =>
        [.. Read(connection, "SELECT * FROM event ORDER BY sequence DESC LIMIT $limit", 0, limit).Reverse<StoredEvent>()]);

    public Task<IReadOnlyList<StoredEvent>> AfterAsync(long sequence, int limit) =>
        RunAsync<IReadOnlyList<StoredEvent>>(connection => Read(
            connection, "SELECT * FROM event WHERE sequence > $after ORDER BY sequence LIMIT $limit", sequence, limit));

    public Task AppendAsync(IReadOnlyList<StoredEvent> events) => AppendAsync("event", "", events, retention);

    public Task<IReadOnlyList<StoredEvent>> CopiesAsync() => RunAsync<IReadOnlyList<StoredEvent>>(
        connection => Read(connection, "SELECT * FROM copy ORDER BY rowid", 0, 0, isCopy: true));

    public Task AppendCopiesAsync(IReadOnlyList<StoredEvent> copies, int kept) =>
        AppendAsync("copy", ", $origin", copies, kept);

    private Task<bool> AppendAsync(
        string table, string more, IReadOnlyList<StoredEvent> events, int kept) => RunAsync(connection =>
    {
        using var transaction = connection.BeginTransaction();
        using var insert = connection.CreateCommand();
        insert.CommandText = $"INSERT OR REPLACE INTO {table} "
            + $"VALUES ($sequence, $at, $kind, $subject, $text, $number, $node, $uid, $by{more})";
        foreach (var e in events)
        {
            insert.Parameters.Clear();
            insert.Parameters.AddWithValue("$sequence", e.Sequence);
            insert.Parameters.AddWithValue("$at", (e.At - DateTimeOffset.UnixEpoch).Ticks / TimeSpan.TicksPerMicrosecond);
            insert.Parameters.AddWithValue("$kind", e.Kind);
            insert.Parameters.AddWithValue("$subject", e.Subject);
            insert.Parameters.AddWithValue("$text", e.Text);
            insert.Parameters.AddWithValue("$number", e.Epoch.Number);
            insert.Parameters.AddWithValue("$node", e.Epoch.Node.Value);
            insert.Parameters.AddWithValue("$uid", e.Epoch.ProcessUid);
            insert.Parameters.AddWithValue("$by", e.By);
            insert.Parameters.AddWithValue("$origin", e.Origin.Value);
            insert.ExecuteNonQuery();
        }

        using var trim = connection.CreateCommand();
        trim.CommandText = $"DELETE FROM {table} WHERE rowid <= (SELECT MAX(rowid) FROM {table}) - $retention";
        trim.Parameters.AddWithValue("$retention", kept);
        trim.ExecuteNonQuery();
        transaction.Commit();
        return true;
    });

    private static List<StoredEvent> Read(
        SqliteConnection connection, string sql, long after, int limit, bool isCopy = false)
    {
        using var query = connection.CreateCommand();
        query.CommandText = sql;
        query.Parameters.AddWithValue("$after", after);
        query.Parameters.AddWithValue("$limit", limit);
        using var reader = query.ExecuteReader();
        var found = new List<StoredEvent>();
        while (reader.Read())
        {
            var node = reader.GetString("epoch_node");
            found.Add(new StoredEvent(
                reader.GetInt64("sequence"),
                DateTimeOffset.UnixEpoch.AddTicks(reader.GetInt64("at_unix_micros") * TimeSpan.TicksPerMicrosecond),
                reader.GetString("kind"), reader.GetString("subject"), reader.GetString("text"),
                node.Length == 0
                    ? Epoch.None
                    : new Epoch(reader.GetInt64("epoch_number"), new NodeName(node), reader.GetInt64("epoch_process_uid")),
                reader.GetString("by"))
            { Origin = isCopy ? new(reader.GetString("origin")) : default });
        }

        return found;
    }

    private Task<T> RunAsync<T>(Func<SqliteConnection, T> work) => _thread.RunAsync(
        () =>
        {
            lock (_access)
            {
                if (!_isReady)
                    StateFile.CreatePrivate(file);
                using var connection = new SqliteConnection(
                    new SqliteConnectionStringBuilder { DataSource = file }.ConnectionString);
                connection.Open();
                if (!_isReady)
                    Prepare(connection);
                _isReady = true;
                return work(connection);
            }
        },
        Timeout,
        time);

    private static void Prepare(SqliteConnection connection)
    {
        using var create = connection.CreateCommand();
        // A power cut may lose the last events. The state log has the changes that they describe.
        create.CommandText = """
            PRAGMA journal_mode = WAL;
            PRAGMA synchronous = NORMAL;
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
            """;
        create.ExecuteNonQuery();
    }
}

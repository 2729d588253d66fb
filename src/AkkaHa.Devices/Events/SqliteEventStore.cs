using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Processes;
using Microsoft.Data.Sqlite;

namespace AkkaHa.Devices.Events;

/// <summary>
/// Keeps the last <paramref name="retention"/> events in one SQLite table, readable with any SQL tool. A damaged file
/// is replaced by one with the events that are still intact.
/// </summary>
internal sealed class SqliteEventStore(string file, int retention, TimeProvider time) : IEventStore
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    private readonly DeviceThread _thread = new("event store", abandonedLimit: 4);
    private readonly Lock _access = new();
    private bool _isReady;

    public Action<string> OnDamage { get; init; } = _ => { };

    public bool HasLostEvents { get; private set; }

    public Task<IReadOnlyList<StoredEvent>> NewestAsync(int limit) => RunAsync<IReadOnlyList<StoredEvent>>(
        connection => [.. EventTable.Own.Newest(connection, limit)]);

    public Task<IReadOnlyList<StoredEvent>> AfterAsync(long sequence, int limit) =>
        RunAsync<IReadOnlyList<StoredEvent>>(connection => [.. EventTable.Own.After(connection, sequence, limit)]);

    public Task AppendAsync(IReadOnlyList<StoredEvent> events) =>
        RunAsync(connection => EventTable.Own.Append(connection, events, retention));

    public Task<IReadOnlyList<StoredEvent>> CopiesAsync() => RunAsync<IReadOnlyList<StoredEvent>>(
        connection => [.. EventTable.Copies.After(connection, 0, int.MaxValue)]);

    public Task AppendCopiesAsync(IReadOnlyList<StoredEvent> copies, int kept) =>
        RunAsync(connection => EventTable.Copies.Append(connection, copies, kept));

    private Task<T> RunAsync<T>(Func<SqliteConnection, T> work) => _thread.RunAsync(
        () =>
        {
            lock (_access)
            {
                try
                {
                    return Run(work);
                }
                catch (Exception e) when (IsDamage(e))
                {
                    Salvage(e.Message);
                    return Run(work);
                }
            }
        },
        Timeout,
        time);

    private static bool IsDamage(Exception error) =>
        error is InvalidDataException || (error is SqliteException failure && StateFile.IsDamage(failure));

    private T Run<T>(Func<SqliteConnection, T> work)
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

    private void Salvage(string damage)
    {
        var (own, copies) = (EventTable.Own.Intact(file), EventTable.Copies.Intact(file));
        StateFile.ReplaceDamaged(file, connection =>
        {
            EventTable.Create(connection);
            EventTable.Own.Append(connection, own, int.MaxValue);
            EventTable.Copies.Append(connection, copies, int.MaxValue);
        });
        (_isReady, HasLostEvents) = (false, true);
        OnDamage(FormattableString.Invariant(
            $"{file} was damaged ({damage.TrimEnd('.')}), and is replaced by one with its {own.Count} intact events"));
    }

    private static void Prepare(SqliteConnection connection)
    {
        // A power cut may lose the last events. The state log has the changes that they describe.
        using var pragmas = new SqliteCommand("PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL", connection);
        pragmas.ExecuteNonQuery();
        if (StateFile.Inconsistency(connection) is { } inconsistency)
            throw new InvalidDataException(inconsistency);
        EventTable.Create(connection);
    }
}

using AkkaHa.Devices.Linux.Host;
using Microsoft.Data.Sqlite;

namespace AkkaHa.Devices.Tests.Linux.Host;

public sealed class StateFileTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void A_new_journal_gets_a_write_ahead_log() =>
        Assert.Null(StateFile.EnableWriteAheadLog(Path.Combine(_folder.Path, "journal.db")));

    [Fact]
    public void A_damaged_journal_reports_why_it_gets_no_write_ahead_log()
    {
        var file = Path.Combine(_folder.Path, "journal.db");
        File.WriteAllText(file, string.Concat(Enumerable.Repeat("This is no database. ", 100)));

        Assert.Contains("not a database", StateFile.EnableWriteAheadLog(file), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_journal_can_be_copied_while_others_open_write_and_close_it()
    {
        var file = Path.Combine(_folder.Path, "journal.db");
        Assert.Null(StateFile.EnableWriteAheadLog(file));
        Write(file, "CREATE TABLE entry (number INTEGER)");
        using var enough = new CancellationTokenSource();
        var writer = Task.Run(() =>
        {
            // The last connection to close a journal briefly locks it exclusively.
            while (!enough.IsCancellationRequested)
                Write(file, "INSERT INTO entry VALUES (1)");
        });

        for (var copy = 0; copy < 200; copy++)
            StateFile.Copy(file, Path.Combine(_folder.Path, $"copy-{copy}.db"));

        await enough.CancelAsync();
        await writer;
    }

    private static void Write(string file, string sql)
    {
        using var connection = new SqliteConnection($"Data Source={file};Pooling=False");
        connection.Open();
        using var command = connection.CreateCommand();
        command.CommandText = sql;
        command.ExecuteNonQuery();
    }
}

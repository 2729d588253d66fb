using AkkaHa.Core.Model;
using Microsoft.Data.Sqlite;

/// <summary>A counter in a database that all nodes share. It refuses a writer that a later one has replaced.</summary>
internal sealed class Counter(string file)
{
    public void Increment(Token token)
    {
        using var database = new SqliteConnection(new SqliteConnectionStringBuilder { DataSource = file }.ToString());
        database.Open();
        using var create = new SqliteCommand(
            """
            CREATE TABLE IF NOT EXISTS counter (id PRIMARY KEY, value, epoch, entry);
            INSERT OR IGNORE INTO counter VALUES (1, 0, 0, 0)
            """,
            database);
        create.ExecuteNonQuery();

        // One statement checks the token and writes, so no other writer can come between.
        using var write = new SqliteCommand(
            """
            UPDATE counter SET value = value + 1, epoch = @epoch, entry = @entry
            WHERE (epoch, entry) <= (@epoch, @entry)
            """,
            database);
        write.Parameters.AddWithValue("@epoch", token.Epoch.Number);
        write.Parameters.AddWithValue("@entry", token.Index);
        if (write.ExecuteNonQuery() == 0)
            throw new InvalidOperationException("A later instance has taken over.");
    }
}

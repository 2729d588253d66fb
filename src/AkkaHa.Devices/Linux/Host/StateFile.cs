using System.Diagnostics.CodeAnalysis;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Linux.Security;
using Microsoft.Data.Sqlite;

namespace AkkaHa.Devices.Linux.Host;

/// <summary>A state log file is missing, is damaged, or would be overwritten.</summary>
internal sealed class StateException(string message) : Exception(message);

/// <summary>Copies, checks and renames the SQLite database that holds a node's state log.</summary>
internal static class StateFile
{
    private const int BusyTimeoutMilliseconds = 30_000;

    /// <summary>
    /// Enables write-ahead logging, and creates the database if it is missing. In SQLite's default mode a power cut can
    /// undo a commit, because the commit is the deletion of the rollback journal, which is not flushed.
    /// </summary>
    /// <returns>Null on success; otherwise the reason.</returns>
    public static string? EnableWriteAheadLog(string file)
    {
        try
        {
            using var connection = Connect(file);
            connection.Open();
            using var mode = connection.CreateCommand();
            mode.CommandText = "PRAGMA journal_mode = WAL";
            var answer = mode.ExecuteScalar() as string;
            return answer == "wal" ? null : $"SQLite keeps the journal mode '{answer}' on this file system";
        }
        catch (Exception e) when (e is SqliteException or IOException or UnauthorizedAccessException)
        {
            return e.Message;
        }
    }

    /// <summary>Copies a database, in use or not, and checks the copy.</summary>
    /// <exception cref="StateException">There is none, or the copy is damaged.</exception>
    public static void Copy(string from, string to)
    {
        if (!File.Exists(from))
            throw new StateException($"{from} does not exist.");
        try
        {
            using var source = Connect(from, SqliteOpenMode.ReadWrite);
            using var target = Connect(to);
            source.Open();
            target.Open();
            // Commands wait while another process briefly holds an exclusive lock. A backup waits only with this
            // pragma.
            using var busyTimeout = source.CreateCommand();
            busyTimeout.CommandText = $"PRAGMA busy_timeout = {BusyTimeoutMilliseconds}";
            busyTimeout.ExecuteNonQuery();
            source.BackupDatabase(target);
            if (Inconsistency(target) is { } wrong)
                throw new StateException($"{from} is damaged: {wrong}");
        }
        catch (SqliteException e) when (e.SqliteErrorCode == SQLitePCL.raw.SQLITE_BUSY)
        {
            throw new StateException(
                $"{from} cannot be copied: another process has held an exclusive lock for "
                + $"{BusyTimeoutMilliseconds / 1000} s. Run 'fuser {from}' to find it.");
        }
        catch (SqliteException e)
        {
            throw new StateException($"{from} cannot be read as a journal: {e.Message}");
        }
    }

    /// <summary>Copies a database to a new file.</summary>
    /// <exception cref="StateException">The file exists, there is no database, or the copy is damaged.</exception>
    public static void CopyToNew(string from, string to)
    {
        if (File.Exists(to))
            throw new StateException($"{to} already exists; choose another name, or remove it.");
        if (!File.Exists(from))
            throw new StateException($"{from} does not exist.");
        SecretFile.Write(to, []);
        try
        {
            Copy(from, to);
        }
        catch (StateException)
        {
            File.Delete(to);
            throw;
        }
    }

    /// <summary>
    /// Reads a temporary copy of a database. Readers open it for writing, and the original must not change.
    /// </summary>
    /// <exception cref="StateException">There is none, or it is damaged.</exception>
    public static async Task<T> ReadCopyAsync<T>(string file, Func<string, Task<T>> read)
    {
        var directory = Directory.CreateTempSubdirectory("akkaha-state").FullName;
        try
        {
            var copy = Path.Combine(directory, "journal.db");
            Copy(file, copy);
            return await read(copy).ConfigureAwait(false);
        }
        finally
        {
            SqliteConnection.ClearAllPools();
            Directory.Delete(directory, recursive: true);
        }
    }

    /// <summary>Renames a closed database together with its WAL and shared-memory files.</summary>
    /// <returns>The new path; null if there was no database.</returns>
    public static string? PutAside(string file, string suffix)
    {
        if (!File.Exists(file))
            return null;
        foreach (var part in new[] { "", "-wal", "-shm" }.Where(part => File.Exists(file + part)))
            File.Move(file + part, file + suffix + part);
        return file + suffix;
    }

    /// <summary>Builds a new database, and puts it in the place of a damaged one, which is kept beside it.</summary>
    /// <remarks>A crash leaves the damaged database or the whole new one.</remarks>
    public static void ReplaceDamaged(string file, Action<SqliteConnection> fill)
    {
        var (draft, kept) = (file + ".new", file + DamagedFiles.Suffix);
        foreach (var leftover in (string[])[draft, draft + "-journal", draft + "-wal", draft + "-shm"])
            File.Delete(leftover);
        using (var connection = Connect(draft))
        {
            connection.Open();
            fill(connection);
            _ = Rows(connection, "PRAGMA journal_mode = WAL").ToList();
        }

        var pool = new SqliteConnectionStringBuilder { DataSource = file };
        using (var pooled = new SqliteConnection(pool.ConnectionString))
            SqliteConnection.ClearPool(pooled);
        // SQLite would apply the old write-ahead log to the new database.
        foreach (var part in (string[])["-wal", "-shm"])
        {
            File.Delete(kept + part);
            if (File.Exists(file + part))
                File.Move(file + part, kept + part);
        }

        CreatePrivate(file);
        AtomicFile.SyncDirectoryOf(file);
        File.Replace(draft, file, kept);
        AtomicFile.SyncDirectoryOf(file);
    }

    /// <summary>The first fault in a database's structure; null if it has none. SQLite has no checksums.</summary>
    public static string? Inconsistency(SqliteConnection connection) =>
        Rows(connection, "PRAGMA integrity_check(1)").First() is [string result and not "ok"]
            ? result.ReplaceLineEndings(" ")
            : null;

    /// <summary>Whether an error of a correct statement comes from the file's content, and not from its disk.</summary>
    public static bool IsDamage(SqliteException error) =>
        error.SqliteErrorCode is SQLitePCL.raw.SQLITE_CORRUPT or SQLitePCL.raw.SQLITE_NOTADB
            or SQLitePCL.raw.SQLITE_ERROR or SQLitePCL.raw.SQLITE_TOOBIG;

    /// <summary>A query's rows, with each value in the type that is stored.</summary>
    [SuppressMessage("Security", "CA2100", Justification = "The queries are constants.")]
    public static IEnumerable<object[]> Rows(SqliteConnection connection, string query)
    {
        using var command = connection.CreateCommand();
        command.CommandText = query;
        using var reader = command.ExecuteReader();
        while (reader.Read())
        {
            var row = new object[reader.FieldCount];
            reader.GetValues(row);
            yield return row;
        }
    }

    /// <summary>
    /// Creates an empty database if there is none. SQLite would create it readable for all, and gives its WAL and
    /// shared-memory files the same mode.
    /// </summary>
    public static void CreatePrivate(string file)
    {
        if (!Path.Exists(file))
            SecretFile.Write(file, []);
    }

    public static SqliteConnection Connect(string file, SqliteOpenMode mode = SqliteOpenMode.ReadWriteCreate)
    {
        if (mode == SqliteOpenMode.ReadWriteCreate)
            CreatePrivate(file);
        var options = new SqliteConnectionStringBuilder { DataSource = file, Mode = mode, Pooling = false };
        return new(options.ConnectionString);
    }
}

using Microsoft.Data.Sqlite;

namespace AkkaHa.Devices.Host;

/// <summary>A file with a node's state log is not there, is damaged, or is in the way.</summary>
public sealed class StateException(string message) : Exception(message);

/// <summary>The file with a node's state log, a SQLite database: copied while it is in use, checked, and put aside as a whole.</summary>
internal static class StateFile
{
    private const int PatienceMilliseconds = 30_000;

    /// <summary>
    /// Gives a database, made if it is missing, a write-ahead log. With SQLite's default a power cut can take back what was committed: the removal
    /// of its rollback journal is a commit, and is not flushed.
    /// </summary>
    /// <returns>Why it has none; null if it has one.</returns>
    public static string? LogAhead(string file)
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
        catch (SqliteException e)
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
            // Commands wait where another process has the database for itself for a moment. A backup does so only if it is told to.
            using var patience = source.CreateCommand();
            patience.CommandText = $"PRAGMA busy_timeout = {PatienceMilliseconds}";
            patience.ExecuteNonQuery();
            source.BackupDatabase(target);
            using var check = target.CreateCommand();
            check.CommandText = "PRAGMA integrity_check";
            if (check.ExecuteScalar() as string is not "ok" and var wrong)
                throw new StateException($"{from} is damaged: {wrong}");
        }
        catch (SqliteException e) when (e.SqliteErrorCode == SQLitePCL.raw.SQLITE_BUSY)
        {
            throw new StateException(
                $"{from} cannot be copied: another process has held an exclusive lock for "
                + $"{PatienceMilliseconds / 1000} s. Run 'fuser {from}' to find it.");
        }
        catch (SqliteException e)
        {
            throw new StateException($"{from} cannot be read as a journal: {e.Message}");
        }
    }

    /// <summary>Copies a database to a file that is not there yet.</summary>
    /// <exception cref="StateException">The file is there already, there is no database, or the copy is damaged.</exception>
    public static void CopyToNew(string from, string to)
    {
        if (File.Exists(to))
            throw new StateException($"{to} already exists; choose another name, or remove it.");
        Copy(from, to);
    }

    /// <summary>Reads a copy of a database that is removed afterwards: who reads opens for writing, and the database itself is not to be touched.</summary>
    /// <exception cref="StateException">There is none, or it is damaged.</exception>
    public static async Task<T> ReadCopyAsync<T>(string file, Func<string, Task<T>> read)
    {
        var folder = Directory.CreateTempSubdirectory("akkaha-state").FullName;
        try
        {
            var copy = Path.Combine(folder, "journal.db");
            Copy(file, copy);
            return await read(copy).ConfigureAwait(false);
        }
        finally
        {
            SqliteConnection.ClearAllPools();
            Directory.Delete(folder, recursive: true);
        }
    }

    /// <summary>Renames a database that nobody has open, with the files beside it that belong to it.</summary>
    /// <returns>Where it is now; null if there was none.</returns>
    public static string? PutAside(string file, string suffix)
    {
        if (!File.Exists(file))
            return null;
        foreach (var part in new[] { "", "-wal", "-shm" }.Where(part => File.Exists(file + part)))
            File.Move(file + part, file + suffix + part);
        return file + suffix;
    }

    private static SqliteConnection Connect(string file, SqliteOpenMode mode = SqliteOpenMode.ReadWriteCreate) =>
        new(new SqliteConnectionStringBuilder { DataSource = file, Mode = mode, Pooling = false }.ConnectionString);
}

using AkkaHa.Core.Model;
using Microsoft.Data.Sqlite;

namespace AkkaHa.Devices.Linux.Host;

/// <summary>A file in a backup, by its absolute path.</summary>
internal sealed record AttachedFile(string Path, UnixFileMode Mode, byte[] Content);

/// <summary>Files that a backup holds beside the state log, in a table that earlier versions ignore.</summary>
internal static class BackupAttachments
{
    public static void Write(string backup, IEnumerable<AttachedFile> files) => Use(backup, connection =>
    {
        Execute(
            connection,
            "CREATE TABLE akkaha_files (path TEXT PRIMARY KEY, mode INTEGER, content BLOB, checksum INTEGER)");
        foreach (var file in files)
        {
            using var insert = connection.CreateCommand();
            insert.CommandText = "INSERT INTO akkaha_files VALUES ($path, $mode, $content, $checksum)";
            insert.Parameters.AddWithValue("$path", file.Path);
            insert.Parameters.AddWithValue("$mode", (int)file.Mode);
            insert.Parameters.AddWithValue("$content", file.Content);
            insert.Parameters.AddWithValue("$checksum", ChecksumOf(file));
            insert.ExecuteNonQuery();
        }

        return true;
    });

    /// <summary>Removes the files from a copy of a backup, which is then a plain journal, and returns them.</summary>
    public static List<AttachedFile> Take(string copy) => Use(copy, connection =>
    {
        List<AttachedFile> files = [];
        using (var select = connection.CreateCommand())
        {
            select.CommandText = "SELECT count(*) FROM sqlite_master WHERE name = 'akkaha_files'";
            if (select.ExecuteScalar() is 0L)
                return files;
            select.CommandText = "SELECT * FROM akkaha_files ORDER BY rowid";
            using var rows = select.ExecuteReader();
            while (rows.Read())
            {
                files.Add(new(rows.GetString(0), (UnixFileMode)rows.GetInt32(1), rows.GetFieldValue<byte[]>(2)));
                // 0.5.0 wrote no checksums.
                if (rows.FieldCount > 3 && rows.GetInt64(3) != ChecksumOf(files[^1]))
                    throw new StateException($"The backup is damaged: {files[^1].Path} does not match its checksum.");
            }
        }

        Execute(connection, "PRAGMA secure_delete = ON; DROP TABLE akkaha_files; VACUUM");
        return files;
    });

    private static long ChecksumOf(AttachedFile file) =>
        Checksum.Of(file.Content, Checksum.Of($"{file.Path} {(int)file.Mode}"));

    [System.Diagnostics.CodeAnalysis.SuppressMessage("Security", "CA2100", Justification = "The statements are constants.")]
    private static void Execute(SqliteConnection connection, string statement)
    {
        using var command = connection.CreateCommand();
        command.CommandText = statement;
        command.ExecuteNonQuery();
    }

    private static T Use<T>(string file, Func<SqliteConnection, T> work)
    {
        try
        {
            using var connection = StateFile.Connect(file, SqliteOpenMode.ReadWrite);
            connection.Open();
            return work(connection);
        }
        catch (SqliteException e)
        {
            throw new StateException($"The files in the backup cannot be accessed: {e.Message}");
        }
    }
}

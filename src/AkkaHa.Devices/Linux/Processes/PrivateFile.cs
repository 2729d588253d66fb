namespace AkkaHa.Devices.Linux.Processes;

/// <summary>Writes a file that holds secrets: atomically, flushed, and readable only by its owner.</summary>
internal static class PrivateFile
{
    private const UnixFileMode Owner = UnixFileMode.UserRead | UnixFileMode.UserWrite;
    private const UnixFileMode Search =
        UnixFileMode.UserExecute | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;

    public static void Write(string path, byte[] content)
    {
        CreateDirectory(Path.GetDirectoryName(path)!);

        // QEMU's user owns some of these directories, so a symbolic link planted there must not be followed.
        var next = path + ".new";
        File.Delete(next);
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write };
        if (!OperatingSystem.IsWindows())
            options.UnixCreateMode = Owner;
        using (var file = new FileStream(next, options))
        {
            file.Write(content);
            file.Flush(flushToDisk: true);
        }

        File.Move(next, path, overwrite: true);
    }

    // swtpm runs as another user and must be able to traverse the directory, whatever the daemon's umask.
    private static void CreateDirectory(string path)
    {
        if (Directory.Exists(path) || OperatingSystem.IsWindows())
            return;
        CreateDirectory(Path.GetDirectoryName(path)!);
        Directory.CreateDirectory(path).UnixFileMode = Owner | Search;
    }
}

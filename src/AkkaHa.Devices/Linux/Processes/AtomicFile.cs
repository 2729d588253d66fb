namespace AkkaHa.Devices.Linux.Processes;

/// <summary>
/// Atomically writes files that only the daemon's user can read. They need not survive the boot, so they are not
/// synced; see <see cref="DurableFile"/> for that.
/// </summary>
internal static class AtomicFile
{
    public static void Write(string path, string text)
    {
        var next = path + ".new";
        var options = new FileStreamOptions { Mode = FileMode.Create, Access = FileAccess.Write };
        if (!OperatingSystem.IsWindows())
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        using (var file = new StreamWriter(next, options))
            file.Write(text);
        File.Move(next, path, overwrite: true);
    }
}

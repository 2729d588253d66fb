namespace AkkaHa.Devices.Processes;

/// <summary>Writes files that are never read by half, and by nobody but the daemon's user. They need not outlive the boot, so nothing waits for the disk; <see cref="DurableFile"/> does.</summary>
internal static class WholeFile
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

using System.Runtime.InteropServices;

namespace AkkaHa.Devices.Linux.Processes;

/// <summary>
/// Changes files atomically and durably. A power cut leaves the old or the new content, and the new once the call has
/// returned.
/// </summary>
internal static class DurableFile
{
    public static void Replace(string path, string text, UnixFileMode? mode = null)
    {
        var fresh = path + ".new";
        using (var file = new FileStream(fresh, FileMode.Create, FileAccess.Write, FileShare.None, 4096, FileOptions.WriteThrough))
        {
            file.Write(System.Text.Encoding.UTF8.GetBytes(text));
            file.Flush(flushToDisk: true);
        }

        if (mode is not null && !OperatingSystem.IsWindows())
            File.SetUnixFileMode(fresh, mode.Value);
        File.Move(fresh, path, overwrite: true);
        SyncDirectoryOf(path);
    }

    public static void Remove(string path)
    {
        File.Delete(path);
        SyncDirectoryOf(path);
    }

    // A rename or deletion is durable only after its directory is synced.
    public static void SyncDirectoryOf(string path)
    {
        var directory = Path.GetDirectoryName(path)!;
        var descriptor = LibC.Open(directory, LibC.OReadOnly | LibC.OCloseOnExec, 0);
        if (descriptor < 0 || LibC.Fsync(descriptor) != 0)
        {
            var errno = Marshal.GetLastPInvokeError();
            if (descriptor >= 0)
                LibC.Close(descriptor);
            throw new IOException($"{directory} cannot be synced: {LibC.Describe(errno)}");
        }

        LibC.Close(descriptor);
    }
}

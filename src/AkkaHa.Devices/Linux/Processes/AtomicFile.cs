using System.Runtime.InteropServices;
using System.Text;

namespace AkkaHa.Devices.Linux.Processes;

/// <summary>Replaces a file by renaming a draft, so that readers see the old content or the new one.</summary>
internal static class AtomicFile
{
    /// <summary>Writes UTF-8, by default as <see cref="FileStyle.Runtime"/>.</summary>
    public static void Write(string path, string text, FileStyle? style = null) =>
        Write(path, Encoding.UTF8.GetBytes(text), style ?? FileStyle.Runtime);

    public static void Write(string path, ReadOnlySpan<byte> content, FileStyle style)
    {
        if (style.DirectoryMode is { } directoryMode)
            CreateDirectory(Path.GetDirectoryName(path)!, directoryMode);
        var draft = path + (style.DraftSuffix ?? $".{Path.GetRandomFileName()}");
        // Another user may own the directory of a secret, so a link or a file planted there must not be used.
        var isSecret = style is { IsPrivate: true, Durability: not Durability.None };
        if (isSecret)
            File.Delete(draft);
        try
        {
            WriteInPlace(draft, isSecret ? FileMode.CreateNew : FileMode.Create, content, style);
            File.Move(draft, path, overwrite: true);
        }
        catch when (style.DraftSuffix is null)
        {
            // No later write would reuse it.
            BestEffort.Delete(draft);
            throw;
        }

        if (style.Durability == Durability.Committed)
            SyncDirectoryOf(path);
    }

    /// <summary>Writes a draft, or a file that nobody reads meanwhile.</summary>
    public static void WriteInPlace(string path, FileMode creation, ReadOnlySpan<byte> content, FileStyle style)
    {
        var options = new FileStreamOptions { Mode = creation, Access = FileAccess.Write };
        // A second writer of a durable draft must fail, or a mixture of both could be committed.
        if (style is { IsPrivate: false, Durability: not Durability.None })
            options.Share = FileShare.None;
        if (style.IsPrivate && !OperatingSystem.IsWindows())
            options.UnixCreateMode = FileStyle.OwnerOnly;
        using var file = new FileStream(path, options);
        if (creation == FileMode.OpenOrCreate && file.Length > content.Length)
            file.SetLength(content.Length);
        file.Write(content);
        if (style.IsChecked)
            CheckedFile.Seal(file.SafeFileHandle, content);
        if (style.Owner is { } user && LibC.Chown(path, user, LibC.Unchanged) != 0)
            throw new IOException($"{path} cannot be given to the user {user}");
        if (style.Mode is { } mode && !OperatingSystem.IsWindows())
            File.SetUnixFileMode(file.SafeFileHandle, mode);
        file.Flush(flushToDisk: style.Durability != Durability.None);
    }

    public static void DeleteDurably(string path)
    {
        File.Delete(path);
        SyncDirectoryOf(path);
    }

    /// <summary>Creates a directory and its missing parents with a mode, whatever the umask.</summary>
    public static void CreateDirectory(string path, UnixFileMode mode)
    {
        if (Directory.Exists(path) || OperatingSystem.IsWindows())
            return;
        CreateDirectory(Path.GetDirectoryName(path)!, mode);
        Directory.CreateDirectory(path).UnixFileMode = mode;
    }

    /// <summary>Makes a rename or a deletion durable.</summary>
    public static void SyncDirectoryOf(string path) => SyncDirectory(Path.GetDirectoryName(path)!);

    public static void SyncDirectory(string directory)
    {
        var descriptor = LibC.Open(directory, LibC.OReadOnly | LibC.OCloseOnExec, 0);
        var errno = descriptor < 0 || LibC.Fsync(descriptor) != 0 ? Marshal.GetLastPInvokeError() : 0;
        if (descriptor >= 0)
            LibC.Close(descriptor);
        if (errno != 0)
            throw new IOException($"{directory} cannot be synced: {LibC.Describe(errno)}");
    }
}

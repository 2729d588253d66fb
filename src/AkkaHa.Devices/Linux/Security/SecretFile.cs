using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Linux.Security;

/// <summary>A file with a secret. It is refused if anyone but its owner can read or write it.</summary>
internal static class SecretFile
{
    private const UnixFileMode Others =
        UnixFileMode.GroupRead | UnixFileMode.GroupWrite | UnixFileMode.OtherRead | UnixFileMode.OtherWrite;

    /// <summary>Null if the file can be used, else a sentence that says what is wrong with it.</summary>
    public static string? Problem(string path)
    {
        try
        {
            if (!File.Exists(path))
                return $"the secret file {path} does not exist";
            if (!OperatingSystem.IsWindows() && (File.GetUnixFileMode(path) & Others) != 0)
                return $"the secret file {path} can be read or written by others; set it to mode 0600 (chmod 600 {path})";
            using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
            return file.Length == 0 ? $"the secret file {path} is empty" : null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return $"the secret file {path} cannot be read ({e.Message})";
        }
    }

    /// <summary>The first line of the file.</summary>
    /// <exception cref="InvalidOperationException">The file cannot be used.</exception>
    public static string Read(string path) =>
        Problem(path) is { } problem
            ? throw new InvalidOperationException(char.ToUpperInvariant(problem[0]) + problem[1..] + ".")
            : File.ReadLines(path).First();

    /// <summary>Creates or replaces a file atomically and durably. A symbolic link is followed.</summary>
    public static void Replace(string path, ReadOnlySpan<byte> content)
    {
        var target = File.Exists(path) ? File.ResolveLinkTarget(path, returnFinalTarget: true)?.FullName : null;
        AtomicFile.Write(target ?? path, content, FileStyle.Secret);
    }

    /// <summary>Creates a new file.</summary>
    /// <exception cref="IOException">The file exists, or cannot be written.</exception>
    public static void Write(string path, ReadOnlySpan<byte> content) =>
        AtomicFile.WriteInPlace(path, FileMode.CreateNew, content, FileStyle.Secret);
}

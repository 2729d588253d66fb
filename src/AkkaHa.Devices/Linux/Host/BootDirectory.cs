using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Linux.Host;

/// <summary>
/// A subdirectory of the data directory for files that a later daemon of the same boot must find. Service managers
/// empty the run directory when the daemon stops, but its guests keep running, so their records are also kept here.
/// </summary>
internal static class BootDirectory
{
    private const string Prefix = "boot-";

    /// <summary>Its path. It may not exist.</summary>
    public static string Of(string dataDirectory, BootId boot) =>
        Path.Combine(dataDirectory, Prefix + Uri.EscapeDataString(boot.Value));

    /// <summary>Creates it, and deletes those of earlier boots, whose guests are all dead.</summary>
    /// <exception cref="IOException">The data directory cannot be written.</exception>
    public static string Create(string dataDirectory, BootId boot)
    {
        var directory = Of(dataDirectory, boot);
        Directory.CreateDirectory(dataDirectory);
        // Delete first, because a full disk has no space for another directory.
        foreach (var earlier in Directory.GetDirectories(dataDirectory, Prefix + "*").Where(other => other != directory))
            Directory.Delete(earlier, recursive: true);
        Directory.CreateDirectory(directory);
        return directory;
    }
}

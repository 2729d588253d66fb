using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Host;

/// <summary>
/// A folder of the data directory for what a later daemon of the same boot must find. Service managers empty run directories when a daemon stops,
/// while its guests live on; so whatever tells of them is kept here as well.
/// </summary>
internal static class BootFolder
{
    private const string Prefix = "boot-";

    /// <summary>Where it is; it need not be there.</summary>
    public static string Of(string dataDirectory, BootId boot) => Path.Combine(dataDirectory, Prefix + Uri.EscapeDataString(boot.Value));

    /// <summary>Makes it, and removes those of earlier boots: nothing lives of them.</summary>
    /// <exception cref="IOException">The data directory cannot be written.</exception>
    public static string Enter(string dataDirectory, BootId boot)
    {
        var folder = Of(dataDirectory, boot);
        Directory.CreateDirectory(dataDirectory);
        // First, since a disk that is full has no room for another folder before.
        foreach (var earlier in Directory.GetDirectories(dataDirectory, Prefix + "*").Where(other => other != folder))
            Directory.Delete(earlier, recursive: true);
        Directory.CreateDirectory(folder);
        return folder;
    }
}

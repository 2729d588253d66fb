using AkkaHa.Devices.Linux.Host;

namespace AkkaHa.Devices.Fencing.Hold;

/// <summary>
/// Recognizes pNFS, whose client writes to data servers or LUNs that the mount table does not name. The server turns it
/// on, and only <c>mountstats</c> shows that. Reading it touches no storage.
/// </summary>
internal static class ParallelNfs
{
    /// <summary>Not an option of the kernel's: <see cref="Mark"/> adds it.</summary>
    public const string Option = "pnfs";

    /// <summary>Adds <see cref="Option"/> to each mount of a source that has a layout driver.</summary>
    public static List<MountEntry> Mark(List<MountEntry> mounts, IEnumerable<string> mountStats)
    {
        HashSet<string> sources = [];
        var source = "";
        foreach (var line in mountStats)
        {
            if (line.Split(' ') is ["device", var name, ..])
                source = Mounts.Unescape(name);
            else if (line.StartsWith("\tnfsv4:", StringComparison.Ordinal) && line.Split(',').Any(NamesLayout))
                sources.Add(source);
        }

        return mounts.ConvertAll(mount =>
            sources.Contains(mount.Mount.Source) ? mount with { Options = [.. mount.Options, Option] } : mount);
    }

    private static bool NamesLayout(string field) => field.Split('=') is [Option, not "not configured"];
}

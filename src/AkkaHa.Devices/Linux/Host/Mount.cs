namespace AkkaHa.Devices.Linux.Host;

/// <summary>A line of the kernel's mount table.</summary>
/// <param name="Id">Differs from that of every other mount that is still in use.</param>
/// <param name="Point">Where it is mounted.</param>
/// <param name="Type">The file system's type.</param>
/// <param name="Source">Its device or server.</param>
/// <param name="Root">The directory of that source which is mounted.</param>
internal sealed record Mount(string Id, string Point, string Type, string Source, string Root)
{
    /// <summary>What is mounted, in terms that hosts have in common. They number their devices differently.</summary>
    public string Origin => (Source.StartsWith("/dev/", StringComparison.Ordinal) ? Type : Source)
        + (Root == "/" ? "" : $"[{Root}]");

    /// <summary>The mount of a path, judging by the names alone.</summary>
    public static Mount? Holding(string path, IEnumerable<Mount> mounts) =>
        mounts.Where(mount => Mounts.Contains(mount.Point, path)).OrderBy(mount => mount.Point.Length).LastOrDefault();
}

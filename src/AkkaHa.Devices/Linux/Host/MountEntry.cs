namespace AkkaHa.Devices.Linux.Host;

/// <summary>A line of a process's mount table.</summary>
/// <param name="Mount">What is mounted where.</param>
/// <param name="Device">The major and minor number of its file system.</param>
/// <param name="Options">The options of its file system.</param>
/// <param name="IsReadOnly">Whether this mount is, whatever other mounts of the file system are.</param>
internal sealed record MountEntry(Mount Mount, string Device, string[] Options, bool IsReadOnly)
{
    public bool IsOnDevice => !Device.StartsWith("0:", StringComparison.Ordinal);

    /// <summary>Parses a line of <c>mountinfo</c>.</summary>
    public static MountEntry Parse(string line)
    {
        var row = line.Split(' ');
        var type = Array.IndexOf(row, "-", 6) + 1;
        var (point, source, root) = (Mounts.Unescape(row[4]), Mounts.Unescape(row[type + 1]), Mounts.Unescape(row[3]));
        var isReadOnly = row[5].Split(',').Contains("ro");
        return new(new(row[0], point, row[type], source, root), row[2], row[^1].Split(','), isReadOnly);
    }

    /// <inheritdoc cref="Mount.Holding" />
    public static MountEntry? Holding(string path, IReadOnlyList<MountEntry> entries) =>
        Mount.Holding(path, entries.Select(entry => entry.Mount)) is { } mount
            ? entries.First(entry => entry.Mount == mount)
            : null;
}

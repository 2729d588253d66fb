using System.Text.RegularExpressions;

namespace AkkaHa.Devices.Linux.Host;

/// <summary>The mounts of this host, read without touching any of them.</summary>
internal static partial class Mounts
{
    public static bool IsPoint(string path) =>
        All().Exists(mount => mount.Point == Path.TrimEndingDirectorySeparator(path));

    /// <summary>Whether a path equals a directory or is below it, judging by the names alone.</summary>
    public static bool Contains(string directory, string path) =>
        directory.AsSpan().TrimEnd('/') is var parent && path.AsSpan().StartsWith(parent, StringComparison.Ordinal)
        && (path.Length == parent.Length || path[parent.Length] == '/');

    /// <summary>A path's entry in a mount table, by default this process's. Follows no link.</summary>
    public static MountEntry? EntryOf(string path, IReadOnlyList<MountEntry>? mounts = null) =>
        MountEntry.Holding(path, mounts ?? Table());

    /// <summary>
    /// The mount that a shared directory depends on. Without checking it, an empty mount point would be mistaken for
    /// the storage.
    /// </summary>
    public static string PointOf(string directory) => DriveInfo.GetDrives().Select(mount => mount.Name)
        .Where(mount => mount != "/" && Contains(mount, directory))
        .MaxBy(mount => mount.Length) ?? directory;

    /// <summary>The mounts that this process sees.</summary>
    public static IReadOnlyList<MountEntry> Table() => MountTable.Current().Entries;

    public static List<Mount> All() => [.. Table().Select(entry => entry.Mount)];

    /// <summary>The mounts that a process sees.</summary>
    /// <param name="process">Its name below <c>/proc</c>.</param>
    public static List<MountEntry> Of(string process) =>
        [.. File.ReadLines($"/proc/{process}/mountinfo").Select(MountEntry.Parse)];

    /// <summary>Each mount's file system type by device number.</summary>
    internal static ILookup<string, string> Types() => MountTable.Current().Types;

    /// <summary>The type of the file system that holds a file, or would hold it. Follows links, and may hang.</summary>
    internal static string? TypeAt(string path) =>
        (FileNumbers.Of(path) ?? FileNumbers.Of(Path.GetDirectoryName(Path.GetFullPath(path)) ?? path)) is { } file
            ? Types()[file.FileSystem.ToString()].FirstOrDefault()
            : null;

    /// <summary>Decodes a path in a mount table, where a space is written as <c>\040</c>.</summary>
    internal static string Unescape(string field) =>
        Octal().Replace(field, match => ((char)Convert.ToInt32(match.Groups[1].Value, 8)).ToString());

    [GeneratedRegex(@"\\([0-7]{3})")]
    private static partial Regex Octal();
}

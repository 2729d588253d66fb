using System.Text.RegularExpressions;

namespace AkkaHa.Devices.Linux.Host;

/// <summary>The mounts of this host, read without touching any of them.</summary>
internal static partial class Mounts
{
    public static bool IsPoint(string path) =>
        All().Exists(mount => mount.Point == Path.TrimEndingDirectorySeparator(path));

    /// <summary>Whether a path equals a directory or is below it, judging by the names alone.</summary>
    public static bool Contains(string directory, string path) =>
        (path + "/").StartsWith(directory.TrimEnd('/') + "/", StringComparison.Ordinal);

    /// <summary>The fields of a path's line in a mount table, by default this process's. Follows no link.</summary>
    public static string[]? EntryOf(string path, IEnumerable<string>? mounts = null) =>
        (mounts ?? File.ReadLines("/proc/self/mounts")).Select(line => line.Split(' '))
        .Where(fields => fields.Length > 3 && Contains(Unescape(fields[1]), path))
        .OrderBy(fields => fields[1].Length)
        .LastOrDefault();

    /// <summary>
    /// The mount that a shared directory depends on. Without checking it, an empty mount point would be mistaken for
    /// the storage.
    /// </summary>
    public static string PointOf(string directory) => DriveInfo.GetDrives().Select(mount => mount.Name)
        .Where(mount => mount != "/" && Contains(mount, directory))
        .MaxBy(mount => mount.Length) ?? directory;

    public static List<Mount> All() => Of("self").ConvertAll(entry => entry.Mount);

    /// <summary>The mounts that a process sees.</summary>
    /// <param name="process">Its name below <c>/proc</c>.</param>
    public static List<MountEntry> Of(string process) =>
        [.. File.ReadLines($"/proc/{process}/mountinfo").Select(MountEntry.Parse)];

    /// <summary>The mount points: the fifth field.</summary>
    internal static IReadOnlySet<string> Parse(IEnumerable<string> mountInfo) =>
        mountInfo.Select(line => line.Split(' ')).Where(fields => fields.Length > 4)
            .Select(fields => Unescape(fields[4]))
            .ToHashSet(StringComparer.Ordinal);

    /// <summary>Each mount's file system type (the field after the dash) by device number (the third field).</summary>
    internal static ILookup<string, string> Types() =>
        File.ReadLines("/proc/self/mountinfo").Select(line => line.Split(' '))
            .ToLookup(fields => fields[2], fields => fields[Array.IndexOf(fields, "-", 6) + 1]);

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

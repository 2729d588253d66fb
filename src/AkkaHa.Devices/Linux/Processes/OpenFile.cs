using System.Globalization;

namespace AkkaHa.Devices.Processes;

/// <summary>A file that a process has open. To find that out touches no storage.</summary>
/// <param name="Path">Its path as the process sees it, with all links resolved.</param>
/// <param name="Link">The link below <c>/proc</c> that leads to it.</param>
/// <param name="Access">For what it is open.</param>
internal sealed record OpenFile(string Path, string Link, FileAccess Access)
{
    private const string Deleted = " (deleted)";

    // What QEMU reads and writes beside its disks: memory, terminals and devices of the host.
    private static readonly string[] _noDisks = ["/memfd:", "/dev/kvm", "/dev/null", "/dev/net/", "/dev/vhost", "/dev/vfio", "/dev/tap", "/dev/ptmx", "/dev/pts/", "/dev/tty", "/dev/hugepages", "/dev/dri/"];

    public bool IsWritten => Access != FileAccess.Read;

    /// <summary>Whether it may be a disk that is written. Logs and pidfiles are open for writing alone.</summary>
    public bool MayBeWrittenDisk => Access == FileAccess.ReadWrite && MayBeDisk(Path);

    public static bool MayBeDisk(string path) => !_noDisks.Any(start => path.StartsWith(start, StringComparison.Ordinal));

    /// <summary>
    /// Whether a file that the kernel calls so may have been opened by that path. The kernel tells only the part below a mount that was unmounted lazily. And it marks a name
    /// as deleted that another node has taken away for a moment.
    /// </summary>
    public static bool MayBeOpenedAs(string told, string path) => path.EndsWith(WithoutMark(told), StringComparison.Ordinal);

    /// <summary>A path without the kernel's mark for a name that is gone.</summary>
    public static string WithoutMark(string told) => told.EndsWith(Deleted, StringComparison.Ordinal) ? told[..^Deleted.Length] : told;

    /// <summary>All files of a process; none if it is gone or does not let itself be read.</summary>
    public static IEnumerable<OpenFile> Of(int pid) => Of(pid, _ => true);

    /// <summary>Those of them whose path is asked for.</summary>
    public static IEnumerable<OpenFile> Of(int pid, Func<string, bool> isMeant)
    {
        foreach (var (info, link, target) in Links(pid))
        {
            if (target is ['/', ..] && isMeant(target) && AccessOf(info) is { } access)
                yield return new OpenFile(target, link, access);
        }
    }

    /// <summary>All descriptors of a process, with what the kernel calls each: a path, or a word such as <c>socket:[4711]</c>.</summary>
    public static IEnumerable<(int Number, string Target)> Descriptors(int pid) =>
        Links(pid).Select(open => (int.Parse(System.IO.Path.GetFileName(open.Link), CultureInfo.InvariantCulture), open.Target));

    private static IEnumerable<(string Info, string Link, string Target)> Links(int pid)
    {
        if (ProcessStat.Read(pid) is not { Folder: var folder })
            yield break;
        string[] open;
        try
        {
            // Not the links in the folder fd: to list them, .NET looks at the files that they lead to, and one on a storage that hangs would hold it.
            open = Directory.GetFiles(folder + "fdinfo");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException && !FileShortage.IsBehind(e))
        {
            yield break;
        }

        foreach (var info in open)
        {
            var link = folder + "fd/" + System.IO.Path.GetFileName(info);
            if (Target(link) is { } target)
                yield return (info, link, target);
        }
    }

    private static string? Target(string link)
    {
        try
        {
            return new FileInfo(link).LinkTarget;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    private static FileAccess? AccessOf(string info)
    {
        const string Flags = "flags:";
        const int AccessMode = 3;
        try
        {
            var flags = File.ReadLines(info).FirstOrDefault(line => line.StartsWith(Flags, StringComparison.Ordinal));
            return flags is null ? null : (Convert.ToInt32(flags[Flags.Length..].Trim(), 8) & AccessMode) switch { 0 => FileAccess.Read, 1 => FileAccess.Write, _ => FileAccess.ReadWrite };
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or FormatException && !FileShortage.IsBehind(e))
        {
            return null;
        }
    }
}

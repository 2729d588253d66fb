using System.Globalization;

namespace AkkaHa.Devices.Linux.Processes;

/// <summary>A file that a process has open. Finding it does not access its storage.</summary>
/// <param name="Path">Its path as the process sees it, with all links resolved.</param>
/// <param name="Link">The link below <c>/proc</c> that leads to it.</param>
/// <param name="Access">The access mode.</param>
internal sealed record OpenFile(string Path, string Link, FileAccess Access)
{
    private const string Deleted = " (deleted)";

    // What QEMU opens read-write besides its disks: memory, terminals and host devices.
    private static readonly string[] _noDisks =
    [
        "/memfd:", "/dev/kvm", "/dev/null", "/dev/net/", "/dev/vhost", "/dev/vfio", "/dev/tap", "/dev/ptmx",
        "/dev/pts/", "/dev/tty", "/dev/hugepages", "/dev/dri/", "/dmabuf:",
    ];

    /// <summary>The id of its mount in the kernel's mount tables; null if it has been closed since.</summary>
    public string? MountId => FieldOf(Link.Replace("/fd/", "/fdinfo/", StringComparison.Ordinal), "mnt_id:");

    public bool IsWritten => Access != FileAccess.Read;

    /// <summary>Whether it may be a writable disk. Logs and pid files are opened write-only.</summary>
    public bool MayBeWrittenDisk => Access == FileAccess.ReadWrite && MayBeDisk(Path);

    public static bool MayBeDisk(string path) => !_noDisks.Any(start => path.StartsWith(start, StringComparison.Ordinal));

    /// <summary>
    /// Whether a path reported by the kernel may belong to a file opened as <paramref name="path"/>. After a lazy
    /// unmount, the kernel reports only the part below the mount. It also marks a name as deleted if another node
    /// removed it briefly.
    /// </summary>
    public static bool MayBeOpenedAs(string reported, string path) =>
        path.EndsWith(WithoutDeletedSuffix(reported), StringComparison.Ordinal);

    public static string WithoutDeletedSuffix(string reported) =>
        reported.EndsWith(Deleted, StringComparison.Ordinal) ? reported[..^Deleted.Length] : reported;

    /// <summary>
    /// A disk's path as the kernel would report it. A device has many symlinks, and the kernel reports their target.
    /// Volumes come and go with their guests and reuse device numbers, so the result is valid only at this moment.
    /// Resolving touches no storage.
    /// </summary>
    public static string Resolved(string disk)
    {
        try
        {
            var isDevice = disk.StartsWith("/dev/", StringComparison.Ordinal);
            return (isDevice ? File.ResolveLinkTarget(disk, returnFinalTarget: true)?.FullName : null) ?? disk;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return disk;
        }
    }

    /// <summary>The files of a process whose paths match a filter; none if it is gone or unreadable.</summary>
    public static IEnumerable<OpenFile> Of(int pid, Func<string, bool>? filter = null)
    {
        foreach (var (link, target) in Links(pid))
        {
            if (target is ['/', ..] && filter?.Invoke(target) != false && AccessOf(link) is { } access)
                yield return new OpenFile(target, link, access);
        }
    }

    /// <summary>
    /// All descriptors of a process with their targets: a path, or a name such as <c>socket:[4711]</c>.
    /// </summary>
    public static IEnumerable<(int Number, string Target)> Descriptors(int pid) =>
        Links(pid).Select(
            open => (int.Parse(System.IO.Path.GetFileName(open.Link), CultureInfo.InvariantCulture), open.Target));

    private static IEnumerable<(string Link, string Target)> Links(int pid)
    {
        if (ProcessStat.Read(pid) is not { IsKernelThread: false, ProcDirectory: var folder })
            yield break;
        // Not fd/: .NET stats the target of each link that it lists, which would block on a hung storage.
        foreach (var info in ProcFs.OrDefault(() => Directory.GetFiles(folder + "fdinfo")) ?? [])
        {
            var link = folder + "fd/" + System.IO.Path.GetFileName(info);
            if (ProcFs.LinkTarget(link) is { } target)
                yield return (link, target);
        }
    }

    // The permissions of the link itself are the descriptor's access mode.
    private static unsafe FileAccess? AccessOf(string link)
    {
        const int CurrentDirectory = -100, NoFollow = 0x100, WantsMode = 2, AnswerLength = 256, ModeOffset = 28;
        var answer = stackalloc byte[AnswerLength];
        if (LibC.Statx(CurrentDirectory, link, NoFollow, WantsMode, answer) != 0)
            return null;
        var mode = (UnixFileMode)(*(ushort*)(answer + ModeOffset));
        return (mode & UnixFileMode.UserWrite) == 0 ? FileAccess.Read
            : (mode & UnixFileMode.UserRead) == 0 ? FileAccess.Write
            : FileAccess.ReadWrite;
    }

    private static string? FieldOf(string info, string name) => ProcFs.OrDefault(
        () => ProcFs.ReadText(info).Split('\n').FirstOrDefault(line => line.StartsWith(name, StringComparison.Ordinal)))
        ?[name.Length..].Trim();
}

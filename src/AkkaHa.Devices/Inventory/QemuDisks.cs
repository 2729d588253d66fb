using AkkaHa.Core.Model;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Inventory;

/// <summary>
/// The disks that a QEMU process uses, whichever guest it runs. Each call enumerates its open files once. A returned
/// test can then be applied to many guests.
/// </summary>
internal sealed class QemuDisks(int pid, CommandLine commandLine, IEnumerable<OpenFile> openFiles)
{
    /// <summary>An alias that is valid for only one process.</summary>
    public static string AsOpenedBy(int pid, string path) => ProcFs.PathOf(pid, "root" + path);

    /// <summary>The open files that may be disks that it writes.</summary>
    public IEnumerable<string> Written() => openFiles.Where(IsWrittenDisk).Select(file => file.Path);

    /// <summary>Whether it writes a disk that is not among a guest's known paths.</summary>
    public bool WritesOtherThan(GuestTraits guest) =>
        Written().Any(disk => !guest.Paths().Any(known => known == disk || known == AsOpenedBy(pid, disk)));

    /// <summary>A test of whether it writes a guest's disk. A backing file, which many guests read, is none.</summary>
    public Func<GuestTraits, bool> Writes() => Uses(openFiles.Where(file => file.IsWritten));

    /// <summary>A test of whether it has a guest's disk open, for reading or writing.</summary>
    public Func<GuestTraits, bool> HasOpen() => Uses(openFiles);

    /// <summary>
    /// A test of whether it writes a guest's disk, or may write an overlay on it: it reads that disk and writes
    /// another. After a live snapshot and a manual migration, nothing else identifies the guest.
    /// </summary>
    public Func<GuestTraits, bool> Holds()
    {
        var open = openFiles.ToList();
        var hasOverlay = open.Exists(file => file.MayBeWrittenDisk);
        // At either end of a migration, QEMU has its writable disks open read-only.
        var isToWrite = commandLine.WrittenPaths.Any();
        return Uses(open.Where(file => file.IsWritten || hasOverlay || isToWrite));
    }

    /// <summary>
    /// Whether it has released a guest's disks: it only reads them, and writes no other disk. QEMU does so with
    /// <c>-drive</c> files after an outgoing migration, and until an incoming one completes.
    /// </summary>
    public bool HasReleased(GuestTraits guest)
    {
        var open = openFiles.ToList();
        return !open.Exists(IsWrittenDisk) && !UsesPaths([])(guest) && Uses(open)(guest);
    }

    /// <summary>
    /// A test of whether it was started with a guest's disk, given the files that it writes. A disk that was attached
    /// later, as for a repair, does not make it an instance of that disk's guest. If the command line is ambiguous, all
    /// files count. A migration target has its disks open read-only; those count too.
    /// </summary>
    public Func<GuestTraits, bool> BootedWith(HashSet<string> written)
    {
        HashSet<string> named = [.. commandLine.WrittenPaths.Select(OpenFile.Resolved)];
        if (commandLine.IsIncoming)
            written = [.. written, .. openFiles.Select(file => file.Path).Where(named.Contains)];
        // File names are compared, not paths: the command line may reach a disk through a symlinked directory.
        var names = named.Select(Path.GetFileName).ToList();
        var booted = written.Where(file => names.Contains(Path.GetFileName(file))).ToList();
        var isPlain = commandLine.NamesAllBootDisks && names.CountBy(name => name!)
            .All(name => booted.Count(file => Path.GetFileName(file) == name.Key) >= name.Value);
        var positional = written.Where(file => commandLine.HasArgumentEndingIn(Path.GetFileName(file)));
        return UsesPaths(isPlain ? [.. booted, .. positional] : written);
    }

    /// <summary>
    /// The paths that lead to one of its open files. The descriptor is not enough: after a remount, a share's files
    /// have different numbers than the descriptors that are still open.
    /// </summary>
    public IEnumerable<string> PathsTo(OpenFile file) =>
        FormerPaths(file.Path).Select(former => AsOpenedBy(pid, former)).Prepend(file.Link);

    // The file that backs guest memory stays open after the guest has migrated away.
    private bool IsWrittenDisk(OpenFile file) => file.MayBeWrittenDisk && !commandLine.IsMemoryFile(file.Path);

    /// <summary>The paths by which it may have opened a file, if the kernel no longer reports them.</summary>
    private IEnumerable<string> FormerPaths(string reported) =>
        commandLine.WrittenPaths.Where(path => OpenFile.MayBeOpenedAs(reported, path))
            .Append(OpenFile.WithoutDeletedSuffix(reported)).Where(path => path != reported);

    private Func<GuestTraits, bool> Uses(IEnumerable<OpenFile> files) =>
        UsesPaths([.. files.Select(file => file.Path)]);

    /// <summary>A test of whether a guest's disk is among these open files, or among its network disks.</summary>
    private Func<GuestTraits, bool> UsesPaths(HashSet<string> reported)
    {
        HashSet<string> files = [.. reported, .. reported.Where(OpenFile.MayBeDisk).SelectMany(FormerPaths)];
        HashSet<string> aliases = [.. files, .. files.Select(path => AsOpenedBy(pid, path))];
        // A network disk is not an open file of the process, and one disk has many spellings.
        var remote = commandLine.WrittenDisks.Where(disk => disk.Path is null).ToList();
        return guest => guest.Aliases.Any(aliases.Contains) || guest.Disks.Any(IsUsed);

        static bool IsPath(string disk) =>
            disk.StartsWith('/') || (!new VmDisk(disk).IsRemote && !disk.StartsWith("json:", StringComparison.Ordinal));

        bool IsUsed(string disk) => IsPath(disk)
            ? files.Contains(OpenFile.Resolved(disk))
            : DiskUse.Of(new DiskDefinition("", disk)).Any(use => !use.Identity.IsBelow && IsInUse(use.Identity));

        bool IsInUse(DiskIdentity disk) =>
            disk.Path is { } file ? files.Contains(OpenFile.Resolved(file)) : remote.Exists(disk.ClashesWith);
    }
}

using AkkaHa.Core.Model;
using AkkaHa.Devices.Host;
using AkkaHa.Devices.Hypervisors.Proxmox;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Hypervisors.ByHand;

/// <summary>
/// Tells of which resource a QEMU process is a copy. No file on a storage is touched: a storage that hangs would hold whoever looks.
/// </summary>
/// <remarks>
/// Detection is best effort. It misses a network disk that is hot-plugged or named in a -readconfig file, an NBD
/// socket spelled differently, and a disk reached through a second server name or mount; the UUID or name must match
/// then. Equal paths count as one disk, even in a container that has another file there.
/// </remarks>
internal sealed class TraitBook
{
    // How QEMU begins the name of the file for its guest's memory, where it was given a folder for that.
    private const string MemoryInFolder = "qemu_back_mem.";

    private readonly Dictionary<Guid, GuestTraits> _byUuid = [];
    private readonly Dictionary<ResourceId, GuestTraits> _byId = [];
    private readonly Dictionary<KnownProcess, GuestTraits> _byProcess = [];
    private readonly Dictionary<KnownProcess, GuestTraits> _removed = [];

    public TraitBook(IEnumerable<GuestTraits> guests)
    {
        foreach (var guest in guests)
        {
            foreach (var process in guest.Processes)
                (guest.IsRemoved ? _removed : _byProcess)[process] = guest;
            if (guest.IsRemoved)
                continue;
            _byId[guest.Id] = guest;
            _byUuid[guest.Uuid] = guest;
        }
    }

    public static TraitBook Empty { get; } = new([]);

    public bool IsEmpty => _byId.Count == 0 && _removed.Count == 0;

    /// <summary>The guest that a process is a copy of: by its UUID, by what it was before, by its name, or by a disk that it was started with.</summary>
    /// <param name="pid">The process.</param>
    /// <param name="arguments">Its command line.</param>
    /// <returns>Null where it is none, or no QEMU.</returns>
    public GuestTraits? Of(int pid, string[]? arguments) => Match(pid, arguments) switch
    {
        // Its driver knows Proxmox's own processes by their pidfiles, whatever the guests are called.
        { Driver: DriverDefinition.Proxmox } when ProxmoxProcesses.IsProxmox(arguments!) || arguments is [_] => null,
        var guest => guest,
    };

    private GuestTraits? Match(int pid, string[]? arguments)
    {
        // One that was killed tells its program no more, and may still write.
        if (IsEmpty || arguments is null || !(IsQemu(pid, arguments) || WasRecognized(pid)) || MachineMark.IsOfAnother(pid))
            return null;
        var hasUuid = Guid.TryParse(After(arguments, "-uuid"), out var uuid);
        if (hasUuid && _byUuid.TryGetValue(uuid, out var twin))
            return twin;
        if (_byProcess.Count > 0 && KnownProcess.Of(pid) is { } process && _byProcess.TryGetValue(process, out var same))
            return same;
        var written = WrittenBy(pid).ToHashSet(StringComparer.Ordinal);
        var name = ProcessStat.IsNameAlone(arguments) ? PidFileIn(written) : NameOf(arguments);
        // Other clusters and labs have a vm-101, too: a UUID of its own makes it another guest, unless it writes the same disk.
        if (!hasUuid && ProcessStat.IsOfThisHost(pid) && ResourceId.TryParse(name.Replace('-', ':'), out var id) && _byId.TryGetValue(id, out var named))
            return named;
        // A migration puts a disk that was attached for a repair on the command line, too. The guest's own disks come first there.
        return _byId.Values.Where(Writes(pid, arguments, BootedWith(pid, arguments, written))).MinBy(guest => name == VmDefinition.NameOf(guest.Id) ? -1 : FirstDiskOf(guest, arguments))
            ?? (_removed.Count > 0 && KnownProcess.Of(pid) is { } left ? _removed.GetValueOrDefault(left) : null);
    }

    private static int FirstDiskOf(GuestTraits guest, string[] arguments) =>
        arguments.TakeWhile(argument => !guest.Disks.Concat(guest.Aliases).Any(disk => argument.Contains(disk, StringComparison.Ordinal))).Count();

    private bool WasRecognized(int pid) => _byProcess.Keys.Concat(_removed.Keys).Any(process => process.Id == pid && process == KnownProcess.Of(pid));

    /// <summary>
    /// Those of the files that a process writes which it was started with. A disk that somebody has attached since, as for a repair, makes it no copy of that disk's guest.
    /// Where its command line does not tell plainly, all files count. A process that waits for a migration has its disks open for reading only; those count too.
    /// </summary>
    private static HashSet<string> BootedWith(int pid, string[] arguments, HashSet<string> written)
    {
        var disks = DiskUse.WrittenBy(arguments).ToList();
        HashSet<string> named = [.. disks.Select(disk => disk.Path).OfType<string>().Select(Resolved)];
        if (After(arguments, "-incoming") is not null)
            written = [.. written, .. OpenFile.Of(pid).Select(file => file.Path).Where(named.Contains)];
        // File names are compared, not paths: the command line may reach a disk through a linked folder.
        var names = named.Select(Path.GetFileName).ToList();
        var booted = written.Where(file => names.Contains(Path.GetFileName(file))).ToList();
        var isPlain = (disks.Count > 0 || BootsWithoutDisk(arguments)) && After(arguments, "-readconfig") is null
            && names.CountBy(name => name!).All(name => booted.Count(file => Path.GetFileName(file) == name.Key) >= name.Value);
        return isPlain ? [.. booted, .. written.Where(file => arguments.Any(argument => argument.EndsWith(Path.GetFileName(file), StringComparison.Ordinal)))] : written;
    }

    // A rescue system boots from a CD or a kernel. A QEMU that starts paused does not count: its monitor may give it disks before it boots.
    private static bool BootsWithoutDisk(string[] arguments) =>
        arguments.Any(argument => argument.TrimStart('-') is "cdrom" or "kernel" || argument.Contains("media=cdrom", StringComparison.Ordinal))
        && !arguments.Any(argument => argument.TrimStart('-') is "S" or "preconfig" or "incoming");

    /// <summary>Whether a resource is one of HA's.</summary>
    public bool Has(ResourceId? id) => id is { } known && _byId.ContainsKey(known);

    /// <summary>Tells of each guest whether a QEMU process writes a disk of it now, whichever guest that process is.</summary>
    public static Func<GuestTraits, bool> Writes(int pid, string[] arguments) => Writes(pid, arguments, WrittenBy(pid).ToHashSet(StringComparer.Ordinal));

    /// <summary>
    /// Tells of each guest whether a QEMU process writes a disk of it, or may write an overlay on one: it reads that disk, and writes another. After a live snapshot
    /// and a migration by hand nothing else tells that it is this guest.
    /// </summary>
    public static Func<GuestTraits, bool> Holds(int pid, string[] arguments)
    {
        var open = OpenFile.Of(pid).ToList();
        var hasOverlay = open.Exists(file => file.MayBeWrittenDisk);
        // At either end of a migration QEMU only reads the disks that it is to write.
        var isToWrite = DiskUse.WrittenBy(arguments).Any(disk => disk.Path is not null);
        return Writes(pid, arguments, [.. open.Where(file => file.IsWritten || hasOverlay || isToWrite).Select(file => file.Path)]);
    }

    /// <summary>
    /// Whether a QEMU has let go of a guest's disks: it only reads them, and writes no other disk. QEMU does so with the files of <c>-drive</c> when it has sent its
    /// guest to another node, and until one has arrived.
    /// </summary>
    public static bool HasLetGo(int pid, string[] arguments, GuestTraits guest)
    {
        var open = OpenFile.Of(pid).ToList();
        return !open.Exists(file => IsWrittenDisk(file, arguments)) && !Writes(pid, arguments, [])(guest) && Writes(pid, arguments, [.. open.Select(file => file.Path)])(guest);
    }

    /// <summary>Whether a file of a QEMU may be a disk that it writes. The file that holds its guest's memory is none, and stays open when the guest has left.</summary>
    public static bool IsWrittenDisk(OpenFile file, string[] arguments) =>
        file.MayBeWrittenDisk && !Path.GetFileName(file.Path).StartsWith(MemoryInFolder, StringComparison.Ordinal) && After(arguments, "-mem-path") != file.Path
        && !arguments.Any(argument => $"{argument},".Contains($"mem-path={file.Path},", StringComparison.Ordinal) || argument.Contains($"\"mem-path\":\"{file.Path}\"", StringComparison.Ordinal));

    /// <summary>Tells of each guest whether a QEMU process has a disk of it open, for reading or writing.</summary>
    public static Func<GuestTraits, bool> HasOpen(int pid, string[] arguments) => Writes(pid, arguments, [.. OpenFile.Of(pid).Select(file => file.Path)]);

    /// <summary>The disks that a QEMU may write.</summary>
    public static IEnumerable<string> WrittenDisks(int pid, string[] arguments) => OpenFile.Of(pid).Where(file => IsWrittenDisk(file, arguments)).Select(file => file.Path);

    /// <summary>The paths by which a QEMU may have opened a file, where the kernel tells them no more.</summary>
    public static IEnumerable<string> FormerPaths(string told, string[] arguments) =>
        DiskUse.WrittenBy(arguments).Select(disk => disk.Path).OfType<string>().Where(path => OpenFile.MayBeOpenedAs(told, path)).Append(OpenFile.WithoutMark(told)).Where(path => path != told);

    /// <summary>An alias that holds for one process alone.</summary>
    public static string AsOpenedBy(int pid, string path) => FormattableString.Invariant($"/proc/{pid}/root{path}");

    private static Func<GuestTraits, bool> Writes(int pid, string[] arguments, HashSet<string> told)
    {
        HashSet<string> written = [.. told, .. told.Where(OpenFile.MayBeDisk).SelectMany(file => FormerPaths(file, arguments))];
        HashSet<string> aliases = [.. written, .. written.Select(path => AsOpenedBy(pid, path))];
        // What QEMU reaches over the network is no file of its process, and libvirt spells it otherwise than people do.
        var remote = DiskUse.WrittenBy(arguments).Where(disk => disk.Path is null).ToList();
        return guest => guest.Aliases.Any(aliases.Contains) || guest.Disks.Any(disk => !new VmDisk(disk).IsRemote && !disk.StartsWith("json:", StringComparison.Ordinal)
            ? written.Contains(Resolved(disk))
            : DiskUse.Of(new DiskDefinition("", disk)).Any(use => !use.Identity.IsBelow && (use.Identity.Path is { } file ? written.Contains(Resolved(file)) : remote.Exists(use.Identity.ClashesWith))));
    }

    /// <summary>The name that a QEMU process was given; empty where it has none.</summary>
    public static string NameOf(string[] arguments) =>
        After(arguments, "-name")?.Split(',').Select(part => part.Replace("guest=", "", StringComparison.Ordinal)).FirstOrDefault(part => !part.Contains('=', StringComparison.Ordinal)) ?? "";

    // Guests that HA has started hold their pidfile open for life, and it is named after them.
    private static string PidFileIn(IEnumerable<string> written) =>
        Path.GetFileNameWithoutExtension(written.FirstOrDefault(file => file.EndsWith(".pid", StringComparison.Ordinal))) ?? "";

    /// <summary>Whether a process is QEMU, by what it was called or by the file that it runs.</summary>
    internal static bool IsQemu(int pid, string[] arguments) => IsQemu(Path.GetFileName(arguments[0])) || (ProcessStat.ProgramOf(pid) is { } program && IsQemu(program));

    // A wrapper often takes the program's place, and leaves it as 'kvm.real' or the like.
    private static bool IsQemu(string program) => program.StartsWith("qemu-system-", StringComparison.Ordinal) || program.Split('.')[0] is "qemu-kvm" or "kvm" or "qemu";

    internal static string? After(string[] arguments, string option)
    {
        var at = Array.FindIndex(arguments, argument => argument == option || argument == "-" + option);
        return at >= 0 && at + 1 < arguments.Length ? arguments[at + 1] : null;
    }

    /// <summary>The files that a process has open for writing: a backing file, which many guests read, makes none of them a copy of another.</summary>
    internal static IEnumerable<string> WrittenBy(int pid) => OpenFile.Of(pid).Where(file => file.IsWritten).Select(file => file.Path);

    // Devices have many names, and the kernel tells the one that all the others lead to. Volumes come and go with their guests, and the next one gets the
    // number of one that went: what a name leads to holds at this moment alone. Looking it up touches no storage.
    internal static string Resolved(string disk)
    {
        try
        {
            return disk.StartsWith("/dev/", StringComparison.Ordinal) && File.ResolveLinkTarget(disk, returnFinalTarget: true) is { } device ? device.FullName : disk;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return disk;
        }
    }
}

using AkkaHa.Core.Model;
using AkkaHa.Devices.Drivers.Proxmox;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Hypervisors.ByHand;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Drivers.Unmanaged;

/// <summary>
/// Matches QEMU processes to resources by their fingerprints. It touches no file on a storage, because a hung storage
/// would block the caller.
/// </summary>
/// <remarks>
/// Detection is best effort. It misses a network disk that is hot-plugged or named in a -readconfig file, an NBD
/// socket spelled differently, and a disk reached through a second server name or mount; the UUID or name must match
/// then. Equal paths count as one disk, even in a container that has another file there.
/// </remarks>
internal sealed class GuestMatcher
{
    // The prefix of the file that backs guest memory, if QEMU was given a directory for it.
    private const string MemoryFilePrefix = "qemu_back_mem.";

    private readonly Dictionary<Guid, GuestTraits> _byUuid = [];
    private readonly Dictionary<ResourceId, GuestTraits> _byId = [];
    private readonly Dictionary<KnownProcess, GuestTraits> _byProcess = [];
    private readonly Dictionary<KnownProcess, GuestTraits> _removed = [];

    public GuestMatcher(IEnumerable<GuestTraits> guests)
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

    public static GuestMatcher Empty { get; } = new([]);

    public bool IsEmpty => _byId.Count == 0 && _removed.Count == 0;

    /// <summary>
    /// The guest that a process runs, matched by UUID, an earlier match, name, or a disk that it was started with. Null
    /// if none matches or the process is not QEMU.
    /// </summary>
    public GuestTraits? Of(int pid, string[]? arguments) => Match(pid, arguments) switch
    {
        // The Proxmox driver finds Proxmox's own processes by their pidfiles, whatever the guests are called.
        { Driver: DriverDefinition.Proxmox } when ProxmoxProcesses.IsProxmox(arguments!) || arguments is [_] => null,
        var guest => guest,
    };

    private GuestTraits? Match(int pid, string[]? arguments)
    {
        // A killed process no longer shows its program, but may still write.
        if (IsEmpty || arguments is null || !(IsQemu(pid, arguments) || WasRecognized(pid))
            || MachineMark.IsOfAnother(pid))
            return null;
        var hasUuid = Guid.TryParse(ValueOf(arguments, "-uuid"), out var uuid);
        if (hasUuid && _byUuid.TryGetValue(uuid, out var twin))
            return twin;
        if (_byProcess.Count > 0 && KnownProcess.Of(pid) is { } process && _byProcess.TryGetValue(process, out var same))
            return same;
        var written = WrittenBy(pid).ToHashSet(StringComparer.Ordinal);
        var name = ProcessStat.IsNameAlone(arguments) ? PidFileIn(written) : NameOf(arguments);
        // Other clusters and labs have a vm-101 too. A different UUID makes it another guest, unless it writes the same
        // disk.
        var matchesByName = !hasUuid && ProcessStat.IsOfThisHost(pid);
        if (matchesByName && ResourceId.TryParse(name.Replace('-', ':'), out var id)
            && _byId.TryGetValue(id, out var named))
            return named;
        // After a migration, the command line also has any disk that was attached for a repair. The guest's own disks
        // come first.
        return _byId.Values.Where(Writes(pid, arguments, BootedWith(pid, arguments, written)))
                .MinBy(guest => name == VmDefinition.NameOf(guest.Id) ? -1 : FirstDiskOf(guest, arguments))
            ?? (_removed.Count > 0 && KnownProcess.Of(pid) is { } left ? _removed.GetValueOrDefault(left) : null);
    }

    private static int FirstDiskOf(GuestTraits guest, string[] arguments) => arguments
        .TakeWhile(argument =>
            !guest.Disks.Concat(guest.Aliases).Any(disk => argument.Contains(disk, StringComparison.Ordinal)))
        .Count();

    private bool WasRecognized(int pid) =>
        _byProcess.Keys.Concat(_removed.Keys).Any(process => process.Id == pid && process == KnownProcess.Of(pid));

    /// <summary>
    /// The written files that a process was started with. A disk that was attached later, as for a repair, does not
    /// make the process an instance of that disk's guest. If the command line is ambiguous, all files count. A
    /// migration target has its disks open read-only; those count too.
    /// </summary>
    private static HashSet<string> BootedWith(int pid, string[] arguments, HashSet<string> written)
    {
        var disks = DiskUse.WrittenBy(arguments).ToList();
        HashSet<string> named = [.. disks.Select(disk => disk.Path).OfType<string>().Select(Resolved)];
        if (ValueOf(arguments, "-incoming") is not null)
            written = [.. written, .. OpenFile.Of(pid).Select(file => file.Path).Where(named.Contains)];
        // File names are compared, not paths: the command line may reach a disk through a symlinked directory.
        var names = named.Select(Path.GetFileName).ToList();
        var booted = written.Where(file => names.Contains(Path.GetFileName(file))).ToList();
        var isPlain = (disks.Count > 0 || BootsWithoutDisk(arguments)) && ValueOf(arguments, "-readconfig") is null
            && names.CountBy(name => name!)
                .All(name => booted.Count(file => Path.GetFileName(file) == name.Key) >= name.Value);
        bool EndsAnArgument(string file) =>
            arguments.Any(argument => argument.EndsWith(Path.GetFileName(file), StringComparison.Ordinal));
        return isPlain ? [.. booted, .. written.Where(EndsAnArgument)] : written;
    }

    // A rescue system boots from a CD or a kernel. A QEMU that starts paused does not count: it may get disks through
    // its monitor before it boots.
    private static bool BootsWithoutDisk(string[] arguments) =>
        arguments.Any(argument =>
            argument.TrimStart('-') is "cdrom" or "kernel" || argument.Contains("media=cdrom", StringComparison.Ordinal))
        && !arguments.Any(argument => argument.TrimStart('-') is "S" or "preconfig" or "incoming");

    /// <summary>Whether HA manages a resource.</summary>
    public bool Has(ResourceId? id) => id is { } known && _byId.ContainsKey(known);

    /// <summary>A test of whether a QEMU process, whichever guest it runs, now writes a given guest's disk.</summary>
    public static Func<GuestTraits, bool> Writes(int pid, string[] arguments) =>
        Writes(pid, arguments, WrittenBy(pid).ToHashSet(StringComparer.Ordinal));

    /// <summary>
    /// A test of whether a QEMU process writes a given guest's disk, or may write an overlay on it: it reads that disk
    /// and writes another. After a live snapshot and a manual migration, nothing else identifies the guest.
    /// </summary>
    public static Func<GuestTraits, bool> Holds(int pid, string[] arguments)
    {
        var open = OpenFile.Of(pid).ToList();
        var hasOverlay = open.Exists(file => file.MayBeWrittenDisk);
        // At either end of a migration, QEMU has its writable disks open read-only.
        var isToWrite = DiskUse.WrittenBy(arguments).Any(disk => disk.Path is not null);
        var held = open.Where(file => file.IsWritten || hasOverlay || isToWrite);
        return Writes(pid, arguments, [.. held.Select(file => file.Path)]);
    }

    /// <summary>
    /// Whether a QEMU has released a guest's disks: it only reads them, and writes no other disk. QEMU does so with
    /// <c>-drive</c> files after an outgoing migration, and until an incoming one completes.
    /// </summary>
    public static bool HasReleasedDisks(int pid, string[] arguments, GuestTraits guest)
    {
        var open = OpenFile.Of(pid).ToList();
        return !open.Exists(file => IsWrittenDisk(file, arguments))
            && !Writes(pid, arguments, [])(guest)
            && Writes(pid, arguments, [.. open.Select(file => file.Path)])(guest);
    }

    /// <summary>
    /// Whether a QEMU's open file may be a disk that it writes. The file that backs guest memory is excluded: it stays
    /// open after the guest has migrated away.
    /// </summary>
    public static bool IsWrittenDisk(OpenFile file, string[] arguments) =>
        file.MayBeWrittenDisk && !BacksMemory(file, arguments);

    private static bool BacksMemory(OpenFile file, string[] arguments) =>
        Path.GetFileName(file.Path).StartsWith(MemoryFilePrefix, StringComparison.Ordinal)
        || ValueOf(arguments, "-mem-path") == file.Path
        || arguments.Any(argument => $"{argument},".Contains($"mem-path={file.Path},", StringComparison.Ordinal)
            || argument.Contains($"\"mem-path\":\"{file.Path}\"", StringComparison.Ordinal));

    /// <summary>A test of whether a QEMU process has a given guest's disk open, for reading or writing.</summary>
    public static Func<GuestTraits, bool> HasOpen(int pid, string[] arguments) =>
        Writes(pid, arguments, [.. OpenFile.Of(pid).Select(file => file.Path)]);

    /// <summary>The disks that a QEMU may write.</summary>
    public static IEnumerable<string> WrittenDisks(int pid, string[] arguments) =>
        OpenFile.Of(pid).Where(file => IsWrittenDisk(file, arguments)).Select(file => file.Path);

    /// <summary>The paths by which a QEMU may have opened a file, if the kernel no longer reports them.</summary>
    public static IEnumerable<string> FormerPaths(string reported, string[] arguments) =>
        DiskUse.WrittenBy(arguments).Select(disk => disk.Path).OfType<string>()
            .Where(path => OpenFile.MayBeOpenedAs(reported, path))
            .Append(OpenFile.WithoutDeletedSuffix(reported)).Where(path => path != reported);

    /// <summary>An alias that is valid for only one process.</summary>
    public static string AsOpenedBy(int pid, string path) => FormattableString.Invariant($"/proc/{pid}/root{path}");

    private static Func<GuestTraits, bool> Writes(int pid, string[] arguments, HashSet<string> reported)
    {
        HashSet<string> written =
            [.. reported, .. reported.Where(OpenFile.MayBeDisk).SelectMany(file => FormerPaths(file, arguments))];
        HashSet<string> aliases = [.. written, .. written.Select(path => AsOpenedBy(pid, path))];
        // A network disk is not an open file of the process, and libvirt spells its name differently than people do.
        var remote = DiskUse.WrittenBy(arguments).Where(disk => disk.Path is null).ToList();
        return guest => guest.Aliases.Any(aliases.Contains) || guest.Disks.Any(IsWritten);

        bool IsWritten(string disk) => !new VmDisk(disk).IsRemote && !disk.StartsWith("json:", StringComparison.Ordinal)
            ? written.Contains(Resolved(disk))
            : DiskUse.Of(new DiskDefinition("", disk)).Any(use => !use.Identity.IsBelow && IsInUse(use.Identity));

        bool IsInUse(DiskIdentity disk) =>
            disk.Path is { } file ? written.Contains(Resolved(file)) : remote.Exists(disk.ClashesWith);
    }

    /// <summary>The name that a QEMU process was given; empty if it has none.</summary>
    public static string NameOf(string[] arguments) =>
        ValueOf(arguments, "-name")?.Split(',').Select(part => part.Replace("guest=", "", StringComparison.Ordinal))
            .FirstOrDefault(part => !part.Contains('=', StringComparison.Ordinal)) ?? "";

    // A guest that HA started keeps its pidfile open, and the file is named after the guest.
    private static string PidFileIn(IEnumerable<string> written) => Path.GetFileNameWithoutExtension(
        written.FirstOrDefault(file => file.EndsWith(".pid", StringComparison.Ordinal))) ?? "";

    /// <summary>Whether a process is QEMU, by its first argument or by its executable.</summary>
    internal static bool IsQemu(int pid, string[] arguments) =>
        IsQemu(Path.GetFileName(arguments[0])) || (ProcessStat.ProgramOf(pid) is { } program && IsQemu(program));

    // A wrapper often replaces the program, which is then renamed to 'kvm.real' or the like.
    private static bool IsQemu(string program) =>
        program.StartsWith("qemu-system-", StringComparison.Ordinal)
        || program.Split('.')[0] is "qemu-kvm" or "kvm" or "qemu";

    internal static string? ValueOf(string[] arguments, string option)
    {
        var at = Array.FindIndex(arguments, argument => argument == option || argument == "-" + option);
        return at >= 0 && at + 1 < arguments.Length ? arguments[at + 1] : null;
    }

    /// <summary>
    /// The files that a process has open for writing. A backing file, which many guests read, identifies none of them.
    /// </summary>
    internal static IEnumerable<string> WrittenBy(int pid) =>
        OpenFile.Of(pid).Where(file => file.IsWritten).Select(file => file.Path);

    // A device has many symlinks, and the kernel reports their target. Volumes come and go with their guests and reuse
    // device numbers, so the result is valid only at this moment. Resolving touches no storage.
    internal static string Resolved(string disk)
    {
        try
        {
            var isDevice = disk.StartsWith("/dev/", StringComparison.Ordinal);
            return isDevice && File.ResolveLinkTarget(disk, returnFinalTarget: true) is { } device ? device.FullName : disk;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return disk;
        }
    }
}

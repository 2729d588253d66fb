using AkkaHa.Core.Model;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Inventory;

/// <summary>
/// The disks that this host's processes really have open. Definitions show neither a disk that was moved under its
/// guest nor a restore. No storage is touched.
/// </summary>
internal static class OpenDisks
{
    /// <summary>
    /// Processes other than QEMU that have a guest's disk open for writing: another hypervisor, <c>qemu-nbd</c>, a
    /// restore in progress. They block the guest's start, and HA never kills them.
    /// </summary>
    /// <remarks>
    /// Not seen: access through a hard link, bind mount or loop device, a disk that the host has mounted, network
    /// disks, and a writer that starts and is killed between two scans.
    /// </remarks>
    public static IEnumerable<DiskWriter> OtherWriters(IEnumerable<GuestTraits> guests)
    {
        var disksByName = guests.SelectMany(guest => guest.Paths()).Where(OpenFile.MayBeDisk).Distinct()
            .ToLookup(Path.GetFileName);
        return
            from process in HostInventory.Processes()
            where !process.IsKnownQemu
            let written = process.WrittenFiles(reported => Named(reported).Any())
                .SelectMany(file => Named(file.Path).Where(disk =>
                    disk == OpenFile.WithoutDeletedSuffix(file.Path) || process.CommandLine.Mentions(disk)))
                .ToHashSet(StringComparer.Ordinal)
            where written.Count > 0 && process.WritesForThisNode && !process.CommandLine.IsMissing && !process.IsQemu
            select new DiskWriter(NameOf(process.Stat), process.Id, guest => written.Overlaps(guest.Paths()));

        IEnumerable<string> Named(string reported) =>
            disksByName[Path.GetFileName(OpenFile.WithoutDeletedSuffix(reported))]
                .Where(disk => OpenFile.MayBeOpenedAs(reported, disk));

        // A process chooses its own name, and this text is shown in terminals.
        static string NameOf(ProcessStat process) => FormattableString.Invariant(
            $"the process {process.Id} ({string.Concat(process.Name.Where(letter => !char.IsControl(letter)))})");
    }

    /// <summary>The disks of guests on mounted shares that any process of this node writes.</summary>
    public static IEnumerable<(ResourceId Guest, string File)> WrittenOnShares(
        IEnumerable<GuestTraits> guests, Func<string, bool> isOnShare, int[] exceptProcesses, OpenFileTable files)
    {
        var owners = guests.Where(guest => !guest.IsRemoved)
            .SelectMany(guest => guest.Paths().Where(isOnShare), (guest, path) => (guest.Id, Path: path))
            .ToLookup(disk => disk.Path, disk => disk.Id);
        return
            from stat in owners.Count > 0 ? ProcessStat.ReadAll() : []
            where !exceptProcesses.Contains(stat.Id)
            let process = new HostProcess(stat)
            from file in process.IsKnownQemu ? files.Of(process) : OpenFile.Of(process.Id, IsDisk)
            where file.IsWritten && IsDisk(file.Path) && process.WritesForThisNode
            let path = OpenFile.WithoutDeletedSuffix(file.Path)
            from guest in owners[path]
            select (guest, path);

        bool IsDisk(string reported) => owners.Contains(OpenFile.WithoutDeletedSuffix(reported));
    }

    /// <summary>The disks that a QEMU may write.</summary>
    public static IEnumerable<string> WrittenBy(int pid) =>
        HostInventory.Find(pid)?.Disks.Written().Select(OpenFile.WithoutDeletedSuffix) ?? [];

    /// <summary>The processes that have a matching file or device open for writing.</summary>
    public static IEnumerable<int> WritersOf(Func<string, bool> isMeant) =>
        ProcFs.ProcessIds().Where(pid => OpenFile.Of(pid, isMeant).Any(file => file.IsWritten));

    /// <summary>
    /// Those of these processes that write a common file which one of their command lines names. After a snapshot or a
    /// pivot, that file is not one of a guest's original disks.
    /// </summary>
    public static HashSet<int> SharingADisk(List<int> processes)
    {
        var commandLines = processes.ConvertAll(HostInventory.CommandLineOf);
        return
        [
            .. from pid in processes
               from file in OpenFile.Of(pid)
               where file.MayBeWrittenDisk && commandLines.Exists(line => line.Mentions(Path.GetFileName(file.Path)))
               group pid by file.Path into writers
               where writers.Distinct().Count() > 1
               from pid in writers
               select pid,
        ];
    }

    /// <summary>
    /// All paths of a guest's files and devices that its processes have closed, as after a mirror and a pivot.
    /// </summary>
    /// <returns>Null if the open files of a process cannot be read.</returns>
    public static string[]? Closed(
        GuestTraits guest, List<int> pids, Func<GuestTraits, GuestTraits> complete, OpenFileTable files)
    {
        var processes = pids.Select(HostInventory.Find).OfType<HostProcess>().ToList();
        var hasOpen = processes.ConvertAll(process => files.DisksOf(process).HasOpen());
        string[] closed =
        [
            .. from disk in guest.Disks
               where !UnsentWrites.IsOnNetwork(disk)
               let alone = complete(guest with { Disks = [disk] })
               where !hasOpen.Exists(has => has(alone))
               from path in alone.Aliases.Prepend(disk)
               select path,
        ];
        // Checked afterwards: a process that has exited meanwhile appears to have nothing open.
        var isReliable = processes.Count == pids.Count
            && (closed is [] || processes.TrueForAll(process => process.HasReadableFiles));
        return isReliable ? closed : null;
    }
}

/// <summary>Something on this host that writes disks, with a test of whether a guest's disk is among them.</summary>
internal sealed record DiskWriter(string Name, int ProcessId, Func<GuestTraits, bool> Writes)
{
    public RunningGuest Guest { get; } = new(Name, Guid.Empty, ProcessId, RunState.Running);
}

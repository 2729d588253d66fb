using AkkaHa.Core.Model;
using AkkaHa.Devices.Drivers.Unmanaged;
using AkkaHa.Devices.Hypervisors.ByHand;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Drivers.Hosting;

/// <summary>
/// The disks that this node's processes really have open. Definitions show neither a disk that was moved under its
/// guest nor a restore. No storage is touched.
/// </summary>
internal static class OpenDisks
{
    /// <summary>The disks of guests on mounted shares that any process of this node writes.</summary>
    public static IEnumerable<(ResourceId Guest, string File)> WrittenOnShares(
        IEnumerable<GuestTraits> guests, int[] exceptProcesses)
    {
        var isOnShare = ShareWrites.OnShares();
        var owners = guests.Where(guest => !guest.IsRemoved)
            .SelectMany(guest => guest.Paths().Where(isOnShare), (guest, path) => (guest.Id, Path: path))
            .ToLookup(disk => disk.Path, disk => disk.Id);
        return
            from process in owners.Count > 0 ? ProcessStat.ReadAll() : []
            where !exceptProcesses.Contains(process.Id)
            from file in OpenFile.Of(process.Id, reported => owners.Contains(OpenFile.WithoutDeletedSuffix(reported)))
            where file.IsWritten && OtherWriters.WritesForThisNode(process.Id)
            let path = OpenFile.WithoutDeletedSuffix(file.Path)
            from guest in owners[path]
            select (guest, path);
    }

    public static IEnumerable<string> WrittenBy(int process) =>
        GuestMatcher.WrittenDisks(process, ProcessStat.Read(process)?.Arguments() ?? []).Select(OpenFile.WithoutDeletedSuffix);

    /// <summary>
    /// All paths of a guest's files and devices that its processes have closed, as after a mirror and a pivot.
    /// </summary>
    /// <returns>Null if the open files of a process cannot be read.</returns>
    public static string[]? Closed(GuestTraits guest, List<int> processes, Func<GuestTraits, GuestTraits> complete)
    {
        var hasOpen = processes.ConvertAll(
            process => GuestMatcher.HasOpen(process, ProcessStat.Read(process)?.Arguments() ?? []));
        // A process that has exited meanwhile, or is unreadable, appears to have nothing open.
        if (!processes.TrueForAll(process => OpenFile.Descriptors(process).Any()))
            return null;
        return
        [
            .. from disk in guest.Disks
               where !UnsentWrites.IsOnNetwork(disk)
               let alone = complete(guest with { Disks = [disk] })
               where !hasOpen.Exists(has => has(alone))
               from path in alone.Aliases.Prepend(disk)
               select path,
        ];
    }
}

using AkkaHa.Core.Model;
using AkkaHa.Devices.Hypervisors.ByHand;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Hypervisors;

/// <summary>What the processes of this node really have open. Definitions tell neither of a disk that was moved under its guest, nor of a restore. No storage is touched.</summary>
internal static class OpenDisks
{
    /// <summary>The disks of guests on mounted shares that any process of this node writes.</summary>
    public static IEnumerable<(ResourceId Guest, string File)> WrittenOnShares(
        IEnumerable<GuestTraits> guests, int[] exceptProcesses)
    {
        var isOnShare = ShareWrites.OnShares();
        var owners = guests.Where(guest => !guest.IsRemoved).SelectMany(guest => guest.Paths().Where(isOnShare), (guest, path) => (guest.Id, Path: path)).ToLookup(disk => disk.Path, disk => disk.Id);
        return
            from process in owners.Count > 0 ? ProcessStat.ReadAll() : []
            where !exceptProcesses.Contains(process.Id)
            from file in OpenFile.Of(process.Id, told => owners.Contains(OpenFile.WithoutMark(told)))
            where file.IsWritten && OtherWriters.WritesForThisNode(process.Id)
            let path = OpenFile.WithoutMark(file.Path)
            from guest in owners[path]
            select (guest, path);
    }

    /// <summary>The disks that a QEMU may write.</summary>
    public static IEnumerable<string> WrittenBy(int process) => TraitBook.WrittenDisks(process, ProcessStat.Read(process)?.Arguments() ?? []).Select(OpenFile.WithoutMark);

    /// <summary>The files and devices of a guest that its processes have open no more, as after a mirror and a pivot; each by all its paths.</summary>
    /// <param name="guest">The guest.</param>
    /// <param name="processes">Its QEMU processes.</param>
    /// <param name="complete">Adds the other paths of disks.</param>
    /// <returns>Null where a process does not tell.</returns>
    public static string[]? Closed(GuestTraits guest, List<int> processes, Func<GuestTraits, GuestTraits> complete)
    {
        var hasOpen = processes.ConvertAll(process => TraitBook.HasOpen(process, ProcessStat.Read(process)?.Arguments() ?? []));
        // One that has ended meanwhile, or does not let itself be read, seems to have nothing open.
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

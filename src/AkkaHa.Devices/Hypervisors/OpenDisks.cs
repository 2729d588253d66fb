using AkkaHa.Core.Model;
using AkkaHa.Devices.Hypervisors.ByHand;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Hypervisors;

/// <summary>What the processes of this node really have open. Definitions tell neither of a disk that was moved under its guest, nor of a restore. No storage is touched.</summary>
internal static class OpenDisks
{
    /// <summary>The files on mounted shares that are written here: whatever a copy of a guest writes, and a guest's disk whoever writes it.</summary>
    /// <param name="guests">All guests.</param>
    /// <param name="copies">The QEMU processes that are copies of them.</param>
    public static IEnumerable<(ResourceId Guest, string File)> WrittenOnShares(IEnumerable<GuestTraits> guests, IReadOnlyList<(int Process, GuestTraits Guest)> copies)
    {
        var isOnShare = ShareWrites.OnShares();
        var owners = guests.Where(guest => !guest.IsRemoved).SelectMany(guest => guest.Paths().Where(isOnShare), (guest, path) => (guest.Id, Path: path)).ToLookup(disk => disk.Path, disk => disk.Id);
        var copied = copies.ToLookup(copy => copy.Process, copy => copy.Guest.Id);
        return
            from process in owners.Count > 0 ? ProcessStat.ReadAll().Select(process => process.Id) : copied.Select(copy => copy.Key)
            from file in OpenFile.Of(process, isOnShare)
            where file.IsWritten && OtherWriters.WritesForThisNode(process)
            let path = OpenFile.WithoutMark(file.Path)
            from guest in owners[path].Concat(file.MayBeWrittenDisk ? copied[process] : [])
            select (guest, path);
    }

    /// <summary>The disks that a guest has left for other files, as after a mirror and a pivot: its processes write a disk that it is not known to have, and have these open no more.</summary>
    /// <param name="guest">The guest.</param>
    /// <param name="processes">Its QEMU processes.</param>
    /// <param name="complete">Adds the other paths of disks.</param>
    public static IEnumerable<string> Left(GuestTraits guest, IEnumerable<int> processes, Func<GuestTraits, GuestTraits> complete)
    {
        var opens = processes.Select(process => (Id: process, Arguments: ProcessStat.Read(process)?.Arguments() ?? [])).ToList();
        if (!opens.Exists(process => TraitBook.WritesUnknownDisk(process.Id, process.Arguments, guest)))
            return [];
        var hasOpen = opens.ConvertAll(process => TraitBook.HasOpen(process.Id, process.Arguments));
        return guest.Disks.Select(disk => complete(guest with { Disks = [disk] })).Where(one => !hasOpen.Exists(has => has(one))).SelectMany(one => one.Disks.Concat(one.Aliases));
    }
}

using AkkaHa.Core.Model;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Hypervisors.ByHand;

/// <summary>Tells a second copy among the processes of one guest on this node from the guest itself, its helpers and the other end of its migration.</summary>
internal static class SecondCopies
{
    // QEMU forks while it starts, and one that finds its disk locked ends by itself.
    private static readonly TimeSpan Settled = TimeSpan.FromSeconds(3);

    /// <summary>A process that writes the guest's disks beside the guest itself, which is the one that its driver knows, or else the oldest.</summary>
    public static int? Find(RunningGuest guest, bool isDrivers, IEnumerable<(int Process, GuestTraits Guest)> copies)
    {
        var sharing = Sharing([.. copies.Select(copy => copy.Process)]);
        var writers = (
            from copy in copies
            let process = ProcessStat.Read(copy.Process)
            where process is { IsDead: false } && process.Uptime() >= Settled
            let arguments = process.Arguments()
            where arguments is not null && !ProcessStat.IsNameAlone(arguments)
            let isKnown = isDrivers && process.Id == guest.ProcessId
            let writesDisk = sharing.Contains(process.Id) || TraitBook.Writes(process.Id, arguments)(copy.Guest)
            // After a snapshot the guest itself writes an overlay, and after a pivot another disk altogether.
            where writesDisk || (TraitBook.WrittenDisks(process.Id, arguments).Any() && (isKnown || TraitBook.HasOpen(process.Id, arguments)(copy.Guest)))
            orderby isKnown descending, process.StartTicks
            select (process.Id, process.ParentId, process.StartTicks, WritesDisk: writesDisk, MayWait: MayWaitForGuest(arguments), IsSent: TraitBook.After(arguments, "-incoming") is not null)).ToList();
        // Beside a guest that stands still, only one that has booted since is a second copy: any other may be the other end of its migration. HA's own come from other nodes.
        var others = guest.State is RunState.Running or RunState.Unknown ? writers.Skip(1)
            : writers.Where(writer => !writer.IsSent && writer.ParentId != guest.ProcessId && writer.Id != guest.ProcessId
                && (guest.IsWaiting || writer.StartTicks > ProcessStat.Read(guest.ProcessId)?.StartTicks));
        // A guest can be migrated within its host, and QEMU has helpers that bear its command line.
        return others.Where(writer => writer.WritesDisk && !writer.MayWait && !writers.Exists(parent => parent.Id == writer.ParentId)).Select(writer => (int?)writer.Id).FirstOrDefault();
    }

    /// <summary>The processes that write one file, which a command line of theirs names. After a snapshot or a pivot it is none of the disks that the guest was started with.</summary>
    private static HashSet<int> Sharing(IReadOnlyList<int> processes)
    {
        var arguments = processes.SelectMany(pid => ProcessStat.Read(pid)?.Arguments() ?? []).ToList();
        return
        [
            .. from pid in processes
               from file in OpenFile.Of(pid)
               where file.MayBeWrittenDisk && arguments.Exists(argument => argument.Contains(Path.GetFileName(file.Path), StringComparison.Ordinal))
               group pid by file.Path into writers
               where writers.Distinct().Count() > 1
               from pid in writers
               select pid,
        ];
    }

    // One that waits for a migration opens the files of -drive for writing only when it goes on. Those of -blockdev it may open so at once, and of the network nothing is seen.
    private static bool MayWaitForGuest(string[] arguments) =>
        TraitBook.After(arguments, "-incoming") is not null && (TraitBook.After(arguments, "-blockdev") is not null || DiskUse.WrittenBy(arguments).Any(disk => disk.Path is null));
}

using AkkaHa.Core.Model;
using AkkaHa.Devices.Hypervisors.ByHand;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Drivers.Unmanaged;

/// <summary>
/// Finds a second copy among a guest's processes on this node. The guest itself, its helpers and the other end of its
/// migration do not count.
/// </summary>
internal static class SecondCopies
{
    // QEMU forks while it starts, and exits by itself if its disk is locked.
    private static readonly TimeSpan MinimumAge = TimeSpan.FromSeconds(3);

    /// <summary>
    /// A process that writes the guest's disks besides the guest itself. The guest itself is the process that its
    /// driver knows, or else the oldest one.
    /// </summary>
    public static int? Find(RunningGuest guest, bool isManaged, IEnumerable<(int Process, GuestTraits Guest)> copies)
    {
        var sharing = Sharing([.. copies.Select(copy => copy.Process)]);
        var writers = (
            from copy in copies
            let process = ProcessStat.Read(copy.Process)
            where process is { IsDead: false } && process.Uptime() >= MinimumAge
            let arguments = process.Arguments()
            where arguments is not null && !ProcessStat.IsNameAlone(arguments)
            let isKnown = isManaged && process.Id == guest.ProcessId
            let writesDisk = sharing.Contains(process.Id) || GuestMatcher.Writes(process.Id, arguments)(copy.Guest)
            // After a snapshot the guest itself writes an overlay, and after a pivot a different disk.
            where writesDisk
                || (GuestMatcher.WrittenDisks(process.Id, arguments).Any()
                    && (isKnown || GuestMatcher.HasOpen(process.Id, arguments)(copy.Guest)))
            orderby isKnown descending, process.StartTicks
            select (
                process.Id, process.ParentId, process.StartTicks, WritesDisk: writesDisk,
                MayWait: MayWaitForGuest(arguments),
                IsIncoming: GuestMatcher.ValueOf(arguments, "-incoming") is not null)).ToList();
        // Next to a paused guest, only a process that has booted since is a second copy: any other may be the other end
        // of its migration. HA's own migrations come from other nodes.
        var others = guest.State is RunState.Running or RunState.Unknown ? writers.Skip(1)
            : writers.Where(writer => !writer.IsIncoming
                && writer.ParentId != guest.ProcessId && writer.Id != guest.ProcessId
                && (guest.IsWaiting || writer.StartTicks > ProcessStat.Read(guest.ProcessId)?.StartTicks));
        // A guest can be migrated within its host, and QEMU's helper processes have the same command line.
        bool IsWriter(int pid) => writers.Exists(writer => writer.Id == pid);
        return others.Where(writer => writer.WritesDisk && !writer.MayWait && !IsWriter(writer.ParentId))
            .Select(writer => (int?)writer.Id).FirstOrDefault();
    }

    /// <summary>
    /// The processes that write a common file which one of their command lines names. After a snapshot or a pivot, that
    /// file is not one of the guest's original disks.
    /// </summary>
    private static HashSet<int> Sharing(IReadOnlyList<int> processes)
    {
        var arguments = processes.SelectMany(pid => ProcessStat.Read(pid)?.Arguments() ?? []).ToList();
        return
        [
            .. from pid in processes
               from file in OpenFile.Of(pid)
               where file.MayBeWrittenDisk
                   && arguments.Exists(argument => argument.Contains(Path.GetFileName(file.Path), StringComparison.Ordinal))
               group pid by file.Path into writers
               where writers.Distinct().Count() > 1
               from pid in writers
               select pid,
        ];
    }

    // A migration target opens -drive files for writing only when it resumes. It may open -blockdev files for writing
    // at once, and its use of network disks is invisible.
    private static bool MayWaitForGuest(string[] arguments) =>
        GuestMatcher.ValueOf(arguments, "-incoming") is not null
        && (GuestMatcher.ValueOf(arguments, "-blockdev") is not null
            || DiskUse.WrittenBy(arguments).Any(disk => disk.Path is null));
}

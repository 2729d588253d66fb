using AkkaHa.Core.Model;
using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Host.Unmanaged;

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
    public static int? Find(RunningGuest guest, bool isManaged, IEnumerable<GuestCopy> copies)
    {
        var sharing = OpenDisks.SharingADisk([.. copies.Select(copy => copy.Process)]);
        var writers = (
            from copy in copies
            let qemu = HostInventory.Find(copy.Process)
            where qemu is { Stat.IsDead: false } && qemu.Stat.Uptime() >= MinimumAge && qemu.CommandLine.IsComplete
            let isKnown = isManaged && qemu.Id == guest.ProcessId
            let writesDisk = sharing.Contains(qemu.Id) || qemu.Disks.Writes()(copy.Guest)
            // After a snapshot the guest itself writes an overlay, and after a pivot a different disk.
            where writesDisk || (qemu.Disks.Written().Any() && (isKnown || qemu.Disks.HasOpen()(copy.Guest)))
            orderby isKnown descending, qemu.Stat.StartTicks
            select (
                qemu.Id, qemu.Stat.ParentId, qemu.Stat.StartTicks, WritesDisk: writesDisk,
                MayWait: qemu.CommandLine.MayWaitAsWriter, qemu.CommandLine.IsIncoming)).ToList();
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
}

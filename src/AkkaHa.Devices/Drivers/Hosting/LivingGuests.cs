using AkkaHa.Core.Model;
using AkkaHa.Devices.Guard;
using AkkaHa.Devices.Hypervisors.ByHand;
using AkkaHa.Devices.Hypervisors.Commands;
using AkkaHa.Devices.Hypervisors.Libvirt;
using AkkaHa.Devices.Hypervisors.Proxmox;
using AkkaHa.Devices.Hypervisors.Qmp;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Hypervisors;

/// <summary>Tells whether guests live without any hypervisor's driver, which may be configured otherwise by now, hang or be gone.</summary>
internal static class LivingGuests
{
    /// <summary>Whether a guest of any type may live by a run directory. What cannot be read throws.</summary>
    /// <param name="runDirectory">The run directory.</param>
    /// <param name="libvirtNode">The node whose guests are libvirt's, where that is known: they are found by it, whatever the run directory says.</param>
    public static bool AnyIn(string runDirectory, NodeName? libvirtNode = null) =>
        new PendingStarts(runDirectory).List().Count > 0
        || GuestProcess.FindAll(runDirectory).Count > 0
        || LibvirtProcess.AnyOf(runDirectory)
        || (libvirtNode is not null && LibvirtProcess.FindAll(new TraitFile(runDirectory).Names()).Count > 0)
        || new ProxmoxProcesses(new ProxmoxHost()).AnyManaged(new TraitFile(runDirectory))
        || AnyRecorded(runDirectory);

    /// <summary>Whether a guest is recorded that a command runs. It is no process that could be found: as long as it is recorded, it may live.</summary>
    public static bool AnyRecorded(string directory) => GuestRecords.HasAny(directory);

    /// <summary>Whether no write of guests that have ended can land any more. What can be dropped of them is dropped.</summary>
    internal static bool AreWritesOver(IReadOnlyList<GuestTraits> guests) =>
        UnsentWrites.Drop(guests) && !guests.Any(QueuedWrites.AnyOf) && ShareWrites.AreOver(guests);

    /// <summary>Whether a QEMU lives that nobody can ask which guest it runs. One that was killed has lost its command line, and may still be writing.</summary>
    public static bool AnyUntold() => ProcessStat.ReadAll()
        .Any(process => !process.IsDead && process.Arguments() is { } arguments && ProcessStat.IsNameAlone(arguments) && TraitBook.IsQemu(process.Id, arguments));
}

using AkkaHa.Core.Model;
using AkkaHa.Devices.Drivers.Commands;
using AkkaHa.Devices.Drivers.Libvirt;
using AkkaHa.Devices.Drivers.Proxmox;
using AkkaHa.Devices.Drivers.Qmp;
using AkkaHa.Devices.Drivers.Unmanaged;
using AkkaHa.Devices.Guard;
using AkkaHa.Devices.Hypervisors.ByHand;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Drivers.Hosting;

/// <summary>Detects live guests without a driver, which may be reconfigured, hung or gone by now.</summary>
internal static class LiveGuests
{
    /// <summary>
    /// Whether a guest of any driver may be alive, judging by a run directory. With a <paramref name="libvirtNode"/>,
    /// libvirt's guests are found whatever that directory says. Read errors are thrown.
    /// </summary>
    public static bool AnyIn(string runDirectory, NodeName? libvirtNode = null) =>
        new PendingStarts(runDirectory).List().Count > 0
        || GuestProcess.FindAll(runDirectory).Count > 0
        || LibvirtProcess.AnyAlive(runDirectory)
        || (libvirtNode is not null && LibvirtProcess.FindAll(new TraitFile(runDirectory).Names()).Count > 0)
        || new ProxmoxProcesses(new ProxmoxHost()).AnyManaged(new TraitFile(runDirectory))
        || AnyRecorded(runDirectory);

    /// <summary>
    /// Whether a command's guest is recorded. It has no known process, so it may be alive as long as its record exists.
    /// </summary>
    public static bool AnyRecorded(string directory) => GuestRecords.HasAny(directory);

    /// <summary>
    /// Whether no write of an exited guest can still reach a disk. Drops pending writes where possible.
    /// </summary>
    internal static bool AreWritesOver(IReadOnlyList<GuestTraits> guests) =>
        UnsentWrites.Drop(guests) && !guests.Any(QueuedWrites.AnyOf) && ShareWrites.AreOver(guests);

    /// <summary>
    /// Whether a QEMU is alive whose guest cannot be identified. A killed QEMU loses its command line, but may still be
    /// writing.
    /// </summary>
    public static bool AnyUnidentified() => ProcessStat.ReadAll().Any(process =>
        !process.IsDead && process.Arguments() is { } arguments
        && ProcessStat.IsNameAlone(arguments) && GuestMatcher.IsQemu(process.Id, arguments));
}

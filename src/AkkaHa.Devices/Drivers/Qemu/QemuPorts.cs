using AkkaHa.Core.Model;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Drivers.Qemu;

/// <summary>Finds the taps that a guest's QEMU has open. The kernel has named them, so nothing else knows.</summary>
internal static class QemuPorts
{
    private const string TapRow = "iff:";

    public static IEnumerable<GuestPort> Of(ResourceDefinition guest, int process)
    {
        var arguments = HostInventory.CommandLineOf(process).Arguments;
        var files = BestEffort.Read(() => Directory.GetFiles(ProcFs.PathOf(process, "fdinfo"))) ?? [];
        return from file in files
               from row in BestEffort.Read(() => File.ReadAllLines(file)) ?? []
               where row.StartsWith(TapRow, StringComparison.Ordinal)
               select new GuestPort(guest.Id, row[TapRow.Length..].Trim(), BridgeOf(Path.GetFileName(file)));

        // Null if QEMU's helper has opened the tap, for a daemon that could not put it back anyway.
        string? BridgeOf(string descriptor) => (
            from backend in arguments
            where backend.StartsWith($"tap,fd={descriptor},", StringComparison.Ordinal)
            from nic in guest.Hardware.Nics.Index()
            where backend.EndsWith(FormattableString.Invariant($",id=net{nic.Index}"), StringComparison.Ordinal)
            select nic.Item.Bridge).FirstOrDefault();
    }
}

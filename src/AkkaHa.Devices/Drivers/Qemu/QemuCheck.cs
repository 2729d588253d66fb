using AkkaHa.Core.Model;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Host.Qemu;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Drivers.Qemu;

/// <summary>Finds in advance what QEMU would miss on this host at a guest's start.</summary>
internal sealed class QemuCheck(QemuSettings settings, IToolRunner tools, TimeProvider time)
{
    private readonly QemuParts _parts = new(tools, path => path);
    private readonly PathCheck _paths = new(path => path, time);

    /// <summary>What is missing, and the disks that seem closed to QEMU, which opens them as the daemon.</summary>
    public async Task<(List<string> Missing, List<string> Doubts)> ProblemsAsync(VmDefinition guest)
    {
        if (ToolPath.Find(settings.Program) is not { } program)
            return ([$"{settings.Program} is missing (install QEMU)"], []);
        if (settings.Accelerator == "kvm" && !HostFacts.HasKvm)
            return (["QEMU finds no /dev/kvm (enable virtualization in the firmware, and load KVM)"], []);
        var extra = QemuNeeds.Of(guest.ExtraArguments);
        var protocols = guest.Disks.Where(disk => disk.IsRemote).Select(disk => disk.Path.Split(':', '+')[0]);
        var machine = (guest.Machine ?? settings.Machine).Split(',')[0];
        var devices = guest.Nics.Select(nic => nic.Model).Append(guest.Display).OfType<string>();
        var needs = extra with
        {
            Machine = machine.Contains('=') ? null : machine,
            Devices = [.. extra.Devices, .. devices],
            Protocols = [.. extra.Protocols, .. protocols.Where(QemuNeeds.IsOptionalProtocol)],
        };

        NeededPath[] paths =
        [
            .. guest.Disks.Select(disk =>
                new NeededPath("a disk", disk.Path, disk.Format == DiskFormat.Qcow2 ? PathNeed.Chain : default)
                {
                    Access = new(FileIdentity.Root, disk.IsWritten, ChangesOwner: false),
                }),
            new("the firmware", guest.Firmware?.Code, Remedy: "install it"),
            new("the firmware", guest.Firmware?.Variables),
            .. extra.Paths,
        ];

        // A shared volume is activated only for a start. Its storage's probe covers it.
        var files = paths.Where(needed => needed.Path?.StartsWith("/dev/", StringComparison.Ordinal) == false);
        var (missing, denied) = await _paths.InspectAsync([.. files]).ConfigureAwait(false);
        return ([.. await _parts.MissingAsync(program, needs).ConfigureAwait(false), .. missing], denied);
    }
}

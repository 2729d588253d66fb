using AkkaHa.Devices.Drivers.Libvirt.Domains;
using AkkaHa.Devices.Drivers.Libvirt.Rpc;
using AkkaHa.Devices.Host.Guard;
using AkkaHa.Devices.Host.Rehearsals;
using AkkaHa.Devices.Inventory.Libvirt;

namespace AkkaHa.Devices.Drivers.Libvirt.Copies;

/// <summary>
/// A rehearsal's access to libvirt, from the daemon and from the undo script. Changes go through <c>virsh</c>, because
/// the script waits for those processes.
/// </summary>
internal sealed class RehearsalVirsh(
    LibvirtSettings settings, LibvirtApi libvirt, LibvirtFiles files, Workspace workspace)
{
    // Longer than libvirt waits for another job on a domain.
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(40);

    public Virsh Raw { get; } = new(settings.Uri, workspace);

    public DomainClient Client => new(libvirt, Raw, Timeout);

    public string InShell =>
        $"timeout {Timeout.TotalSeconds} virsh --quiet --connect {GuardFiles.Quoted(settings.Uri)}";

    /// <summary>Files of libvirt as words of the undo script.</summary>
    public string InShellPaths(params string[] paths) =>
        string.Join(' ', paths.Select(files.Local).Select(GuardFiles.Quoted));
}

using System.Globalization;
using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Inventory.Proxmox;

/// <summary>Where Proxmox VE keeps its programs and files.</summary>
/// <param name="Root">A prefix of all paths; empty on a real host.</param>
internal sealed record ProxmoxHost(string Root = "")
{
    /// <summary>The mount point of pmxcfs. Calls there block while corosync's membership changes.</summary>
    public string Etc => Root + "/etc/pve";

    internal string Tasks => Root + "/var/log/pve/tasks";

    internal string Systemctl => Root + "/usr/bin/systemctl";

    internal string Perl => Root + "/usr/bin/perl";

    internal string Pvesh => Root + "/usr/bin/pvesh";

    /// <summary>Where its Perl modules are.</summary>
    internal string Modules => Root + "/usr/share/perl5/PVE";

    public bool IsPresent => File.Exists(Tool("qm")) && Directory.Exists(Etc);

    public string Tool(string name) => $"{Root}/usr/sbin/{name}";

    public static string Vmid(ResourceId id) => id.Number.ToString(CultureInfo.InvariantCulture);

    /// <summary>Proxmox identifies a guest by number: containers have no UUID, and a VM's can change.</summary>
    internal static Guid UuidOf(ResourceId id) => new(id.Number, (short)id.Kind, 0x5056, "proxmox\0"u8.ToArray());

    internal static string ToolName(ResourceId id) => id.Kind == ResourceKind.Vm ? "qm" : "pct";

    internal string ConfigOf(ResourceId id, string node) =>
        $"{Etc}/nodes/{node}/{(id.Kind == ResourceKind.Vm ? "qemu-server" : "lxc")}/{Vmid(id)}.conf";

    internal string RunFile(ResourceId id, string extension) => $"{Root}/run/qemu-server/{Vmid(id)}.{extension}";

    /// <summary>The file that qm and pct lock while they work on a guest. It is local to the node.</summary>
    internal string LockFile(ResourceId id) => id.Kind == ResourceKind.Vm
        ? $"{Root}/var/lock/qemu-server/lock-{Vmid(id)}.conf"
        : $"{Root}/run/lock/lxc/pve-config-{Vmid(id)}.lock";

    /// <summary>The file that a replication or a migration of the guest locks on its node.</summary>
    internal string MigrationLock(ResourceId id) => $"{Root}/var/lock/pve-manager/pve-migrate-{Vmid(id)}";

    internal static string UnitOf(ResourceId id) => $"pve-container@{Vmid(id)}.service";

    /// <summary>Asks no daemon, and misses the instant between the stop and the start of a restart.</summary>
    internal bool IsUnitActive(ResourceId id) => id.Kind == ResourceKind.Ct
        && new FileInfo($"{Root}/run/systemd/units/invocation:{UnitOf(id)}").LinkTarget is not null;

    internal string Rootfs(ResourceId id) => $"{Root}/var/lib/lxc/{Vmid(id)}/rootfs";

    /// <summary>Exists on a node whose migrations can carry the firewall's connection state.</summary>
    internal string ConntrackHelper => Root + "/usr/libexec/qemu-server/dbus-vmstate";

    /// <summary>Whether Proxmox's own LRM cannot run here.</summary>
    internal bool IsHaManagerMasked => IsMasked("pve-ha-lrm");

    internal bool IsMasked(string service) =>
        new FileInfo($"{Root}/etc/systemd/system/{service}.service").LinkTarget == "/dev/null";

    internal string RebootMarker(ResourceId id) =>
        id.Kind == ResourceKind.Vm ? RunFile(id, "reboot") : $"{Root}/var/lib/lxc/{Vmid(id)}/reboot";

    /// <summary>The lines of a file; none if it does not exist.</summary>
    internal static string[] Lines(string path)
    {
        try
        {
            return File.Exists(path) ? File.ReadAllLines(path) : [];
        }
        catch (IOException) when (!File.Exists(path))
        {
            return [];
        }
    }
}

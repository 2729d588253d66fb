using AkkaHa.Devices.Inventory.Proxmox;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Drivers.Proxmox;

/// <summary>
/// Keeps Proxmox's HA daemons idle, even on a node where they are not masked. A lock in pmxcfs is a directory, and one
/// with a file inside never expires. Every call goes to pmxcfs, and may block or throw.
/// </summary>
internal sealed class HaLocks(ProxmoxHost host)
{
    public const string Manager = "ha_manager_lock";

    private const string PinName = "akkaha";
    private const string PinText = """
        AkkaHa has replaced pve-ha-crm and pve-ha-lrm. This file keeps the lock from expiring.
        To return to them, run on one node: akkaha proxmox switch-back
        Only if AkkaHa is gone from ALL nodes, or stopped on all: rm -r /etc/pve/priv/lock/ha_*_lock, then on each node:
        systemctl unmask watchdog-mux pve-ha-crm pve-ha-lrm && systemctl start watchdog-mux pve-ha-crm pve-ha-lrm

        """;

    /// <summary>Whether AkkaHa is this cluster's HA manager, and follows the files in <c>/etc/pve/ha</c>.</summary>
    public bool IsPinned => File.Exists(PinOf(Manager));

    /// <summary>Whether any lock is pinned, as it also is during a switch.</summary>
    public bool IsAnyPinned => Pinned().Count > 0;

    private string Locks => host.Etc + "/priv/lock";

    /// <summary>Whether Proxmox's HA can neither run guests on the node nor take its guests away.</summary>
    public bool IsAgentPinned(string node) => File.Exists(PinOf(Agent(node)));

    /// <summary>Pins the lock of a node's LRM.</summary>
    public void Pin(string node) => PinLock(Agent(node));

    public void PinManager() => PinLock(Manager);

    public void UnpinManager() => UnpinLock(Manager);

    /// <summary>Frees all locks, also those of nodes that have left the cluster.</summary>
    public void Unpin() => Pinned().ForEach(UnpinLock);

    public static string Agent(string node) => $"ha_agent_{node}_lock";

    private string PinOf(string name) => $"{Locks}/{name}/{PinName}";

    private List<string> Pinned() =>
    [
        .. from directory in Directory.Exists(Locks) ? Directory.GetDirectories(Locks, "ha_*_lock") : []
           let name = Path.GetFileName(directory)
           where File.Exists(PinOf(name))
           select name,
    ];

    private void PinLock(string name)
    {
        if (File.Exists(PinOf(name)))
            return;
        // Without pmxcfs, this would create directories that keep it from being mounted again.
        if (!File.Exists(host.Etc + "/.members"))
            throw new IOException(ProxmoxReadiness.NoAnswer);
        Directory.CreateDirectory($"{Locks}/{name}");
        AtomicFile.Write(PinOf(name), PinText, FileStyle.Pmxcfs);
    }

    private void UnpinLock(string name)
    {
        if (!File.Exists(PinOf(name)))
            return;
        // An interrupted write may have left a temporary file, which would pin the lock too.
        foreach (var file in Directory.GetFiles($"{Locks}/{name}").OrderBy(file => file == PinOf(name)))
            File.Delete(file);
        try
        {
            Directory.Delete($"{Locks}/{name}");
        }
        catch (DirectoryNotFoundException)
        {
            // A waiting daemon has had the expired lock deleted.
        }
    }
}

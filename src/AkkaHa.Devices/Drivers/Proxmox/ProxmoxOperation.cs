using System.Runtime.InteropServices;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Devices.Inventory.Proxmox;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Drivers.Proxmox;

/// <summary>
/// Finds the Proxmox operation on a guest on this node. No single indicator covers all of them: a clone sets no
/// <c>lock:</c>, a mount has no task, and <c>pct fsck</c> has neither.
/// </summary>
internal static class ProxmoxOperation
{
    private const int LockExclusive = 2;
    private const int LockNonBlocking = 4;
    private const int LockRelease = 8;

    // Two concurrent probes would mistake each other for Proxmox.
    private static readonly Lock _probing = new();

    /// <summary>What holds the guest on this node; null if nothing does.</summary>
    public static GuestOperation? Find(ProxmoxCluster cluster, ResourceId id, ProxmoxView? view)
    {
        var (host, config) = (cluster.Host, view?.Local(id));
        var (tool, vmid) = (ProxmoxHost.ToolName(id), ProxmoxHost.Vmid(id));
        var held = config is { IsLocked: true } && !IsFromEarlierBoot(config, cluster.Time) ? config.Lock : null;
        if (ProxmoxTask.Of(host, id, view).Find(task => task.IsRunning) is { } running)
            return Of(running, held);
        if (IsFileLocked(host.LockFile(id)))
            return new(OperationKind.Task, $"the {tool} operation that holds {host.LockFile(id)}");
        if (held == "mounted")
            return new(OperationKind.Lock, $"the Proxmox lock 'mounted' (end it with: pct unmount {vmid})");
        if (held is not null)
            return new(OperationKind.Lock, $"the Proxmox lock '{held}' (if nothing works on it: {tool} unlock {vmid})");
        if (host.IsUnitActive(id) && new ProxmoxProcesses(host).Find(id) is null)
            return new(OperationKind.Task, $"its unit {ProxmoxHost.UnitOf(id)}");
        return id.Kind == ResourceKind.Ct
            && Mounts.IsPoint(host.Rootfs(id))
            ? new(OperationKind.Lock, $"the mount of its volumes (end it with: umount -R {host.Rootfs(id)})")
            : null;
    }

    /// <summary>The task that has locked a guest with a process. It reads no file for an unlocked guest.</summary>
    public static GuestOperation? OfLocked(ProxmoxCluster cluster, ResourceId id) =>
        ProxmoxTask.Locking(cluster.Host, id, cluster.Last) is { } task ? Of(task, held: null) : null;

    /// <summary>Whether the guest is on this node and has a lock left over from an earlier boot.</summary>
    public static bool HasStaleLock(ProxmoxCluster cluster, ResourceId id, ProxmoxView view) =>
        view.Local(id) is { IsLocked: true } && Find(cluster, id, view) is null;

    /// <summary>Whether a replication or a migration is sending the guest's disks from this node.</summary>
    public static bool IsSending(ProxmoxHost host, ResourceId id) => IsFileLocked(host.MigrationLock(id));

    private static GuestOperation Of(ProxmoxTask task, string? held) =>
        new(OperationKind.Task, $"the Proxmox task {task.Type}{(held is null ? "" : $" (lock '{held}')")}");

    private static bool IsFromEarlierBoot(ProxmoxConfig config, TimeProvider time) =>
        ProcessStat.Read(1) is { } init && config.WrittenAt < time.GetUtcNow() - init.Uptime();

    // Proxmox waits for the lock, so holding it for an instant fails none of its commands.
    private static bool IsFileLocked(string path)
    {
        lock (_probing)
        {
            var file = LibC.Open(path, LibC.OReadOnly | LibC.OCloseOnExec, 0);
            if (file < 0)
                return false;
            var isTaken = LibC.Flock(file, LockExclusive | LockNonBlocking) != 0
                && Marshal.GetLastPInvokeError() == LibC.EAgain;
            // A child that another thread is spawning shares the descriptor, so closing would not release it.
            _ = LibC.Flock(file, LockRelease);
            _ = LibC.Close(file);
            return isTaken;
        }
    }
}

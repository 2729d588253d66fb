using System.Runtime.InteropServices;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;
using AkkaHa.Devices.Storage;

namespace AkkaHa.Devices.Drivers.Proxmox;

/// <summary>
/// A Proxmox operation on a guest on this node. No single indicator covers all operations: a clone sets no
/// <c>lock:</c>, a mount has no task, and <c>pct fsck</c> has neither.
/// </summary>
/// <param name="Text">Its description, with the command that ends it if it does not end by itself.</param>
/// <param name="IsActive">Whether a process is working on it. Otherwise it lasts until an operator ends it.</param>
internal sealed record ProxmoxOperation(string Text, bool IsActive)
{
    private const int LockExclusive = 2;
    private const int LockNonBlocking = 4;
    private const int LockRelease = 8;

    // Two concurrent probes would mistake each other for Proxmox.
    private static readonly Lock _probing = new();

    /// <summary>What holds the guest on this node; null if nothing does.</summary>
    public static ProxmoxOperation? Find(ProxmoxCluster cluster, ResourceId id, ProxmoxView? view)
    {
        var (host, config) = (cluster.Host, view?.Local(id));
        var (tool, vmid) = (ProxmoxHost.ToolName(id), ProxmoxHost.Vmid(id));
        var held = config is { IsLocked: true } && !IsFromEarlierBoot(config, cluster.Time) ? config.Lock : null;
        if (ProxmoxTask.Of(host, id, view).Find(task => task.IsRunning) is { } running)
            return new($"the Proxmox task {running.Type}{(held is null ? "" : $" (lock '{held}')")}", IsActive: true);
        if (IsFileLocked(host.LockFile(id)))
            return new($"the {tool} operation that holds {host.LockFile(id)}", IsActive: true);
        if (held == "mounted")
            return new($"the Proxmox lock 'mounted' (end it with: pct unmount {vmid})", IsActive: false);
        if (held is not null)
            return new($"the Proxmox lock '{held}' (if nothing works on it: {tool} unlock {vmid})", IsActive: false);
        return id.Kind == ResourceKind.Ct
            && Mounts.Parse(File.ReadLines("/proc/self/mountinfo")).Contains(host.Rootfs(id))
            ? new($"the mount of its volumes (end it with: umount -R {host.Rootfs(id)})", IsActive: false)
            : null;
    }

    /// <summary>Whether the guest is on this node and has a lock left over from an earlier boot.</summary>
    public static bool HasStaleLock(ProxmoxCluster cluster, ResourceId id, ProxmoxView view) =>
        view.Local(id) is { IsLocked: true } && Find(cluster, id, view) is null;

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

using System.Globalization;
using System.Text;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Inventory.Proxmox;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Drivers.Proxmox;

/// <summary>
/// Who starts a guest, and why. A hookscript learns that from its parent and its environment. LXC's hook and the
/// scope's unit are spawned by systemd, so they look for the holder of the guest's file lock.
/// </summary>
/// <param name="Starter">The process that carries out the start.</param>
/// <param name="Worker">The process of Proxmox's task; null for a container's own reboot.</param>
internal sealed record GuardedStart(int Starter, int? Worker)
{
    /// <summary>Passed in place of the starter by a hook that does not know it.</summary>
    public const int Unknown = 0;

    private const int StandardError = 2;

    /// <summary>Whether it is Proxmox's "Start at boot".</summary>
    public bool IsAtBoot { get; private init; }

    public bool IsMigration { get; private init; }

    private bool IsHookscript { get; init; }

    /// <summary>Null if the start has been aborted. <paramref name="variable"/> reads the environment.</summary>
    public static GuardedStart? Find(ProxmoxHost host, ResourceId id, int starter, Func<string, string?> variable)
    {
        if (starter != Unknown && variable("LXC_NAME") is null)
        {
            return new(starter, starter)
            {
                IsHookscript = true,
                IsAtBoot = variable("PVE_LOG_ID") == "pve-guests",
                IsMigration = !string.IsNullOrEmpty(variable("PVE_MIGRATED_FROM")),
            };
        }

        var worker = LockHolder(host.LockFile(id));
        var isAtBoot = worker is not null && new ProxmoxProcesses(host).IsOfUnit(worker, "pve-guests.service");
        if (starter != Unknown)
            return new(starter, worker?.Id) { IsAtBoot = isAtBoot };
        // The worker has just forked the process that enters the scope, and that ends once QEMU runs.
        var child = ProcessStat.ReadAll().Where(process => process.ParentId == worker?.Id && !process.IsDead)
            .MaxBy(process => (process.StartTicks, process.Id));
        return worker is null || child is null ? null : new(child.Id, worker.Id)
        {
            IsAtBoot = isAtBoot,
            // A configuration on another node is no evidence: a failover may have moved it during a slow start.
            IsMigration = ProcessStat.Read(worker.ParentId) is { } qm
                && new HostProcess(qm).CommandLine.Arguments.Contains("--migratedfrom"),
        };
    }

    /// <summary>Gets a refusal into the log of the user's task, and returns it as the hook must print it.</summary>
    public string Report(string refusal)
    {
        // Of the output of a migration's target, Proxmox relays only the lines with this prefix.
        var line = IsMigration ? $"QEMU: {refusal}" : refusal;
        if (!IsHookscript && Worker is { } worker)
            PrintAs(worker, line + "\n");
        return line;
    }

    // A copy of the descriptor shares its offset, so the task's own lines do not overwrite this one.
    private static unsafe void PrintAs(int process, string text)
    {
        using var log = WatchedProcess.Open(process)?.TakeCopy(StandardError);
        if (log is null)
            return;
        var bytes = Encoding.UTF8.GetBytes(text);
        fixed (byte* pointer = bytes)
            _ = LibC.Write((int)log.DangerousGetHandle(), pointer, (nuint)bytes.Length);
    }

    private static ProcessStat? LockHolder(string path)
    {
        if (FileNumbers.Of(path) is not { FileSystem: var device, Inode: var inode })
            return null;
        var file = FormattableString.Invariant($"{device.Major:x2}:{device.Minor:x2}:{inode}");
        // The line of a process that only waits for the lock has "->" as its second field.
        return File.ReadLines("/proc/locks").Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            .Select(fields => fields is [_, "FLOCK", _, "WRITE", var pid, var locked, ..] && locked == file
                ? ProcessStat.Read(int.Parse(pid, CultureInfo.InvariantCulture))
                : null)
            .FirstOrDefault(holder => holder is { IsDead: false });
    }
}

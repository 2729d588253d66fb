using System.Globalization;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Inventory.Proxmox;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Drivers.Proxmox;

/// <summary>
/// A running or recent task of a node, such as <c>qmstart</c>, and its worker process. <c>Vmid</c> is empty for a
/// backup of several guests. <c>EndedAt</c> is a Unix time, and null until it has ended.
/// </summary>
internal sealed record ProxmoxTask(int Pid, long StartTicks, string Type, string Vmid, long? EndedAt, bool IsOk)
{
    // Proxmox waits 10 s for the lock of its list.
    private static readonly TimeSpan ListingDelay = TimeSpan.FromSeconds(30);

    public string Upid { get; init; } = "";

    public bool IsRunning =>
        EndedAt is null && ProcessStat.Read(Pid) is { IsDead: false } worker && worker.StartTicks == StartTicks;

    public bool IsStart => Type is "qmstart" or "vzstart";

    public bool IsStop => Type is "qmstop" or "qmshutdown" or "qmsuspend" or "vzstop" or "vzshutdown" or "vzsuspend";

    public bool IsMigration => Type is "qmigrate" or "vzmigrate";

    public bool IsRollback => Type is "qmrollback" or "vzrollback";

    public bool IsReboot => Type is "qmreboot" or "vzreboot";

    public bool IsBackup => Type == "vzdump";

    /// <summary>Whether it may start the guest again, here or elsewhere, after the guest's process exits.</summary>
    public bool MayRestart => IsStart || IsMigration || IsRollback || IsBackup || IsReboot;

    /// <summary>A console, a request to the HA manager, or one of AkkaHa's own notes.</summary>
    private bool IsHarmless => Type.EndsWith("proxy", StringComparison.Ordinal)
        || Type is "hastart" or "hastop" or "hamigrate"
        || Type.StartsWith(TaskWriter.TypePrefix, StringComparison.Ordinal);

    public bool MayBackUp(ResourceId id) => IsBackup && (Vmid.Length == 0 || Vmid == ProxmoxHost.Vmid(id));

    public static IEnumerable<ProxmoxTask> All(ProxmoxHost host) =>
        ProxmoxHost.Lines(host.Tasks + "/active").Select(Parse).OfType<ProxmoxTask>()
            .Select(task => task is { EndedAt: null, IsRunning: false } ? task.WithLoggedEnd(host) : task);

    /// <summary>The tasks that work on a guest. A backup job works on the guest that it has locked.</summary>
    public static List<ProxmoxTask> Of(ProxmoxHost host, ResourceId id, ProxmoxView? view) =>
    [
        .. from task in All(host)
           where task.IsBackup
               ? task.MayBackUp(id) && view?.Local(id)?.Lock is "backup" or "snapshot" or "snapshot-delete"
               : task.Vmid == ProxmoxHost.Vmid(id) && !task.IsHarmless
           select task,
    ];

    /// <summary>
    /// The guest's newest tasks, from their logs. Proxmox creates a log before its worker begins, and lists the task
    /// only afterwards, when a stop may already be complete.
    /// </summary>
    public static List<ProxmoxTask> JustBegun(ProxmoxHost host, ResourceId id, DateTimeOffset now)
    {
        var (tasks, since) = (new DirectoryInfo(host.Tasks), now - ListingDelay);
        return
        [
            .. from directory in tasks.Exists ? tasks.GetDirectories() : []
               where directory.LastWriteTimeUtc >= since
               from log in directory.EnumerateFiles($"UPID:*:{ProxmoxHost.Vmid(id)}:*")
               let task = Parse(log.Name)
               where task is { IsBackup: false } && task.Vmid == ProxmoxHost.Vmid(id) && log.LastWriteTimeUtc >= since
               select task.IsRunning ? task : task.WithLoggedEnd(host),
        ];
    }

    /// <summary>The running task that holds the guest's lock.</summary>
    public static ProxmoxTask? Locking(ProxmoxHost host, ResourceId id, ProxmoxView? view) =>
        view?.Local(id)?.Lock is null ? null : Of(host, id, view).Find(task => task.IsRunning);

    public static ProxmoxTask? Parse(string line)
    {
        var fields = line.Split(' ');
        if (fields[0].Split(':') is not ["UPID", _, var pid, var ticks, _, var type, var vmid, _, ""]
            || Hex(pid) is not (> 1 and <= int.MaxValue and var worker) || Hex(ticks) is not { } start)
            return null;
        var isOk = fields.ElementAtOrDefault(3) is "OK" or "WARNINGS:";
        return new((int)worker, start, type, vmid, Hex(fields.ElementAtOrDefault(2)), isOk) { Upid = fields[0] };
    }

    // The tasks of a bulk action stay listed as running until another task begins or ends.
    private ProxmoxTask WithLoggedEnd(ProxmoxHost host)
    {
        var log = $"{host.Tasks}/{Upid.Split(':')[4].LastOrDefault()}/{Upid}";
        var last = ProxmoxHost.Lines(log).LastOrDefault("");
        return !last.StartsWith("TASK ", StringComparison.Ordinal) ? this : this with
        {
            EndedAt = new DateTimeOffset(File.GetLastWriteTimeUtc(log)).ToUnixTimeSeconds(),
            IsOk = !last.StartsWith("TASK ERROR", StringComparison.Ordinal),
        };
    }

    private static long? Hex(string? text) =>
        long.TryParse(text, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var value) ? value : null;
}

using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Host.Qemu;
using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Inventory.Proxmox;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Drivers.Proxmox;

/// <summary>
/// One run of a guest on this node. It spans several processes if a reboot, backup or rollback replaces them.
/// </summary>
/// <param name="firstPid">The process id that identifies the guest to the node for the whole run.</param>
internal sealed class GuestRun(int firstPid)
{
    private const long RecentSeconds = 5;

    private static readonly TimeSpan Spawning = TimeSpan.FromSeconds(10);

    private ProcessStat? _last;

    public int FirstPid => firstPid;

    public ProcessStat? Process { get; private set; }

    public bool IsIncoming { get; private set; }

    /// <summary>Whether it was spawned paused, for a migration or a backup, and has not run yet.</summary>
    public bool IsWaiting { get; private set; }

    /// <summary>QEMU's answer to <c>query-status</c>; null if there is none.</summary>
    public string? Status { get; private set; }

    /// <summary>Set when this node stops, kills or migrates it.</summary>
    public Func<GuestExitReason?>? OrderedExit { get; set; }

    public FailedWrites FailedWrites { get; private set; } = new();

    public AbortedFileSystems Volumes { get; } = new();

    /// <summary>Whether one of a container's <see cref="Volumes"/> was aborted at the last check.</summary>
    public bool HasAbortedVolume { get; set; }

    public WriteFailure Writes => HasAbortedVolume ? WriteFailure.Persistent : FailedWrites.State;

    /// <summary>The backup task that held the guest when its process exited, or has held it since.</summary>
    public ProxmoxTask? Backup { get; set; }

    /// <summary>When its last process was found to have exited.</summary>
    public DateTimeOffset? ExitedAt { get; set; }

    private long StartTicks => _last?.StartTicks ?? 0;

    public void Attach(ProcessStat? process)
    {
        (Process, Status, FailedWrites) = (process, null, new());
        HasAbortedVolume = false;
        if (process is null)
            return;
        var commandLine = new HostProcess(process).CommandLine;
        var hasRun = StartTicks > 0 && !IsWaiting;
        IsIncoming = commandLine.Has("-incoming");
        IsWaiting = !hasRun && commandLine.Has("-S") && process.Uptime() < Spawning;
        (_last, Backup, ExitedAt) = (process, null, null);
    }

    public void Note(string? status, bool isConfigElsewhere)
    {
        Status = status;
        if (status is not null)
        {
            IsWaiting = status == "inmigrate" || (status == "prelaunch" && (IsWaiting || Process?.Id == firstPid))
                || (status == "paused" && IsIncoming && isConfigElsewhere);
        }
    }

    public (RunState State, Standstill Standstill) StateOf(bool isMigrating, bool isBackedUp) => Status switch
    {
        _ when IsWaiting && !IsIncoming && isBackedUp => (RunState.Prelaunch, Standstill.PlatformTask),
        _ when IsWaiting => (IsIncoming ? RunState.Incoming : RunState.Prelaunch, Standstill.Unsaid),
        // The target resumes before the source exits, which must not look like a second instance.
        _ when Process is null || isMigrating => (RunState.Paused, Standstill.PlatformTask),
        // Proxmox keeps the process of a guest that has shut down until its backup is complete.
        "shutdown" or "prelaunch" or "save-vm" or "finish-migrate" => (RunState.Paused, Standstill.PlatformTask),
        "postmigrate" => (RunState.Paused, Standstill.Leaving),
        null => (RunState.Running, Standstill.None),
        _ => QemuStatus.Of(Status),
    };

    /// <summary>
    /// Why the run ended, judged by the tasks that began during its last process and lasted until about its exit.
    /// </summary>
    public (GuestExitReason Reason, string Text) ExitReason(
        List<ProxmoxTask> tasks, bool isElsewhere, bool isListed)
    {
        if (OrderedExit?.Invoke() is { } ordered)
            return (ordered, ordered == GuestExitReason.MigratedAway ? "was migrated" : "was stopped by this node");
        if (IsWaiting)
            return (GuestExitReason.Stopped, "had a paused process for a migration or backup, which has ended");
        var recent = tasks.FindAll(task =>
            task.StartTicks >= StartTicks && !(ExitedAt?.ToUnixTimeSeconds() - task.EndedAt > RecentSeconds));
        if (recent.Exists(task => task is { IsMigration: true, IsOk: true }))
        {
            return isElsewhere
                ? (GuestExitReason.MigratedAway, "was migrated in Proxmox")
                : (GuestExitReason.GuestShutdown, "was migrated to another cluster");
        }

        // For a guest in resources.cfg, Proxmox leaves the second half of these to the HA manager.
        if (isListed && recent.Find(task => task.IsReboot || task.IsRollback) is { } restart)
            return (GuestExitReason.Stopped, $"was stopped in Proxmox, to start again (task {restart.Type})");
        // Only a guest that is not in resources.cfg yet can be stopped like this, and it must stay off.
        if (Backup is null && recent.Find(task => task.IsStop || task.IsRollback) is { } stop)
            return (GuestExitReason.GuestShutdown, $"was stopped in Proxmox (task {stop.Type})");
        return recent.Exists(task => task.IsMigration)
            ? (GuestExitReason.Crashed, "was stopped by a migration in Proxmox that failed")
            : (GuestExitReason.Crashed, "crashed or powered itself off");
    }
}

using System.Globalization;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Inventory.Proxmox;
using AkkaHa.Devices.Inventory.Qmp;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Drivers.Proxmox;

/// <summary>Tracks one managed guest on this node. Listing and killing it never wait for pmxcfs.</summary>
internal sealed class GuestWatcher(ResourceId id, ProxmoxCluster cluster, Action<GuestExit> onExit)
{
    public static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    private static readonly TimeSpan StatusInterval = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan CountersInterval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan MonitorTimeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan GapBetweenTasks = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan RebootTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan FollowTimeout = TimeSpan.FromSeconds(5);

    private static readonly GuestOperation _unnamedTask =
        new(OperationKind.Task, "a reboot, backup, rollback or migration");

    private readonly ProxmoxProcesses _processes = new(cluster.Host);
    private readonly TaskCompletionSource _polled = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Lock _lock = new();
    private GuestRun? _run;
    private long? _statusAt;
    private long? _countersAt;
    private long? _aliveAt;
    private long? _heldAt;
    private long? _startedAt;
    private bool _wasOff;
    private volatile bool _isReleased;

    public ResourceId Id => id;

    public ContainerUnit Unit { get; } = new(cluster, id);

    /// <summary>Completes once it is known whether an existing process is running or waiting paused.</summary>
    public Task Polled => _polled.Task;

    /// <summary>Whether the cluster is migrating it here, and has not handed it over yet.</summary>
    public bool IsExpected { get; set; }

    /// <summary>Whether it has just started. The guard misses a start that resumes a backup's process.</summary>
    public bool IsNewlyStarted => IsWithin(_startedAt, FollowTimeout);

    public bool HasProcess => Refresh()?.Process is not null;

    public bool IsSeenRunning => Refresh() is { Status: "running" } && Migration is null;

    public ProxmoxTask? Migration =>
        ProxmoxTask.Of(cluster.Host, id, null).Find(task => task is { IsMigration: true, IsRunning: true });

    private bool MayBeInBackup => ProxmoxTask.All(cluster.Host).Any(task => task.MayBackUp(id) && task.IsRunning);

    public void AcknowledgeStart() => _startedAt = null;

    public RunningGuest? Describe()
    {
        var guest = new RunningGuest(VmDefinition.NameOf(id), ProxmoxHost.UuidOf(id), 0, RunState.Incoming);
        lock (_lock)
        {
            if (Refresh() is not { } run)
                return IsExpected ? guest : null;
            var (state, pauseReason) = run.StateOf(Migration is not null, run.IsWaiting && MayBeInBackup);
            return guest with
            {
                ProcessId = run.FirstPid,
                // A guest that is reported as running before its requested state is updated would be stopped.
                State = IsExpected && !run.IsWaiting ? RunState.Arrived : IsNewlyStarted ? RunState.Prelaunch : state,
                Standstill = pauseReason,
                Operation = ProxmoxOperation.OfLocked(cluster, id)
                    ?? (pauseReason == Standstill.PlatformTask ? _unnamedTask : null),
                Writes = run.Writes,
                ShowsWriteErrors = run.Status is not null,
                Uptime = run.Process?.Uptime() ?? TimeSpan.Zero,
            };
        }
    }

    public void ExpectExit(GuestExitReason? reason, Func<bool>? until = null) =>
        Refresh()?.OrderedExit = () => until?.Invoke() == true ? null : reason;

    /// <summary>Reports the exit of a guest that this node has stopped. False while it still has a process.</summary>
    public bool TryFinish() => Refresh() is not { } run || TryFinish(run, run.ExitReason([], false, false));

    /// <summary>Returns the guest to Proxmox. It no longer depends on this node's lease.</summary>
    public void Release()
    {
        GuestRun? run;
        lock (_lock)
            (run, _run, _isReleased) = (_run, null, true);
        if (run is not null)
            Report(run, (GuestExitReason.Stopped, "was handed back to Proxmox, and keeps running"));
    }

    public async Task RunAsync(CancellationToken stop)
    {
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        while (!_isReleased && !stop.IsCancellationRequested)
        {
            // A failed poll leaves the guest's last known state.
            await PollAsync(stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            _polled.TrySetResult();
            await Task.Delay(PollInterval, cluster.Time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Connects for one command only: the socket serves one client, and Proxmox needs it too.</summary>
    /// <returns>The status in the answer, if any.</returns>
    public async Task<string?> AskQemuAsync(string command, CancellationToken stop) =>
        (string?)(await ExecuteAsync(command, stop).ConfigureAwait(false))?["status"];

    private async Task<JsonNode?> ExecuteAsync(string command, CancellationToken stop)
    {
        try
        {
            using var qemu = await QmpClient.ConnectAsync(
                cluster.Host.RunFile(id, "qmp"), MonitorTimeout, cluster.Time, _ => { }, stop).ConfigureAwait(false);
            return await qemu.ExecuteAsync(command, null, MonitorTimeout, stop).ConfigureAwait(false);
        }
        catch (Exception e) when (e is SocketException or QmpException)
        {
            return null;
        }
    }

    private async Task PollAsync(CancellationToken stop)
    {
        if (Refresh() is not { } run)
            return;
        if (run.Process is not { } process)
        {
            await HandleExitAsync(run).ConfigureAwait(false);
            return;
        }

        if (id.Kind == ResourceKind.Ct)
        {
            // vzdump stops a container without a task, and may unlock a small one before the next poll.
            run.Backup = ProxmoxTask.Locking(cluster.Host, id, cluster.Last) is { IsBackup: true } task ? task : null;
            CheckVolumes(run);
            return;
        }

        var isSteady = !run.IsWaiting && run.Status is "running" or "paused" or "suspended";
        if (isSteady && IsWithin(_statusAt, StatusInterval))
            return;
        var status = Migration is null ? await AskQemuAsync("query-status", stop).ConfigureAwait(false) : null;
        // Without a lasting connection, no event announces an I/O error.
        if (status == "running" && !IsWithin(_countersAt, CountersInterval))
        {
            _countersAt = cluster.Time.GetTimestamp();
            run.FailedWrites.Note(await ExecuteAsync(FailedWrites.Query, stop).ConfigureAwait(false));
        }

        var view = run.IsIncoming && status is "paused" or "inmigrate"
            ? await cluster.TryReadAsync().ConfigureAwait(false)
            : null;
        lock (_lock)
        {
            if (!ReferenceEquals(run.Process, process))
                return;
            _statusAt = cluster.Time.GetTimestamp();
            run.Note(status, view?.IsElsewhere(id) == true);
            // The migration's source has failed. Nothing will resume this instance, and it would block the failover.
            if (run.IsWaiting && view is { IsQuorate: true } && view.IsElsewhere(id)
                && !view.Online.ContainsKey(view.Guests[id].Node))
                _processes.Kill(id, sparesMonitor: false);
        }
    }

    private void CheckVolumes(GuestRun run)
    {
        if (IsWithin(_countersAt, CountersInterval))
            return;
        _countersAt = cluster.Time.GetTimestamp();
        var mounts = _processes.Container(id)?.Processes() is [var init, ..]
            ? ProcFs.OrDefault(() => Mounts.Of(init.Id.ToString(CultureInfo.InvariantCulture)))
            : null;
        run.HasAbortedVolume = run.Volumes.AnyAmong(mounts ?? []);
    }

    private async Task HandleExitAsync(GuestRun run)
    {
        var now = run.ExitedAt ??= cluster.Time.GetUtcNow();
        var view = await cluster.TryReadAsync().ConfigureAwait(false);
        var tasks = ProxmoxTask.Of(cluster.Host, id, view)
            .UnionBy(ProxmoxTask.JustBegun(cluster.Host, id, now), task => task.Upid).ToList();
        var holders = tasks.FindAll(task => task is { MayRestart: true, IsRunning: true });
        run.Backup ??= holders.Find(task => task.IsBackup);
        var isRebooting = id.Kind == ResourceKind.Vm
            && File.Exists(cluster.Host.RebootMarker(id)) && IsWithin(_aliveAt, RebootTimeout);
        var mayRestart = holders.Count > 0 || isRebooting || MayRestart(run.Backup, view);
        if (mayRestart)
            _heldAt = cluster.Time.GetTimestamp();
        var exit = run.ExitReason(tasks, view?.IsElsewhere(id) != false, view?.IsHaManaged(id) == true);
        var mayReturn = exit.Reason is GuestExitReason.Crashed or GuestExitReason.GuestShutdown;
        var awaitsManager =
            exit.Reason == GuestExitReason.Stopped && !run.IsWaiting && run.OrderedExit?.Invoke() is null;
        var isHeld = (mayReturn || awaitsManager)
            && (mayRestart || (mayReturn && IsWithin(_heldAt, GapBetweenTasks))
                || await Unit.IsBusyAsync().ConfigureAwait(false));
        if (!isHeld)
            TryFinish(run, exit);
    }

    // vzdump unlocks a container before it restarts it. A job is done with the guest once it locks the next one.
    private bool MayRestart(ProxmoxTask? backup, ProxmoxView? view) => backup is { IsRunning: true }
        && (backup.Vmid.Length > 0 || view is null
            || !view.Guests.Values.Any(other => other.Id != id && other.Node == view.Self && other.Lock == "backup"));

    private GuestRun? Refresh()
    {
        lock (_lock)
        {
            if (_isReleased)
                return null;
            var isSame = _run?.Process is { } known
                && ProcessStat.Read(known.Id) is { IsDead: false } now && now.StartTicks == known.StartTicks;
            if (!isSame)
            {
                var process = _processes.Find(id);
                _run ??= process is null ? null : new GuestRun(process.Id);
                _run?.Attach(process);
            }

            if (_run?.Process is not null)
                (_aliveAt, _heldAt) = (cluster.Time.GetTimestamp(), null);
            if (_wasOff && _run is { IsWaiting: false, IsIncoming: false })
                _startedAt = _aliveAt;
            _wasOff = _run is null or { IsWaiting: true };
            return _run;
        }
    }

    private bool TryFinish(GuestRun run, (GuestExitReason, string) exit)
    {
        lock (_lock)
        {
            if (Refresh() != run || run.Process is not null)
                return _run is null;
            (_run, _startedAt) = (null, null);
        }

        Report(run, exit);
        return true;
    }

    private void Report(GuestRun run, (GuestExitReason Reason, string Text) exit) => onExit(
        new(VmDefinition.NameOf(id), ProxmoxHost.UuidOf(id), run.FirstPid, exit.Reason, $"{id} {exit.Text}."));

    private bool IsWithin(long? since, TimeSpan span) => since is { } at && cluster.Time.GetElapsedTime(at) < span;
}

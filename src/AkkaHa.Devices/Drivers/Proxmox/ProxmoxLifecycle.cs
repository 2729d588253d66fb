using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Devices.Inventory.Proxmox;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Drivers.Proxmox;

internal sealed class ProxmoxLifecycle(
    ProxmoxCluster cluster, ProxmoxReadiness readiness, ConfigMover mover, ProxmoxHook hook, ProxmoxHelper helper)
{
    private static readonly TimeSpan KillTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan KillInterval = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan MonitorGrace = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan ToolMargin = TimeSpan.FromSeconds(15);

    // Proxmox waits 10 s for the configuration's lock, and gives a QEMU that does not answer 15 s.
    private static readonly TimeSpan PowerOffTimeout = TimeSpan.FromSeconds(30);

    private readonly NetworkCommit _network = new(cluster);

    public async Task<StartOutcome> StartAsync(GuestWatcher guest, TimeSpan? timeout, CancellationToken cancellationToken)
    {
        var id = guest.Id;
        guest.IsExpected = false;
        guest.AcknowledgeStart();
        if (guest.Describe() is { } present)
        {
            return present.IsWaiting
                ? Wait("a Proxmox task has a paused process of it")
                : new(StartVerdict.AlreadyRunning, $"{id} is running.", present);
        }

        try
        {
            // In a failover, pmxcfs blocks for longer than the modules need to load.
            helper.Prepare();
            var view = await cluster.ReadAsync().WaitAsync(cancellationToken).ConfigureAwait(false);
            if (await PrepareAsync(id, view, cancellationToken).ConfigureAwait(false) is { } refusal)
                return refusal;
            var start = ProxmoxStart.Request(view.Guests[id], timeout);
            var error = await helper.RunAsync(start, cancellationToken).ConfigureAwait(false);
            if (guest.HasProcess)
                return Confirm(guest);
            guest.TryFinish();
            if (!(await cluster.ReadAsync().ConfigureAwait(false)).IsQuorate)
                return Wait(ProxmoxReadiness.NoQuorum);
            return ProxmoxOutcomes.Failed(id, error ?? "it ended at once");
        }
        catch (IOException e) when (!guest.HasProcess)
        {
            return Wait(e.Message);
        }
        catch (OperationCanceledException)
        {
            await KillAsync(guest).ConfigureAwait(false);
            throw;
        }
    }

    public static StartOutcome Confirm(GuestWatcher guest)
    {
        guest.IsExpected = false;
        guest.AcknowledgeStart();
        return guest.Describe() is { } running
            ? new(StartVerdict.Started, $"{guest.Id} is running.", running)
            : new(StartVerdict.Failed, $"{guest.Id} ended right after its start.");
    }

    public async Task<StopOutcome> StopAsync(GuestWatcher guest, TimeSpan timeout, CancellationToken cancellationToken)
    {
        if (timeout <= TimeSpan.Zero || guest.Describe() is null)
            return await KillAsync(guest).ConfigureAwait(false);
        guest.IsExpected = false;
        var orderedAt = cluster.Time.GetTimestamp();
        bool HasTime() => cluster.Time.GetElapsedTime(orderedAt) / OperationRule.StopDelayFactor < timeout;
        await AwaitTasksAsync(guest, rule => rule.DelaysStop, HasTime, cancellationToken).ConfigureAwait(false);
        var began = cluster.Time.GetTimestamp();
        bool IsLate() => cluster.Time.GetElapsedTime(began) >= timeout;
        // A guest may still obey a withdrawn stop, but a later exit has another cause.
        guest.ExpectExit(GuestExitReason.Stopped, until: () => cancellationToken.IsCancellationRequested && IsLate());
        if (guest.HasProcess)
            await ShutDownAsync(guest, timeout, cancellationToken).ConfigureAwait(false);
        while (!guest.TryFinish())
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (IsLate())
                return (await KillAsync(guest).ConfigureAwait(false)).After(guest.Id, timeout);
            await Task.Delay(GuestWatcher.PollInterval, cluster.Time, cancellationToken).ConfigureAwait(false);
        }

        return new(StopVerdict.Stopped, $"{guest.Id} has shut down.");
    }

    /// <summary>Unlike a kill, Proxmox's Stop calls the hookscript before it, and applies pending changes.</summary>
    public async Task PowerOffAsync(GuestWatcher guest, CancellationToken cancellationToken)
    {
        if (!guest.HasProcess)
            return;
        guest.ExpectExit(GuestExitReason.Stopped);
        await helper.RunAsync(new(guest.Id, "stop", [], PowerOffTimeout), cancellationToken).ConfigureAwait(false);
        guest.TryFinish();
    }

    public async Task<StopOutcome> KillAsync(GuestWatcher guest)
    {
        var (id, host) = (guest.Id, cluster.Host);
        guest.IsExpected = false;
        foreach (var task in ProxmoxTask.Of(host, id, null).Where(task => task is { IsStart: true, IsRunning: true }))
            ProcessTree.Kill(task.Pid);
        if (guest.Describe() is null)
            return new(StopVerdict.NotRunning, $"{id} does not run on this node.");
        var (began, restartPrevented) = (cluster.Time.GetTimestamp(), guest.Unit.PreventRestartAsync());
        while (cluster.Time.GetElapsedTime(began) is var elapsed && elapsed < KillTimeout)
        {
            var isFinal = restartPrevented.IsCompleted;
            guest.ExpectExit(GuestExitReason.Killed);
            new ProxmoxProcesses(host).Kill(id, sparesMonitor: elapsed < MonitorGrace);
            if (File.Exists(host.RebootMarker(id)))
                File.Delete(host.RebootMarker(id));
            if (isFinal && guest.TryFinish())
                return new(StopVerdict.Killed, $"{id} was killed.");
            await Task.Delay(KillInterval, cluster.Time).ConfigureAwait(false);
        }

        return StopOutcome.Exiting(id.ToString());
    }

    /// <summary>Lets a backup, clone, disk move, snapshot or reboot finish first.</summary>
    public async Task AwaitTasksAsync(
        GuestWatcher guest, Func<OperationRule, bool> delays, Func<bool> hasTime, CancellationToken cancellationToken)
    {
        while (hasTime())
        {
            var view = await cluster.TryReadAsync().ConfigureAwait(false);
            var isRestarting = !guest.HasProcess && guest.Describe() is not null;
            var isBusy = ProxmoxOperation.Find(cluster, guest.Id, view) is { } operation && delays(operation.Rule);
            if (!isRestarting && !isBusy)
                return;
            await Task.Delay(GuestWatcher.PollInterval, cluster.Time, cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task<StartOutcome?> PrepareAsync(ResourceId id, ProxmoxView view, CancellationToken cancellationToken)
    {
        if (view.HasOtherManager(id))
            return Wait("Proxmox's own HA manages it too. Run: akkaha proxmox switch-over");
        if (ProxmoxOperation.Find(cluster, id, view) is { } operation)
            return new(StartVerdict.Waiting, $"waits on {view.Self} for {operation.Text}");
        // A cleanup that finds a new process skips its work, and locks the configuration for 30 s.
        if (id.Kind == ResourceKind.Vm && new ProxmoxProcesses(cluster.Host).IsCleaningUp(id))
            return Wait("it is cleaning up after the guest's last run");
        if (view.IsQuorate && await _network.IsPendingAsync().ConfigureAwait(false))
            return Wait("pve-sdn-commit is still setting up the network");
        if (await readiness.ProblemAsync(id, view, cancellationToken).ConfigureAwait(false) is { } problem)
            return view.IsQuorate ? new(StartVerdict.HostLacks, $"{view.Self} cannot run {id}: {problem}.") : Wait(problem);
        var config = view.Guests[id];
        hook.Provide(config, view);
        if (config.Node != view.Self)
            return await mover.TakeAsync(config, view, cancellationToken).ConfigureAwait(false);
        if (config.MayBeIncomplete)
            return ProxmoxOutcomes.Incomplete(config);
        // No operation holds the guest, so a lock is from an earlier boot.
        return config.IsLocked
            && await cluster.RunAsync(id, "unlock", [], cancellationToken).ConfigureAwait(false) is { } error
            ? Wait(error)
            : null;
    }

    private async Task ShutDownAsync(GuestWatcher guest, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var (host, vmid) = (cluster.Host, ProxmoxHost.Vmid(guest.Id));
        var shutdown =
            new GuestRequest(guest.Id, "shutdown", [GuestRequest.TimeoutOption(timeout)], timeout + ToolMargin);
        if (await helper.RunAsync(shutdown, cancellationToken).ConfigureAwait(false) is null)
            return;
        // Proxmox refuses if there is a leftover lock or pmxcfs is down. The guest still gets a clean shutdown.
        var signal = new ToolCommand(host.Root + "/usr/bin/lxc-stop", ["-n", vmid, "--nokill", "--nowait"], ToolMargin);
        await (guest.Id.Kind == ResourceKind.Vm
            ? guest.AskQemuAsync("system_powerdown", cancellationToken)
            : cluster.RunAsync(signal, cancellationToken)).ConfigureAwait(false);
    }

    private static StartOutcome Wait(string reason) => ProxmoxOutcomes.Wait(reason);
}

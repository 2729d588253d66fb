using System.Collections.Concurrent;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Devices.Drivers.Libvirt.Domains;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Hypervisors.Libvirt;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Drivers.Libvirt;

/// <summary>Starts, resets, stops and kills guests. A kill uses a signal, because libvirt may hang.</summary>
internal sealed class GuestLifecycle(
    LibvirtSettings settings, Virsh virsh, GuestTable table, GuestMonitor monitor, MigrationMarks marks,
    UnansweredStarts starts, DomainStore store, TimeProvider time) : IDisposable
{
    private static readonly TimeSpan _poll = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan _killPoll = TimeSpan.FromMilliseconds(250);

    // When a lease expires, there is no more time than this to wait for a hung libvirt.
    private static readonly TimeSpan _queryBeforeKillTimeout = TimeSpan.FromMilliseconds(300);

    private readonly SlowCalls _slow = new(virsh, settings.Timeouts, time);
    private readonly LibvirtRefusals _refusals = new(settings, virsh);
    private readonly ConcurrentDictionary<ResourceId, VirshSession> _sessions = new();

    /// <summary>Connects to libvirt in advance, so that connecting adds nothing to a migration's downtime.</summary>
    public void PrepareResume(ResourceId id)
    {
        TakeSession(id)?.Dispose();
        if (VirshSession.Open(settings) is { } session)
            _sessions[id] = session;
    }

    public void Dispose()
    {
        foreach (var id in _sessions.Keys)
            TakeSession(id)?.Dispose();
    }

    public async Task<StartOutcome> SpawnPausedAsync(
        VmDefinition definition, Token token, CancellationToken cancellationToken = default)
    {
        starts.Begin(definition.GuestName);
        try
        {
            var outcome = await SpawnAsync(definition, token, cancellationToken).ConfigureAwait(false);
            if (outcome.Guest is { State: RunState.Prelaunch } && table.Find(definition.Id) is { } guest)
                starts.Claim(guest);
            return outcome;
        }
        finally
        {
            starts.End(definition.GuestName);
        }
    }

    /// <summary>Why no instance of the guest can be created here; null if one can.</summary>
    public async Task<StartOutcome?> ObstacleAsync(VmDefinition definition, CancellationToken cancellationToken)
    {
        StartOutcome Failed(string why) => new(StartVerdict.Failed, $"{definition.Id} was not started: {why}");

        var isGenerated = definition.Driver is not { IsFollowed: true };
        if (isGenerated && DomainXml.Refusal(definition) is { } refusal)
            return Failed(refusal);
        if (table.Find(definition.Id) is { } existing)
        {
            async Task<RunState> StateAsync() => (await monitor.ListAsync(cancellationToken).ConfigureAwait(false))
                .FirstOrDefault(guest => guest.ProcessId == existing.Process.Id)?.State ?? RunState.Unknown;
            return await existing.AlreadyStartedAsync(definition, StateAsync).ConfigureAwait(false);
        }

        if (table.Held.Find(definition.Id) is { } held)
            return new(StartVerdict.AlreadyRunning, $"{definition.Id} waits for {held.Operation.Text}.", held.Report());
        if (!isGenerated)
            return null;
        // A list of all domains would wait for each one that is in a slow hook.
        var sameNamed = await virsh.RunAsync(
            settings.Timeouts.Spawn, cancellationToken, $"dominfo {definition.GuestName}; dominfo {definition.Uuid}")
            .ConfigureAwait(false);
        if (!sameNamed.IsAnswered)
            return Failed(sameNamed.Problem + ".") with { Verdict = StartVerdict.Unreachable };
        var info = DomainClient.Info(sameNamed.Output);
        return info["Autostart"].ToList().IndexOf("enable") is >= 0 and var automatic
            ? Failed(
                $"libvirt autostarts it when this host boots. Run 'virsh -c {settings.Uri} autostart --disable "
                + $"{ArgumentAt(automatic)}'.")
            : null;

        string ArgumentAt(int index) =>
            DomainArgument.ForOperator(info["Name"].ElementAt(index), Guid.Parse(info["UUID"].ElementAt(index)));
    }

    public async Task<StartOutcome> ContinueAsync(ResourceId id, CancellationToken cancellationToken = default)
    {
        using var session = TakeSession(id);
        if (table.Find(id) is not { } guest)
            return new StartOutcome(StartVerdict.Failed, $"{id} cannot be resumed: it is not active on this node.");
        starts.Claim(guest);
        try
        {
            if (session is not null)
            {
                await session.RunAsync($"resume {guest.Uuid}", settings.Timeouts.Command, time, cancellationToken)
                    .ConfigureAwait(false);
            }

            var limit = GuestTimeouts.Start(memoryMib: 0);
            var resumed = await _slow.RunAsync(["resume", $"{guest.Uuid}"], "", limit, cancellationToken)
                .ConfigureAwait(false);
            var verdict = resumed.Problem is null || IsRunning(guest)
                ? StartVerdict.Started
                : await _refusals.OfResumeAsync(guest.Uuid, resumed, cancellationToken).ConfigureAwait(false);
            if (verdict == StartVerdict.Started)
                return new StartOutcome(StartVerdict.Started, $"{id} runs (process {guest.Process.Id}).",
                    guest.Report(monitor.MarkRunning(guest)));

            // The guest may be running, and a failed start must leave no process: the caller may start it elsewhere.
            var killed = await KillAsync(guest, CancellationToken.None).ConfigureAwait(false);
            return new StartOutcome(
                verdict, $"{id} could not be resumed: {resumed.Problem}. {killed.Detail}",
                killed.IsGone ? null : guest.Report(RunState.Unknown));
        }
        catch (OperationCanceledException)
        {
            await KillAsync(guest, CancellationToken.None).ConfigureAwait(false);
            throw;
        }
    }

    public async Task<StopOutcome> StopAsync(
        ResourceId id, TimeSpan timeout, CancellationToken cancellationToken = default)
    {
        TakeSession(id)?.Dispose();
        await AwaitOperationAsync(id, timeout, cancellationToken).ConfigureAwait(false);
        if (table.Find(id) is not { } guest)
            return WithoutProcess(id);
        // A guest that ignores the power button is killed after the timeout.
        Task Press(TimeSpan within) =>
            virsh.RunAsync(within, cancellationToken, "shutdown", $"{guest.Uuid}", "--mode", "acpi");
        if (await guest.ShutDownAsync(timeout, settings.Timeouts, Press, time, cancellationToken).ConfigureAwait(false))
        {
            await table.AwaitInactiveAsync(guest, cancellationToken).ConfigureAwait(false);
            await store.FlushAsync(guest.Uuid).ConfigureAwait(false);
            var wasMoved = await WasMigratedManuallyAsync(guest).ConfigureAwait(false);
            return new StopOutcome(StopVerdict.Stopped, $"{id} shut down cleanly.") { WasLeaving = wasMoved };
        }

        var killed = await KillAsync(guest, cancellationToken).ConfigureAwait(false);
        if (killed.IsGone && timeout > TimeSpan.Zero)
            await store.FlushAsync(guest.Uuid).ConfigureAwait(false);
        return killed.After(id, timeout);
    }

    public async Task<StopOutcome> KillAsync(ResourceId id, CancellationToken cancellationToken = default)
    {
        marks.RefuseArrival(id);
        TakeSession(id)?.Dispose();
        return table.Find(id) is { } guest
            ? await KillAsync(guest, cancellationToken).ConfigureAwait(false)
            : WithoutProcess(id);
    }

    public async Task<string?> ResetAsync(ResourceId id, CancellationToken cancellationToken = default) =>
        table.Find(id) is not { } guest ? $"{id} is not active on this node"
        // A reset would hide the migration from the next daemon.
        : await monitor.IsPausedByManualMigrationAsync(guest, settings.Timeouts.Command).ConfigureAwait(false)
            ? $"{id} was not reset: it is paused by a manual migration"
        : (await virsh.RunAsync(settings.Timeouts.Command, cancellationToken, "reset", $"{guest.Uuid}")
            .ConfigureAwait(false)).Problem is { } problem ? $"{id} cannot be reset: {problem}"
        : null;

    public async Task<string?> RetryIoAsync(ResourceId id, CancellationToken cancellationToken)
    {
        if (table.Find(id) is not { } guest
            || !await monitor.IsPausedByDiskErrorAsync(guest, cancellationToken).ConfigureAwait(false))
            return null;
        var resumed = virsh.RunAsync(settings.Timeouts.Command, cancellationToken, "resume", $"{guest.Uuid}");
        return (await resumed.ConfigureAwait(false)).Problem;
    }

    private StopOutcome WithoutProcess(ResourceId id) => table.Release(id)
        ? new StopOutcome(StopVerdict.Stopped, $"{id} had no process.")
        : new StopOutcome(StopVerdict.NotRunning, $"{id} is not active on this node.");

    private async Task AwaitOperationAsync(ResourceId id, TimeSpan stopTimeout, CancellationToken cancellationToken)
    {
        var began = time.GetTimestamp();
        while (time.GetElapsedTime(began) / OperationRule.StopDelayFactor < stopTimeout
            && monitor.OperationOn(id) is { Rule.DelaysStop: true })
        {
            await Task.Delay(_killPoll, time, cancellationToken).ConfigureAwait(false);
            await table.AwaitExitReportsAsync().ConfigureAwait(false);
            table.EndAbandoned();
        }
    }

    private VirshSession? TakeSession(ResourceId id) => _sessions.TryRemove(id, out var session) ? session : null;

    // libvirt may have become unreachable just after it resumed the guest.
    private static bool IsRunning(LibvirtGuest guest)
    {
        using var status = new DomainStatus(guest.Process.Id, guest.Domain);
        return status.IsRunning();
    }

    private async Task<StartOutcome> SpawnAsync(
        VmDefinition definition, Token token, CancellationToken cancellationToken)
    {
        if (await ObstacleAsync(definition, cancellationToken).ConfigureAwait(false) is { } obstacle)
            return obstacle;
        try
        {
            // The directory may have been removed since the daemon started.
            Directory.CreateDirectory(settings.RunDirectory);
            marks.ForgetArrival(definition.GuestName);
            marks.ForgetSending(definition.GuestName);
            Task<VirshAnswer> Create(string xml) => CreateAsync(definition, xml, cancellationToken);
            var created = definition.Driver is { IsFollowed: true }
                ? await store.StartAsync(definition, token, Create, cancellationToken).ConfigureAwait(false)
                : await Create(DomainXml.Of(definition, token, settings)).ConfigureAwait(false);
            if (!created.IsAnswered)
                starts.Abandon(definition.GuestName, token);
            cancellationToken.ThrowIfCancellationRequested();
            if (created.Problem is null && table.Find(definition.Id) is { } guest)
                return new StartOutcome(
                    StartVerdict.Started, $"{definition.Id} is spawned and paused (process {guest.Process.Id}).",
                    guest.Report(RunState.Prelaunch));
            var failed = await NotSpawnedAsync(definition, created).ConfigureAwait(false);
            var isUnreachable = failed is { Verdict: StartVerdict.Failed, Guest: null }
                && created is { IsAnswered: false, IsOverdue: false };
            return isUnreachable ? failed with { Verdict = StartVerdict.Unreachable } : failed;
        }
        catch (OperationCanceledException)
        {
            await KillAsync(definition.Id, CancellationToken.None).ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Creates the domain. Retries while libvirt still lists a previous run as active.</summary>
    private async Task<VirshAnswer> CreateAsync(VmDefinition definition, string xml, CancellationToken cancellationToken)
    {
        var limit = definition.StartLimit(hasHostDevices: xml.Contains("hostdev", StringComparison.Ordinal));
        var started = time.GetTimestamp();
        while (true)
        {
            var hadStatusFile = _refusals.HasStatusFile(xml);
            var answer = await CreateOnceAsync(definition.Id, xml, limit, cancellationToken).ConfigureAwait(false);
            if (answer.IsOverdue)
                return answer with { Problem = $"it {StartErrors.Overdue(definition.Id, limit)}" };
            if (answer is not { IsAnswered: true, Problem: { } problem })
                return answer;
            var wasActive = hadStatusFile
                || await _refusals.IsActiveAsync(definition.Uuid, cancellationToken).ConfigureAwait(false);
            if (!wasActive || time.GetElapsedTime(started) >= settings.Timeouts.Death)
                return answer with { Cause = _refusals.OfCreate(xml, problem) };
            await Task.Delay(_poll, time, cancellationToken).ConfigureAwait(false);
        }
    }

    // libvirt continues a start after its client has exited. Killing the process is the only way to cancel it.
    private async Task<VirshAnswer> CreateOnceAsync(
        ResourceId id, string xml, TimeSpan limit, CancellationToken cancellationToken)
    {
        using var abandon = new CancellationTokenSource();
        var creating = _slow.RunAsync(["create", "/dev/stdin", "--paused"], xml, limit, abandon.Token);
        await ((Task)creating.WaitAsync(cancellationToken)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var cancelled = time.GetTimestamp();
        while (!await creating.IsCompletedWithinAsync(_killPoll, time, CancellationToken.None).ConfigureAwait(false))
        {
            if (table.Find(id) is { } guest)
            {
                guest.KillSent = true;
                guest.Process.Kill();
            }

            if (time.GetElapsedTime(cancelled) >= settings.Timeouts.Spawn)
            {
                await abandon.CancelAsync().ConfigureAwait(false);
                return new VirshAnswer("", "it was cancelled") { IsAnswered = false };
            }
        }

        return await creating.ConfigureAwait(false);
    }

    private async Task<StartOutcome> NotSpawnedAsync(VmDefinition definition, VirshAnswer created)
    {
        var problem = created.Problem ?? "its process exited immediately";
        // A timeout proves nothing: libvirt may have spawned the guest anyway.
        var killed = await KillAsync(definition.Id, CancellationToken.None).ConfigureAwait(false);
        if (!killed.IsGone && table.Find(definition.Id) is { } left)
            return new StartOutcome(StartVerdict.Failed, killed.Detail, left.Report(RunState.Unknown));
        var verdict = created.Cause;
        return new StartOutcome(verdict, verdict == StartVerdict.DiskLocked
            ? $"{definition.Id} was not started: a disk is held by another process, here or on another node. {problem}."
            : $"{definition.Id} did not start: {problem}.")
        {
            WasKilled = !created.IsAnswered && killed.Verdict == StopVerdict.Killed,
        };
    }

    private async Task<StopOutcome> KillAsync(LibvirtGuest guest, CancellationToken cancellationToken)
    {
        await monitor.IsPausedByManualMigrationAsync(guest, _queryBeforeKillTimeout).ConfigureAwait(false);
        if (!guest.Process.HasExited)
            guest.KillSent = true;
        if (!await guest.Process.KillAndWaitAsync(settings.Timeouts.Death, time).ConfigureAwait(false))
            return StopOutcome.Exiting($"The process {guest.Process.Id} of {guest.Name}");
        await table.AwaitInactiveAsync(guest, cancellationToken).ConfigureAwait(false);
        return new StopOutcome(StopVerdict.Killed, $"The process {guest.Process.Id} of {guest.Name} is gone.")
        {
            WasLeaving = await WasMigratedManuallyAsync(guest).ConfigureAwait(false),
        };
    }

    /// <summary>
    /// Whether a guest that has exited was migrated manually, perhaps while this node waited for its exit.
    /// </summary>
    private static async Task<bool> WasMigratedManuallyAsync(LibvirtGuest guest) =>
        guest.OutgoingMigration.IsCompleted
            ? !await guest.OutgoingMigration.ConfigureAwait(false)
                && await guest.ExitReported.Task.ConfigureAwait(false) == GuestExitReason.MigratedAway
            : guest.PauseReason == Standstill.Leaving;
}

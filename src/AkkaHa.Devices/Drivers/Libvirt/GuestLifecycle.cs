using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Devices.Drivers.Libvirt.Domains;
using AkkaHa.Devices.Drivers.Libvirt.Rpc;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Inventory.Libvirt;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Drivers.Libvirt;

/// <summary>Starts, resets, stops and kills guests. A kill uses a signal, because libvirt may hang.</summary>
internal sealed class GuestLifecycle(
    LibvirtSettings settings, LibvirtApi libvirt, GuestTable table, GuestMonitor monitor, MigrationMarks marks,
    UnansweredStarts starts, DomainStore store, TimeProvider time)
{
    private static readonly TimeSpan _poll = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan _killPoll = TimeSpan.FromMilliseconds(250);

    // When a lease expires, there is no more time than this to wait for a hung libvirt.
    private static readonly TimeSpan _queryBeforeKillTimeout = TimeSpan.FromMilliseconds(300);

    private readonly SlowCalls _slow = new(libvirt, settings.Timeouts, time);
    private readonly LibvirtRefusals _refusals = new(settings, libvirt);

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
        return await FindAutostartedAsync(definition, cancellationToken).ConfigureAwait(false) switch
        {
            { IsAnswered: false } silence => Failed(silence.Problem + ".") with { Verdict = StartVerdict.Unreachable },
            { Value: { } domain } => Failed(
                $"libvirt autostarts it when this host boots. Run 'virsh -c {settings.Uri} autostart --disable "
                + $"{DomainArgument.ForOperator(domain.Name, domain.Uuid)}'."),
            _ => null,
        };
    }

    public async Task<StartOutcome> ContinueAsync(ResourceId id, CancellationToken cancellationToken = default)
    {
        if (table.Find(id) is not { } guest)
            return new StartOutcome(StartVerdict.Failed, $"{id} cannot be resumed: it is not active on this node.");
        starts.Claim(guest);
        try
        {
            var resumed = await _slow.RunAsync(
                (limit, stop) => libvirt.Within(limit, stop).ResumeAsync(guest.Uuid), GuestTimeouts.Start(memoryMib: 0),
                cancellationToken).ConfigureAwait(false);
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
        await AwaitOperationAsync(id, timeout, cancellationToken).ConfigureAwait(false);
        if (table.Find(id) is not { } guest)
            return WithoutProcess(id);
        // A guest that ignores the power button is killed after the timeout.
        Task Press(TimeSpan within) => libvirt.Within(within, cancellationToken).PressPowerButtonAsync(guest.Uuid);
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
        return table.Find(id) is { } guest
            ? await KillAsync(guest, cancellationToken).ConfigureAwait(false)
            : WithoutProcess(id);
    }

    public async Task<string?> ResetAsync(ResourceId id, CancellationToken cancellationToken = default) =>
        table.Find(id) is not { } guest ? $"{id} is not active on this node"
        // A reset would hide the migration from the next daemon.
        : await monitor.IsPausedByManualMigrationAsync(guest, settings.Timeouts.Command).ConfigureAwait(false)
            ? $"{id} was not reset: it is paused by a manual migration"
        : (await libvirt.Until(cancellationToken).ResetAsync(guest.Uuid).ConfigureAwait(false)).Problem is { } problem
            ? $"{id} cannot be reset: {problem}"
        : null;

    public async Task<string?> RetryIoAsync(ResourceId id, CancellationToken cancellationToken)
    {
        if (table.Find(id) is not { } guest
            || !await monitor.IsPausedByDiskErrorAsync(guest, cancellationToken).ConfigureAwait(false))
            return null;
        return (await libvirt.Until(cancellationToken).ResumeAsync(guest.Uuid).ConfigureAwait(false)).Problem;
    }

    // A list of all domains would wait for each one that is in a slow hook.
    private async Task<LibvirtAnswer<DomainIdentity>> FindAutostartedAsync(
        VmDefinition definition, CancellationToken cancellationToken)
    {
        var patient = libvirt.Within(settings.Timeouts.Spawn, cancellationToken);
        var lookups = await Task.WhenAll(patient.FindAsync(definition.GuestName), patient.FindAsync(definition.Uuid))
            .ConfigureAwait(false);
        foreach (var found in lookups.Where(lookup => lookup.Value is not null || !lookup.IsAnswered))
        {
            if (found.Value is not { } domain)
                return found;
            var autostart = await patient.HasAutostartAsync(domain.Uuid).ConfigureAwait(false);
            if (autostart.Value || !autostart.IsAnswered)
                return new(domain, autostart.Problem) { IsAnswered = autostart.IsAnswered };
        }

        return new(null, null);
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
            Task<LibvirtAnswer> Create(DomainStart start) => CreateAsync(definition, start, cancellationToken);
            var created = definition.Driver is { IsFollowed: true }
                ? await store.StartAsync(definition, token, Create, cancellationToken).ConfigureAwait(false)
                : await Create(new(DomainXml.Of(definition, token, settings))).ConfigureAwait(false);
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
    private async Task<LibvirtAnswer> CreateAsync(
        VmDefinition definition, DomainStart start, CancellationToken cancellationToken)
    {
        var xml = start.Xml;
        var limit = definition.StartLimit(hasHostDevices: xml.Contains("hostdev", StringComparison.Ordinal));
        var started = time.GetTimestamp();
        while (true)
        {
            var hadStatusFile = _refusals.HasStatusFile(xml);
            var answer = await CreateOnceAsync(definition, start, limit, cancellationToken).ConfigureAwait(false);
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

    // libvirt continues a start after its client has disconnected. Killing the process is the only way to cancel it.
    private async Task<LibvirtAnswer> CreateOnceAsync(
        VmDefinition definition, DomainStart start, TimeSpan limit, CancellationToken cancellationToken)
    {
        Task<LibvirtAnswer> Create(LibvirtApi api) =>
            start.IsRestore ? api.StartPausedAsync(definition.Uuid) : api.CreatePausedAsync(start.Xml);

        using var abandon = new CancellationTokenSource();
        var creating = _slow.RunAsync((within, stop) => Create(libvirt.Within(within, stop)), limit, abandon.Token);
        await ((Task)creating.WaitAsync(cancellationToken)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var cancelled = time.GetTimestamp();
        while (!await creating.IsCompletedWithinAsync(_killPoll, time, CancellationToken.None).ConfigureAwait(false))
        {
            if (table.Find(definition.Id) is { } guest)
            {
                guest.KillSent = true;
                guest.Process.Kill();
            }

            if (time.GetElapsedTime(cancelled) >= settings.Timeouts.Spawn)
            {
                await abandon.CancelAsync().ConfigureAwait(false);
                return new LibvirtAnswer("it was cancelled") { IsAnswered = false };
            }
        }

        return await creating.ConfigureAwait(false);
    }

    private async Task<StartOutcome> NotSpawnedAsync(VmDefinition definition, LibvirtAnswer created)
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

using System.Globalization;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Hypervisors.Libvirt.Domains;

namespace AkkaHa.Devices.Hypervisors.Libvirt;

/// <summary>Starts, resets, stops and kills guests. A kill is a signal, because libvirt may hang.</summary>
internal sealed class GuestLifecycle(
    LibvirtSettings settings, Virsh virsh, GuestTable table, GuestMonitor monitor, MigrationMarks marks,
    UnansweredStarts starts, DomainStore store, TimeProvider time)
{
    private static readonly TimeSpan _poll = TimeSpan.FromMilliseconds(50);

    // The end of a lease leaves no more time for a libvirt that hangs.
    private static readonly TimeSpan _lastQuery = TimeSpan.FromMilliseconds(300);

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

    /// <summary>What keeps a copy of the guest from being made here; null if nothing does.</summary>
    public async Task<StartOutcome?> ObstacleAsync(VmDefinition definition, CancellationToken cancellationToken)
    {
        StartOutcome Failed(string why) => new(StartVerdict.Failed, $"{definition.Id} was not started: {why}");

        var isGenerated = definition.Driver is not { IsFollowed: true };
        if (isGenerated && DomainXml.Refusal(definition) is { } refusal)
            return Failed(refusal);
        if (table.Find(definition.Id) is { } there)
        {
            async Task<RunState> StateAsync() => (await monitor.ListAsync(cancellationToken).ConfigureAwait(false))
                .FirstOrDefault(guest => guest.ProcessId == there.Process.Id)?.State ?? RunState.Unknown;
            return await there.StartedAgainAsync(definition, StateAsync).ConfigureAwait(false);
        }

        if (!isGenerated)
            return null;
        var autostarted = await virsh.RunAsync(settings.Timeouts.Command, cancellationToken, "list", "--all",
            "--autostart", "--name", "--uuid").ConfigureAwait(false);
        var verdict = autostarted.IsHeard ? StartVerdict.Failed : StartVerdict.Unreachable;
        if (autostarted.Problem is { } problem)
            return Failed(problem + ".") with { Verdict = verdict };
        return autostarted.Output.Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries)
            .Any(word => word == definition.GuestName || word == definition.Uuid.ToString())
            ? Failed(
                "libvirt autostarts it when this host boots. "
                + $"Run 'virsh -c {settings.Uri} autostart --disable {definition.GuestName}'.")
            : null;
    }

    public async Task<StartOutcome> ContinueAsync(ResourceId id, CancellationToken cancellationToken = default)
    {
        if (table.Find(id) is not { } guest)
            return new StartOutcome(StartVerdict.Failed, $"{id} cannot be resumed: it is not active on this node.");
        starts.Claim(guest);
        try
        {
            var resumed = await virsh.RunAsync(settings.Timeouts.Spawn, cancellationToken, "resume", guest.Domain)
                .ConfigureAwait(false);
            if (resumed.Problem is null)
                return new StartOutcome(StartVerdict.Started, $"{id} runs (process {guest.Process.Id}).",
                    guest.Report(monitor.HasRun(guest)));

            // Whether it runs is not known, and a start that failed must leave nothing: the caller may go elsewhere
            // with it.
            var killed = await KillAsync(guest, CancellationToken.None).ConfigureAwait(false);
            return new StartOutcome(
                StartVerdict.Failed, $"{id} could not be resumed: {resumed.Problem}. {killed.Detail}",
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
        if (table.Find(id) is not { } guest)
            return new StopOutcome(StopVerdict.NotRunning, $"{id} is not active on this node.");
        // A guest that does not listen is killed when its time is over.
        Task Press(TimeSpan within) =>
            virsh.RunAsync(within, cancellationToken, "shutdown", guest.Domain, "--mode", "acpi");
        if (await guest.ShutDownAsync(timeout, settings.Timeouts, Press, time, cancellationToken).ConfigureAwait(false))
        {
            await table.ForgottenAsync(guest, cancellationToken).ConfigureAwait(false);
            await store.FlushAsync(guest.Uuid).ConfigureAwait(false);
            var wasMoved = await WasMovedAsync(guest).ConfigureAwait(false);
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
            : new StopOutcome(StopVerdict.NotRunning, $"{id} is not active on this node.");
    }

    public async Task<string?> ResetAsync(ResourceId id, CancellationToken cancellationToken = default) =>
        table.Find(id) is not { } guest ? $"{id} is not active on this node"
        // A reset would hide that from the next daemon.
        : await monitor.IsLeavingAsync(guest, settings.Timeouts.Command).ConfigureAwait(false)
            ? $"{id} was not reset: it is paused by a manual migration"
        : (await virsh.RunAsync(settings.Timeouts.Command, cancellationToken, "reset", guest.Domain)
            .ConfigureAwait(false)).Problem is { } problem ? $"{id} cannot be reset: {problem}"
        : null;

    private async Task<StartOutcome> SpawnAsync(
        VmDefinition definition, Token token, CancellationToken cancellationToken)
    {
        if (await ObstacleAsync(definition, cancellationToken).ConfigureAwait(false) is { } obstacle)
            return obstacle;
        try
        {
            // Somebody may have removed it since the daemon began.
            Directory.CreateDirectory(settings.RunDirectory);
            marks.ForgetArrival(definition.GuestName);
            marks.ForgetSending(definition.GuestName);
            // Libvirt goes on with what it has begun, whoever asked for it: its answer is waited for, and what it
            // made is ended then.
            var created = definition.Driver is { IsFollowed: true }
                ? await store.StartAsync(definition, token, CreateAsync, cancellationToken).ConfigureAwait(false)
                : await CreateAsync(DomainXml.Of(definition, token, settings)).ConfigureAwait(false);
            if (!created.IsHeard)
                starts.GiveUp(definition.GuestName, token);
            cancellationToken.ThrowIfCancellationRequested();
            if (created.Problem is null && table.Find(definition.Id) is { } guest)
                return new StartOutcome(
                    StartVerdict.Started, $"{definition.Id} is spawned and paused (process {guest.Process.Id}).",
                    guest.Report(RunState.Prelaunch));
            var failed = await NotSpawnedAsync(definition, created.Problem ?? "its process exited immediately")
                .ConfigureAwait(false);
            return failed is { Verdict: StartVerdict.Failed, Guest: null } && !created.IsHeard
                ? failed with { Verdict = StartVerdict.Unreachable }
                : failed;
        }
        catch (OperationCanceledException)
        {
            await KillAsync(definition.Id, CancellationToken.None).ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Creates the domain. One that has just ended may still be in libvirt's books for a moment.</summary>
    private async Task<VirshAnswer> CreateAsync(string xml)
    {
        var started = time.GetTimestamp();
        while (true)
        {
            var answer = await virsh.RunAsync(xml, settings.Timeouts.Spawn, CancellationToken.None,
                ["create", "/dev/stdin", "--paused"]).ConfigureAwait(false);
            if (answer.Problem?.Contains("already active", StringComparison.Ordinal) != true
                || time.GetElapsedTime(started) >= settings.Timeouts.Death)
                return answer;
            await Task.Delay(_poll, time).ConfigureAwait(false);
        }
    }

    private async Task<StartOutcome> NotSpawnedAsync(VmDefinition definition, string problem)
    {
        // An answer that did not come in time says nothing: libvirt may have spawned it all the same.
        var killed = await KillAsync(definition.Id, CancellationToken.None).ConfigureAwait(false);
        if (!killed.IsGone && table.Find(definition.Id) is { } left)
            return new StartOutcome(StartVerdict.Failed, killed.Detail, left.Report(RunState.Unknown));
        var verdict = StartTrouble.Judge(problem);
        return new StartOutcome(verdict, verdict == StartVerdict.DiskLocked
            ? $"{definition.Id} was not started: a disk is held by another process, here or on another node. {problem}."
            : $"{definition.Id} did not start: {problem}.");
    }

    private async Task<StopOutcome> KillAsync(LibvirtGuest guest, CancellationToken cancellationToken)
    {
        await monitor.IsLeavingAsync(guest, _lastQuery).ConfigureAwait(false);
        if (!guest.Process.HasExited)
            guest.KillSent = true;
        if (!await guest.Process.KillAndWaitAsync(settings.Timeouts.Death, time).ConfigureAwait(false))
        {
            return new StopOutcome(StopVerdict.Failed,
                $"The process {guest.Process.Id} of {guest.Name} was sent SIGKILL and has not exited after "
                + string.Create(
                    CultureInfo.InvariantCulture,
                    $"{settings.Timeouts.Death.TotalSeconds:0.#} s: its storage may be hung. "
                    + $"It is treated as running."));
        }

        await table.ForgottenAsync(guest, cancellationToken).ConfigureAwait(false);
        return new StopOutcome(StopVerdict.Killed, $"The process {guest.Process.Id} of {guest.Name} is gone.")
        {
            WasLeaving = await WasMovedAsync(guest).ConfigureAwait(false),
        };
    }

    /// <summary>
    /// Whether a guest that has ended was migrated by hand, perhaps while this node waited for its end.
    /// </summary>
    private static async Task<bool> WasMovedAsync(LibvirtGuest guest) =>
        guest.Departure.IsCompleted
            ? !await guest.Departure.ConfigureAwait(false)
                && await guest.EndTold.Task.ConfigureAwait(false) == GuestExitReason.MigratedAway
            : guest.Standstill == Standstill.Leaving;
}

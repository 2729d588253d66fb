using System.Text.Json.Nodes;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Host.Migration;
using AkkaHa.Devices.Host.Qemu;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Inventory.Qmp;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Drivers.Qemu;

/// <summary>Drives a live migration over the guests' QMP connections.</summary>
internal sealed class QemuMigration(QemuSettings settings, TimeProvider time)
{
    private static readonly TimeSpan ProgressInterval = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan SettleInterval = TimeSpan.FromMilliseconds(5);

    private readonly QemuTls _tls = new(settings);

    /// <summary>Makes a destination listen, and returns the address for the source.</summary>
    /// <exception cref="QmpException">QEMU refused.</exception>
    public async Task<string> ListenAsync(LiveGuest guest, string listen, CancellationToken cancellationToken)
    {
        // Late activation: the destination opens the disks only when it resumes, so the source can reclaim them until
        // then.
        await SetCapabilitiesAsync(
            guest, ["events", "late-block-activate", "pause-before-switchover"], cancellationToken)
            .ConfigureAwait(false);
        var ticket = await _tls.AcceptAsync(guest, cancellationToken).ConfigureAwait(false);
        await guest.ExecuteAsync(
            "migrate-incoming", new JsonObject { ["uri"] = listen }, settings.Timeouts.Command, cancellationToken)
            .ConfigureAwait(false);
        if (!listen.StartsWith("tcp:", StringComparison.Ordinal))
            return IncomingAddress.WithTicket(listen, ticket);
        var info = await guest.ExecuteAsync("query-migrate", null, settings.Timeouts.Command, cancellationToken)
            .ConfigureAwait(false);
        var port = info?["socket-address"] is JsonArray { Count: > 0 } addresses
            ? addresses[0]?["port"]?.GetValue<string>()
            : null;
        var bound = port is null ? listen : $"{listen[..listen.LastIndexOf(':')]}:{port}";
        return IncomingAddress.WithTicket(bound, ticket);
    }

    public async Task<MigrationOutcome> CopyAsync(
        LiveGuest guest, ResourceId id, string address, MigrationLimits limits, Action<MigrationProgress> onProgress,
        CancellationToken cancellationToken)
    {
        if (guest.HasLostMonitor)
        {
            guest.IsUnsendable = true;
            return new MigrationOutcome(
                MigrationStage.Failed,
                $"{id} cannot be migrated: its monitor socket {guest.Files.Socket} was removed. "
                + $"To restart it on another node: akkaha relocate {id} NODE");
        }

        (address, var ticket) = IncomingAddress.Split(address);
        if (IncomingAddress.UriFor(address, HostInventory.CommandLineOf(guest.Process.Id).Arguments) is not { } uri)
        {
            return new MigrationOutcome(
                MigrationStage.Failed,
                $"{id} was not migrated: its guest agent would get another PCI address at the destination. "
                + $"Upgrade all nodes, or restart it there: akkaha relocate {id} NODE");
        }

        var moved = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        void OnEvent(QmpEvent qmpEvent)
        {
            if (qmpEvent.Name is not ("MIGRATION" or "STOP"))
                return;
            var fresh = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            Interlocked.Exchange(ref moved, fresh).TrySetResult();
        }

        guest.EventReceived += OnEvent;
        var (isOrdered, isBegun) = (false, false);
        try
        {
            if (await WrittenSinceStartAsync(guest, cancellationToken).ConfigureAwait(false) is { } file)
            {
                return new MigrationOutcome(
                    MigrationStage.Failed,
                    $"{id} was not migrated: it writes to {file}, which it was not started with, "
                    + "for example after a snapshot. It keeps running here. Set that disk with "
                    + $"'akkaha set {id} --disk', then restart it on another node: akkaha relocate {id} NODE");
            }

            await SetCapabilitiesAsync(guest, ["events", "pause-before-switchover"], cancellationToken)
                .ConfigureAwait(false);
            await SetCapabilitiesAsync(guest, ["auto-converge"], limits.AutoConverge, cancellationToken)
                .ConfigureAwait(false);
            await _tls.ConnectAsync(guest, ticket, cancellationToken).ConfigureAwait(false);
            var parameters = new JsonObject
            {
                ["downtime-limit"] = (long)limits.Downtime.TotalMilliseconds,
                ["max-bandwidth"] = limits.BandwidthBytes ?? long.MaxValue,
            };
            await guest.ExecuteAsync("migrate-set-parameters", parameters, settings.Timeouts.Command, cancellationToken)
                .ConfigureAwait(false);
            isOrdered = true;
            await guest.ExecuteAsync(
                "migrate", new JsonObject { ["uri"] = uri }, settings.Timeouts.Command, cancellationToken)
                .ConfigureAwait(false);
            isBegun = true;
            var tuner = new MigrationTuner(id, limits);
            var started = time.GetTimestamp();
            while (true)
            {
                // Read before the poll, so that an event during the poll is not missed.
                var next = Volatile.Read(ref moved).Task;
                // QEMU's monitor blocks while it collects the dirty pages of a large guest.
                var (outcome, progress) = await ReadAsync(guest, id, settings.Timeouts.Spawn, cancellationToken)
                    .ConfigureAwait(false);
                var (elapsed, downtime) = (time.GetElapsedTime(started), tuner.Downtime);
                // Memory flows only over an established connection.
                var isTicketUsed = progress is { TransferredBytes: > 0 } || outcome.Stage is MigrationStage.Failed;
                if (ticket is not null && isTicketUsed)
                {
                    await _tls.ResetAsync(guest, cancellationToken).ConfigureAwait(false);
                    ticket = null;
                }

                if (progress is not null)
                    onProgress(tuner.Observe(progress, elapsed));
                if (outcome.Stage is MigrationStage.AtSwitchOver
                    && await WrittenSinceStartAsync(guest, cancellationToken).ConfigureAwait(false) is { } since)
                    return await AbortAsync(
                        guest, id, $"it started writing to {since} during the migration").ConfigureAwait(false);
                if (outcome.Stage is not MigrationStage.Copying)
                    return outcome;
                if (tuner.ReasonToAbort(elapsed) is { } reason)
                    return await AbortAsync(guest, id, reason).ConfigureAwait(false);
                if (tuner.Downtime != downtime)
                    await SetDowntimeAsync(guest, tuner.Downtime, cancellationToken).ConfigureAwait(false);
                await next.IsCompletedWithinAsync(ProgressInterval, time, cancellationToken).ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException)
        {
            if (isOrdered)
                await AbortAsync(guest, id, "it was cancelled").ConfigureAwait(false);
            throw;
        }
        // QEMU has not started HA's migration. Any migration that it reports now is someone else's.
        catch (QmpException e) when (!isOrdered || (!isBegun && e.IsRefusal))
        {
            return new MigrationOutcome(MigrationStage.Failed, $"The migration of {id} failed before it began: {e.Message}");
        }
        catch (QmpException e)
        {
            return await AfterErrorAsync(guest, id, e.Message).ConfigureAwait(false);
        }
        finally
        {
            guest.EventReceived -= OnEvent;
        }
    }

    private async Task SetDowntimeAsync(LiveGuest guest, TimeSpan downtime, CancellationToken cancellationToken)
    {
        var parameters = new JsonObject { ["downtime-limit"] = (long)downtime.TotalMilliseconds };
        await guest.ExecuteAsync("migrate-set-parameters", parameters, settings.Timeouts.Command, cancellationToken)
            .ConfigureAwait(false);
    }

    private async Task<string?> WrittenSinceStartAsync(LiveGuest guest, CancellationToken cancellationToken)
    {
        var devices = await guest.ExecuteAsync("query-block", null, settings.Timeouts.Command, cancellationToken)
            .ConfigureAwait(false);
        return BlockDevices.WrittenSinceStart(devices, HostInventory.CommandLineOf(guest.Process.Id).Arguments);
    }

    public async Task<MigrationOutcome> CompleteAsync(LiveGuest guest, ResourceId id, CancellationToken cancellationToken)
    {
        try
        {
            guest.HandOver();
            var arguments = new JsonObject { ["state"] = "pre-switchover" };
            await guest.ExecuteAsync("migrate-continue", arguments, settings.Timeouts.Command, cancellationToken)
                .ConfigureAwait(false);
        }
        catch (QmpException e)
        {
            return await AfterErrorAsync(guest, id, e.Message).ConfigureAwait(false);
        }
        return await SettledAsync(guest, id).ConfigureAwait(false);
    }

    public async Task<MigrationOutcome> AbortAsync(LiveGuest guest, ResourceId id, string reason)
    {
        var before = await StageAsync(guest, id, CancellationToken.None).ConfigureAwait(false);
        if (before.Stage == MigrationStage.Unknown)
            return before;
        try
        {
            await guest.ExecuteAsync("migrate_cancel", null, settings.Timeouts.Command, CancellationToken.None)
                .ConfigureAwait(false);
        }
        catch (QmpException e)
        {
            return await AfterErrorAsync(guest, id, $"{reason}, and could not be cancelled ({e.Message})")
                .ConfigureAwait(false);
        }
        var outcome = await SettledAsync(guest, id).ConfigureAwait(false);
        return outcome.Stage == MigrationStage.Failed
            ? outcome with { Detail = $"The migration of {id} was aborted: {reason}. It keeps running here." }
            : outcome;
    }

    public async Task<MigrationOutcome> StageAsync(LiveGuest guest, ResourceId id, CancellationToken cancellationToken)
    {
        if (guest is { IsUnsendable: true, HasLostMonitor: true })
            return new MigrationOutcome(MigrationStage.None, $"{id} is not being migrated.");
        try
        {
            return (await ReadAsync(guest, id, settings.Timeouts.Command, cancellationToken).ConfigureAwait(false)).Outcome;
        }
        catch (QmpException e)
        {
            return new MigrationOutcome(
                MigrationStage.Unknown, $"The migration state of {id} is unknown: {e.Message}");
        }
    }

    // After an error, the migration's actual state determines the outcome.
    private async Task<MigrationOutcome> AfterErrorAsync(LiveGuest guest, ResourceId id, string error)
    {
        var outcome = await StageAsync(guest, id, CancellationToken.None).ConfigureAwait(false);
        return outcome.Stage is MigrationStage.None or MigrationStage.Failed
            ? new MigrationOutcome(
                MigrationStage.Failed, $"The migration of {id} failed: {error} It keeps running here.")
            : outcome with { Detail = $"{outcome.Detail} ({error})" };
    }

    // Waits until the migration has ended, after an order to complete or cancel it.
    private async Task<MigrationOutcome> SettledAsync(LiveGuest guest, ResourceId id)
    {
        var started = time.GetTimestamp();
        while (true)
        {
            var outcome = await StageAsync(guest, id, CancellationToken.None).ConfigureAwait(false);
            if (outcome.Stage == MigrationStage.Completed)
                guest.MovedAway = true;
            var hasEnded = outcome.Stage is MigrationStage.Completed or MigrationStage.Failed or MigrationStage.None;
            if (hasEnded || guest.Process.HasExited)
                return outcome;
            if (time.GetElapsedTime(started) > settings.Timeouts.Spawn)
                return new MigrationOutcome(
                    MigrationStage.Unknown, $"The migration of {id} did not finish in time: {outcome.Detail}");
            await Task.Delay(SettleInterval, time).ConfigureAwait(false);
        }
    }

    private async Task<(MigrationOutcome Outcome, MigrationProgress? Progress)> ReadAsync(
        LiveGuest guest, ResourceId id, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var info = await guest.ExecuteAsync("query-migrate", null, timeout, cancellationToken).ConfigureAwait(false);
        var status = info?["status"]?.GetValue<string>();
        var outcome = status switch
        {
            null or "none" => new MigrationOutcome(MigrationStage.None, $"{id} is not being migrated."),
            "pre-switchover" =>
                new MigrationOutcome(MigrationStage.AtSwitchOver, $"{id} is paused at the switch-over."),
            "completed" => new MigrationOutcome(MigrationStage.Completed, $"{id} was handed over."),
            "failed" or "cancelled" => await FailedAsync().ConfigureAwait(false),
            // A manual migration. The guest already runs on the other node, and if the migration is cancelled, QEMU
            // before 10.0 resumes it here as well.
            { } post when post.StartsWith("postcopy-", StringComparison.Ordinal) =>
                new MigrationOutcome(
                    MigrationStage.Unknown,
                    $"{id} is already running on another node, which is still fetching its memory "
                    + $"from here ({post})."),
            _ => new MigrationOutcome(MigrationStage.Copying, $"{id} is being copied ({status})."),
        };
        return (outcome, info?["ram"] is JsonObject ram
            ? new MigrationProgress(Number(ram, "transferred"), Number(ram, "remaining"), Number(ram, "total"))
            {
                Pass = Number(ram, "dirty-sync-count"),
                ThrottlePercent = Number(info.AsObject(), "cpu-throttle-percentage"),
            }
            : null);

        async Task<MigrationOutcome> FailedAsync()
        {
            // QEMU resumes the source by itself after a failure, shortly after it reports the failure.
            var state = await guest.StateAsync(settings.Timeouts.Command, cancellationToken).ConfigureAwait(false);
            return state == RunState.Running
                ? new MigrationOutcome(
                    MigrationStage.Failed, $"The migration of {id} {status}{Cause(info)}. It keeps running here.")
                : new MigrationOutcome(
                    MigrationStage.Copying,
                    $"The migration of {id} {status}{Cause(info)}; the guest has not resumed yet.");
        }
    }

    private static string Cause(JsonNode? info) =>
        info?["error-desc"]?.GetValue<string>() is { Length: > 0 } cause ? $" ({cause})" : "";

    private static long Number(JsonObject json, string name) => json[name]?.GetValue<long>() ?? 0;

    /// <summary>Makes QEMU report every migration, including one that is started on another monitor.</summary>
    public Task WatchAsync(LiveGuest guest, CancellationToken cancellationToken) =>
        SetCapabilitiesAsync(guest, ["events"], cancellationToken);

    /// <summary>Prepares a guest that has arrived for migrations that are started on another monitor.</summary>
    public Task SettleAsync(LiveGuest guest, CancellationToken cancellationToken) =>
        _tls.ResetAsync(guest, cancellationToken);

    private Task SetCapabilitiesAsync(LiveGuest guest, string[] capabilities, CancellationToken cancellationToken) =>
        SetCapabilitiesAsync(guest, capabilities, isOn: true, cancellationToken);

    private Task SetCapabilitiesAsync(
        LiveGuest guest, string[] capabilities, bool isOn, CancellationToken cancellationToken)
    {
        var list = new JsonArray(
            [.. capabilities.Select(name => new JsonObject { ["capability"] = name, ["state"] = isOn })]);
        var arguments = new JsonObject { ["capabilities"] = list };
        return guest.ExecuteAsync("migrate-set-capabilities", arguments, settings.Timeouts.Command, cancellationToken);
    }
}

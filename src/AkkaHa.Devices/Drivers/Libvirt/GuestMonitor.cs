using System.Text.Json;
using System.Text.Json.Nodes;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Devices.Drivers.Libvirt.Operations;
using AkkaHa.Devices.Drivers.Libvirt.Rpc;
using AkkaHa.Devices.Fencing.Hold;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Host.Qemu;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Inventory.Libvirt;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Drivers.Libvirt;

/// <summary>Determines the guests' states from libvirt, QEMU and libvirt's status files.</summary>
internal sealed class GuestMonitor(
    LibvirtSettings settings, LibvirtApi libvirt, GuestTable table, MigrationMarks marks, UnansweredStarts starts,
    LibvirtMigration migration, DomainOperations operations, SavedMemory saved)
{
    private readonly PausedStartMarks _pausedStarts = new(settings.RunDirectory);
    private readonly HoldFile _hold = new(settings.RunDirectory);

    public async Task<IReadOnlyList<RunningGuest>> ListAsync(CancellationToken cancellationToken)
    {
        var guests = await PollAsync(cancellationToken).ConfigureAwait(false);
        await table.AwaitExitReportsAsync().ConfigureAwait(false);
        table.EndAbandoned();
        var held = table.Held.All.Select(guest => guest.Report()).ToList();
        return held.Count == 0 ? guests : [.. held.UnionBy(guests, guest => guest.Name)];
    }

    /// <summary>What libvirt is doing with the guest right now; null if nothing.</summary>
    public GuestOperation? OperationOn(ResourceId id) =>
        table.Find(id) is { } guest ? operations.Read(guest.Domain) : table.Held.Find(id)?.Operation;

    public async Task<AgentAnswer> PingAgentAsync(
        ResourceId id, TimeSpan timeout, CancellationToken cancellationToken = default)
    {
        if (table.Find(id) is not { } guest)
            return AgentAnswer.NoChannel;
        if (_hold.HeldNames()(guest.Name))
            return AgentAnswer.Silent;
        var answer = await libvirt.Within(timeout, cancellationToken)
            .AskAgentAsync(guest.Uuid, """{"execute":"guest-ping"}""").ConfigureAwait(false);
        return answer.Problem is null
            ? AgentAnswer.Answers
            : await new LibvirtRefusals(settings, libvirt).OfAgentPingAsync(guest.Uuid, cancellationToken)
                .ConfigureAwait(false);
    }

    public RunState MarkRunning(LibvirtGuest guest)
    {
        marks.ForgetArrival(guest.Name);
        table.NoteRunning(guest);
        // A poll may answer after the guest was saved.
        if (!guest.Process.HasExited)
            saved.Forget(guest.Uuid);
        (guest.PauseReason, guest.WasSeenRunning) = (Standstill.None, true);
        return RunState.Running;
    }

    /// <summary>
    /// Whether a manual migration has paused the guest. No event reports that, and the last poll may be 10 s old.
    /// </summary>
    public async Task<bool> IsPausedByManualMigrationAsync(LibvirtGuest guest, TimeSpan timeout)
    {
        if (guest is { WasSeenRunning: true, PauseReason: not Standstill.Leaving, Process.HasExited: false }
            && !marks.IsSending(guest.Name) && !_hold.HeldNames()(guest.Name))
        {
            var state = (await libvirt.Within(timeout).StateAsync(guest.Uuid).ConfigureAwait(false)).Value?.RunState;
            if (state == RunState.Incoming)
                guest.PauseReason = Standstill.Leaving;
            else if (state == RunState.Paused)
                await AskQemuAsync(guest, timeout, CancellationToken.None).ConfigureAwait(false);
        }

        return guest.PauseReason == Standstill.Leaving;
    }

    private async Task<IReadOnlyList<RunningGuest>> PollAsync(CancellationToken cancellationToken)
    {
        var arrived = table.Discover();

        // A managed domain's token is readable only a moment after its process appears.
        foreach (var refused in table.Guests.Values.Where(guest => !guest.WasSeenRunning && marks.IsRefused(guest)))
            refused.Process.Kill();
        if (table.Guests.Count == 0 && arrived.Count == 0)
            return [];
        var domains = table.Guests.Values.Select(guest => guest.Uuid).Concat(arrived.Select(guest => guest.Uuid))
            .ToHashSet();
        // The calls that pause held guests may occupy all of libvirt's workers.
        var isHeld = _hold.HeldNames();
        var unheld = domains.Except(table.Guests.Values.Where(guest => isHeld(guest.Name)).Select(g => g.Uuid)).ToList();
        var stats = await libvirt.Until(cancellationToken).StatesAsync(unheld).ConfigureAwait(false);
        var states = (stats.Value ?? []).Where(state => !state.IsShutOff)
            .ToDictionary(state => state.Domain.Uuid, state => state.RunState);
        // Lab nodes may share a process table, so guests of another libvirt are skipped. While this libvirt does not
        // answer, all are tracked.
        foreach (var guest in arrived.Where(guest => stats.Problem is not null || states.ContainsKey(guest.Uuid)))
            table.Track(guest);
        // A guest that has appeared since has no state in the answer, and would count as running.
        var asked = table.Guests.Values.Where(guest => domains.Contains(guest.Uuid));
        var reports = await Task.WhenAll(asked.Select(ReportAsync)).ConfigureAwait(false);
        return [.. reports.Where(IsAlive).OrderBy(report => report.Name, StringComparer.Ordinal)];

        bool IsAlive(RunningGuest guest) => table.Guests.GetValueOrDefault(guest.Name) is { Process.HasExited: false };

        async Task<RunningGuest> ReportAsync(LibvirtGuest guest)
        {
            if (isHeld(guest.Name))
                return guest.Report(RunState.Unknown);
            var job = operations.Read(guest.Domain);
            var state = states.GetValueOrDefault(guest.Uuid) switch
            {
                // libvirt reports the last state that it knows, and a suspended process sends no updates.
                _ when ProcessStat.IsStopped(guest.Process.Id) => RunState.Unknown,
                // QEMU cannot be asked before the job has ended.
                RunState.Paused or RunState.Incoming when job is { Kind: OperationKind.Snapshot } => PausedByJob(guest),
                RunState.Paused or RunState.Stopped =>
                    await AskQemuAsync(guest, settings.Timeouts.Command, cancellationToken).ConfigureAwait(false),
                RunState.Incoming when marks.IsSending(guest.Name) => RunState.Paused,
                RunState.Incoming => await MigrationSideStateAsync(guest, cancellationToken).ConfigureAwait(false),
                RunState.Running => await OnRunningAsync(guest).ConfigureAwait(false),
                RunState.Unknown => StateFromStatusFile(guest),
                var other => other,
            };
            if (state == RunState.Running && guest.FailedWrites.IsSuspected)
                await ReadCountersAsync(guest, cancellationToken).ConfigureAwait(false);
            return WithOperation(guest, guest.Report(starts.Judge(guest, state)), job);
        }
    }

    // libvirt's own statistics have no failed requests.
    private async Task ReadCountersAsync(LibvirtGuest guest, CancellationToken cancellationToken)
    {
        var answer = await libvirt.Until(cancellationToken)
            .AskQemuAsync(guest.Uuid, $$"""{"execute":"{{FailedWrites.Query}}"}""").ConfigureAwait(false);
        try
        {
            guest.FailedWrites.Note(answer.Value is { } json ? JsonNode.Parse(json)?["return"] : null);
        }
        catch (JsonException)
        {
            // The next poll asks again.
        }
    }

    private static RunState PausedByJob(LibvirtGuest guest)
    {
        if (guest.Operation is { Kind: OperationKind.PausedStart })
            return RunState.Prelaunch;
        guest.PauseReason = guest.PauseReason == Standstill.Leaving ? Standstill.Leaving : Standstill.PlatformTask;
        return RunState.Paused;
    }

    private RunningGuest WithOperation(LibvirtGuest guest, RunningGuest report, GuestOperation? job)
    {
        var described = report switch
        {
            // Only AkkaHa's own starts have a token.
            { State: RunState.Prelaunch, Token: null } => report with
            {
                Standstill = Standstill.PlatformTask,
                Operation = new(OperationKind.PausedStart, job?.Text ?? "a tool that has started it paused"),
            },
            { State: RunState.Incoming } when guest is { Predecessor: { } held, WasSeenRunning: false } => report with
            {
                State = RunState.Paused,
                Standstill = Standstill.PlatformTask,
                Operation = held.Operation,
            },
            _ => report with { Operation = job },
        };
        guest.Operation = described.Operation;
        if (described.State != RunState.Unknown)
            _pausedStarts.Set(guest, described.Operation is { Kind: OperationKind.PausedStart });
        return described;
    }

    public async Task<bool> IsPausedByDiskErrorAsync(LibvirtGuest guest, CancellationToken cancellationToken) =>
        await AskQemuAsync(guest, settings.Timeouts.Command, cancellationToken).ConfigureAwait(false) == RunState.Paused
        && guest.PauseReason == Standstill.DiskError;

    /// <summary>
    /// libvirt reports a guest that never ran as paused, and a panicked one as stopped. QEMU is more precise.
    /// </summary>
    private async Task<RunState> AskQemuAsync(
        LibvirtGuest guest, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var answer = await libvirt.Within(timeout, cancellationToken)
            .AskQemuAsync(guest.Uuid, """{"execute":"query-status"}""").ConfigureAwait(false);
        try
        {
            var (state, pauseReason) = QemuStatus.Of(answer.Value is { } json
                ? (string?)JsonNode.Parse(json)?["return"]?["status"]
                : null);
            var hasSentMemory = pauseReason == Standstill.MovedAway && !marks.IsSending(guest.Name);
            // The guest counts as a migration source until it runs again, whatever is done to it.
            if (guest.PauseReason == Standstill.Leaving
                || (hasSentMemory && await MayHaveMigratedAsync(guest, timeout).ConfigureAwait(false)))
                (state, pauseReason) = (RunState.Paused, Standstill.Leaving);
            else if (hasSentMemory && guest.Operation is { Kind: OperationKind.PausedStart })
                (state, pauseReason) = (RunState.Prelaunch, Standstill.Unsaid);
            else if (hasSentMemory || (state == RunState.Prelaunch && HasRun(guest)))
                (state, pauseReason) = (RunState.Paused, Standstill.Paused);
            guest.PauseReason = pauseReason;
            return state == RunState.Paused && marks.IsArrival(guest) ? RunState.Arrived : state;
        }
        catch (JsonException)
        {
            return RunState.Unknown;
        }
    }

    // QEMU also reports a paused guest as never started after a reset or a revert.
    // A paused revert of a guest that was off is a paused start.
    private bool HasRun(LibvirtGuest guest)
    {
        if (guest.WasSeenRunning || guest.Predecessor is not null)
            return true;
        using var status = new DomainStatus(guest.Process.Id, guest.Domain);
        if (!status.IsPausedBySnapshot())
            return false;
        guest.IsStartedByTool = table.WasLastSeenOff(guest) || _pausedStarts.Has(guest);
        return !guest.IsStartedByTool;
    }

    /// <summary>
    /// QEMU writes a snapshot's memory by migrating to a file, and libvirt keeps the pause reason of a guest that was
    /// paused before. Only its jobs and its log tell the two apart. Without them, the guest may run elsewhere.
    /// </summary>
    private async Task<bool> MayHaveMigratedAsync(LibvirtGuest guest, TimeSpan timeout)
    {
        if (operations.IsMigratingAway(guest.Domain))
            return true;
        var job = await libvirt.Within(timeout).LastJobAsync(guest.Uuid).ConfigureAwait(false);
        using var log = new DomainLog(guest.Process.Id, guest.Domain, settings.Uri);
        return job.Value?.Operation switch
        {
            JobOperation.MigrationOut => true,
            JobOperation.Save or JobOperation.Snapshot or JobOperation.Dump => false,
            _ => !log.RulesOutMigration(),
        };
    }

    /// <summary>
    /// One of HA's migrations may have ended while libvirt was unreachable. Its stale mark would make HA resume the
    /// source of the next migration, which may be a manual one.
    /// </summary>
    private async Task<RunState> OnRunningAsync(LibvirtGuest guest)
    {
        var outgoing = guest.OutgoingMigration;
        if (outgoing.IsCompleted && marks.IsSending(guest.Name)
            && await migration.HasEndedAsync(guest).ConfigureAwait(false) && outgoing == guest.OutgoingMigration)
            marks.ForgetSending(guest.Name);
        return MarkRunning(guest);
    }

    /// <summary>
    /// libvirt reports the same pause reason on both sides of a migration. A source whose <c>virsh</c> has died stays
    /// paused without a job, since nobody knows whether the destination runs. In that case QEMU can be queried.
    /// </summary>
    private async Task<RunState> MigrationSideStateAsync(LibvirtGuest guest, CancellationToken cancellationToken)
    {
        var job = await migration.JobAsync(guest).ConfigureAwait(false);
        var isSource = job == DomainJob.Sending || guest.PauseReason == Standstill.Leaving;
        if (!isSource && job == DomainJob.None)
        {
            var state = await AskQemuAsync(guest, settings.Timeouts.Command, cancellationToken).ConfigureAwait(false);
            isSource = guest.PauseReason == Standstill.Leaving
                || (state, guest.PauseReason) is (RunState.Paused, Standstill.Unsaid);
            // libvirt gives the same reason after a restore that leaves the guest paused.
            var isRestored = guest.Predecessor is not null || saved.IsCurrent(guest.Uuid);
            if (!isSource && state == RunState.Paused && isRestored)
                return RunState.Paused;
        }

        guest.PauseReason = isSource ? Standstill.Leaving : guest.PauseReason;
        return isSource ? RunState.Paused : RunState.Incoming;
    }

    /// <summary>
    /// Reads the state from the status file while libvirt does not answer. A paused migration source must not be kept
    /// instead of the guest that runs elsewhere, and a source that someone has resumed is a second instance. A paused
    /// start that counted as running would request its stopped guest started, and a migration's destination would be
    /// killed as a second instance.
    /// </summary>
    private RunState StateFromStatusFile(LibvirtGuest guest)
    {
        using var status = new DomainStatus(guest.Process.Id, guest.Domain);
        if (guest.PauseReason == Standstill.Leaving && status.IsRunning())
            return MarkRunning(guest);
        if (status.IsIncoming())
            return RunState.Incoming;
        guest.IsStartedByTool |= _pausedStarts.Has(guest);
        if (!status.IsPausedByMigration())
            return _pausedStarts.Has(guest) && status.IsPaused() ? RunState.Prelaunch : RunState.Unknown;
        if (!guest.WasSeenRunning)
            return RunState.Unknown;
        guest.PauseReason = marks.IsSending(guest.Name) ? guest.PauseReason : Standstill.Leaving;
        return RunState.Paused;
    }
}

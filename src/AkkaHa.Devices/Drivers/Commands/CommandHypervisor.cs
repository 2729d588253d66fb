using System.Collections.Concurrent;
using System.ComponentModel;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Inventory.Records;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Drivers.Commands;

/// <summary>
/// Runs guests through a command on the host: an operator's own, or an OCF resource agent. A command cannot spawn a
/// guest paused. The spawn therefore only writes a record, and the real start happens in the continue step, which the
/// VM host begins under its gate's lock.
/// </summary>
internal sealed partial class CommandHypervisor : IHypervisor, IGuestSearch, IGuestRepair, IDriverReports
{
    // A single status call may time out on a busy host.
    private const int FailuresBeforeWarning = 3;

    // Long enough for a transient error to pass, and short compared with a guest's start on another node.
    private static readonly TimeSpan RecheckDelay = TimeSpan.FromMilliseconds(200);

    // Every change of one guest lists all, so adding many would ask about each of them again and again.
    private static readonly TimeSpan SightingLasts = TimeSpan.FromSeconds(1);

    private readonly GuestCommands _commands;
    private readonly CommandSettings _settings;
    private readonly IToolRunner _tools;
    private readonly TimeProvider _time;
    private readonly GuestRecords _records;
    private readonly ConcurrentDictionary<ResourceId, GuestSlot> _slots = new();
    private readonly CancellationTokenSource _disposed = new();
    private readonly Task _monitoring;
    private readonly ExitWatchers _watchers = new();
    private volatile Func<ResourceId, bool> _isLeftAlone = _ => false;

    /// <summary>Creates the driver. It finds an earlier daemon's guests in the records.</summary>
    public CommandHypervisor(GuestCommands commands, CommandSettings settings, IToolRunner tools, TimeProvider time)
    {
        _commands = commands;
        _settings = settings;
        _tools = tools;
        _time = time;
        _records = new GuestRecords(settings.RunDirectory, settings.SecondDirectory, time);
        _monitoring = MonitorAsync();
    }

    public string Kind => _commands.Kind;

    public Task<HypervisorCapabilities> CapabilitiesAsync(CancellationToken cancellationToken = default) =>
        Task.FromResult(new HypervisorCapabilities(LiveMigration: false, AcpiShutdown: true, _commands.Description));

    public async Task<StartOutcome> SpawnPausedAsync(
        VmDefinition definition, Token token, CancellationToken cancellationToken = default)
    {
        using var slot = await LockAsync(definition.Id, cancellationToken).ConfigureAwait(false);
        var known = _records.Find(definition.Id);
        var record = known ?? new GuestRecord(definition, token);
        if (known is not null && !await AbortInheritedStartAsync(known, slot).ConfigureAwait(false))
            return new StartOutcome(
                StartVerdict.Failed,
                $"{definition.Id} was not started: an earlier start cannot be aborted.",
                Guest(record, RunState.Unknown));
        var (status, problem) = known is null
            ? await StatusAsync(record, cancellationToken).ConfigureAwait(false)
            : await ConfirmedStatusAsync(record, cancellationToken).ConfigureAwait(false);
        var mayStillStart = status == GuestStatus.NotRunning && known is not null
            && (!await KillStartRemainsAsync(known).ConfigureAwait(false) || AwaitsLibvirt(known));
        if (mayStillStart)
            return new StartOutcome(
                StartVerdict.Failed,
                $"{definition.Id} was not started: an earlier start cannot be aborted.",
                Guest(record, RunState.Unknown));
        if (status == GuestStatus.Failed && await RunKillAsync(record).ConfigureAwait(false) is { IsGone: false } left)
            return new StartOutcome(
                StartVerdict.Failed,
                $"{definition.Id} was not started: its previous instance on this node cannot be stopped. "
                + $"{left.Detail}",
                Guest(record, RunState.Unknown));
        switch (status)
        {
            case GuestStatus.Unknown:
                // Report no guest if this node never started it, so that the node is not required to kill it.
                return new StartOutcome(
                    StartVerdict.Unreachable,
                    $"{definition.Id} was not started: cannot determine whether it is already running. {problem}",
                    known is null ? null : Guest(record, RunState.Unknown));
            case GuestStatus.Running when known is null:
                return new StartOutcome(
                    StartVerdict.Failed,
                    $"{definition.Id} is already running here as an unmanaged instance; stop it first.",
                    Guest(record, RunState.Running));
            case GuestStatus.Running when known.Definition.Uuid != definition.Uuid:
                return new StartOutcome(
                    StartVerdict.Failed,
                    $"{definition.Id} is already running here with a different UUID ({known.Definition.Uuid}).",
                    Guest(record, RunState.Running));
            case GuestStatus.Running:
                return new StartOutcome(
                    StartVerdict.AlreadyRunning, $"{definition.Id} already runs here.", Guest(record, RunState.Running));
        }

        try
        {
            record = new GuestRecord(definition, token);
            ToolCommand[] stops =
            [
                _commands.Call(GuestAction.Stop, record, _settings.KillTimeout),
                _commands.Call(GuestAction.Kill, record, _settings.KillTimeout),
            ];
            InheritedStop.Kill(record, stops, _settings.RunDirectory);
            record = record with { StartArguments = StartOf(record).Arguments, Command = _commands.Origin };
            CallLogOf(record)?.Begin();
            (slot.IsOwn, slot.IsLeftToLibvirt, slot.AwaitsLibvirt) = (true, false, false);
            (slot.CameUp, slot.UnansweredSince) = (null, null);
            await _records.WriteAsync(record, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or TimeoutException)
        {
            return new StartOutcome(
                e is TimeoutException ? StartVerdict.Unreachable : StartVerdict.Failed,
                $"{definition.Id} was not started: its record cannot be written ({e.Message}).");
        }

        (slot.IsPrepared, slot.IsUnstarted) = (true, true);
        return new StartOutcome(
            StartVerdict.Started, $"{definition.Id} is ready to be started.", Guest(record, RunState.Paused));
    }

    public async Task<StartOutcome> ContinueAsync(ResourceId id, CancellationToken cancellationToken = default)
    {
        using var slot = await LockAsync(id, cancellationToken).ConfigureAwait(false);
        if (_records.Find(id) is not { } record)
            return new StartOutcome(StartVerdict.Failed, $"{id} was not started: this node has no record of it.");
        (slot.IsPrepared, slot.IsUnstarted) = (false, false);
        var start = slot.BeginStart(cancellationToken);
        string failure;
        try
        {
            var (result, problem) =
                await CallAsync(GuestAction.Start, record, StartLimit(record), start).ConfigureAwait(false);
            slot.IsUnstarted = result is null or { TimedOut: false, Exit.Code: > 0 };
            var (status, statusProblem) = await StatusAsync(record with { HasStarted = true }, start).ConfigureAwait(false);
            if (result is { Succeeded: true } && status == GuestStatus.Running)
            {
                slot.Runs = true;
                await _records.KeepAsync(record with { HasStarted = true }).ConfigureAwait(false);
                CallLogOf(record)?.End();
                return new StartOutcome(StartVerdict.Started, $"{id} runs.", Guest(record, RunState.Running));
            }

            failure = result is { Succeeded: true }
                ? $"The start command succeeded, but the guest is not running. {statusProblem}".TrimEnd()
                : problem;
        }
        catch (OperationCanceledException)
        {
            failure = "The start was aborted.";
        }

        // A partial start may have left it running. Do not wait for libvirt here: while a start is in progress, the
        // node sends no report to a new session and gets no restart lease.
        slot.IsLeftToLibvirt = AwaitsLibvirt(record);
        var gone = slot.IsLeftToLibvirt ? LibvirtStillStarting(record) : await RunKillAsync(record).ConfigureAwait(false);
        cancellationToken.ThrowIfCancellationRequested();
        return gone.IsGone
            ? new StartOutcome(StartVerdict.Failed, $"{id} did not start. {failure}")
            : new StartOutcome(
                StartVerdict.Failed,
                $"{id} failed to start, but may be partly running. {failure} {gone.Detail}",
                Guest(record, RunState.Unknown));
    }

    public async Task<StopOutcome> StopAsync(
        ResourceId id, TimeSpan timeout, CancellationToken cancellationToken = default)
    {
        using var slot = await LockAsync(id, cancellationToken).ConfigureAwait(false);
        if (_records.Find(id) is not { } record)
            return new StopOutcome(StopVerdict.NotRunning, $"{id} does not run here.");
        if (!await AbortInheritedStartAsync(record, slot).ConfigureAwait(false))
            return StartNotAborted(id);
        if (IsInherited(record, slot))
        {
            var (status, _) = await StatusAsync(record, cancellationToken).ConfigureAwait(false);
            record = await NoteStartedAsync(record, slot, status).ConfigureAwait(false);
        }

        var wasRunning = slot.Runs;
        var began = _time.GetTimestamp();
        // A guest that comes up after its start was aborted may run next to a copy that was started elsewhere.
        var isAbortedStart = slot.IsOwn && !record.HasStarted;
        var stopped = await (isAbortedStart ? RunKillAsync(record) : RunStopAsync(record, GuestAction.Stop, timeout))
            .ConfigureAwait(false);
        var isLate = _time.GetElapsedTime(began) >= timeout;
        if (!stopped.IsGone && !isAbortedStart && timeout > TimeSpan.Zero)
            cancellationToken.ThrowIfCancellationRequested();
        if (!stopped.IsGone && await KillAsync(record).ConfigureAwait(false) is { IsGone: true } killed)
            stopped = isLate
                ? killed.After(id, timeout)
                : killed with { Detail = $"{id} was killed because its stop command failed: {stopped.Detail}" };
        return NoteStopped(record, slot, wasRunning, stopped);
    }

    public async Task<StopOutcome> KillAsync(ResourceId id, CancellationToken cancellationToken = default)
    {
        if (_slots.TryGetValue(id, out var starting))
            starting.AbortStart();
        using var slot = await LockAsync(id, cancellationToken).ConfigureAwait(false);
        if (_records.Find(id) is not { } record)
            return new StopOutcome(StopVerdict.NotRunning, $"{id} does not run here.");
        if (!await AbortInheritedStartAsync(record, slot).ConfigureAwait(false))
            return StartNotAborted(id);
        var wasRunning = slot.Runs;
        return NoteStopped(record, slot, wasRunning, await KillAsync(record).ConfigureAwait(false));
    }

    public async Task<IReadOnlyList<RunningGuest>> ListAsync(CancellationToken cancellationToken = default)
    {
        var states = await Task.WhenAll(_records.All().Select(async record =>
                (Record: record, Status: await ListedStatusAsync(record, cancellationToken).ConfigureAwait(false))))
            .ConfigureAwait(false);
        var guests = new List<RunningGuest>();
        foreach (var (record, status) in states)
        {
            var slot = SlotOf(record.Definition.Id);
            // Even if it is reported as not running: one answer is not enough, so the monitor must confirm it.
            slot.Runs |= record.HasStarted || status == GuestStatus.Running;
            slot.AwaitsLibvirt = status != GuestStatus.Running && !slot.IsStarting && AwaitsLibvirt(record);
            if (StateOf(record, status, slot) is { } state)
                guests.Add(Guest(record, state) with { SeemsGone = status == GuestStatus.NotRunning && !slot.AwaitsLibvirt });
        }

        return guests;
    }

    /// <summary>
    /// A warning for each guest whose status has been unknown for a while. Such a guest counts as running, but may be
    /// dead.
    /// </summary>
    public IEnumerable<string> Warnings(NodeName node) =>
        from slot in _slots.OrderBy(slot => slot.Key)
        let failures = slot.Value.Failures
        let awaitsLibvirt = slot.Value.AwaitsLibvirt
            && _records.Known().Any(record => record.Definition.Id == slot.Key && !record.HasStarted)
        where awaitsLibvirt || (slot.Value.Runs && failures?.Count >= FailuresBeforeWarning)
        select awaitsLibvirt
            ? $"libvirt on {node} has not answered the start request for {slot.Key}, "
                + $"which is treated as running there until it does. {RestartLibvirt}"
            : $"{node} cannot determine whether {slot.Key} is running, so it will not be restarted if it stops. "
                + $"Fix its status command there: {failures!.Problem}";

    public bool HidesStrangers => true;

    public async Task<RunningGuest?> SearchAsync(
        VmDefinition definition, bool isPlaced, CancellationToken cancellationToken = default)
    {
        // Checked before taking the guest's lock, which a kill holds while it waits for libvirt.
        if (!SlotOf(definition.Id).IsStarting && _records.Find(definition.Id) is { } awaited && AwaitsLibvirt(awaited))
            return Guest(awaited, RunState.Unknown);
        using var slot = await LockAsync(definition.Id, cancellationToken).ConfigureAwait(false);
        var known = _records.Find(definition.Id);
        if (known is null && !isPlaced)
        {
            var sought = new GuestRecord(definition, Token.None) { Command = _commands.Origin };
            return await SearchUnmanagedAsync(sought, slot, cancellationToken).ConfigureAwait(false);
        }

        var record = known ?? new GuestRecord(definition, Token.None) { HasStarted = true, Command = _commands.Origin };
        if (!await AbortInheritedStartAsync(record, slot).ConfigureAwait(false))
            return Guest(record, RunState.Unknown);
        var (status, _) = await ConfirmedStatusAsync(record, cancellationToken).ConfigureAwait(false);
        // There is nothing to kill, and the prepared start needs its record.
        if (status == GuestStatus.NotRunning && slot.IsPrepared && !isPlaced && !record.HasStarted)
            return null;
        if (status is GuestStatus.NotRunning or GuestStatus.Failed
            && (await RunKillAsync(record).ConfigureAwait(false)).IsGone)
        {
            slot.Runs = false;
            return null;
        }

        return AwaitsLibvirt(record)
            ? Guest(record, RunState.Unknown)
            : await TrackAsync(record, slot, status).ConfigureAwait(false);
    }

    public bool HasDiskOf(ResourceId living, VmDefinition other) =>
        _records.Find(living)?.Definition.SharesDiskWith(other) == true;

    private async Task<RunningGuest?> SearchUnmanagedAsync(
        GuestRecord record, GuestSlot slot, CancellationToken cancellationToken)
    {
        var (first, problem) = await CallAsync(GuestAction.Status, record, _settings.StatusTimeout, cancellationToken)
            .ConfigureAwait(false);
        var isMissing = first is null
            ? ToolPath.Find(_commands.Call(GuestAction.Status, record, _settings.StatusTimeout).Program) is null
            : _commands.IsNotInstalled(first);
        // A program that was never installed cannot have started the guest. One that was installed may have disappeared
        // since the start, as during an upgrade.
        if (isMissing)
            return slot.WasInstalled
                ? throw new IOException(
                    $"cannot determine whether {record.Definition.Id} was started manually. "
                    + $"{problem} If this is intended, restart the daemon.")
                : null;
        var status = StatusOf(record, first);
        if (status is GuestStatus.NotRunning or GuestStatus.Failed)
            (status, problem) = await RecheckAsync(record, cancellationToken).ConfigureAwait(false);
        return status switch
        {
            GuestStatus.Running => await TrackAsync(record, slot, status).ConfigureAwait(false),
            GuestStatus.Unknown =>
                throw new IOException(
                    $"cannot determine whether {record.Definition.Id} was started manually. {problem}"),
            // A failed guest may still write, so it is stopped. It is not reported as running, or a stale pidfile would
            // look like a split brain.
            GuestStatus.Failed when await StopFailedAsync(record).ConfigureAwait(false) is { } reason =>
                throw new IOException(reason),
            _ => null,
        };
    }

    /// <summary>Stops a guest that its agent reports as failed. Returns why it may still run, or null.</summary>
    private async Task<string?> StopFailedAsync(GuestRecord record) =>
        _isLeftAlone(record.Definition.Id)
            ? $"{record.Definition.Id} has failed here according to its status command, "
                + "and HA is not allowed to stop it."
        : await RunKillAsync(record with { HasStarted = true }).ConfigureAwait(false) is { IsGone: false } left
            ? left.Detail
            : null;

    private async Task<RunningGuest> TrackAsync(GuestRecord record, GuestSlot slot, GuestStatus status)
    {
        await _records.KeepAsync(record with { HasStarted = true }).ConfigureAwait(false);
        slot.Runs = true;
        return Guest(record, status == GuestStatus.Running ? RunState.Running : RunState.Unknown);
    }

    public void LeaveAlone(Func<ResourceId, bool> isLeftAlone) => _isLeftAlone = isLeftAlone;

    public IDisposable Watch(Action<GuestExit> onExit) => _watchers.Add(onExit);

    public async ValueTask DisposeAsync()
    {
        await _disposed.CancelAsync().ConfigureAwait(false);
        await _monitoring.ConfigureAwait(false);
        await _records.SettleAsync().ConfigureAwait(false);
        _watchers.Clear();
    }

    private async Task MonitorAsync()
    {
        while (!_disposed.IsCancellationRequested)
        {
            await Task.Delay(_settings.MonitorInterval, _time, _disposed.Token)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            foreach (var (id, slot) in _slots)
            {
                // A hung poll keeps its guest's lock, and delays no other guest.
                if (slot.Runs && slot.TryTake())
                    _ = PollAsync(id, slot);
                // The earlier an unanswered call is noticed, the more reliably a later libvirt restart is detected.
                else if (slot.IsStarting
                    && _records.Known().FirstOrDefault(record => record.Definition.Id == id) is { } starting)
                    _ = IsUnanswered(starting);
            }
        }
    }

    /// <summary>
    /// Polls a guest. Its exit is reported only after two status calls agree and its command has stopped any remains:
    /// the answers may be wrong, and the guest is then started elsewhere.
    /// </summary>
    private async Task PollAsync(ResourceId id, GuestSlot slot)
    {
        using var ended = slot;
        try
        {
            if (!slot.Runs || _records.Find(id) is not { } record)
                return;
            var (status, problem) = await ConfirmedStatusAsync(record, _disposed.Token).ConfigureAwait(false);
            slot.Failures = status == GuestStatus.Unknown
                ? new StatusFailures((slot.Failures?.Count ?? 0) + 1, slot.Failures?.Problem ?? problem)
                : null;
            record = await NoteStartedAsync(record, slot, status).ConfigureAwait(false);
            slot.IsStuck &= status != GuestStatus.Running;
            // Agents report a failure while an operator works on the guest or on its host.
            var mayKeepRunning = status is GuestStatus.Running or GuestStatus.Unknown || slot.IsStuck
                || (status == GuestStatus.Failed && _isLeftAlone(id));
            if (mayKeepRunning)
                return;
            var gone = await RunKillAsync(record).ConfigureAwait(false);
            slot.IsStuck = !gone.IsGone;
            slot.Runs = !gone.IsGone;
            if (gone.IsGone)
                ReportExit(
                    record,
                    GuestExitReason.Crashed,
                    status == GuestStatus.Failed
                        ? $"{id} was stopped because its status command reported a failure."
                        : $"{id} is no longer running according to its status command.");
        }
        catch (OperationCanceledException)
        {
            // The daemon is exiting; the next one polls again.
        }
    }

    private RunState? StateOf(GuestRecord record, GuestStatus status, GuestSlot slot) => status switch
    {
        GuestStatus.Running => RunState.Running,
        GuestStatus.Unknown => RunState.Unknown,
        // Not Prelaunch: such a guest is killed before the node's first report, and this one cannot be killed.
        _ when slot.AwaitsLibvirt => RunState.Unknown,
        _ when IsInherited(record, slot) || (slot.IsLeftToLibvirt && !record.HasStarted) => RunState.Prelaunch,
        // Only a stop order can remove its remains now, and that order reports why it fails.
        _ when slot.IsStuck => RunState.Stopped,
        _ when record.HasStarted || slot.IsStarting || status == GuestStatus.Failed => RunState.Unknown,
        _ => null,
    };

    // A start that an earlier daemon began but did not see finish.
    private static bool IsInherited(GuestRecord record, GuestSlot slot) => !record.HasStarted && !slot.IsOwn;

    /// <summary>
    /// Marks an inherited start as successful once its command has exited and the guest runs. Otherwise a stop would
    /// kill the guest as the remains of a start.
    /// </summary>
    private async Task<GuestRecord> NoteStartedAsync(GuestRecord record, GuestSlot slot, GuestStatus status)
    {
        var hasSucceeded = status == GuestStatus.Running && IsInherited(record, slot)
            && ProcessesOf(record).Commands(StartOf(record)).Count == 0;
        if (!hasSucceeded)
            return record;
        await _records.KeepAsync(record with { HasStarted = true }).ConfigureAwait(false);
        return record with { HasStarted = true };
    }

    private Task<bool> AbortInheritedStartAsync(GuestRecord record, GuestSlot slot) =>
        IsInherited(record, slot) ? ProcessesOf(record).AbortAsync(StartOf(record)) : Task.FromResult(true);

    private TimeSpan StartLimit(GuestRecord record) =>
        record.Definition.StartTimeout ?? _settings.StartTimeout ?? record.Definition.StartLimit();

    private ToolCommand StartOf(GuestRecord record) =>
        CommandsOf(record).Call(GuestAction.Start, record, StartLimit(record));

    /// <summary>
    /// Kills the processes that an aborted start has left. They could start the guest after it was reported as not
    /// running.
    /// </summary>
    private Task<bool> KillStartRemainsAsync(GuestRecord record) =>
        record.HasStarted ? Task.FromResult(true) : ProcessesOf(record).KillAllAsync();

    private StartProcesses ProcessesOf(GuestRecord record) => new(record, _records.Known, _settings, _time);

    /// <summary>
    /// The command that started a guest. Only that one can reliably find and stop it, so changed settings apply from
    /// the guest's next start.
    /// </summary>
    private GuestCommands CommandsOf(GuestRecord record) =>
        record.Command is { } origin ? _commands.With(origin) : _commands;

    private static StopOutcome StartNotAborted(ResourceId id) =>
        new(StopVerdict.Failed, $"{id} is treated as running: processes left by its start cannot be killed.")
        {
            IsExiting = true,
        };

    private Task<StopOutcome> RunKillAsync(GuestRecord record) =>
        RunStopAsync(record, GuestAction.Kill, _settings.KillTimeout);

    private async Task<StopOutcome> RunStopAsync(GuestRecord record, GuestAction action, TimeSpan timeout)
    {
        if (!await KillStartRemainsAsync(record).ConfigureAwait(false))
            return StartNotAborted(record.Definition.Id);
        var answerTimeout = timeout < _settings.KillTimeout ? timeout : _settings.KillTimeout;
        var isAnswered = await ProcessesOf(record).AwaitAnswersAsync(answerTimeout).ConfigureAwait(false);
        // If the stop destroyed the domain before it was ever seen, its start would stay unanswered forever.
        if (IsUnanswered(record)
            && (await StatusAsync(record, CancellationToken.None).ConfigureAwait(false)).Status == GuestStatus.NotRunning)
            return LibvirtStillStarting(record);
        isAnswered &= !IsUnanswered(record);
        // The guest is stopped even without libvirt's answer: its domain may run already.
        var (result, problem) = await CallAsync(action, record, timeout, CancellationToken.None).ConfigureAwait(false);
        var hasStopped = result is { Succeeded: true };
        // Before the status call, so that no launcher can start the guest after the answer.
        if (!await ProcessesOf(record).KillLaunchersAsync().ConfigureAwait(false))
            return StartNotAborted(record.Definition.Id);
        // A launcher may have called virsh again during the stop.
        if (!isAnswered || ProcessesOf(record).UnansweredCalls().Count > 0)
            return LibvirtStillStarting(record);
        // An agent without its configuration answers a stop with "done" and a probe with "not running", and checks
        // nothing. Only the status call for a started guest reveals that.
        var asked = SlotOf(record.Definition.Id).IsUnstarted ? record : record with { HasStarted = true };
        // The effect of a failed call is unknown. An exec command may fail just because nothing runs.
        var (status, statusProblem) = hasStopped
            ? await StatusAsync(asked, CancellationToken.None).ConfigureAwait(false)
            : await ConfirmedStatusAsync(asked, CancellationToken.None).ConfigureAwait(false);
        if (hasStopped && status == GuestStatus.Failed)
            problem = "Its agent reported a successful stop, but still reports it as failed. "
                + "Check that the agent's configuration and programs exist on this node.";
        if (status != GuestStatus.NotRunning || (!hasStopped && _commands.HasIdempotentStop))
        {
            var detail = $"{record.Definition.Id} is treated as running. {problem} {statusProblem}".TrimEnd();
            // A command that reports a failure has finished. One that is slow, or reports success early, has not.
            var isExiting = result is { TimedOut: true } || (hasStopped && status == GuestStatus.Running);
            return new StopOutcome(StopVerdict.Failed, detail) { IsExiting = isExiting };
        }

        CallLogOf(record)?.End();
        await _records.RemoveAsync(record.Definition.Id).ConfigureAwait(false);
        return new StopOutcome(
            action == GuestAction.Stop ? StopVerdict.Stopped : StopVerdict.Killed,
            $"{record.Definition.Id} is no longer running.");
    }

    /// <summary>
    /// Kills through the command and, if that fails or is slow, by signal: at lease expiry there is no time for a hung
    /// command.
    /// </summary>
    private async Task<StopOutcome> KillAsync(GuestRecord record)
    {
        var timeout = _settings.ForceKillAfter < _settings.KillTimeout ? _settings.ForceKillAfter : _settings.KillTimeout;
        var killed = await RunStopAsync(record, GuestAction.Kill, timeout).ConfigureAwait(false);
        if (killed.IsGone)
            return killed;
        await ProcessesOf(record).KillAllAsync(ofAnyStart: true).ConfigureAwait(false);
        return await RunKillAsync(record).ConfigureAwait(false);
    }

    private StopOutcome NoteStopped(GuestRecord record, GuestSlot slot, bool wasRunning, StopOutcome outcome)
    {
        if (!outcome.IsGone)
            return outcome;
        (slot.Runs, slot.IsStuck, slot.IsPrepared, slot.Failures) = (false, false, false, null);
        var reason = outcome.Verdict == StopVerdict.Killed ? GuestExitReason.Killed : GuestExitReason.Stopped;
        if (wasRunning)
            ReportExit(record, reason, outcome.Detail);
        return outcome;
    }

    private void ReportExit(GuestRecord record, GuestExitReason reason, string detail) =>
        _watchers.Notify(new GuestExit(record.Name, record.Definition.Uuid, 0, reason, detail));

    /// <summary>Queries the status. An answer of "not running" or "failed" is checked with a second call.</summary>
    private async Task<(GuestStatus Status, string Problem)> ConfirmedStatusAsync(
        GuestRecord record, CancellationToken cancellationToken)
    {
        var first = await StatusAsync(record, cancellationToken).ConfigureAwait(false);
        return first.Status is GuestStatus.Running or GuestStatus.Unknown
            ? first
            : await RecheckAsync(record, cancellationToken).ConfigureAwait(false);
    }

    private async Task<(GuestStatus Status, string Problem)> RecheckAsync(
        GuestRecord record, CancellationToken cancellationToken)
    {
        await Task.Delay(RecheckDelay, _time, cancellationToken).ConfigureAwait(false);
        return await StatusAsync(record, cancellationToken).ConfigureAwait(false);
    }

    private async Task<(GuestStatus Status, string Problem)> StatusAsync(
        GuestRecord record, CancellationToken cancellationToken)
    {
        var (result, problem) = await CallAsync(GuestAction.Status, record, _settings.StatusTimeout, cancellationToken)
            .ConfigureAwait(false);
        var status = StatusOf(record, result);
        return (status, status is GuestStatus.Unknown or GuestStatus.Failed ? problem : "");
    }

    private async Task<GuestStatus> ListedStatusAsync(GuestRecord record, CancellationToken cancellationToken) =>
        record.HasStarted && SlotOf(record.Definition.Id) is { Runs: true, SeenRunning: { } seen }
        && seen.Token == record.Token && _time.GetElapsedTime(seen.At) < SightingLasts
            ? GuestStatus.Running
            : (await StatusAsync(record, cancellationToken).ConfigureAwait(false)).Status;

    private GuestStatus StatusOf(GuestRecord record, ToolResult? result)
    {
        var status = result is null ? GuestStatus.Unknown : _commands.StatusOf(result);
        SlotOf(record.Definition.Id).SeenRunning =
            status == GuestStatus.Running ? new(record.Token, _time.GetTimestamp()) : null;
        if (status != GuestStatus.Unknown)
            SlotOf(record.Definition.Id).WasInstalled = true;
        if (status == GuestStatus.Running && !record.HasStarted)
            SlotOf(record.Definition.Id).CameUp = record.Token;
        return status;
    }

    private async Task<(ToolResult? Result, string Problem)> CallAsync(
        GuestAction action, GuestRecord record, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var command = CommandsOf(record).Call(action, record, timeout) with { IsOutputLog = true };
        try
        {
            var marked = action switch
            {
                GuestAction.Start => GuestGroup.Within(
                    StartKeeper.Around(ProcessesOf(record).Marked(CallLogOf(record)?.WrittenBy(command) ?? command)),
                    "commands"),
                GuestAction.Status => command,
                _ => InheritedStop.Marked(command, record, _settings.RunDirectory),
            };
            var result = await _tools.RunAsync(marked, cancellationToken).ConfigureAwait(false);
            var ended = result.TimedOut
                ? FormattableString.Invariant($"timed out after {timeout.TotalSeconds:0.#} s and was killed")
                : result.Exit.ToString();
            var cause = result.LastWords.Length > 0 ? $" ({result.LastWords})" : "";
            var problem = $"'{command.Program} {string.Join(' ', command.Arguments)}' {ended}{cause}.";
            return (result, result.Succeeded ? "" : problem);
        }
        catch (Exception e) when (e is ToolMissingException or Win32Exception)
        {
            return (null, $"'{command.Program}' cannot be run. {e.Message}");
        }
    }

    private static RunningGuest Guest(GuestRecord record, RunState state) =>
        new(record.Name, record.Definition.Uuid, 0, state) { Token = record.Token };

    private GuestSlot SlotOf(ResourceId id) => _slots.GetOrAdd(id, _ => new GuestSlot());

    private async Task<GuestSlot> LockAsync(ResourceId id, CancellationToken cancellationToken)
    {
        var slot = SlotOf(id);
        await slot.TakeAsync(cancellationToken).ConfigureAwait(false);
        return slot;
    }
}

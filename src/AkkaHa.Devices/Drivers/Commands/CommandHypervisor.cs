using System.Collections.Concurrent;
using System.ComponentModel;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Host;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Hypervisors.Commands;

/// <summary>
/// Runs guests by commands of the host: an operator's own, or an OCF resource agent. Such a command cannot spawn a guest paused, so the spawn only
/// takes it into the records, and the start itself is the continuation, which the VM host begins under its gate's lock.
/// </summary>
internal sealed partial class CommandHypervisor : IHypervisor, IGuestSearch, IGuestRepair
{
    // A busy host lets a single question take too long.
    private const int DoubtsToTell = 3;

    // Long enough for what confused a command to have passed, short beside the time that a guest takes to start elsewhere.
    private static readonly TimeSpan AskAgain = TimeSpan.FromMilliseconds(200);

    private readonly GuestCommands _commands;
    private readonly CommandSettings _settings;
    private readonly IToolRunner _tools;
    private readonly TimeProvider _time;
    private readonly GuestRecords _records;
    private readonly ConcurrentDictionary<ResourceId, Turn> _turns = new();
    private readonly CancellationTokenSource _disposed = new();
    private readonly Task _monitoring;
    private readonly ExitWatchers _watchers = new();
    private volatile Func<ResourceId, bool> _isLeftAlone = _ => false;

    /// <summary>Makes the driver; it finds the guests of an earlier daemon in the records.</summary>
    public CommandHypervisor(GuestCommands commands, CommandSettings settings, IToolRunner tools, TimeProvider time)
    {
        _commands = commands;
        _settings = settings;
        _tools = tools;
        _time = time;
        _records = new GuestRecords(settings.RunDirectory, settings.SecondDirectory, time);
        _monitoring = MonitorAsync();
    }

    /// <inheritdoc />
    public string Kind => _commands.Kind;

    /// <inheritdoc />
    public Task<HypervisorCapabilities> CapabilitiesAsync(CancellationToken cancellationToken = default) =>
        Task.FromResult(new HypervisorCapabilities(LiveMigration: false, AcpiShutdown: true, _commands.Description));

    /// <inheritdoc />
    public async Task<StartOutcome> SpawnPausedAsync(VmDefinition definition, Token token, CancellationToken cancellationToken = default)
    {
        using var turn = await TurnAsync(definition.Id, cancellationToken).ConfigureAwait(false);
        var known = _records.Find(definition.Id);
        var record = known ?? new GuestRecord(definition, token);
        if (known is not null && !await EndInheritedStartAsync(known, turn).ConfigureAwait(false))
            return new StartOutcome(
                StartVerdict.Failed,
                $"{definition.Id} was not started: an earlier start cannot be aborted.",
                Guest(record, RunState.Unknown));
        var (status, problem) = await (known is null ? StatusAsync(record, cancellationToken) : SureStatusAsync(record, cancellationToken)).ConfigureAwait(false);
        if (status == GuestStatus.NotRunning && known is not null && (!await EndRestOfStartAsync(known).ConfigureAwait(false) || AwaitsLibvirt(known)))
            return new StartOutcome(
                StartVerdict.Failed,
                $"{definition.Id} was not started: an earlier start cannot be aborted.",
                Guest(record, RunState.Unknown));
        if (status == GuestStatus.Failed && await EndAsync(record, GuestAction.Kill, _settings.KillTimeout).ConfigureAwait(false) is { IsGone: false } left)
            return new StartOutcome(
                StartVerdict.Failed,
                $"{definition.Id} was not started: its previous instance on this node cannot be stopped. "
                + $"{left.Detail}",
                Guest(record, RunState.Unknown));
        switch (status)
        {
            case GuestStatus.Unknown:
                // What this node has never started is nothing that it must end.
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
                return new StartOutcome(StartVerdict.AlreadyRunning, $"{definition.Id} already runs here.", Guest(record, RunState.Running));
        }

        try
        {
            record = new GuestRecord(definition, token);
            InheritedStop.End(record, [_commands.Call(GuestAction.Stop, record, _settings.KillTimeout), _commands.Call(GuestAction.Kill, record, _settings.KillTimeout)], _settings.RunDirectory);
            record = record with { StartArguments = StartOf(record).Arguments, Command = _commands.Origin };
            CallLogOf(record)?.Begin();
            (turn.IsOwn, turn.IsLeftToLibvirt, turn.AwaitsLibvirt, turn.CameUp, turn.UnansweredSince) = (true, false, false, null, null);
            await _records.WriteAsync(record, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or TimeoutException)
        {
            return new StartOutcome(
                e is TimeoutException ? StartVerdict.Unreachable : StartVerdict.Failed,
                $"{definition.Id} was not started: its record cannot be written ({e.Message}).");
        }

        (turn.IsPrepared, turn.IsUnstarted) = (true, true);
        return new StartOutcome(StartVerdict.Started, $"{definition.Id} is ready to be started.", Guest(record, RunState.Paused));
    }

    /// <inheritdoc />
    public async Task<StartOutcome> ContinueAsync(ResourceId id, CancellationToken cancellationToken = default)
    {
        using var turn = await TurnAsync(id, cancellationToken).ConfigureAwait(false);
        if (_records.Find(id) is not { } record)
            return new StartOutcome(StartVerdict.Failed, $"{id} was not started: this node has no record of it.");
        (turn.IsPrepared, turn.IsUnstarted) = (false, false);
        var start = turn.BeginStart(cancellationToken);
        string failure;
        try
        {
            var (result, problem) = await CallAsync(GuestAction.Start, record, StartLimit(record), start).ConfigureAwait(false);
            turn.IsUnstarted = result is null or { TimedOut: false, Exit.Code: > 0 };
            var (status, doubt) = await StatusAsync(record with { HasStarted = true }, start).ConfigureAwait(false);
            if (result is { Succeeded: true } && status == GuestStatus.Running)
            {
                turn.Runs = true;
                await _records.KeepAsync(record with { HasStarted = true }).ConfigureAwait(false);
                CallLogOf(record)?.End();
                return new StartOutcome(StartVerdict.Started, $"{id} runs.", Guest(record, RunState.Running));
            }

            failure = result is { Succeeded: true }
                ? $"The start command succeeded, but the guest is not running. {doubt}".TrimEnd()
                : problem;
        }
        catch (OperationCanceledException)
        {
            failure = "The start was aborted.";
        }

        // Half a start may have left it running. Libvirt is not waited for here: the node reports nothing to a new session, and gets no lease for a restart, while a start is under way.
        turn.IsLeftToLibvirt = AwaitsLibvirt(record);
        var gone = turn.IsLeftToLibvirt ? LibvirtGoesOn(record) : await EndAsync(record, GuestAction.Kill, _settings.KillTimeout).ConfigureAwait(false);
        cancellationToken.ThrowIfCancellationRequested();
        return gone.IsGone
            ? new StartOutcome(StartVerdict.Failed, $"{id} did not start. {failure}")
            : new StartOutcome(
                StartVerdict.Failed,
                $"{id} failed to start, but may be partly running. {failure} {gone.Detail}",
                Guest(record, RunState.Unknown));
    }

    /// <inheritdoc />
    public async Task<StopOutcome> StopAsync(ResourceId id, TimeSpan timeout, CancellationToken cancellationToken = default)
    {
        using var turn = await TurnAsync(id, cancellationToken).ConfigureAwait(false);
        if (_records.Find(id) is not { } record)
            return new StopOutcome(StopVerdict.NotRunning, $"{id} does not run here.");
        if (!await EndInheritedStartAsync(record, turn).ConfigureAwait(false))
            return StartGoesOn(id);
        if (IsInherited(record, turn))
            record = await NoteStartedAsync(record, turn, (await StatusAsync(record, cancellationToken).ConfigureAwait(false)).Status).ConfigureAwait(false);
        var wasRunning = turn.Runs;
        var began = _time.GetTimestamp();
        // What comes up after its start was given up may run beside a copy that somebody has started elsewhere.
        var stopped = await (turn.IsOwn && !record.HasStarted ? EndAsync(record, GuestAction.Kill, _settings.KillTimeout) : EndAsync(record, GuestAction.Stop, timeout)).ConfigureAwait(false);
        var isLate = _time.GetElapsedTime(began) >= timeout;
        if (!stopped.IsGone && await KillAsync(record).ConfigureAwait(false) is { IsGone: true } killed)
            stopped = isLate
                ? killed.After(id, timeout)
                : killed with { Detail = $"{id} was killed because its stop command failed: {stopped.Detail}" };
        return Ended(record, turn, wasRunning, stopped);
    }

    /// <inheritdoc />
    public async Task<StopOutcome> KillAsync(ResourceId id, CancellationToken cancellationToken = default)
    {
        if (_turns.TryGetValue(id, out var starting))
            starting.BreakStart();
        using var turn = await TurnAsync(id, cancellationToken).ConfigureAwait(false);
        if (_records.Find(id) is not { } record)
            return new StopOutcome(StopVerdict.NotRunning, $"{id} does not run here.");
        if (!await EndInheritedStartAsync(record, turn).ConfigureAwait(false))
            return StartGoesOn(id);
        var wasRunning = turn.Runs;
        return Ended(record, turn, wasRunning, await KillAsync(record).ConfigureAwait(false));
    }

    /// <inheritdoc />
    public async Task<IReadOnlyList<RunningGuest>> ListAsync(CancellationToken cancellationToken = default)
    {
        var states = await Task.WhenAll(_records.All().Select(async record => (Record: record, (await StatusAsync(record, cancellationToken).ConfigureAwait(false)).Status)))
            .ConfigureAwait(false);
        var guests = new List<RunningGuest>();
        foreach (var (record, status) in states)
        {
            var turn = Turn(record.Definition.Id);
            // Also one that is said not to run: one answer ends no guest, so it is watched until the monitor has made sure.
            turn.Runs |= record.HasStarted || status == GuestStatus.Running;
            turn.AwaitsLibvirt = status != GuestStatus.Running && !turn.IsStarting && AwaitsLibvirt(record);
            if (StateOf(record, status, turn) is { } state)
                guests.Add(Guest(record, state) with { SeemsGone = status == GuestStatus.NotRunning && !turn.AwaitsLibvirt });
        }

        return guests;
    }

    /// <summary>A sentence for each guest of which its command has not told for a while whether it runs. Such a guest counts as running, and may be dead.</summary>
    public IEnumerable<string> Doubts(NodeName node) =>
        from turn in _turns.OrderBy(turn => turn.Key)
        let doubt = turn.Value.Doubt
        let awaitsLibvirt = turn.Value.AwaitsLibvirt && _records.Known().Any(record => record.Definition.Id == turn.Key && !record.HasStarted)
        where awaitsLibvirt || (turn.Value.Runs && doubt?.Times >= DoubtsToTell)
        select awaitsLibvirt
            ? $"libvirt on {node} has not answered the start request for {turn.Key}, "
                + $"which is treated as running there until it does. {RestartLibvirt}"
            : $"{node} cannot determine whether {turn.Key} is running, so it will not be restarted if it stops. "
                + $"Fix its status command there: {doubt!.Problem}";

    /// <inheritdoc />
    public bool HidesStrangers => true;

    /// <inheritdoc />
    public async Task<RunningGuest?> SearchAsync(VmDefinition definition, bool isPlaced, CancellationToken cancellationToken = default)
    {
        // Before the turn: a kill holds that while it waits for libvirt.
        if (!Turn(definition.Id).IsStarting && _records.Find(definition.Id) is { } awaited && AwaitsLibvirt(awaited))
            return Guest(awaited, RunState.Unknown);
        using var turn = await TurnAsync(definition.Id, cancellationToken).ConfigureAwait(false);
        var known = _records.Find(definition.Id);
        if (known is null && !isPlaced)
            return await SearchStrangerAsync(new GuestRecord(definition, Token.None) { Command = _commands.Origin }, turn, cancellationToken).ConfigureAwait(false);
        var record = known ?? new GuestRecord(definition, Token.None) { HasStarted = true, Command = _commands.Origin };
        if (!await EndInheritedStartAsync(record, turn).ConfigureAwait(false))
            return Guest(record, RunState.Unknown);
        var (status, _) = await SureStatusAsync(record, cancellationToken).ConfigureAwait(false);
        // Nothing is left to end, and the start needs its record.
        if (status == GuestStatus.NotRunning && turn.IsPrepared && !isPlaced && !record.HasStarted)
            return null;
        if (status is GuestStatus.NotRunning or GuestStatus.Failed && (await EndAsync(record, GuestAction.Kill, _settings.KillTimeout).ConfigureAwait(false)).IsGone)
        {
            turn.Runs = false;
            return null;
        }

        return AwaitsLibvirt(record) ? Guest(record, RunState.Unknown) : await AdoptAsync(record, turn, status).ConfigureAwait(false);
    }

    /// <inheritdoc />
    public bool HasDiskOf(ResourceId living, VmDefinition other) => _records.Find(living)?.Definition.SharesDiskWith(other) == true;

    private async Task<RunningGuest?> SearchStrangerAsync(GuestRecord record, Turn turn, CancellationToken cancellationToken)
    {
        var (first, problem) = await CallAsync(GuestAction.Status, record, _settings.StatusTimeout, cancellationToken).ConfigureAwait(false);
        var isMissing = first is null ? ToolPath.Find(_commands.Call(GuestAction.Status, record, _settings.StatusTimeout).Program) is null : _commands.IsNotInstalled(first);
        // Nobody has started the guest with what this node never had. What it had may be gone only since then, as during an upgrade.
        if (isMissing)
            return turn.WasInstalled
                ? throw new IOException(
                    $"cannot determine whether {record.Definition.Id} was started manually. "
                    + $"{problem} If this is intended, restart the daemon.")
                : null;
        var status = StatusOf(record, first);
        if (status is GuestStatus.NotRunning or GuestStatus.Failed)
            (status, problem) = await AskAgainAsync(record, cancellationToken).ConfigureAwait(false);
        return status switch
        {
            GuestStatus.Running => await AdoptAsync(record, turn, status).ConfigureAwait(false),
            GuestStatus.Unknown =>
                throw new IOException(
                    $"cannot determine whether {record.Definition.Id} was started manually. {problem}"),
            // A failed guest may still write, so it is stopped. It is not reported as running: a stale pidfile would then pass for a split brain.
            GuestStatus.Failed when await EndFailedAsync(record).ConfigureAwait(false) is { } doubt => throw new IOException(doubt),
            _ => null,
        };
    }

    /// <summary>Stops a guest that its agent calls failed; tells why it may live on, if it may.</summary>
    private async Task<string?> EndFailedAsync(GuestRecord record) =>
        _isLeftAlone(record.Definition.Id)
            ? $"{record.Definition.Id} has failed here according to its status command, "
                + "and HA is not allowed to stop it."
        : await EndAsync(record with { HasStarted = true }, GuestAction.Kill, _settings.KillTimeout).ConfigureAwait(false) is { IsGone: false } left ? left.Detail
        : null;

    private async Task<RunningGuest> AdoptAsync(GuestRecord record, Turn turn, GuestStatus status)
    {
        await _records.KeepAsync(record with { HasStarted = true }).ConfigureAwait(false);
        turn.Runs = true;
        return Guest(record, status == GuestStatus.Running ? RunState.Running : RunState.Unknown);
    }

    /// <inheritdoc />
    public void LeaveAlone(Func<ResourceId, bool> isLeftAlone) => _isLeftAlone = isLeftAlone;

    /// <inheritdoc />
    public IDisposable Watch(Action<GuestExit> onExit) => _watchers.Add(onExit);

    /// <inheritdoc />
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
            await Task.Delay(_settings.MonitorInterval, _time, _disposed.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            foreach (var (id, turn) in _turns)
            {
                // One that hangs keeps its turn, and no other guest waits for it.
                if (turn.Runs && turn.TryTake())
                    _ = LookAfterAsync(id, turn);
                // The sooner a call is noted, the surer a libvirt that is restarted for it counts as another one.
                else if (turn.IsStarting && _records.Known().FirstOrDefault(record => record.Definition.Id == id) is { } starting)
                    _ = IsUnanswered(starting);
            }
        }
    }

    /// <summary>
    /// A guest that does not run any more is told as ended once two answers have said so and its command has stopped what may be left: the answers may
    /// be wrong, and it is started elsewhere then.
    /// </summary>
    private async Task LookAfterAsync(ResourceId id, Turn turn)
    {
        using var ended = turn;
        try
        {
            if (!turn.Runs || _records.Find(id) is not { } record)
                return;
            var (status, problem) = await SureStatusAsync(record, _disposed.Token).ConfigureAwait(false);
            turn.Doubt = status == GuestStatus.Unknown ? new Doubt((turn.Doubt?.Times ?? 0) + 1, turn.Doubt?.Problem ?? problem) : null;
            record = await NoteStartedAsync(record, turn, status).ConfigureAwait(false);
            turn.IsStuck &= status != GuestStatus.Running;
            // Agents call a guest failed while somebody works on it or on its host.
            if (status is GuestStatus.Running or GuestStatus.Unknown || turn.IsStuck || (status == GuestStatus.Failed && _isLeftAlone(id)))
                return;
            var gone = await EndAsync(record, GuestAction.Kill, _settings.KillTimeout).ConfigureAwait(false);
            turn.IsStuck = !gone.IsGone;
            turn.Runs = !gone.IsGone;
            if (gone.IsGone)
                Tell(
                    record,
                    GuestExitReason.Crashed,
                    status == GuestStatus.Failed
                        ? $"{id} was stopped because its status command reported a failure."
                        : $"{id} is no longer running according to its status command.");
        }
        catch (OperationCanceledException)
        {
            // The daemon ends; the next one asks again.
        }
    }

    private RunState? StateOf(GuestRecord record, GuestStatus status, Turn turn) => status switch
    {
        GuestStatus.Running => RunState.Running,
        GuestStatus.Unknown => RunState.Unknown,
        // Not as unbegun: that one is killed before the node's first report, and this one cannot be.
        _ when turn.AwaitsLibvirt => RunState.Unknown,
        _ when IsInherited(record, turn) || (turn.IsLeftToLibvirt && !record.HasStarted) => RunState.Prelaunch,
        // What is left of it can only be ended by an order now, and that tells why it cannot.
        _ when turn.IsStuck => RunState.Stopped,
        _ when record.HasStarted || turn.IsStarting || status == GuestStatus.Failed => RunState.Unknown,
        _ => null,
    };

    // A start that an earlier daemon began and did not see the end of.
    private static bool IsInherited(GuestRecord record, Turn turn) => !record.HasStarted && !turn.IsOwn;

    /// <summary>Such a start has succeeded once its command has ended and the guest runs. Else a stop would kill the guest as the rest of a start.</summary>
    private async Task<GuestRecord> NoteStartedAsync(GuestRecord record, Turn turn, GuestStatus status)
    {
        if (status != GuestStatus.Running || !IsInherited(record, turn) || InheritedStart.Commands(record, StartOf(record)).Count > 0)
            return record;
        await _records.KeepAsync(record with { HasStarted = true }).ConfigureAwait(false);
        return record with { HasStarted = true };
    }

    private Task<bool> EndInheritedStartAsync(GuestRecord record, Turn turn) =>
        IsInherited(record, turn) ? InheritedStart.EndAsync(record, StartOf(record), _settings.RunDirectory, Spared(record), _settings.KillTimeout, _time) : Task.FromResult(true);

    private TimeSpan StartLimit(GuestRecord record) =>
        record.Definition.StartTimeout ?? _settings.StartTimeout ?? record.Definition.StartLimit();

    private ToolCommand StartOf(GuestRecord record) => CommandsOf(record).Call(GuestAction.Start, record, StartLimit(record));

    /// <summary>A start that was broken off may have left its work to others. They would let the guest run after everybody was told that it does not.</summary>
    private Task<bool> EndRestOfStartAsync(GuestRecord record) =>
        record.HasStarted ? Task.FromResult(true) : InheritedStart.KillAllAsync(record, _settings.RunDirectory, Spared(record), _settings.KillTimeout, _time);

    /// <summary>What lives on when a start is killed. The process table is read when the first process is asked about.</summary>
    private Predicate<ProcessStat> Spared(GuestRecord record, bool ofAnyStart = false)
    {
        var needed = new Lazy<HashSet<int>>(() => SharedServers.Needed(record, _records.Known(), _settings.RunDirectory, ofAnyStart));
        return process => LibvirtStarts.IsCall(process) || needed.Value.Contains(process.Id);
    }

    /// <summary>Other settings hold from a guest's next start on: only the command that started it surely finds it and ends it.</summary>
    private GuestCommands CommandsOf(GuestRecord record) => record.Command is { } origin ? _commands.With(origin) : _commands;

    private static StopOutcome StartGoesOn(ResourceId id) =>
        new(StopVerdict.Failed, $"{id} is treated as running: processes left by its start cannot be killed.")
        {
            IsExiting = true,
        };

    private async Task<StopOutcome> EndAsync(GuestRecord record, GuestAction action, TimeSpan timeout)
    {
        if (!await EndRestOfStartAsync(record).ConfigureAwait(false))
            return StartGoesOn(record.Definition.Id);
        var isAnswered = await LibvirtStarts.AwaitAsync(record, _settings.RunDirectory, timeout < _settings.KillTimeout ? timeout : _settings.KillTimeout, _time).ConfigureAwait(false);
        // A stop that ends the domain unseen would leave its start without an end for good.
        if (IsUnanswered(record) && (await StatusAsync(record, CancellationToken.None).ConfigureAwait(false)).Status == GuestStatus.NotRunning)
            return LibvirtGoesOn(record);
        isAnswered &= !IsUnanswered(record);
        // The guest is stopped even without libvirt's answer: its domain may run already.
        var (result, problem) = await CallAsync(action, record, timeout, CancellationToken.None).ConfigureAwait(false);
        var hasEnded = result is { Succeeded: true };
        // Before the question: none may start the guest after the answer.
        if (!await Launchers.EndAsync(record, _settings.RunDirectory, _settings.KillTimeout, _time).ConfigureAwait(false))
            return StartGoesOn(record.Definition.Id);
        // A launcher may have called virsh again during the stop.
        if (!isAnswered || LibvirtStarts.Open(record, _settings.RunDirectory).Count > 0)
            return LibvirtGoesOn(record);
        // An agent that lacks its configuration answers a stop with "done" and a probe with "not running", and looks at nothing. Only the question for a started guest shows that.
        var asked = Turn(record.Definition.Id).IsUnstarted ? record : record with { HasStarted = true };
        // What a call that failed has done is not known; an own command may call it a failure that nothing runs.
        var (status, doubt) = await (hasEnded ? StatusAsync(asked, CancellationToken.None) : SureStatusAsync(asked, CancellationToken.None)).ConfigureAwait(false);
        if (hasEnded && status == GuestStatus.Failed)
            problem = "Its agent reported a successful stop, but still reports it as failed. "
                + "Check that the agent's configuration and programs exist on this node.";
        if (status != GuestStatus.NotRunning || (!hasEnded && _commands.StopsWhatDoesNotRun))
        {
            var detail = $"{record.Definition.Id} is treated as running. {problem} {doubt}".TrimEnd();
            // A command that reports a failure has finished. One that is slow, or reports success early, has not.
            var isExiting = result is { TimedOut: true } || (hasEnded && status == GuestStatus.Running);
            return new StopOutcome(StopVerdict.Failed, detail) { IsExiting = isExiting };
        }

        CallLogOf(record)?.End();
        await _records.RemoveAsync(record.Definition.Id).ConfigureAwait(false);
        return new StopOutcome(
            action == GuestAction.Stop ? StopVerdict.Stopped : StopVerdict.Killed,
            $"{record.Definition.Id} is no longer running.");
    }

    /// <summary>By the command, and where that fails or takes long by force: at the end of a lease there is no time for one that hangs.</summary>
    private async Task<StopOutcome> KillAsync(GuestRecord record)
    {
        var killed = await EndAsync(record, GuestAction.Kill, _settings.KillPatience < _settings.KillTimeout ? _settings.KillPatience : _settings.KillTimeout).ConfigureAwait(false);
        if (killed.IsGone)
            return killed;
        await InheritedStart.KillAllAsync(record, _settings.RunDirectory, Spared(record, ofAnyStart: true), _settings.KillTimeout, _time, ofAnyStart: true).ConfigureAwait(false);
        return await EndAsync(record, GuestAction.Kill, _settings.KillTimeout).ConfigureAwait(false);
    }

    private StopOutcome Ended(GuestRecord record, Turn turn, bool wasRunning, StopOutcome outcome)
    {
        if (!outcome.IsGone)
            return outcome;
        (turn.Runs, turn.IsStuck, turn.IsPrepared, turn.Doubt) = (false, false, false, null);
        if (wasRunning)
            Tell(record, outcome.Verdict == StopVerdict.Killed ? GuestExitReason.Killed : GuestExitReason.Stopped, outcome.Detail);
        return outcome;
    }

    private void Tell(GuestRecord record, GuestExitReason reason, string detail) =>
        _watchers.Tell(new GuestExit(record.Name, record.Definition.Uuid, 0, reason, detail));

    /// <summary>That a guest does not run is believed when it is said twice.</summary>
    private async Task<(GuestStatus Status, string Problem)> SureStatusAsync(GuestRecord record, CancellationToken cancellationToken)
    {
        var first = await StatusAsync(record, cancellationToken).ConfigureAwait(false);
        return first.Status is GuestStatus.Running or GuestStatus.Unknown ? first : await AskAgainAsync(record, cancellationToken).ConfigureAwait(false);
    }

    private async Task<(GuestStatus Status, string Problem)> AskAgainAsync(GuestRecord record, CancellationToken cancellationToken)
    {
        await Task.Delay(AskAgain, _time, cancellationToken).ConfigureAwait(false);
        return await StatusAsync(record, cancellationToken).ConfigureAwait(false);
    }

    private async Task<(GuestStatus Status, string Problem)> StatusAsync(GuestRecord record, CancellationToken cancellationToken)
    {
        var (result, problem) = await CallAsync(GuestAction.Status, record, _settings.StatusTimeout, cancellationToken).ConfigureAwait(false);
        var status = StatusOf(record, result);
        return (status, status is GuestStatus.Unknown or GuestStatus.Failed ? problem : "");
    }

    private GuestStatus StatusOf(GuestRecord record, ToolResult? result)
    {
        var status = result is null ? GuestStatus.Unknown : _commands.StatusOf(result);
        if (status != GuestStatus.Unknown)
            Turn(record.Definition.Id).WasInstalled = true;
        if (status == GuestStatus.Running && !record.HasStarted)
            Turn(record.Definition.Id).CameUp = record.Token;
        return status;
    }

    private async Task<(ToolResult? Result, string Problem)> CallAsync(
        GuestAction action, GuestRecord record, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var command = CommandsOf(record).Call(action, record, timeout);
        try
        {
            var marked = action switch
            {
                GuestAction.Start => GuestGroup.Within(StartKeeper.Around(InheritedStart.Marked(CallLogOf(record)?.WrittenBy(command) ?? command, record, _settings.RunDirectory, Spared(record))), "commands"),
                GuestAction.Status => command,
                _ => InheritedStop.Marked(command, record, _settings.RunDirectory),
            };
            var result = await _tools.RunAsync(marked, cancellationToken).ConfigureAwait(false);
            var ended = result.TimedOut
                ? FormattableString.Invariant($"timed out after {timeout.TotalSeconds:0.#} s and was killed")
                : result.Exit.ToString();
            return (result, result.Succeeded ? "" : $"'{command.Program} {string.Join(' ', command.Arguments)}' {ended}{(result.LastWords.Length > 0 ? $" ({result.LastWords})" : "")}.");
        }
        catch (Exception e) when (e is ToolMissingException or Win32Exception)
        {
            return (null, $"'{command.Program}' cannot be run. {e.Message}");
        }
    }

    private static RunningGuest Guest(GuestRecord record, RunState state) =>
        new(record.Name, record.Definition.Uuid, 0, state) { Token = record.Token };

    private Turn Turn(ResourceId id) => _turns.GetOrAdd(id, _ => new Turn());

    private async Task<Turn> TurnAsync(ResourceId id, CancellationToken cancellationToken)
    {
        var turn = Turn(id);
        await turn.TakeAsync(cancellationToken).ConfigureAwait(false);
        return turn;
    }
}

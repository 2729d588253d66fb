using System.Collections.Concurrent;
using System.ComponentModel;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Devices.Fencing.Hold;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Inventory.Qmp;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Host.Qemu;

/// <summary>
/// Runs guests as processes that speak QMP. The kernel reports their exits (pidfd), events and commands use each
/// guest's socket, and guests of an earlier daemon are found in the process table.
/// </summary>
internal abstract class QmpHypervisor : IHypervisor, IGuestControl, IDiskErrorRecovery
{
    private static readonly TimeSpan LastEventsWait = TimeSpan.FromMilliseconds(30);
    private static readonly TimeSpan QuitTimeout = TimeSpan.FromSeconds(2);

    private readonly IGuestProgram _program;
    private readonly string _runDirectory;
    private readonly QmpTimeouts _timeouts;
    private readonly TimeProvider _time;
    private readonly ConcurrentDictionary<string, LiveGuest> _guests = new(StringComparer.Ordinal);
    private readonly ExitWatchers _watchers = new();

    private readonly GuestCgroup? _cgroup;

    private protected QmpHypervisor(
        IGuestProgram program, string runDirectory, QmpTimeouts timeouts, TimeProvider time, GuestCgroup? cgroup = null)
    {
        _cgroup = cgroup;
        _program = program;
        _runDirectory = Path.TrimEndingDirectorySeparator(Path.GetFullPath(runDirectory));
        _timeouts = timeouts;
        _time = time;
        CreateRunDirectory();
    }

    public string Kind => _program.Kind;

    public Task<HypervisorCapabilities> CapabilitiesAsync(CancellationToken cancellationToken = default) =>
        _program.CapabilitiesAsync(cancellationToken);

    public Task<StartOutcome> SpawnPausedAsync(
        VmDefinition definition, Token token, CancellationToken cancellationToken = default) =>
        SpawnAsync(definition, token, isIncoming: false, cancellationToken);

    private protected async Task<StartOutcome> SpawnAsync(
        VmDefinition definition, Token token, bool isIncoming, CancellationToken cancellationToken)
    {
        await _program.DetectAsync(cancellationToken).ConfigureAwait(false);
        cancellationToken.ThrowIfCancellationRequested();
        return await StartProcessAsync(definition, token, isIncoming, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Why this driver does not even try to start the guest; null if it does.</summary>
    private protected string? Refusal(VmDefinition definition) =>
        FilesOf(definition.Id).Problem is { } problem ? problem + "." : _program.Refusal(definition);

    private Task<StartOutcome> StartProcessAsync(
        VmDefinition definition, Token token, bool isIncoming, CancellationToken cancellationToken)
    {
        var files = FilesOf(definition.Id);
        if (Refusal(definition) is { } refusal)
            return Failed(definition, refusal);
        if (Find(definition.Id) is { } existing)
            return existing.AlreadyStartedAsync(definition, () => existing.StateAsync(_timeouts.Command, cancellationToken));
        ChildOptions? command = null;
        try
        {
            CreateRunDirectory();
            var logged = File.Exists(files.Log) ? new FileInfo(files.Log).Length : 0;
            // A socket left by an earlier guest would look like an unresponsive agent.
            File.Delete(files.Agent);
            File.Delete(files.Arrival);
            command = isIncoming ? _program.IncomingCommand(definition, files) : _program.Command(definition, files);
            using var child = ChildProcess.Start(command with
            {
                Output = ChildStream.AppendTo(files.Log),
                Error = ChildStream.AppendTo(files.Log),
                Environment = new Dictionary<string, string?>(command.Environment)
                {
                    [GuestToken.Variable] = GuestToken.Format(token),
                },
            });
            GuestGroup.Enter("guests", child.Process.Id);
            // The limits are set while the guest is paused, so that it never runs without them. A failure goes to its
            // log.
            if (_cgroup?.Limit(definition, child.Process.Id) is { } limitProblem)
                File.AppendAllText(files.Log, limitProblem + "\n");
            var guest = new LiveGuest(files, definition.Uuid, child.Process, _time);
            return SpawnedAsync(definition, guest, logged, cancellationToken);
        }
        catch (Exception e) when (e is ToolMissingException or Win32Exception or IOException or UnauthorizedAccessException)
        {
            return Failed(definition, e.Message);
        }
        finally
        {
            foreach (var handle in command?.Inherited ?? [])
                handle.Dispose();
        }
    }

    public async Task<StartOutcome> ContinueAsync(ResourceId id, CancellationToken cancellationToken = default)
    {
        if (Find(id) is not { } guest)
            return new StartOutcome(StartVerdict.Failed, $"{id} cannot be resumed: it is not active on this node.");
        try
        {
            await BeforeRunAsync(guest, cancellationToken).ConfigureAwait(false);
            // A guest that arrived by migration opens its disks only now.
            await guest.ExecuteAsync("cont", null, GuestTimeouts.Start(memoryMib: 0), cancellationToken)
                .ConfigureAwait(false);
            return new StartOutcome(
                StartVerdict.Started, $"{id} runs (process {guest.Process.Id}).", guest.Report(guest.MarkRunning()));
        }
        catch (OperationCanceledException)
        {
            await KillAsync(guest, CancellationToken.None).ConfigureAwait(false);
            throw;
        }
        catch (QmpException e)
        {
            // The guest may be running, and a failed start must leave no process: the caller may start it elsewhere.
            var killed = await KillAsync(guest, CancellationToken.None).ConfigureAwait(false);
            return new StartOutcome(
                StartVerdict.Failed,
                $"{id} could not be resumed: {e.Message} {killed.Detail}",
                LeftBehind(guest, killed));
        }
    }

    /// <summary>Sends any commands that a guest needs before it is resumed.</summary>
    private protected virtual Task BeforeRunAsync(LiveGuest guest, CancellationToken cancellationToken) =>
        Task.CompletedTask;

    public async Task<StopOutcome> StopAsync(ResourceId id, TimeSpan timeout, CancellationToken cancellationToken = default)
    {
        if (Find(id) is not { } guest)
            return new StopOutcome(StopVerdict.NotRunning, $"{id} is not active on this node.");
        if (await guest.ShutDownAsync(timeout, _timeouts, PressAsync, _time, cancellationToken).ConfigureAwait(false))
            return new StopOutcome(StopVerdict.Stopped, $"{id} shut down cleanly.") { WasLeaving = guest.MayHaveMigrated };
        var killed = await KillAsync(guest, cancellationToken).ConfigureAwait(false);
        return killed.After(id, timeout);

        async Task PressAsync(TimeSpan commandTimeout)
        {
            try
            {
                await guest.ExecuteAsync("system_powerdown", null, commandTimeout, cancellationToken).ConfigureAwait(false);
            }
            catch (QmpException)
            {
                // A guest that ignores the power button is killed after the timeout.
            }
        }
    }

    public async Task<StopOutcome> KillAsync(ResourceId id, CancellationToken cancellationToken = default) =>
        Find(id) is { } guest
            ? await KillAsync(guest, cancellationToken).ConfigureAwait(false)
            : new StopOutcome(StopVerdict.NotRunning, $"{id} is not active on this node.");

    public async Task<string?> ResetAsync(ResourceId id, CancellationToken cancellationToken = default)
    {
        if (Find(id) is not { } guest)
            return $"{id} is not active on this node";
        // A reset would hide the migration from the next daemon.
        if (guest.MayHaveMigrated)
            return $"{id} was not reset: it was migrated away manually";
        try
        {
            await guest.ExecuteAsync("system_reset", null, _timeouts.Command, cancellationToken).ConfigureAwait(false);
            return null;
        }
        catch (QmpException e)
        {
            return $"{id} cannot be reset: {e.Message}";
        }
    }

    public async Task<string?> RetryIoAsync(ResourceId id, CancellationToken cancellationToken)
    {
        if (Find(id) is not { MayHaveMigrated: false } guest)
            return null;
        try
        {
            var answer = await guest.ExecuteAsync("query-status", null, _timeouts.Command, cancellationToken)
                .ConfigureAwait(false);
            if (QemuStatus.Of((string?)answer?["status"]).Standstill == Standstill.DiskError)
                await guest.ExecuteAsync("cont", null, _timeouts.Command, cancellationToken).ConfigureAwait(false);
            return null;
        }
        catch (QmpException e)
        {
            return e.Message;
        }
    }

    public async Task<AgentAnswer> PingAgentAsync(
        ResourceId id, TimeSpan timeout, CancellationToken cancellationToken = default)
    {
        using var channel = Find(id) is { } guest ? SocketName.Find(guest.Process, guest.Files.Agent) : null;
        return channel is null
            ? AgentAnswer.NoChannel
            : await GuestAgent.PingAsync(channel.Path, timeout, _time, cancellationToken).ConfigureAwait(false);
    }

    public async Task<IReadOnlyList<RunningGuest>> ListAsync(CancellationToken cancellationToken = default)
    {
        Discover();
        foreach (var guest in _guests.Values)
            guest.Files.TruncateLogs();
        var isHeld = new HoldFile(_runDirectory).HeldNames();
        var reports = await Task.WhenAll(_guests.Values.Select(async guest => guest.Report(isHeld(guest.Name)
            ? RunState.Unknown
            : await guest.StateAsync(_timeouts.Command, cancellationToken).ConfigureAwait(false))))
            .ConfigureAwait(false);
        return [.. reports.Where(report => _guests.TryGetValue(report.Name, out var guest) && !guest.Process.HasExited)
            .OrderBy(report => report.Name, StringComparer.Ordinal)];
    }

    public IDisposable Watch(Action<GuestExit> onExit) => _watchers.Add(onExit);

    /// <summary>Disconnects; the guests keep running.</summary>
    public ValueTask DisposeAsync()
    {
        _watchers.Clear();
        foreach (var guest in _guests.Values)
            guest.Dispose();
        GC.SuppressFinalize(this);
        return ValueTask.CompletedTask;
    }

    private static Task<StartOutcome> Failed(VmDefinition definition, string detail) =>
        Task.FromResult(new StartOutcome(StartVerdict.Failed, $"{definition.Id} was not started: {detail}"));

    private static bool IsHostDevice(string argument) => argument.Contains("vfio-", StringComparison.Ordinal);

    private static RunningGuest? LeftBehind(LiveGuest guest, StopOutcome killed)
    {
        if (killed.IsGone)
            return null;
        guest.IsAnnounced = true;
        return guest.Report(RunState.Unknown);
    }

    // The directory may have been removed since the daemon started.
    private void CreateRunDirectory()
    {
        if (!OperatingSystem.IsWindows())
            Directory.CreateDirectory(
                _runDirectory, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
    }

    private GuestFiles FilesOf(ResourceId id) => new(_runDirectory, VmDefinition.NameOf(id));

    private async Task<StartOutcome> SpawnedAsync(
        VmDefinition definition, LiveGuest guest, long logged, CancellationToken cancellationToken)
    {
        // Added before the first await, so that a concurrent kill finds the guest.
        _guests[guest.Files.Name] = guest;
        _ = ReportExitAsync(guest, logged);
        var limit = definition.StartLimit(definition.Hardware.ExtraArguments.Any(IsHostDevice));
        try
        {
            var state = await guest.StateAsync(limit, cancellationToken).ConfigureAwait(false);
            guest.IsAnnounced = state is RunState.Prelaunch or RunState.Incoming;
            if (guest.IsAnnounced)
            {
                foreach (var (command, arguments) in _program.FirstCommands(definition))
                    await guest.ExecuteAsync(command, arguments, _timeouts.Spawn, cancellationToken).ConfigureAwait(false);
            }

            if (guest is { IsAnnounced: true, Process.HasExited: false })
                return new StartOutcome(
                    StartVerdict.Started, $"{definition.Id} is spawned and paused (process {guest.Process.Id}).",
                    guest.Report(state));
        }
        catch (OperationCanceledException)
        {
            await KillAsync(guest, CancellationToken.None).ConfigureAwait(false);
            throw;
        }
        catch (QmpException e) when (!guest.Process.HasExited)
        {
            var ended = await KillAsync(guest, CancellationToken.None).ConfigureAwait(false);
            return new StartOutcome(
                StartVerdict.Failed, $"{definition.Id} was not started: {e.Message} {ended.Detail}",
                LeftBehind(guest, ended));
        }
        catch (QmpException)
        {
            // The process has exited, and its last output gives the reason.
        }
        var exitedByItself = guest.Process.HasExited
            || await guest.Process.Exited
                .IsCompletedWithinAsync(TimeSpan.FromMilliseconds(200), _time, CancellationToken.None)
                .ConfigureAwait(false);
        var killed = await KillAsync(guest, CancellationToken.None).ConfigureAwait(false);
        if (!killed.IsGone)
            return new StartOutcome(StartVerdict.Failed, killed.Detail, LeftBehind(guest, killed));
        var output = LastOutput(guest.Files, logged);
        if (!exitedByItself)
            return new StartOutcome(
                StartVerdict.DiskMissing,
                $"{definition.Id} {StartErrors.Overdue(definition.Id, limit)}. {output}".TrimEnd())
            {
                WasKilled = true,
            };
        var verdict = guest.KillSent && output.Length == 0 ? StartVerdict.Failed : _program.Judge(output);
        return new StartOutcome(verdict, verdict == StartVerdict.DiskLocked
            ? $"{definition.Id} was not started: a disk is held by another process, here or on another node. {output}"
            : $"{definition.Id} did not start: "
                + (output.Length > 0 ? output : "its process exited without output.")
                + (_program.Advice(output) is { } advice ? " " + advice : ""));
    }

    private async Task<StopOutcome> KillAsync(LiveGuest guest, CancellationToken cancellationToken)
    {
        var id = guest.Files.Name;
        if (!guest.Process.HasExited)
            guest.KillSent = true;
        if (guest.IsSent)
            await QuitAsync(guest).ConfigureAwait(false);
        guest.Process.Kill();
        var hasExited = await guest.Process.Exited.IsCompletedWithinAsync(_timeouts.Death, _time, cancellationToken)
            .ConfigureAwait(false);
        return hasExited
            ? new StopOutcome(StopVerdict.Killed, $"The process {guest.Process.Id} of {id} is gone.")
            {
                WasLeaving = guest.MayHaveMigrated,
            }
            : StopOutcome.Exiting(
                $"The process {guest.Process.Id} of {id} (kernel state {ProcessStat.Read(guest.Process.Id)?.State})");
    }

    /// <summary>
    /// Lets the source of a completed migration close its disks. After SIGKILL, Ceph would keep its exclusive lock for
    /// about 30 s, and the destination could not write.
    /// </summary>
    private async Task QuitAsync(LiveGuest guest)
    {
        _ = SendAsync();
        await guest.Process.Exited.IsCompletedWithinAsync(QuitTimeout, _time).ConfigureAwait(false);

        async Task SendAsync()
        {
            try
            {
                await guest.ExecuteAsync("quit", null, QuitTimeout, CancellationToken.None).ConfigureAwait(false);
            }
            catch (QmpException)
            {
                // QEMU may exit before it replies. If it hangs, SIGKILL follows.
            }
        }
    }

    private protected LiveGuest? Find(ResourceId id)
    {
        var name = VmDefinition.NameOf(id);
        if (!_guests.TryGetValue(name, out var guest) || guest.Process.HasExited)
        {
            Discover();
            _guests.TryGetValue(name, out guest);
        }
        return guest is { Process.HasExited: false } ? guest : null;
    }

    private void Discover()
    {
        // Reading a command line takes two thread switches, which are slow on a busy host.
        var watched = _guests.Values.Where(each => !each.Process.HasExited).Select(each => each.Process.Id).ToHashSet();
        foreach (var found in HostInventory.GuestsIn(_runDirectory, except: watched))
        {
            if (_guests.TryGetValue(found.Name, out var known) && known.Process.Id == found.Id)
                continue;
            if (WatchedProcess.Open(found.Id) is not { } process)
                continue;
            var guest = new LiveGuest(new GuestFiles(_runDirectory, found.Name), found.Uuid, process, _time);
            guest.IsAnnounced = true;
            if (_guests.TryAdd(found.Name, guest))
                _ = ReportExitAsync(guest, long.MaxValue);
        }
    }

    private async Task ReportExitAsync(LiveGuest guest, long logged)
    {
        var exit = await guest.Process.Exited.ConfigureAwait(false);
        _guests.TryRemove(KeyValuePair.Create(guest.Files.Name, guest));
        // Its last events may still be in the socket, and they distinguish a shutdown from a crash.
        await guest.ConnectionClosed.IsCompletedWithinAsync(LastEventsWait, _time).ConfigureAwait(false);
        var reason = guest.ExitReason;
        _cgroup?.Remove(guest.Files.Name);
        guest.Dispose();
        if (!guest.IsAnnounced)
            return;
        var output = reason == GuestExitReason.Crashed ? LastOutput(guest.Files, logged) : "";
        var detail = $"The process {guest.Process.Id} of {guest.Files.Name} {exit}" + reason switch
        {
            GuestExitReason.Killed => ": this node killed it.",
            GuestExitReason.Stopped => ": it was asked to shut down.",
            GuestExitReason.GuestShutdown => ": the guest powered itself off.",
            GuestExitReason.Panicked => ": the guest's kernel panicked.",
            GuestExitReason.MigratedAway => ": the guest migrated to another node.",
            // A destination exits by itself whenever its source cancels.
            _ when File.Exists(guest.Files.Arrival) =>
                $": the migration to this node did not finish. {output}".TrimEnd(),
            _ => output.Length > 0 ? $" unexpectedly: {output}" : " unexpectedly.",
        };
        _watchers.Notify(new GuestExit(guest.Files.Name, guest.Uuid, guest.Process.Id, reason, detail));
    }

    private static string LastOutput(GuestFiles files, long from)
    {
        try
        {
            using var log = new FileStream(files.Log, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            if (log.Length <= from)
                return "";
            // The cause is at the end, so only the tail of a long log is read.
            log.Seek(Math.Max(from, log.Length - 4096), SeekOrigin.Begin);
            using var reader = new StreamReader(log);
            var text = reader.ReadToEnd();
            return string.Join(
                ' ', text.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }
}

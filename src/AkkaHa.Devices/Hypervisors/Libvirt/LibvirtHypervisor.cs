using System.Collections.Concurrent;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Xml.Linq;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Hypervisors.Qemu;
using AkkaHa.Devices.Hypervisors.Qmp;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Hypervisors.Libvirt;

/// <summary>
/// Runs guests through libvirt (<c>virsh</c>). Each is a transient domain: created paused, never started by libvirt itself, gone when it ends. Its
/// process is watched and, at the end of a lease, killed by this node directly: libvirt may hang or be away then.
/// </summary>
public sealed partial class LibvirtHypervisor : IHypervisor, IGuestControl
{
    private static readonly TimeSpan Settling = TimeSpan.FromMilliseconds(50);

    private readonly LibvirtSettings _settings;
    private readonly Virsh _virsh;
    private readonly TimeProvider _time;
    private readonly ConcurrentDictionary<string, LibvirtGuest> _guests = new(StringComparer.Ordinal);
    private readonly ExitWatchers _watchers = new();

    /// <summary>Makes the driver; it finds the guests of an earlier daemon among the processes.</summary>
    public LibvirtHypervisor(LibvirtSettings settings, IToolRunner tools, TimeProvider time)
    {
        _settings = settings;
        _virsh = new Virsh(settings.Uri, tools);
        _migration = new LibvirtMigration(settings, _virsh, time);
        _time = time;
        Directory.CreateDirectory(settings.RunDirectory);
        LibvirtProcess.Note(settings.RunDirectory, settings.Node);
    }

    /// <inheritdoc />
    public string Kind => "libvirt";

    internal string Uri => _settings.Uri;

    /// <inheritdoc />
    public async Task<HypervisorCapabilities> CapabilitiesAsync(CancellationToken cancellationToken = default)
    {
        var version = await _virsh.RunAsync(_settings.Timeouts.Command, cancellationToken, "version").ConfigureAwait(false);
        var asked = await _virsh.RunAsync(_settings.Timeouts.Command, cancellationToken, "domcapabilities", "--machine", _settings.Machine, "--virttype", _settings.Accelerator == "kvm" ? "kvm" : "qemu").ConfigureAwait(false);
        var emulator = asked.Problem is null ? XElement.Parse(asked.Output) : null;
        var running = version.Output.Split('\n').FirstOrDefault(line => line.StartsWith("Running hypervisor:", StringComparison.Ordinal));
        return new HypervisorCapabilities(
            LiveMigration: _settings.MigrationUri is not null, AcpiShutdown: true, $"libvirt ({_settings.Uri}), {running?.Split(':')[1].Trim() ?? version.Problem ?? "unknown version"}, {_settings.Accelerator}")
        {
            // The versioned type behind that of the settings.
            Machine = emulator?.Element("machine")?.Value,
            Cpu = _settings.Cpu ?? (emulator?.Element("path") is { } program ? QemuDefaults.Cpu(program.Value, _settings.Accelerator, running ?? "") : null),
        };
    }

    /// <inheritdoc />
    public async Task<StartOutcome> SpawnPausedAsync(VmDefinition definition, Token token, CancellationToken cancellationToken = default)
    {
        _spawning[definition.GuestName] = true;
        try
        {
            var outcome = await SpawnAsync(definition, token, cancellationToken).ConfigureAwait(false);
            if (outcome.Guest is { State: RunState.Prelaunch } && Find(definition.Id) is { } guest)
                Claim(guest);
            return outcome;
        }
        finally
        {
            _spawning.TryRemove(definition.GuestName, out _);
        }
    }

    private async Task<StartOutcome> SpawnAsync(VmDefinition definition, Token token, CancellationToken cancellationToken)
    {
        if (await ObstacleAsync(definition, cancellationToken).ConfigureAwait(false) is { } obstacle)
            return obstacle;
        try
        {
            // Somebody may have removed it since the daemon began.
            Directory.CreateDirectory(_settings.RunDirectory);
            Forget(ArrivalOf(definition.GuestName));
            Forget(SendingOf(definition.GuestName));
            // Libvirt goes on with what it has begun, whoever asked for it: its answer is waited for, and what it made is ended then.
            var created = await CreateAsync(DomainXml.Of(definition, token, _settings)).ConfigureAwait(false);
            if (!created.IsHeard)
                _givenUp[(definition.GuestName, token)] = true;
            cancellationToken.ThrowIfCancellationRequested();
            if (created.Problem is null && Find(definition.Id) is { } guest)
                return new StartOutcome(StartVerdict.Started, $"{definition.Id} is spawned and paused (process {guest.Process.Id}).", guest.Report(RunState.Prelaunch));
            var failed = await NotSpawnedAsync(definition, created.Problem ?? "its process ended at once").ConfigureAwait(false);
            return failed is { Verdict: StartVerdict.Failed, Guest: null } && !created.IsHeard ? failed with { Verdict = StartVerdict.Unreachable } : failed;
        }
        catch (OperationCanceledException)
        {
            await KillAsync(definition.Id, CancellationToken.None).ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>What keeps a copy of the guest from being made here; null if nothing does.</summary>
    private async Task<StartOutcome?> ObstacleAsync(VmDefinition definition, CancellationToken cancellationToken)
    {
        StartOutcome Failed(string why) => new(StartVerdict.Failed, $"{definition.Id} was not started: {why}");

        if (DomainXml.Refusal(definition) is { } refusal)
            return Failed(refusal);
        if (Find(definition.Id) is { } there)
        {
            return await there.StartedAgainAsync(
                definition,
                async () => (await ListAsync(cancellationToken).ConfigureAwait(false)).FirstOrDefault(g => g.ProcessId == there.Process.Id)?.State ?? RunState.Unknown).ConfigureAwait(false);
        }

        var autostarted = await _virsh.RunAsync(_settings.Timeouts.Command, cancellationToken, "list", "--all", "--autostart", "--name", "--uuid").ConfigureAwait(false);
        if (autostarted.Problem is { } silent)
            return Failed(silent + ".") with { Verdict = autostarted.IsHeard ? StartVerdict.Failed : StartVerdict.Unreachable };
        return autostarted.Output.Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries).Any(word => word == definition.GuestName || word == definition.Uuid.ToString())
            ? Failed($"libvirt starts it by itself when this host boots; turn that off with 'virsh -c {_settings.Uri} autostart --disable {definition.GuestName}'.")
            : null;
    }

    /// <inheritdoc />
    public async Task<StartOutcome> ContinueAsync(ResourceId id, CancellationToken cancellationToken = default)
    {
        if (Find(id) is not { } guest)
            return new StartOutcome(StartVerdict.Failed, $"{id} cannot be continued: it does not live on this node.");
        Claim(guest);
        try
        {
            var resumed = await _virsh.RunAsync(_settings.Timeouts.Spawn, cancellationToken, "resume", guest.Domain).ConfigureAwait(false);
            if (resumed.Problem is null)
                return new StartOutcome(StartVerdict.Started, $"{id} runs (process {guest.Process.Id}).", guest.Report(HasRun(guest)));

            // Whether it runs is not known, and a start that failed must leave nothing: the caller may go elsewhere with it.
            var killed = await KillAsync(guest, CancellationToken.None).ConfigureAwait(false);
            return new StartOutcome(StartVerdict.Failed, $"{id} could not be continued: {resumed.Problem}. {killed.Detail}", killed.IsGone ? null : guest.Report(RunState.Unknown));
        }
        catch (OperationCanceledException)
        {
            await KillAsync(guest, CancellationToken.None).ConfigureAwait(false);
            throw;
        }
    }

    /// <inheritdoc />
    public async Task<StopOutcome> StopAsync(ResourceId id, TimeSpan timeout, CancellationToken cancellationToken = default)
    {
        if (Find(id) is not { } guest)
            return new StopOutcome(StopVerdict.NotRunning, $"{id} does not live on this node.");
        // A guest that does not listen is killed when its time is over.
        if (await guest.ShutDownAsync(
            timeout, _settings.Timeouts, patience => _virsh.RunAsync(patience, cancellationToken, "shutdown", guest.Domain, "--mode", "acpi"), _time, cancellationToken).ConfigureAwait(false))
        {
            await ForgottenAsync(guest, cancellationToken).ConfigureAwait(false);
            return new StopOutcome(StopVerdict.Stopped, $"{id} shut down by itself.") { WasLeaving = await WasMovedAsync(guest).ConfigureAwait(false) };
        }

        var killed = await KillAsync(guest, cancellationToken).ConfigureAwait(false);
        return killed.After(id, timeout);
    }

    /// <inheritdoc />
    public async Task<StopOutcome> KillAsync(ResourceId id, CancellationToken cancellationToken = default)
    {
        RefuseArrival(id);
        return Find(id) is { } guest
            ? await KillAsync(guest, cancellationToken).ConfigureAwait(false)
            : new StopOutcome(StopVerdict.NotRunning, $"{id} does not live on this node.");
    }

    /// <inheritdoc />
    public async Task<string?> ResetAsync(ResourceId id, CancellationToken cancellationToken = default) =>
        Find(id) is not { } guest ? $"{id} does not live on this node"
        // A reset would hide that from the next daemon.
        : await IsLeavingAsync(guest, _settings.Timeouts.Command).ConfigureAwait(false) ? $"{id} is not reset: a migration by hand has paused it"
        : (await _virsh.RunAsync(_settings.Timeouts.Command, cancellationToken, "reset", guest.Domain).ConfigureAwait(false)).Problem is { } problem ? $"{id} cannot be reset: {problem}"
        : null;

    /// <inheritdoc />
    public async Task<AgentAnswer> PingAgentAsync(ResourceId id, TimeSpan timeout, CancellationToken cancellationToken = default)
    {
        if (Find(id) is not { } guest)
            return AgentAnswer.NoChannel;
        var answer = await _virsh.RunAsync(timeout, cancellationToken, "qemu-agent-command", guest.Domain, """{"execute":"guest-ping"}""").ConfigureAwait(false);
        return answer.Problem is not { } problem ? AgentAnswer.Answers
            : problem.Contains("agent is not configured", StringComparison.Ordinal) ? AgentAnswer.NoChannel
            // A silent agent and a silent libvirt end the call in the same way.
            : (await _virsh.RunAsync(_settings.Timeouts.Command, cancellationToken, "list", "--name").ConfigureAwait(false)).Problem is null ? AgentAnswer.Silent
            : AgentAnswer.NotAsked;
    }

    /// <inheritdoc />
    public async Task<IReadOnlyList<RunningGuest>> ListAsync(CancellationToken cancellationToken = default)
    {
        var arrived = Adopt();
        if (_guests.IsEmpty && arrived.Count == 0)
            return [];
        var stats = await _virsh.RunAsync(_settings.Timeouts.Command, cancellationToken, "domstats", "--state", "--list-active").ConfigureAwait(false);
        var states = DomainStates.Of(stats.Output);
        // Nodes of a lab may share one table of processes: what another libvirt runs is no guest of this one. While this one is silent, all count.
        foreach (var guest in arrived.Where(guest => stats.Problem is not null || states.ContainsKey(guest.Domain)))
            Take(guest);
        var reports = await Task.WhenAll(_guests.Values.Select(async guest => guest.Report(Judge(guest, states.GetValueOrDefault(guest.Domain) switch
        {
            // Libvirt tells what it heard last; a process that stands still says nothing.
            _ when ProcessStat.IsStopped(guest.Process.Id) => RunState.Unknown,
            RunState.Paused or RunState.Stopped => await AskQemuAsync(guest, _settings.Timeouts.Command, cancellationToken).ConfigureAwait(false),
            // It stands still on its way out.
            RunState.Incoming when File.Exists(SendingOf(guest.Name)) => RunState.Paused,
            RunState.Incoming => await AskWhichEndAsync(guest, cancellationToken).ConfigureAwait(false),
            RunState.Running => await RunsAsync(guest).ConfigureAwait(false),
            RunState.Unknown => StateByItsFile(guest),
            var told => told,
        })))).ConfigureAwait(false);
        return [.. reports.Where(report => _guests.TryGetValue(report.Name, out var guest) && !guest.Process.HasExited).OrderBy(report => report.Name, StringComparer.Ordinal)];
    }

    /// <inheritdoc />
    public IDisposable Watch(Action<GuestExit> onExit) => _watchers.Add(onExit);

    /// <summary>Hangs up; the guests live on.</summary>
    public ValueTask DisposeAsync()
    {
        _watchers.Clear();
        _resources = null;
        return ValueTask.CompletedTask;
    }

    /// <summary>Libvirt calls a guest paused that was never continued, and one that panicked stopped; QEMU knows better.</summary>
    private async Task<RunState> AskQemuAsync(LibvirtGuest guest, TimeSpan patience, CancellationToken cancellationToken)
    {
        var answer = await _virsh.RunAsync(patience, cancellationToken, "qemu-monitor-command", guest.Domain, """{"execute":"query-status"}""").ConfigureAwait(false);
        try
        {
            var (state, standstill) = QemuStatus.Of(answer.Problem is null ? (string?)JsonNode.Parse(answer.Output)?["return"]?["status"] : null);
            // Of one that was paused before its migration, libvirt keeps the earlier reason. It stays a source until it runs again, whatever is done to it.
            if (guest.Standstill == Standstill.Leaving || (standstill == Standstill.MovedAway && !File.Exists(SendingOf(guest.Name))))
                (state, standstill) = (RunState.Paused, Standstill.Leaving);
            guest.Standstill = standstill;
            return state == RunState.Paused && IsArrival(guest) ? RunState.Arrived : state;
        }
        catch (JsonException)
        {
            return RunState.Unknown;
        }
    }

    /// <summary>Creates the domain. One that has just ended may still be in libvirt's books for a moment.</summary>
    private async Task<VirshAnswer> CreateAsync(string xml)
    {
        var started = _time.GetTimestamp();
        while (true)
        {
            var answer = await _virsh.RunAsync(xml, _settings.Timeouts.Spawn, CancellationToken.None, ["create", "/dev/stdin", "--paused"]).ConfigureAwait(false);
            if (answer.Problem?.Contains("already active", StringComparison.Ordinal) != true || _time.GetElapsedTime(started) >= _settings.Timeouts.Death)
                return answer;
            await Task.Delay(Settling, _time).ConfigureAwait(false);
        }
    }

    private async Task<StartOutcome> NotSpawnedAsync(VmDefinition definition, string problem)
    {
        // An answer that did not come in time says nothing: libvirt may have spawned it all the same.
        var killed = await KillAsync(definition.Id, CancellationToken.None).ConfigureAwait(false);
        if (!killed.IsGone && Find(definition.Id) is { } left)
            return new StartOutcome(StartVerdict.Failed, killed.Detail, left.Report(RunState.Unknown));
        var verdict = StartTrouble.Judge(problem);
        return new StartOutcome(verdict, verdict == StartVerdict.DiskLocked
            ? $"{definition.Id} was not started: a disk is held by another process, here or on another node. {problem}."
            : $"{definition.Id} did not start: {problem}.");
    }

    private async Task<StopOutcome> KillAsync(LibvirtGuest guest, CancellationToken cancellationToken)
    {
        await IsLeavingAsync(guest, LastLook).ConfigureAwait(false);
        if (!guest.Process.HasExited)
            guest.KillSent = true;
        if (!await guest.Process.KillAndWaitAsync(_settings.Timeouts.Death, _time).ConfigureAwait(false))
        {
            return new StopOutcome(StopVerdict.Failed, $"The process {guest.Process.Id} of {guest.Name} was sent SIGKILL and is still there after "
                + FormattableString.Invariant($"{_settings.Timeouts.Death.TotalSeconds:0.#} s: its storage may hang. It must be taken for running."));
        }

        await ForgottenAsync(guest, cancellationToken).ConfigureAwait(false);
        return new StopOutcome(StopVerdict.Killed, $"The process {guest.Process.Id} of {guest.Name} is gone.") { WasLeaving = await WasMovedAsync(guest).ConfigureAwait(false) };
    }

    /// <summary>Whether a guest that has ended was migrated by hand, perhaps while this node waited for its end.</summary>
    private static async Task<bool> WasMovedAsync(LibvirtGuest guest) =>
        guest.Departure.IsCompleted ? !await guest.Departure.ConfigureAwait(false) && await guest.EndTold.Task.ConfigureAwait(false) == GuestExitReason.MigratedAway : guest.Standstill == Standstill.Leaving;

    /// <summary>Waits a moment for libvirt to take note of an end, so that the next start finds its books in order.</summary>
    /// <returns>Whether it has.</returns>
    private async Task<bool> ForgottenAsync(LibvirtGuest guest, CancellationToken cancellationToken)
    {
        var started = _time.GetTimestamp();
        while (_time.GetElapsedTime(started) < _settings.Timeouts.Command)
        {
            var answer = await _virsh.RunAsync(_settings.Timeouts.Command, cancellationToken, "list", "--name").ConfigureAwait(false);
            if (answer.Problem is not null || !answer.Output.Split('\n').Contains(guest.Domain))
                return answer.Problem is null;
            await Task.Delay(Settling, _time, cancellationToken).ConfigureAwait(false);
        }

        return false;
    }

    private LibvirtGuest? Find(ResourceId id)
    {
        var name = VmDefinition.NameOf(id);
        if (!_guests.TryGetValue(name, out var guest) || guest.Process.HasExited)
        {
            Adopt();
            _guests.TryGetValue(name, out guest);
        }

        return guest is { Process.HasExited: false } ? guest : null;
    }

    /// <summary>Takes up watching the guests that are new here.</summary>
    /// <returns>Those that another node has started: somebody may have migrated them here.</returns>
    private List<LibvirtProcess> Adopt()
    {
        var found = LibvirtProcess.FindAll(_resources).Where(process => !_guests.TryGetValue(process.Name, out var known) || known.Process.Id != process.Id).ToLookup(process => process.IsFromElsewhere(_settings.Node));
        foreach (var process in found[false])
            Take(process);
        return [.. found[true].Where(process => ProcessStat.IsOfThisHost(process.Id))];
    }

    private void Take(LibvirtProcess found)
    {
        if (WatchedProcess.Open(found.Id) is not { } process)
            return;
        if (_refused.TryGetValue(found.Name, out var refused) && GuestToken.OfProcess(found.Id) == refused)
        {
            process.Kill();
            return;
        }

        _departed.TryRemove(found.Name, out _);
        var guest = new LibvirtGuest(found.Name, found.Domain, found.Uuid, process);
        if (_guests.TryAdd(found.Name, guest))
            _ = ReportExitAsync(guest, found);
    }

    private async Task ReportExitAsync(LibvirtGuest guest, LibvirtProcess found)
    {
        using var log = new DomainLog(found.Id, found.Domain, _settings.Uri);
        var exit = await guest.Process.Exited.ConfigureAwait(false);
        _guests.TryRemove(KeyValuePair.Create(guest.Name, guest));
        // Libvirt ends the process before it says that the guest has left.
        var hasLeft = await guest.Departure.IsCompletedWithinAsync(_settings.Timeouts.Command, _time).ConfigureAwait(false) && await guest.Departure.ConfigureAwait(false);
        // Of a crash libvirt writes only afterwards. One that is away has migrated nothing.
        var isUntold = !hasLeft && guest is { KillSent: false, StopAsked: false } && log.IsSilent && await ForgottenAsync(guest, CancellationToken.None).ConfigureAwait(false) && log.IsSilent;
        var (reason, why) = guest switch
        {
            _ when hasLeft => (GuestExitReason.MigratedAway, "the guest lives on another node now"),
            // A kill that nobody has ordered would be taken for the end of the node's lease.
            { IsLeftOver: true } => (GuestExitReason.Crashed, "a start had left it paused while libvirt was silent, and it never ran"),
            // What became of a migration of HA's own whose answer was lost, the nodes are asked.
            _ when !File.Exists(SendingOf(guest.Name)) && log.TellsOfMigration() => (GuestExitReason.MigratedAway, "somebody has migrated it"),
            { Standstill: Standstill.Leaving } => (GuestExitReason.MigratedAway, "it stood still for a migration that somebody had begun"),
            { KillSent: true } => (GuestExitReason.Killed, "this node killed it"),
            { StopAsked: true } => (GuestExitReason.Stopped, "it was asked to shut down"),
            _ when isUntold => (GuestExitReason.MigratedAway, DomainLog.Silence),
            _ => (GuestExitReason.Crashed, "it crashed, was ended by hand or switched itself off; libvirt's log of the domain tells which"),
        };
        Forget(SendingOf(guest.Name));
        _watchers.Tell(new GuestExit(guest.Name, guest.Uuid, guest.Process.Id, reason, $"The process {guest.Process.Id} of {guest.Name} {exit}: {why}."));
        guest.EndTold.TrySetResult(reason);
    }
}

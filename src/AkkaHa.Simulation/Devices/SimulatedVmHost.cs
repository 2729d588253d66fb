using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Devices.Fencing.SelfFence;
using AkkaHa.Devices.Host;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Host.Unmanaged;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Devices;

/// <summary>
/// The VM host of a simulated daemon. The guests belong to the machine, while the gate and all running operations die
/// with the daemon. A guest that was spawned but not yet resumed then stays paused.
/// </summary>
internal sealed partial class SimulatedVmHost(Machine machine, Coroutines process)
    : IVmHost, IGuestSearch, IDiskErrorRecovery, IUplinkCheck, IGuestFinder, IOperationEvents
{
    private static readonly TimeSpan SweepInterval = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(5);

    private readonly List<Action<GuestExit>> _watchers = [];
    private readonly List<Task> _starting = [];
    private readonly Departures _outgoingMigrations = new(machine.OutgoingMigrations, list => machine.OutgoingMigrations = list);
    private Action? _onOperation;
    private bool _open;
    private TimeSpan _until;
    private int _gateGeneration;
    private int _closings;
    private bool _leftAlive;

    public bool IsGateOpen => _open && machine.BootTime < _until;

    public IEnumerable<ResourceId> MovedByHand => _outgoingMigrations.ByHand;

    public IEnumerable<string> Drivers => World.Settings.Drivers;

    public SavedGuests Saved => field ??= new(machine, ReportExit);

    /// <summary>Whether a listing would show any guest.</summary>
    public bool HasGuests => machine.Guests.Count > 0 || Saved.Reports.Any();

    private SimulatedWorld World => machine.World;

    public Task<HypervisorCapabilities> CapabilitiesAsync(CancellationToken cancellationToken = default) =>
        Task.FromResult(new HypervisorCapabilities(LiveMigration: !World.Settings.StartsByCommand, AcpiShutdown: true, "simulated"));

    public bool OpenGate(TimeSpan until)
    {
        if (_closings > 0 || _leftAlive)
            return false;
        _until = _open && _until > until ? _until : until;
        _open = true;
        return IsGateOpen;
    }

    public Task<GateClosed> CloseGateAsync(string reason, TimeSpan timeout)
    {
        _open = false;
        _gateGeneration++;
        _closings++;
        World.Trace.Add(machine.Name.Value, $"gate closed: {reason}");
        return process.Run(() => KillEverything(reason, timeout));
    }

    public Task<StartOutcome> StartAsync(VmDefinition definition, Token token, CancellationToken cancellationToken = default)
    {
        World.Oracles.StartBegins(machine, definition, token);
        if (!IsGateOpen)
            return Task.FromResult(new StartOutcome(
                StartVerdict.GateClosed,
                $"{definition.Id} was not started: the gate of this node's VM host is closed."));
        _outgoingMigrations.Forget(definition.Id);
        if (machine.Guests.TryGetValue(definition.Id, out var known) && IsOrphanedStart(known))
        {
            machine.ExitGuest(known, GuestExitReason.Killed, "an earlier daemon had called its start");
            known = null;
        }

        if (Saved.Find(definition.Id) is { } saved)
            return Task.FromResult(new StartOutcome(StartVerdict.AlreadyRunning, $"{definition.Id} is saved.", saved));
        if (machine.IsHypervisorSilent)
            return process.Run(() => NoAnswer(definition.Id, known));
        if (known is not null)
        {
            known.IsForgotten = false;
            known.Token = known.State == RunState.Running ? token : known.Token;
            return Task.FromResult(known.State == RunState.Running && known.Definition.Uuid == definition.Uuid
                ? new StartOutcome(StartVerdict.AlreadyRunning, $"{definition.Id} runs already.", Describe(known))
                : new StartOutcome(StartVerdict.Failed, $"{definition.Id}: its process from before is still there.", Describe(known)));
        }

        if (World.Replicated?.Fetch(definition.Id, machine) is { } wait)
            return Task.FromResult(new StartOutcome(StartVerdict.Waiting, wait));
        if (World.Nfs?.IsLocked(definition.Id) == true)
            return Task.FromResult(new StartOutcome(StartVerdict.DiskLocked, $"{definition.Id}: its image is locked."));
        var start = process.Run(() => World.Settings.StartsByCommand
            ? StartByCommand(definition, token, cancellationToken)
            : Start(definition, token, cancellationToken));
        _starting.Add(start);
        return start;
    }

    public Task SettleAsync() => process.Run(async () =>
    {
        foreach (var start in _starting.ToList())
        {
            try
            {
                await start;
            }
            catch (OperationCanceledException)
            {
                // A cancelled start has settled too.
            }
        }
    });

    public Task<StopOutcome> StopAsync(
        ResourceId id, TimeSpan timeout, CancellationToken cancellationToken = default) =>
        process.Run(async () =>
        {
            if (!machine.Guests.TryGetValue(id, out var guest))
                return WithoutProcess(id, "does not run here");
            var shutdown = machine.StopsHang
                ? TimeSpan.MaxValue
                : machine.Chance.Span(World.Settings.GuestStopMin, World.Settings.GuestStopMax);
            // The process exits sooner if the guest is migrated manually meanwhile.
            for (var left = shutdown < timeout ? shutdown : timeout; left > TimeSpan.Zero && IsAlive(guest); left -= SweepInterval)
            {
                if (cancellationToken.IsCancellationRequested && shutdown < timeout)
                    World.Loop.After(left, () => ObeyLate(guest));
                cancellationToken.ThrowIfCancellationRequested();
                await process.Delay(left < SweepInterval ? left : SweepInterval);
            }

            if (!TryKill(guest))
                return new StopOutcome(StopVerdict.Failed, $"{id} cannot be stopped: its process does not end.")
                {
                    IsExiting = guest.IsKilled,
                };
            if (shutdown >= timeout && IsAlive(guest) && IsSlow(id))
                return await KillSlowly(guest);
            // It may have been saved and restored meanwhile.
            if (!IsAlive(guest) && machine.Guests.ContainsKey(id))
                return await KillAsync(id, cancellationToken);
            if (!IsAlive(guest))
                return WithoutProcess(id, "does not run here any more");
            var asked = shutdown < timeout;
            var (reason, detail, verdict) = asked
                ? (GuestExitReason.Stopped, "it shut down", StopVerdict.Stopped)
                : (GuestExitReason.Killed, "it was killed after the timeout", StopVerdict.Killed);
            machine.ExitGuest(guest, reason, detail);
            return _outgoingMigrations.Note(id, new StopOutcome(verdict, $"{id} is gone.") { WasLeaving = guest.MayHaveMigrated });
        });

    public Task<StopOutcome> KillAsync(ResourceId id, CancellationToken cancellationToken = default) => process.Run(async () =>
    {
        if (!machine.Guests.TryGetValue(id, out var guest))
            return WithoutProcess(id, "does not run here");
        World.Oracles.Availability.Kills(machine, guest);
        await process.Delay(machine.Chance.Span(TimeSpan.FromMilliseconds(5), TimeSpan.FromMilliseconds(60)));
        if (!TryKill(guest))
            return new StopOutcome(StopVerdict.Failed, $"{id} cannot be killed: its process does not end.")
            {
                IsExiting = guest.IsKilled,
            };
        if (IsAlive(guest) && IsSlow(id))
            return await KillSlowly(guest);
        if (IsAlive(guest))
            machine.ExitGuest(guest, GuestExitReason.Killed, "it was killed");
        else if (machine.Guests.ContainsKey(id))
            return await KillAsync(id, cancellationToken);
        Saved.Release(id);
        return _outgoingMigrations.Note(id, new StopOutcome(StopVerdict.Killed, $"{id} is gone.") { WasLeaving = guest.MayHaveMigrated });
    });

    public Task<IReadOnlyList<RunningGuest>> ListAsync(CancellationToken cancellationToken = default) => process.Run(async () =>
    {
        var found = _outgoingMigrations.Look();
        await process.Delay(machine.Chance.Span(TimeSpan.FromMilliseconds(1), TimeSpan.FromMilliseconds(20)));
        IReadOnlyList<RunningGuest> guests =
            [.. machine.Guests.Values.Where(g => !g.IsForgotten).Select(Describe), .. Saved.Reports];
        found(guests);
        return guests;
    });

    // The real VmHost always returns true too.
    public bool HidesStrangers => true;

    public Task<RunningGuest?> SearchAsync(
        VmDefinition definition, bool isPlaced, CancellationToken cancellationToken = default) =>
        process.Run(async () =>
        {
            if (!isPlaced)
                _outgoingMigrations.Forget(definition.Id);
            await process.Delay(machine.Chance.Span(TimeSpan.FromMilliseconds(1), TimeSpan.FromMilliseconds(300)));
            if (machine.IsHypervisorSilent)
                throw new IOException(
                    $"whether {definition.Id} runs on {machine.Name} cannot be told: its hypervisor does not answer");
            if ((isPlaced ? Saved.Hold(definition.Id) : Saved.Find(definition.Id)) is { } saved)
                return saved;
            if (!machine.Guests.ContainsKey(definition.Id) && machine.Rescues(definition))
                return new RunningGuest("a rescue system", Guid.Empty, 0, RunState.Running);
            if (!machine.Guests.TryGetValue(definition.Id, out var guest))
                return OtherWriterOf(definition) is { } writer ? Describe(writer) : null;
            if (World.Settings.StartsByCommand)
                await SettleStart(guest);
            guest.IsForgotten = false;
            return IsAlive(guest) ? Describe(guest) : null;
        });

    // Only guests started by commands need a search. The list shows all others.
    public Task<IReadOnlyList<RunningGuest>> FindStrangersAsync(CancellationToken cancellationToken = default) =>
        World.Settings.StartsByCommand ? AskCommands() : Task.FromResult<IReadOnlyList<RunningGuest>>([]);

    private Task<IReadOnlyList<RunningGuest>> AskCommands() => process.Run(async () =>
    {
        await process.Delay(machine.Chance.Span(TimeSpan.FromMilliseconds(1), TimeSpan.FromMilliseconds(300)));
        if (machine.IsHypervisorSilent)
            throw new IOException($"whether guests run on {machine.Name} cannot be told: its hypervisor does not answer");
        var found = machine.Guests.Values.Where(guest => guest.IsForgotten).ToList();
        found.ForEach(guest => guest.IsForgotten = false);
        return (IReadOnlyList<RunningGuest>)[.. found.Select(Describe)];
    });

    public Task<string?> RetryIoAsync(ResourceId id, CancellationToken cancellationToken)
    {
        if (IsGateOpen && machine is { WritesFail: false, IsHypervisorSilent: false }
            && machine.Guests.GetValueOrDefault(id) is { State: RunState.Paused, Pause: Standstill.DiskError } guest)
            machine.Continue(guest);
        return Task.FromResult<string?>(null);
    }

    // All simulated guests use one bridge.
    public Task<ImmutableSortedDictionary<ResourceId, string>> CheckAsync(IReadOnlyList<ResourceDefinition> guests) =>
        Task.FromResult(World.Oracles.State.Resources.Keys.Where(_ => machine.IsUplinkDown)
            .ToImmutableSortedDictionary(id => id, _ => "vmbr0"));

    public Task<IReadOnlyList<FoundGuest>> FindAsync(
        IReadOnlySet<Guid> known, CancellationToken cancellationToken = default) =>
        Task.FromResult<IReadOnlyList<FoundGuest>>(machine.Created.FindAll(
            guest => !known.Contains(guest.Definition.Uuid) && machine.Guests.ContainsKey(guest.Definition.Id)));

    public Task<HandOverOutcome> HandOverAsync(
        Guid guest, HandOverStep step, CancellationToken cancellationToken = default) =>
        Task.FromResult(new HandOverOutcome(null));

    public IDisposable Watch(Action<GuestExit> onExit)
    {
        _watchers.Add(onExit);
        return new Subscription(() => _watchers.Remove(onExit));
    }

    public IDisposable WatchOperations(Action onChange)
    {
        _onOperation += onChange;
        return new Subscription(() => _onOperation -= onChange);
    }

    public void ReportOperation() => process.Post(_ => _onOperation?.Invoke(), null);

    public void ReportExit(GuestExit exit) => process.Post(
        _ =>
        {
            _outgoingMigrations.Note(exit);
            foreach (var watcher in _watchers.ToList())
                watcher(exit);
        },
        null);

    // A withdrawn stop cannot take the power button back.
    private void ObeyLate(Guest guest)
    {
        if (IsAlive(guest) && guest.Executes && machine is { IsPaused: false, KillsHang: false })
            machine.ExitGuest(guest, GuestExitReason.Stopped, "it shut down");
    }

    private StopOutcome WithoutProcess(ResourceId id, string text) => _outgoingMigrations.Note(
        id, new StopOutcome(Saved.Release(id) ? StopVerdict.Stopped : StopVerdict.NotRunning, $"{id} {text}."));

    private async Task<StartOutcome> NoAnswer(ResourceId id, Guest? known)
    {
        await process.Delay(AnswerTimeout);
        var reported = known is not null && IsAlive(known) ? Describe(known) : null;
        return new StartOutcome(
            StartVerdict.Unreachable, $"{id} is not started: the hypervisor does not answer.", reported);
    }

    private async Task<StartOutcome> Start(VmDefinition definition, Token token, CancellationToken cancellationToken)
    {
        var gateGeneration = _gateGeneration;
        _migratedAway.Remove(definition.Id);
        var guest = machine.Spawn(definition, token);
        await process.Delay(machine.Chance.Span(World.Settings.GuestStartMin, World.Settings.GuestStartMax));
        var ready = World.Elapsed + SlowPhase(definition.Id, World.Settings.SlowStartMax);
        while (World.Elapsed < ready && IsAlive(guest) && !cancellationToken.IsCancellationRequested)
            await process.Delay(SweepInterval * 5);
        if (!IsAlive(guest) || guest.IsExiting)
            return new StartOutcome(StartVerdict.Failed, $"{definition.Id} ended before it ran.", IsAlive(guest) ? Describe(guest) : null);
        if (cancellationToken.IsCancellationRequested)
        {
            machine.ExitGuest(guest, GuestExitReason.Killed, "its start was cancelled");
            throw new OperationCanceledException(cancellationToken);
        }

        if (FailsStart(definition.Id))
        {
            machine.ExitGuest(guest, GuestExitReason.Killed, "its start failed");
            return new StartOutcome(StartVerdict.Failed, $"{definition.Id} did not start: the hypervisor reports an error.");
        }

        if (!IsGateOpen || gateGeneration != _gateGeneration)
        {
            machine.ExitGuest(guest, GuestExitReason.Killed, "the gate closed before it ran");
            return new StartOutcome(StartVerdict.GateClosed, $"{definition.Id} was spawned but never ran: the gate closed meanwhile.");
        }

        machine.Continue(guest);
        return new StartOutcome(StartVerdict.Started, $"{definition.Id} runs.", Describe(guest));
    }

    // Counts as an attempt in the guest's behaviour, unless the machine or its storage already fails the start.
    private bool FailsStart(ResourceId id) =>
        machine.StartsFail || machine.Storage != StorageState.Healthy || World.BehaviourOf(id).FailsStart(machine.Name);

    // A start command that an earlier daemon ran.
    private bool IsOrphanedStart(Guest guest) =>
        World.Settings.StartsByCommand && guest.State == RunState.Prelaunch && !_ownStarts.Contains(guest);

    private Guest? OtherWriterOf(VmDefinition definition) => machine.Guests.Values.FirstOrDefault(
        other => other.Disks.Intersect(definition.Disks.Select(disk => SharedDisks.Resolve(disk.Path))).Any());

    // Every second guest, so that slow and fast guests interact.
    private bool IsSlow(ResourceId id) => World.Settings.HasSlowGuests && id.Number % 2 == 1;

    private TimeSpan SlowPhase(ResourceId id, TimeSpan max) => IsSlow(id) ? machine.Chance.Span(max / 8, max) : TimeSpan.Zero;

    /// <summary>The kernel releases a large guest's memory, independently of the daemon.</summary>
    private void BeginExit(Guest guest)
    {
        if (guest.IsExiting)
            return;
        (guest.IsExiting, guest.State, guest.Stage) = (true, RunState.Unknown, MigrationStage.Unknown);
        World.Trace.Add(machine.Name.Value, $"{guest.Id} was killed, and is exiting");
        World.Loop.After(SlowPhase(guest.Id, World.Settings.SlowKillMax), () =>
        {
            if (IsAlive(guest))
                machine.ExitGuest(guest, GuestExitReason.Killed, "it was killed");
        });
    }

    private async Task<StopOutcome> KillSlowly(Guest guest)
    {
        BeginExit(guest);
        for (var waited = TimeSpan.Zero; waited < AnswerTimeout && IsAlive(guest); waited += SweepInterval)
            await process.Delay(SweepInterval);
        return IsAlive(guest)
            ? StopOutcome.Exiting(guest.Id.ToString())
            : _outgoingMigrations.Note(guest.Id, new StopOutcome(StopVerdict.Killed, $"{guest.Id} is gone.") { WasLeaving = guest.MayHaveMigrated });
    }

    private async Task<GateClosed> KillEverything(string reason, TimeSpan timeout)
    {
        var began = World.Elapsed;
        var killed = new SortedSet<string>(StringComparer.Ordinal);
        while (true)
        {
            foreach (var guest in machine.Guests.Values.ToList())
            {
                killed.Add(guest.Definition.GuestName);
                World.Oracles.Availability.GateKills(machine, guest);
                // The real host kills all guests in parallel, so that none waits for a large one.
                if (IsSlow(guest.Id) && IsAlive(guest) && TryKill(guest))
                    BeginExit(guest);
                else
                    await KillAsync(guest.Id, CancellationToken.None);
            }

            foreach (var saved in Saved.Reports.ToList())
                Saved.Release(saved.Id!.Value);
            var isDone = machine.Guests.Count == 0;
            if (isDone || World.Elapsed - began >= timeout)
            {
                _closings--;
                _leftAlive = !isDone;
                return new GateClosed(isDone, [.. killed], $"The gate is closed ({reason}).");
            }

            await process.Delay(SweepInterval);
        }
    }

    /// <summary>
    /// Signals the guest and returns whether it exits now. A process that hangs in the kernel keeps the signal pending,
    /// and exits when the hang ends.
    /// </summary>
    private bool TryKill(Guest guest)
    {
        guest.IsKilled |= machine.KillsHang;
        return !machine.KillsHang && !World.BehaviourOf(guest.Id).FailsStop(machine.Name);
    }

    private bool IsAlive(Guest guest) => machine.Guests.GetValueOrDefault(guest.Id) == guest;

    private RunningGuest Describe(Guest guest) => new(
        guest.Definition.GuestName, guest.Definition.Uuid, guest.ProcessId,
        guest.IsHeld ? RunState.Paused : machine.IsHypervisorSilent ? RunState.Unknown : guest.State)
    {
        Token = guest.Operation?.Kind == OperationKind.PausedStart ? null : guest.Token,
        Standstill = guest.IsHeld ? Standstill.Held
            : guest.IsLeftPaused ? Standstill.Leaving
            : guest.MayHaveMigrated ? Standstill.MovedAway
            : guest.Pause,
        Operation = guest.Operation,
        Writes = guest.HasStaleHandles ? WriteFailure.Persistent : WriteFailure.None,
        IsExiting = guest.IsExiting,
        Uptime = World.Elapsed - guest.SpawnedAt,
    };

    private sealed class Subscription(Action end) : IDisposable
    {
        public void Dispose() => end();
    }
}

using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Host.Standby;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Devices;

/// <summary>
/// The driver of a simulated daemon. The guests belong to the machine, while all running operations die with the
/// daemon. A guest that was spawned but not yet resumed then stays paused.
/// </summary>
internal abstract class SimulatedDriver(string kind, Machine machine, Coroutines process)
    : IHypervisor, IGuestSearch, IDiskErrorRecovery, IUplinkCheck, IGuestFinder, IOperationEvents, IDriverReports
{
    public const string Silence = "the hypervisor does not answer";

    protected static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(50);

    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(5);

    private readonly ExitWatchers _watchers = new();
    private Action? _onOperation;

    public string Kind => kind;

    public SavedGuests Saved => field ??= new(machine, ReportExit);

    public virtual bool HidesStrangers => machine.Guests.Values.Any(guest => guest.IsForgotten);

    public string? Outage => machine.IsHypervisorSilent ? Silence : null;

    public IStartTrial Trial { get; } = new SimulatedTrial(machine, process);

    protected Machine Machine => machine;

    protected Coroutines Process => process;

    protected SimulatedWorld World => machine.World;

    private bool CountsErrors => this is not SimulatedCommands && !machine.IsHypervisorSilent;

    public Task<HypervisorCapabilities> CapabilitiesAsync(CancellationToken cancellationToken = default) =>
        Task.FromResult(new HypervisorCapabilities(this is ILiveMigration, AcpiShutdown: true, "simulated"));

    public Task<IReadOnlyDictionary<ResourceId, string>> CheckAsync(
        IReadOnlyList<VmDefinition> guests, CancellationToken cancellationToken = default)
    {
        // As in the real drivers, a share that hangs gives no finding. Only its probe reports it.
        var finding = Outage ?? (machine.Storage == StorageState.Failing ? "its disks cannot be opened" : null);
        return Task.FromResult<IReadOnlyDictionary<ResourceId, string>>(
            finding is null ? [] : guests.ToDictionary(guest => guest.Id, _ => finding));
    }

    public virtual Task<StartOutcome> SpawnPausedAsync(
        VmDefinition definition, Token token, CancellationToken cancellationToken = default) => process.Run(async () =>
    {
        var (id, known) = (definition.Id, Find(definition.Id));
        if (Saved.Find(id) is { } saved)
            return new StartOutcome(StartVerdict.AlreadyRunning, $"{id} is saved.", saved);
        if (machine.IsHypervisorSilent)
        {
            await process.Delay(AnswerTimeout);
            return Outcome(StartVerdict.Unreachable, $"{id} is not started: the hypervisor does not answer.", known);
        }

        if (known is not null)
        {
            known.IsForgotten = false;
            known.Token = known.State == RunState.Running ? token : known.Token;
            return known.State == RunState.Running && known.Definition.Uuid == definition.Uuid
                ? Outcome(StartVerdict.AlreadyRunning, $"{id} runs already.", known)
                : Outcome(StartVerdict.Failed, $"{id}: its process from before is still there.", known);
        }

        if (World.Replicated?.Fetch(id, machine) is { } wait)
            return new StartOutcome(StartVerdict.Waiting, wait);
        return World.Nfs?.IsLocked(id) == true
            ? new StartOutcome(StartVerdict.DiskLocked, $"{id}: its image is locked.")
            : await Prepare(machine.Spawn(definition, token), cancellationToken);
    });

    public abstract Task<StartOutcome> ContinueAsync(ResourceId id, CancellationToken cancellationToken = default);

    public Task<StopOutcome> StopAsync(
        ResourceId id, TimeSpan timeout, CancellationToken cancellationToken = default) => process.Run(async () =>
    {
        if (Find(id) is not { } guest)
            return WithoutProcess(id, "does not run here");
        var shutdown = machine.StopsHang
            ? TimeSpan.MaxValue
            : machine.Chance.Span(World.Settings.GuestStopMin, World.Settings.GuestStopMax);
        var obeys = shutdown < timeout;
        // The process exits sooner if the guest is migrated manually meanwhile.
        for (var left = obeys ? shutdown : timeout; left > TimeSpan.Zero && IsAlive(guest); left -= Poll)
        {
            if (cancellationToken.IsCancellationRequested && obeys)
                World.Loop.After(left, () => ObeyLate(guest));
            cancellationToken.ThrowIfCancellationRequested();
            await process.Delay(left < Poll ? left : Poll);
        }

        if (!TryKill(guest))
            return Survived(guest, "stopped");
        if (!obeys && IsAlive(guest) && IsSlow(id))
            return await KillSlowly(guest);
        // It may have been saved and restored meanwhile.
        if (!IsAlive(guest))
            return Find(id) is null
                ? WithoutProcess(id, "does not run here any more")
                : await KillAsync(id, cancellationToken);
        var (reason, detail, verdict) = obeys
            ? (GuestExitReason.Stopped, "it shut down", StopVerdict.Stopped)
            : (GuestExitReason.Killed, "it was killed after the timeout", StopVerdict.Killed);
        machine.ExitGuest(guest, reason, detail);
        return Gone(guest, verdict);
    });

    public Task<StopOutcome> KillAsync(
        ResourceId id, CancellationToken cancellationToken = default) => process.Run(async () =>
    {
        if (Find(id) is not { } guest)
            return WithoutProcess(id, "does not run here");
        if (machine.Daemon!.VmHost.IsClosingGate)
            World.Oracles.Availability.GateKills(machine, guest);
        World.Oracles.Availability.Kills(machine, guest);
        await process.Delay(machine.Chance.Span(TimeSpan.FromMilliseconds(5), TimeSpan.FromMilliseconds(60)));
        if (!TryKill(guest))
            return Survived(guest, "killed");
        if (IsAlive(guest) && IsSlow(id))
            return await KillSlowly(guest);
        if (IsAlive(guest))
            machine.ExitGuest(guest, GuestExitReason.Killed, "it was killed");
        else if (Find(id) is not null)
            return await KillAsync(id, cancellationToken);
        Saved.Release(id);
        return Gone(guest, StopVerdict.Killed);
    });

    public Task<IReadOnlyList<RunningGuest>> ListAsync(
        CancellationToken cancellationToken = default) => process.Run<IReadOnlyList<RunningGuest>>(async () =>
    {
        await process.Delay(machine.Chance.Span(TimeSpan.FromMilliseconds(1), TimeSpan.FromMilliseconds(20)));
        return [.. machine.Guests.Values.Where(g => IsOwn(g) && !g.IsForgotten).Select(Describe), .. Saved.Reports];
    });

    public Task<RunningGuest?> SearchAsync(
        VmDefinition definition, bool isPlaced,
        CancellationToken cancellationToken = default) => process.Run(async () =>
    {
        var id = definition.Id;
        await process.Delay(machine.Chance.Span(TimeSpan.FromMilliseconds(1), TimeSpan.FromMilliseconds(300)));
        if (machine.IsHypervisorSilent)
            throw new IOException(
                $"whether {id} runs on {machine.Name} cannot be told: its hypervisor does not answer");
        if ((isPlaced ? Saved.Hold(id) : Saved.Find(id)) is { } saved)
            return saved;
        if (Find(id) is not { } guest)
            return null;
        await SettleStart(guest);
        guest.IsForgotten = false;
        return IsAlive(guest) ? Describe(guest) : null;
    });

    public Task<string?> RetryIoAsync(ResourceId id, CancellationToken cancellationToken)
    {
        if (machine is { WritesFail: false, IsHypervisorSilent: false }
            && Find(id) is { State: RunState.Paused, Pause: Standstill.DiskError } guest)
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

    public IDisposable Watch(Action<GuestExit> onExit) => _watchers.Add(onExit);

    // Each LRM replaces the callback of the one before.
    public IDisposable? WatchOperations(Action onChange)
    {
        _onOperation = onChange;
        return null;
    }

    public void ReportOperation() => process.Post(_ => _onOperation?.Invoke(), null);

    public void ReportExit(GuestExit exit) => process.Post(_ => _watchers.Notify(exit), null);

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    /// <summary>Takes a guest that was just spawned up to where it can be resumed.</summary>
    protected abstract Task<StartOutcome> Prepare(Guest guest, CancellationToken cancellationToken);

    /// <summary>Ends when a search may answer for a guest that is being started.</summary>
    protected virtual Task SettleStart(Guest guest) => Task.CompletedTask;

    // Counts as an attempt in the guest's behaviour, unless the machine or its storage already fails the start.
    protected bool FailsStart(ResourceId id) =>
        machine.StartsFail || machine.IsHypervisorBroken || machine.Storage != StorageState.Healthy
        || World.BehaviourOf(id).FailsStart(machine.Name);

    protected TimeSpan SlowPhase(ResourceId id, TimeSpan max) =>
        IsSlow(id) ? machine.Chance.Span(max / 8, max) : TimeSpan.Zero;

    protected Guest? Find(ResourceId id) => machine.Guests.TryGetValue(id, out var g) && IsOwn(g) ? g : null;

    protected bool IsAlive(Guest guest) => Find(guest.Id) == guest;

    protected StartOutcome Outcome(StartVerdict verdict, string detail, Guest? guest) =>
        new(verdict, detail, guest is not null && IsAlive(guest) ? Describe(guest) : null);

    private static StopOutcome Gone(Guest guest, StopVerdict verdict) =>
        new(verdict, $"{guest.Id} is gone.") { WasLeaving = guest.MayHaveMigrated };

    private static StopOutcome Survived(Guest guest, string how) =>
        new(StopVerdict.Failed, $"{guest.Id} cannot be {how}: its process does not end.")
        {
            IsExiting = guest.IsKilled,
        };

    private bool IsOwn(Guest guest) => guest.Definition.Driver is { } driver
        ? driver.Name == kind
        : kind == World.Settings.Drivers[0];

    // A withdrawn stop cannot take the power button back.
    private void ObeyLate(Guest guest)
    {
        if (IsAlive(guest) && guest.Executes && machine is { IsPaused: false, KillsHang: false })
            machine.ExitGuest(guest, GuestExitReason.Stopped, "it shut down");
    }

    private StopOutcome WithoutProcess(ResourceId id, string text) =>
        new(Saved.Release(id) ? StopVerdict.Stopped : StopVerdict.NotRunning, $"{id} {text}.");

    // Every second guest, so that slow and fast guests interact.
    private bool IsSlow(ResourceId id) => World.Settings.HasSlowGuests && id.Number % 2 == 1;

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
        for (var waited = TimeSpan.Zero; waited < AnswerTimeout && IsAlive(guest); waited += Poll)
            await process.Delay(Poll);
        return IsAlive(guest) ? StopOutcome.Exiting(guest.Id.ToString()) : Gone(guest, StopVerdict.Killed);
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

    private bool MeetsErrors(Guest guest) =>
        World.Settings.HasStorage && machine.Storage == StorageState.Failing && guest.Executes;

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
        Writes = guest.HasStaleHandles || (CountsErrors && MeetsErrors(guest))
            ? WriteFailure.Persistent
            : WriteFailure.None,
        ShowsWriteErrors = CountsErrors,
        IsExiting = guest.IsExiting,
        Uptime = World.Elapsed - guest.SpawnedAt,
    };
}

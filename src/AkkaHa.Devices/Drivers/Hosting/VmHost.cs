using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Guard;
using AkkaHa.Devices.Host;
using AkkaHa.Devices.Hypervisors.ByHand;
using AkkaHa.Devices.Hypervisors.Volumes;
using AkkaHa.Devices.Storage;

namespace AkkaHa.Devices.Hypervisors;

/// <inheritdoc cref="IVmHost" />
/// <remarks>What is let through the gate takes the records beside its disks first, which may wait for a storage, and is spawned under the gate's lock then.</remarks>
[SuppressMessage("Design", "CA1001", Justification = "The token sources have no timer and no wait handle: nothing to release.")]
public sealed partial class VmHost(IHypervisor hypervisor, TimeProvider time, Func<TimeSpan>? bootTime = null, IDiskOwnership? ownership = null, TraitFile? known = null, SharedVolumes? volumes = null, Departures? departures = null)
    : IVmHost, IMigrationHost, IGuestHost, IGuestSearch, ICopyFinder, IGuestFinder, IGuestRepair, IAsyncDisposable
{
    private static readonly TimeSpan SweepPause = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan FailedKillPause = TimeSpan.FromMilliseconds(250);

    private readonly Lock _gate = new();
    private readonly HashSet<Task> _starting = [];
    private readonly Dictionary<ResourceId, Task<StartOutcome>> _spawns = [];
    private CancellationTokenSource _closed = new();
    private readonly Func<TimeSpan> _bootTime = bootTime ?? HostClock.BootTime;
    private readonly Departures _departures = Watched(hypervisor, departures ?? new Departures(ImmutableSortedDictionary<ResourceId, Leaving>.Empty, _ => { }));
    private bool _open;
    private TimeSpan _until;
    private int _closings;
    private bool _leftAlive;

    /// <inheritdoc />
    public bool IsGateOpen
    {
        get
        {
            lock (_gate)
                return IsOpen();
        }
    }

    /// <inheritdoc />
    public IEnumerable<ResourceId> MovedByHand => _departures.ByHand;

    /// <summary>The starts that have reached the start guard; null on a host without one.</summary>
    public PendingStarts? PendingStarts { get; init; }

    /// <summary>Whether the lease has run out, and the guests were not killed for it.</summary>
    public bool HasLapsedLease
    {
        get
        {
            lock (_gate)
                return _open && !IsOpen();
        }
    }

    /// <summary>Whether the driver is creating the guest on the cluster's order right now.</summary>
    public bool IsSpawning(ResourceId id)
    {
        lock (_gate)
            return _spawns.TryGetValue(id, out var spawn) && !spawn.IsCompleted;
    }

    /// <inheritdoc />
    public IEnumerable<string> Drivers => DriverSet.Members(hypervisor).Select(driver => driver.Kind);

    /// <inheritdoc />
    public async Task<ImmutableSortedDictionary<ResourceId, string>> CheckAsync(
        IReadOnlyList<VmDefinition> guests, CancellationToken cancellationToken = default)
    {
        var problems = guests.Where(LacksDriverOf).ToImmutableSortedDictionary(
            guest => guest.Id, guest => $"it does not have the driver {guest.Driver!.Name}");
        var byDriver = guests.ToLookup(guest => guest.Driver?.Name ?? hypervisor.Kind);
        foreach (var driver in DriverSet.Members(hypervisor).Where(driver => byDriver.Contains(driver.Kind)))
        {
            var found = await driver.CheckAsync([.. byDriver[driver.Kind]], cancellationToken).ConfigureAwait(false);
            problems = problems.SetItems(found);
        }

        return problems;
    }

    /// <inheritdoc />
    public Task<HypervisorCapabilities> CapabilitiesAsync(CancellationToken cancellationToken = default) =>
        hypervisor.CapabilitiesAsync(cancellationToken);

    /// <inheritdoc />
    public bool OpenGate(TimeSpan until)
    {
        lock (_gate)
        {
            if (_closings > 0 || _leftAlive)
                return false;
            if (!_open)
            {
                _open = true;
                _closed = new CancellationTokenSource();
                _until = until;
            }
            _until = until > _until ? until : _until;
            return IsOpen();
        }
    }

    /// <inheritdoc />
    public async Task<GateClosed> CloseGateAsync(string reason, TimeSpan timeout)
    {
        CancellationTokenSource closed;
        lock (_gate)
        {
            _open = false;
            _closings++;
            closed = _closed;
        }
        // Not under the lock: the callbacks of a cancellation run the code of whoever waits for it. Nor on the caller's thread, which may hold a lock of its own.
        await closed.CancelAsync().ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        var haveEnded = false;
        try
        {
            var result = await KillEverythingAsync(reason, timeout).ConfigureAwait(false);
            haveEnded = result.HaveGuestsEnded;
            return result;
        }
        finally
        {
            lock (_gate)
            {
                _closings--;
                _leftAlive = !haveEnded;
            }
        }
    }

    /// <inheritdoc />
    public async Task<StartOutcome> StartAsync(VmDefinition definition, Token token, CancellationToken cancellationToken = default)
    {
        if (LacksDriverOf(definition))
            return DriverSet.Missing(definition);
        Recognize(definition);
        using var admission = Admit(cancellationToken);
        if (admission is null)
            return new StartOutcome(StartVerdict.GateClosed, $"{definition.Id} was not started: the gate of this node's VM host is closed.");
        _departures.Forget(definition.Id);
        try
        {
            if (await NotOwnedAsync(definition, token, arrives: false, admission.Abort).ConfigureAwait(false) is { } refused)
                return refused with { Guest = await LivingAsync(definition.Id).ConfigureAwait(false) };
            return await WithVolumesAsync(definition, SpawnAsync, outcome => outcome, outcome => outcome, admission.Abort).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (admission.Closed.IsCancellationRequested)
        {
            return ClosedMeanwhile(definition.Id);
        }

        async Task<StartOutcome> SpawnAsync()
        {
            NoteWriter(definition);
            if (Begin(admission, abort => _spawns[definition.Id] = hypervisor.SpawnPausedAsync(definition, token, abort)) is not { } spawning)
                return ClosedMeanwhile(definition.Id);
            var spawned = await spawning.ConfigureAwait(false);
            // Again: a look in between did not find it yet, and took it for ended.
            NoteWriter(definition);
            // One that the hypervisor made after the try before had been given up waits to be let run as well.
            return spawned is { Verdict: StartVerdict.Started } or { Verdict: StartVerdict.AlreadyRunning, Guest.State: RunState.Prelaunch }
                ? await WithOwnDisksAsync(definition, spawned, () => LetRunAsync(definition.Id, admission, spawned, cancellationToken)).ConfigureAwait(false)
                : spawned;
        }
    }

    /// <inheritdoc />
    public async Task<IncomingOutcome> PrepareIncomingAsync(
        VmDefinition definition, Token token, string listen, CancellationToken cancellationToken = default)
    {
        if (LacksDriverOf(definition))
            return new IncomingOutcome(DriverSet.Missing(definition));
        Recognize(definition);
        if (Migration is not { } migration)
            return new IncomingOutcome(new StartOutcome(StartVerdict.Failed, $"{definition.Id} cannot be received: the hypervisor '{hypervisor.Kind}' does not migrate."));
        using var admission = Admit(cancellationToken);
        var closed = new IncomingOutcome(new StartOutcome(StartVerdict.GateClosed, $"{definition.Id} is not received: the gate of this node's VM host is closed."));
        if (admission is null)
            return closed;
        try
        {
            if (ownership is not null && await ownership.WrongDiskAsync(definition, IsCurrent, admission.Abort).ConfigureAwait(false) is { } wrong)
                return new IncomingOutcome(new StartOutcome(StartVerdict.NotOwned, $"{definition.Id} is not received: {wrong}"));
            var incoming = await WithVolumesAsync(
                definition,
                () => Begin(admission, abort => migration.PrepareIncomingAsync(definition, token, listen, abort)) ?? Task.FromResult(closed),
                refusal => new IncomingOutcome(refusal),
                outcome => outcome.Outcome,
                admission.Abort).ConfigureAwait(false);
            if (incoming.Address is null || IsOpenSince(admission.Closed))
                return incoming;
        }
        catch (OperationCanceledException) when (admission.Closed.IsCancellationRequested)
        {
            // Killed by the driver; told below.
        }
        await hypervisor.KillAsync(definition.Id, CancellationToken.None).ConfigureAwait(false);
        return new IncomingOutcome(ClosedMeanwhile(definition.Id));
    }

    /// <inheritdoc />
    public async Task<StartOutcome> ContinueIncomingAsync(VmDefinition definition, Token token, CancellationToken cancellationToken = default)
    {
        var id = definition.Id;
        using var admission = Admit(cancellationToken);
        if (admission is null)
            return new StartOutcome(StartVerdict.GateClosed, $"{id} is not continued: the gate of this node's VM host is closed.");
        try
        {
            if (await NotOwnedAsync(definition, token, arrives: true, admission.Abort).ConfigureAwait(false) is { } refused)
                return await EndCopyAsync(definition, refused).ConfigureAwait(false);
            // A stop may have been ordered while the storage hung.
            cancellationToken.ThrowIfCancellationRequested();
            NoteWriter(definition);
            return Begin(admission, _ => hypervisor.ContinueAsync(id, cancellationToken)) is { } running
                ? await running.ConfigureAwait(false)
                : ClosedMeanwhile(id);
        }
        catch (OperationCanceledException) when (admission.Closed.IsCancellationRequested)
        {
            return ClosedMeanwhile(id);
        }
    }

    /// <inheritdoc />
    public ILiveMigration? Migration => Sender;

    private HostMigration? Sender => hypervisor is ILiveMigration driver ? LazyInitializer.EnsureInitialized(ref field, () => new HostMigration(driver, Strays, _departures)) : null;

    /// <inheritdoc />
    public IGuestControl? Control => hypervisor as IGuestControl;

    /// <inheritdoc />
    public void LeaveAlone(Func<ResourceId, bool> isLeftAlone) => (hypervisor as IGuestRepair)?.LeaveAlone(isLeftAlone);

    /// <inheritdoc />
    public async Task SettleAsync()
    {
        Task[] starting;
        lock (_gate)
            starting = [.. _starting];
        await Task.WhenAll(starting).ConfigureAwait(false);
    }

    /// <inheritdoc />
    public Task<StopOutcome> StopAsync(ResourceId id, TimeSpan timeout, CancellationToken cancellationToken = default) =>
        EndAsync(id, () => hypervisor.StopAsync(id, timeout, cancellationToken), timeout, cancellationToken);

    /// <inheritdoc />
    public async Task<StopOutcome> KillAsync(ResourceId id, CancellationToken cancellationToken = default)
    {
        var killed = await EndAsync(id, () => hypervisor.KillAsync(id, cancellationToken), TimeSpan.Zero, cancellationToken).ConfigureAwait(false);
        // One that was awaited and never came has no process whose end would tell.
        if (killed.IsGone && volumes is not null)
            _ = volumes.EndedAsync(id);
        return killed;
    }

    /// <inheritdoc />
    public async Task<IReadOnlyList<RunningGuest>> ListAsync(CancellationToken cancellationToken = default) =>
        await ListAsync(Strays.Look(), cancellationToken).ConfigureAwait(false);

    /// <inheritdoc />
    public IDisposable Watch(Action<GuestExit> onExit) => new Watching(hypervisor.Watch(exit => onExit(WithDeparture(exit))), Strays.Watch(onExit));

    /// <summary>Lets go of the driver; the guests live on.</summary>
    public ValueTask DisposeAsync() => hypervisor.DisposeAsync();

    // Such a guest runs under its own name, so the driver and the watchdog must know its UUID before it has a process.
    private void Recognize(VmDefinition guest)
    {
        if (guest.Driver is { IsFollowed: true })
            KnowAlso(guest);
    }

    // Another driver would build a different machine from the summary.
    private bool LacksDriverOf(VmDefinition guest) => guest.Driver is { } driver && !Drivers.Contains(driver.Name);

    // The watch ends with the driver.
    private static Departures Watched(IHypervisor hypervisor, Departures departures)
    {
        _ = hypervisor.Watch(departures.Note);
        return departures;
    }

    // Counted as under way before it does anything: who closes the gate, and who settles, waits for its end.
    private Admission? Admit(CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            if (!IsOpen())
                return null;
            var abort = CancellationTokenSource.CreateLinkedTokenSource(_closed.Token, cancellationToken);
            var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            _starting.Add(done.Task);
            return new Admission(_closed, abort, () =>
            {
                lock (_gate)
                    _starting.Remove(done.Task);
                done.SetResult();
            });
        }
    }

    // The work begins, and its process is created, before the lock is left: a closing that follows finds it. Null if the gate has closed meanwhile.
    private Task<T>? Begin<T>(Admission admission, Func<CancellationToken, Task<T>> begin)
    {
        lock (_gate)
        {
            if (!IsOpenSince(admission.Closed))
                return null;
            try
            {
                return begin(admission.Abort);
            }
            // A driver that throws before its first await fails the start alone: what is counted as under way must end, or nothing settles any more.
            catch (Exception e) when (e is not OutOfMemoryException)
            {
                return Task.FromException<T>(e);
            }
        }
    }

    /// <summary>Makes a copy of a guest while its volumes are here; they are released again where nothing comes of it.</summary>
    private async Task<T> WithVolumesAsync<T>(VmDefinition definition, Func<Task<T>> make, Func<StartOutcome, T> refuse, Func<T, StartOutcome> outcomeOf, CancellationToken cancellationToken)
    {
        if (volumes is null)
            return await make().ConfigureAwait(false);
        var mayLive = false;
        try
        {
            if (await volumes.ActivateAsync(definition, cancellationToken).ConfigureAwait(false) is { } missing)
                return refuse(new StartOutcome(StartVerdict.DiskMissing, $"{definition.Id} was not started: {missing}"));
            var made = await make().ConfigureAwait(false);
            mayLive = outcomeOf(made) is { Runs: true } or { Guest: not null };
            return made;
        }
        finally
        {
            // Nobody waits for a release: a gate that closes least of all.
            _ = volumes.StartedAsync(definition.Id, mayLive);
        }
    }

    private async Task<StartOutcome?> NotOwnedAsync(VmDefinition definition, Token token, bool arrives, CancellationToken cancellationToken) =>
        ownership is not null && await ownership.TakeAsync(definition, token, arrives, cancellationToken).ConfigureAwait(false) is { } refusal
            ? new StartOutcome(StartVerdict.NotOwned, $"{definition.Id} does not run here: {refusal.Detail}")
            {
                HeldBy = refusal.Verdict == OwnershipVerdict.Held ? refusal.Found : null,
            }
            : null;

    private async Task<StartOutcome> EndCopyAsync(VmDefinition definition, StartOutcome refused)
    {
        var guest = await LivingAsync(definition.Id).ConfigureAwait(false);
        var killed = await hypervisor.KillAsync(definition.Id, CancellationToken.None).ConfigureAwait(false);
        return killed.IsGone ? refused : refused with { Detail = $"{refused.Detail} {killed.Detail}", Guest = guest };
    }

    private async Task<RunningGuest?> LivingAsync(ResourceId id) =>
        (await hypervisor.ListAsync(CancellationToken.None).ConfigureAwait(false)).FirstOrDefault(g => g.Id == id);

    // The same opening of the gate, not just an open gate: a close and a reopen in between has killed what was there.
    private bool IsOpenSince(CancellationTokenSource closed)
    {
        lock (_gate)
            return IsOpen() && ReferenceEquals(closed, _closed);
    }

    // Asked under the lock. Whoever holds the lease in time need not have been heard of for the gate to be closed.
    private bool IsOpen() => _open && _bootTime() < _until;

    private async Task<StartOutcome> LetRunAsync(ResourceId id, Admission admission, StartOutcome spawned, CancellationToken cancellationToken)
    {
        if (Begin(admission, _ => hypervisor.ContinueAsync(id, cancellationToken)) is { } running)
            return await running.ConfigureAwait(false);
        var killed = await hypervisor.KillAsync(id, CancellationToken.None).ConfigureAwait(false);
        return killed.IsGone ? ClosedMeanwhile(id) : new StartOutcome(StartVerdict.Failed, killed.Detail, spawned.Guest);
    }

    private static StartOutcome ClosedMeanwhile(ResourceId id) => new(
        StartVerdict.GateClosed,
        $"{id} never ran here: the gate of this node's VM host closed meanwhile, and what was spawned of it was killed.");

    private async Task<GateClosed> KillEverythingAsync(string reason, TimeSpan timeout)
    {
        var started = time.GetTimestamp();
        var killed = new SortedSet<string>(StringComparer.Ordinal);
        while (true)
        {
            var guests = await ListAsync(CancellationToken.None).ConfigureAwait(false);
            // A record may outlive its guest, as over a power cut. That is no copy whose disks somebody must check.
            killed.UnionWith(guests.Where(guest => !guest.SeemsGone).Select(guest => guest.Name));
            var outcomes = await Task.WhenAll(guests.Where(guest => guest.Id is not null)
                .Select(guest => KillAsync(guest.Id!.Value, CancellationToken.None))).ConfigureAwait(false);
            Task[] starting;
            lock (_gate)
                starting = [.. _starting];
            var haveEnded = guests.Count == 0 && starting.Length == 0;
            if (haveEnded && LivingGuests.AreWritesOver(Traits()))
                return new GateClosed(true, [.. killed], $"The gate is closed ({reason}); {Count(killed.Count)} killed, nothing runs here any more.");
            if (time.GetElapsedTime(started) >= timeout)
            {
                var left = outcomes.Where(outcome => !outcome.IsGone).Select(outcome => outcome.Detail).ToList();
                return new GateClosed(false, [.. killed], $"The gate is closed ({reason}), but not everything is dead after "
                    + FormattableString.Invariant($"{timeout.TotalSeconds:0.#} s: ")
                    + (left.Count > 0 ? string.Join(" ", left) : starting.Length > 0 ? "a start is still under way." : HeldWrites()))
                {
                    HaveGuestsEnded = haveEnded,
                };
            }
            await Task.Delay(outcomes.All(outcome => outcome.IsGone) ? SweepPause : FailedKillPause, time).ConfigureAwait(false);
        }
    }

    // A command does not know why its guest is gone.
    private GuestExit WithDeparture(GuestExit exit) => exit is { ProcessId: 0, Reason: GuestExitReason.Crashed, Id: { } id } && _departures.ByHand.Contains(id)
        ? exit with { Reason = GuestExitReason.MigratedAway, Detail = $"{exit.Detail} Somebody has migrated it." }
        : exit;

    private async Task<StopOutcome> EndAsync(ResourceId id, Func<Task<StopOutcome>> byDriver, TimeSpan timeout, CancellationToken cancellationToken)
    {
        if (PendingStarts is { } pending && pending.List().Any(start => start.Id == id))
        {
            // A process that exists already is killed at once, which also ends a start that hangs in it.
            if (timeout == TimeSpan.Zero)
                await byDriver().ConfigureAwait(false);
            if (!await pending.WaitAsync(id, time, cancellationToken).ConfigureAwait(false))
                return new StopOutcome(StopVerdict.Failed, $"The hypervisor has not finished a start of {id}.");
        }

        Strays.NoteEnding(id);
        var outcome = await byDriver().ConfigureAwait(false) is { Verdict: not StopVerdict.NotRunning } ended ? ended : await EndStraysAsync(id, timeout, cancellationToken).ConfigureAwait(false);
        await Strays.EndsToldAsync().ConfigureAwait(false);
        // An operator may unmount the share right after a node is emptied, so its files are written out now. This is not awaited: a migrating guest would stand still for it.
        if (outcome.IsGone)
            _ = Shares.SettleAsync(id);
        return _departures.Note(id, outcome);
    }

    private async Task<StopOutcome> EndStraysAsync(ResourceId id, TimeSpan timeout, CancellationToken cancellationToken)
    {
        // What somebody has started with the administrator's own command is shut down by that command.
        if (timeout > TimeSpan.Zero && hypervisor is IGuestSearch { HidesStrangers: true } search && Strays.Of(id) is { } copied
            && await search.SearchAsync(DefinitionOf(copied), isPlaced: false, cancellationToken).ConfigureAwait(false) is not null)
            return await hypervisor.StopAsync(id, timeout, cancellationToken).ConfigureAwait(false);
        return await Strays.EndAsync(id, timeout, cancellationToken).ConfigureAwait(false) ?? new StopOutcome(StopVerdict.NotRunning, $"{id} does not live on this node.");
    }

    private static string Count(int guests) => guests == 1 ? "1 guest was" : FormattableString.Invariant($"{guests} guests were");

    private sealed class Watching(params IDisposable[] watches) : IDisposable
    {
        public void Dispose()
        {
            foreach (var watch in watches)
                watch.Dispose();
        }
    }

    /// <summary>A start that was let through the gate and is under way.</summary>
    private sealed class Admission(CancellationTokenSource closed, CancellationTokenSource abort, Action ended) : IDisposable
    {
        /// <summary>Cancelled when the gate closes; stands for this opening of it.</summary>
        public CancellationTokenSource Closed => closed;

        /// <summary>Cancelled when the gate closes or the caller gives up.</summary>
        public CancellationToken Abort => abort.Token;

        public void Dispose()
        {
            abort.Dispose();
            ended();
        }
    }
}

using System.Collections.Concurrent;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Devices.Drivers.Libvirt.Domains;
using AkkaHa.Devices.Drivers.Libvirt.Operations;
using AkkaHa.Devices.Drivers.Libvirt.Rpc;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Inventory.Libvirt;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Drivers.Libvirt;

/// <summary>Tracks the QEMU processes of managed guests, and reports why each one exits.</summary>
internal sealed class GuestTable(
    LibvirtSettings settings, LibvirtApi libvirt, LibvirtFiles files, MigrationMarks marks, DomainStore store,
    SavedMemory saved, TimeProvider time) : IDisposable
{
    private static readonly TimeSpan _poll = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan _logPoll = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan _logDelay = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan _reportTimeout = TimeSpan.FromSeconds(2);

    // Shorter than the time that a listing waits for an exit report.
    private static readonly TimeSpan _eventTimeout = TimeSpan.FromSeconds(1.5);

    private readonly ConcurrentDictionary<string, LibvirtGuest> _guests = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<LibvirtGuest, bool> _unreported = new();
    private readonly ConcurrentDictionary<string, bool> _seenOff = new(StringComparer.Ordinal);
    private readonly Lock _holding = new();
    private volatile IReadOnlyDictionary<Guid, string>? _resources;
    private LifecycleEvents? _events;
    private HeldGuests? _held;

    /// <summary>Raised when an operation begins to hold a guest, or libvirt reports its progress.</summary>
    public event Action? OperationChanged;

    public IReadOnlyDictionary<string, LibvirtGuest> Guests => _guests;

    public ExitWatchers Watchers { get; } = new();

    public HeldGuests Held => LazyInitializer.EnsureInitialized(ref _held, () => new HeldGuests(files, Watchers, time));

    private LifecycleEvents Events =>
        LazyInitializer.EnsureInitialized(ref _events, () => new LifecycleEvents(libvirt.Transport, OnEvent, time));

    public void Listen() => Events.Start();

    /// <summary>Stops watching; the guests keep running.</summary>
    public void Dispose()
    {
        Watchers.Clear();
        Events.Dispose();
    }

    /// <summary>Waits briefly for exits to be reported, so that no listing shows a shutdown as a crash.</summary>
    public Task AwaitExitReportsAsync() => Task.WhenAll(
        from guest in _unreported.Keys
        where guest is { Process.HasExited: true, KillSent: false, OutgoingMigration.IsCompleted: true }
        select guest.ExitReported.Task.IsCompletedWithinAsync(_reportTimeout, time));

    public void Register(IReadOnlyDictionary<Guid, string> resources)
    {
        var isFirst = _resources is null;
        _resources = resources;
        var running = isFirst ? Platforms.LibvirtGuests(resources) : null;
        // A guest that an earlier daemon was migrating has gone since. Its mark must not apply to the next instance.
        foreach (var name in running is null ? [] : resources.Values.Except(running.Select(process => process.Name)))
            marks.ForgetSending(name);
    }

    /// <summary>Whether this daemon has seen the guest off, and has not seen it run since.</summary>
    public bool WasLastSeenOff(LibvirtGuest guest) => _seenOff.ContainsKey(guest.Name);

    public void NoteRunning(LibvirtGuest guest) => _seenOff.TryRemove(guest.Name, out _);

    public LibvirtGuest? Find(ResourceId id)
    {
        var name = VmDefinition.NameOf(id);
        if (!_guests.TryGetValue(name, out var guest) || guest.Process.HasExited)
        {
            Discover();
            _guests.TryGetValue(name, out guest);
        }

        return guest is { Process.HasExited: false } ? guest : null;
    }

    /// <inheritdoc cref="Host.Guard.IRestoreCheck.HasCurrentMemoryAsync" />
    public async Task<bool> HasCurrentMemoryAsync(ResourceId id)
    {
        // A script may restore the guest before its save is reported.
        await AwaitExitReportsAsync().ConfigureAwait(false);
        return Held.Find(id) is { Operation.Kind: OperationKind.Saved }
            || saved.Guests.Any(uuid => _resources?.GetValueOrDefault(uuid) == VmDefinition.NameOf(id));
    }

    /// <summary>
    /// Holds a guest that was saved before this daemon started. The caller must know that the log still places it on
    /// this boot, since only that rules out a run elsewhere.
    /// </summary>
    public async Task<RunningGuest?> FindSavedAsync(VmDefinition guest, CancellationToken cancellationToken)
    {
        // It may be placed here again after a run on another node.
        if (guest.Driver is { IsFollowed: true } driver && driver.Source != settings.Node)
            return null;
        var state = (await libvirt.Until(cancellationToken).StateAsync(guest.Uuid).ConfigureAwait(false)).Value;
        var domain = state is { IsShutOff: true } ? state.Domain.Name : guest.GuestName;
        var isRecorded = saved.IsCurrent(guest.Uuid) || Held.HasManagedSave(domain) == true;
        var isReasonKnown = state is { IsShutOff: true, IsShutOffWithoutReason: false };
        var isSaved = isReasonKnown ? state!.IsSaved : isRecorded;
        if (isSaved && Find(guest.Id) is null && Held.Find(guest.Id) is null)
        {
            saved.Note(guest.Uuid, guest.Driver is { IsFollowed: true });
            Hold(Held.Saved(guest.GuestName, guest.Uuid, domain, HeldGuest.UnknownProcess));
        }

        return Held.Find(guest.Id)?.Report();
    }

    /// <summary>Lets go of a guest without a process. Its saved memory stays valid until it runs again.</summary>
    /// <returns>Whether an operation held it.</returns>
    public bool Release(ResourceId id)
    {
        lock (_holding)
        {
            foreach (var guest in _unreported.Keys.Where(guest => guest.Name == VmDefinition.NameOf(id)))
                guest.IsReleased = true;
            if (Held.Find(id) is not { } held)
                return false;
            // Nothing would show that a generated domain has run elsewhere since.
            if (!store.IsManaged(held.Uuid))
                saved.Forget(held.Uuid);
            return Held.End(held, GuestExitReason.Stopped, "this node has let it go");
        }
    }

    /// <summary>Reports the exit of each held guest that no process will follow.</summary>
    public void EndAbandoned()
    {
        foreach (var held in Held.All)
        {
            if ((store.IsReleased(held.Uuid) ? "it was removed from HA" : held.Abandoned()) is not { } why)
                continue;
            Discover();
            Held.End(held, GuestExitReason.Crashed, why);
        }
    }

    /// <summary>Starts tracking the guests that are new on this host.</summary>
    /// <returns>Those that another node started, which are not tracked yet. They may have been migrated here.</returns>
    public List<LibvirtProcess> Discover()
    {
        var resources = _resources;
        var found = Platforms.LibvirtGuests(resources)
            .Where(process => !_guests.TryGetValue(process.Name, out var known) || known.Process.Id != process.Id)
            .ToLookup(process => process.IsFromElsewhere(settings.Node) && !store.IsManaged(process.Uuid));
        foreach (var process in found[false])
            Track(process);
        var present = _unreported.Keys.Select(guest => guest.Name).Concat(Held.All.Select(guest => guest.Name));
        foreach (var name in resources?.Values.Except(present) ?? [])
            _seenOff[name] = true;
        return [.. found[true].Where(guest => guest.Process.IsOfThisHost)];
    }

    public void Track(LibvirtProcess found)
    {
        if (WatchedProcess.Open(found.Id) is not { } process)
            return;
        var guest = new LibvirtGuest(found.Name, found.Domain, found.Uuid, process, files);
        if (marks.IsRefused(guest))
        {
            process.Kill();
            return;
        }

        marks.MigratedAway.TryRemove(found.Name, out _);
        lock (_holding)
        {
            if (!_guests.TryAdd(found.Name, guest))
                return;
            _unreported[guest] = true;
            Held.HandTo(guest);
        }

        Listen();
        store.NoteShutdown(guest.Uuid, hasShutDown: false);
        _ = ReportExitAsync(guest, found);
    }

    /// <summary>
    /// Waits briefly until libvirt has noticed an exit, so that the next start does not find the domain active.
    /// </summary>
    /// <returns>Whether libvirt has noticed it.</returns>
    public async Task<bool> AwaitInactiveAsync(LibvirtGuest guest, CancellationToken cancellationToken)
    {
        var started = time.GetTimestamp();
        while (time.GetElapsedTime(started) < settings.Timeouts.Command)
        {
            // A transient domain is no longer found.
            var answer = await libvirt.Until(cancellationToken).FindAsync(guest.Uuid).ConfigureAwait(false);
            if (answer.Value is not { IsActive: true })
                return answer.IsAnswered;
            await Task.Delay(_poll, time, cancellationToken).ConfigureAwait(false);
        }

        return false;
    }

    private async Task ReportExitAsync(LibvirtGuest guest, LibvirtProcess found)
    {
        using var log = new DomainLog(found.Id, found.Domain, settings.Uri);
        using var status = new DomainStatus(found.Id, found.Domain);
        var exit = await guest.Process.Exited.ConfigureAwait(false);
        _guests.TryRemove(KeyValuePair.Create(guest.Name, guest));
        // libvirt kills the source before it reports that the migration is complete.
        var hasMigrated = await guest.OutgoingMigration.IsCompletedWithinAsync(settings.Timeouts.Command, time)
            .ConfigureAwait(false) && await guest.OutgoingMigration.ConfigureAwait(false);
        var cause = hasMigrated ? ExitCause.Migration : await CauseAsync(guest, log, status).ConfigureAwait(false);
        var (reason, why) = guest switch
        {
            _ when hasMigrated => (GuestExitReason.MigratedAway, "the guest migrated to another node"),
            // An unordered kill would be mistaken for the expiry of the node's lease.
            { IsLeftOver: true } =>
                (GuestExitReason.Crashed, "it was left paused by a start that libvirt did not answer, and never ran"),
            // If the result of one of HA's own migrations was lost, the nodes are queried for it instead.
            _ when !marks.IsSending(guest.Name) && cause == ExitCause.Migration =>
                (GuestExitReason.MigratedAway, "it was migrated manually"),
            { PauseReason: Standstill.Leaving } =>
                (GuestExitReason.MigratedAway, "it was paused by a manual migration"),
            { KillSent: true } => (GuestExitReason.Killed, "this node killed it"),
            { StopAsked: true } => (GuestExitReason.Stopped, "it was asked to shut down"),
            _ when cause == ExitCause.Shutdown => (GuestExitReason.GuestShutdown, "the guest shut down"),
            _ when cause == ExitCause.Save => (GuestExitReason.Stopped, "its memory was saved"),
            _ when cause == ExitCause.Unrecorded => (GuestExitReason.MigratedAway, DomainLog.MissingReasonText),
            _ => (GuestExitReason.Crashed, "it crashed or was killed; see libvirt's log of the domain"),
        };
        marks.ForgetSending(guest.Name);
        // A restore that has failed can be repeated. libvirt deletes a managed image once it is restored.
        var wasRestoring = guest is { Predecessor.Operation.Kind: OperationKind.Saved, WasSeenRunning: false };
        var hasImage = guest.Predecessor is { Operation.IsManagedSave: true }
            && Held.HasManagedSave(guest.Domain) == true;
        var isSaved = cause == ExitCause.Save || (wasRestoring && (hasImage || log.ShowsFailedStart()));
        store.NoteShutdown(guest.Uuid, reason == GuestExitReason.GuestShutdown && !isSaved);
        if (isSaved)
            saved.Note(guest.Uuid, store.IsManaged(guest.Uuid));
        else if (!log.ShowsFailedStart())
            saved.Forget(guest.Uuid);
        var held = isSaved ? Held.Saved(guest.Name, guest.Uuid, guest.Domain, guest.Process.Id)
            : cause == ExitCause.Revert ? Held.Reverting(guest)
            : null;
        if (held is null || reason == GuestExitReason.MigratedAway || !TryHold(guest, held))
        {
            Watchers.Notify(new GuestExit(guest.Name, guest.Uuid, guest.Process.Id, reason,
                $"The process {guest.Process.Id} of {guest.Name} {exit}: {why}."));
        }

        guest.ExitReported.TrySetResult(reason);
        _unreported.TryRemove(guest, out _);
    }

    private bool TryHold(LibvirtGuest guest, HeldGuest held)
    {
        lock (_holding)
        {
            // A held guest counts as one that has run.
            var mayGoOn = guest is { IsReleased: false, KillSent: false, StopAsked: false }
                && guest.Operation?.Kind != OperationKind.PausedStart;
            if (mayGoOn)
                Hold(held);
            return mayGoOn;
        }
    }

    private void Hold(HeldGuest held)
    {
        lock (_holding)
        {
            Held.Add(held);
            if (_guests.TryGetValue(held.Name, out var successor))
                Held.HandTo(successor);
        }

        Listen();
        OperationChanged?.Invoke();
    }

    private void OnEvent(LifecycleEvent lifecycleEvent)
    {
        var (domain, change) = lifecycleEvent;
        if (change == DomainChange.IoError)
        {
            _guests.Values.FirstOrDefault(guest => guest.Uuid == domain)?.FailedWrites.OnError();
            return;
        }

        // Finds the process before the migration's downtime, and kills a refused guest before the copy completes.
        // A restored guest must be tracked before it can exit again, or it would still count as saved.
        var mayBeRestored = Held.All.Count > 0 || saved.Guests.Any();
        if (change == DomainChange.StartedByMigration || (change == DomainChange.Started && mayBeRestored))
            Discover();
        foreach (var guest in _unreported.Keys.Where(guest => guest.Uuid == domain))
        {
            guest.OnEvent(change);
            var isInOperation = guest is { Operation: not null } or { Predecessor: not null, WasSeenRunning: false };
            if (isInOperation || (change == DomainChange.PausedOrResumedManually && guest.WasSeenRunning))
                OperationChanged?.Invoke();
        }

        // Its next process has run and ended before it could be tracked.
        if (change is DomainChange.StoppedByDestroyOrCrash or DomainChange.StoppedAfterShutdown
            && Held.All.FirstOrDefault(guest => guest.Uuid == domain) is { } held)
        {
            saved.Forget(held.Uuid);
            Held.End(held, GuestExitReason.Crashed, "it was restored, and has exited since");
        }
    }

    /// <summary>
    /// Takes the cause from libvirt's event, or from its log and status file if libvirt hangs or was down.
    /// </summary>
    private async Task<ExitCause> CauseAsync(LibvirtGuest guest, DomainLog log, DomainStatus status)
    {
        var isUnexpected = guest is { KillSent: false, StopAsked: false };
        if (isUnexpected && Events.IsListening)
            await guest.Stopped.IsCompletedWithinAsync(_eventTimeout, time).ConfigureAwait(false);
        if (isUnexpected && !guest.Stopped.IsCompleted)
            await AwaitReasonAsync(log, status).ConfigureAwait(false);
        if (guest.Stopped.IsCompleted)
            return await guest.Stopped.ConfigureAwait(false);
        // libvirt logs a crash only after it has noticed it. A libvirt that is down cannot have migrated the guest.
        var isUnrecorded = isUnexpected && log.MayLackReason
            && await AwaitInactiveAsync(guest, CancellationToken.None).ConfigureAwait(false) && log.MayLackReason;
        return log.ShowsMigration() ? ExitCause.Migration
            : log.ShowsSave() ? ExitCause.Save
            : log.ShowsRevert() ? ExitCause.Revert
            : log.ShowsShutdown() ? ExitCause.Shutdown
            : isUnrecorded ? ExitCause.Unrecorded
            : ExitCause.Failure;
    }

    // libvirt logs a shutdown only after its cleanup, which can take seconds. A crash does not wait for that.
    // QEMU does not log libvirt's signal if it arrives while QEMU still handles the guest's power-off.
    private async Task AwaitReasonAsync(DomainLog log, DomainStatus status)
    {
        var started = time.GetTimestamp();
        TimeSpan Limit() => log.WasSignaledByLibvirt() || status.IsShuttingDown() ? settings.Timeouts.Spawn : _logDelay;
        while (!log.IsComplete && time.GetElapsedTime(started) < Limit())
            await Task.Delay(_logPoll, time).ConfigureAwait(false);
    }
}

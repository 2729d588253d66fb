using System.Collections.Concurrent;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Drivers.Inventory;
using AkkaHa.Devices.Drivers.Libvirt.Domains;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Hypervisors.Libvirt;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Drivers.Libvirt;

/// <summary>Tracks the QEMU processes of managed guests, and reports why each one exits.</summary>
internal sealed class GuestTable(
    LibvirtSettings settings, Virsh virsh, LibvirtFiles files, MigrationMarks marks, DomainStore store,
    TimeProvider time) : IDisposable
{
    private static readonly TimeSpan _poll = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan _logPoll = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan _logDelay = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan _reportTimeout = TimeSpan.FromSeconds(2);

    // Shorter than the time that a listing waits for an exit report.
    private static readonly TimeSpan _eventTimeout = TimeSpan.FromSeconds(1.5);

    private readonly ConcurrentDictionary<string, LibvirtGuest> _guests = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<LibvirtGuest, bool> _unreported = new();
    private volatile IReadOnlyDictionary<Guid, string>? _resources;
    private LifecycleEvents? _events;

    public IReadOnlyDictionary<string, LibvirtGuest> Guests => _guests;

    public ExitWatchers Watchers { get; } = new();

    private LifecycleEvents Events =>
        LazyInitializer.EnsureInitialized(ref _events, () => new LifecycleEvents(settings.Uri, OnEvent, time));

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

    /// <summary>Starts tracking the guests that are new on this host.</summary>
    /// <returns>Those that another node started, which are not tracked yet. They may have been migrated here.</returns>
    public List<LibvirtProcess> Discover()
    {
        var found = Platforms.LibvirtGuests(_resources)
            .Where(process => !_guests.TryGetValue(process.Name, out var known) || known.Process.Id != process.Id)
            .ToLookup(process => process.IsFromElsewhere(settings.Node) && !store.IsManaged(process.Uuid));
        foreach (var process in found[false])
            Track(process);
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
        if (!_guests.TryAdd(found.Name, guest))
            return;
        _unreported[guest] = true;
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
            // An inactive domain has the id "-", and a transient one is no longer found.
            var answer = await virsh.RunAsync(settings.Timeouts.Command, cancellationToken, "domid", $"{guest.Uuid}")
                .ConfigureAwait(false);
            if (answer.Problem is not null || answer.Output.Trim() == "-")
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
            _ when cause == ExitCause.Unrecorded => (GuestExitReason.MigratedAway, DomainLog.MissingReasonText),
            _ => (GuestExitReason.Crashed, "it crashed or was killed; see libvirt's log of the domain"),
        };
        marks.ForgetSending(guest.Name);
        store.NoteShutdown(guest.Uuid, reason == GuestExitReason.GuestShutdown);
        Watchers.Notify(new GuestExit(guest.Name, guest.Uuid, guest.Process.Id, reason,
            $"The process {guest.Process.Id} of {guest.Name} {exit}: {why}."));
        guest.ExitReported.TrySetResult(reason);
        _unreported.TryRemove(guest, out _);
    }

    private void OnEvent(LifecycleEvent lifecycleEvent)
    {
        // Finds the process before the migration's downtime, and kills a refused guest before the copy completes.
        if (lifecycleEvent is { Kind: "Started", Detail: "Migrated" })
            Discover();
        foreach (var guest in _unreported.Keys.Where(guest => guest.Domain == lifecycleEvent.Domain))
            guest.OnEvent(lifecycleEvent);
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

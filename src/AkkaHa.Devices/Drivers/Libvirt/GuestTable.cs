using System.Collections.Concurrent;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Hypervisors.Libvirt.Domains;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Hypervisors.Libvirt;

/// <summary>Tracks the QEMU processes of managed guests, and reports why each one exits.</summary>
internal sealed class GuestTable(
    LibvirtSettings settings, Virsh virsh, LibvirtFiles files, MigrationMarks marks, DomainStore store,
    TimeProvider time) : IDisposable
{
    private static readonly TimeSpan _poll = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan _logPoll = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan _logDelay = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan _reportTimeout = TimeSpan.FromSeconds(2);

    // Within the time that a list waits for a report.
    private static readonly TimeSpan _eventTimeout = TimeSpan.FromSeconds(1.5);

    private readonly ConcurrentDictionary<string, LibvirtGuest> _guests = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<LibvirtGuest, bool> _unreported = new();
    private volatile IReadOnlyDictionary<Guid, string>? _resources;
    private LifecycleEvents? _events;

    public IReadOnlyDictionary<string, LibvirtGuest> Guests => _guests;

    public ExitWatchers Watchers { get; } = new();

    private LifecycleEvents Events =>
        LazyInitializer.EnsureInitialized(ref _events, () => new LifecycleEvents(settings.Uri, OnEvent, time));

    /// <summary>Follows libvirt's events from now on.</summary>
    public void Listen() => Events.Start();

    /// <summary>Stops watching; the guests keep running.</summary>
    public void Dispose()
    {
        Watchers.Clear();
        Events.Dispose();
    }

    /// <summary>Waits a moment for exits to be reported, so that no list shows a shutdown as a crash.</summary>
    public Task AwaitExitReportsAsync() => Task.WhenAll(
        from guest in _unreported.Keys
        where guest is { Process.HasExited: true, KillSent: false, Departure.IsCompleted: true }
        select guest.EndTold.Task.IsCompletedWithinAsync(_reportTimeout, time));

    public void Know(IReadOnlyDictionary<Guid, string> resources)
    {
        var isFirst = _resources is null;
        _resources = resources;
        var living = isFirst ? LibvirtProcess.FindAll(resources) : null;
        // What an earlier daemon was sending has left since. Its mark would be taken for one of the next copy here.
        foreach (var name in living is null ? [] : resources.Values.Except(living.Select(process => process.Name)))
            marks.ForgetSending(name);
    }

    public LibvirtGuest? Find(ResourceId id)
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
    public List<LibvirtProcess> Adopt()
    {
        var found = LibvirtProcess.FindAll(_resources)
            .Where(process => !_guests.TryGetValue(process.Name, out var known) || known.Process.Id != process.Id)
            .ToLookup(process => process.IsFromElsewhere(settings.Node) && !store.IsManaged(process.Uuid));
        foreach (var process in found[false])
            Take(process);
        return [.. found[true].Where(process => ProcessStat.IsOfThisHost(process.Id))];
    }

    public void Take(LibvirtProcess found)
    {
        if (WatchedProcess.Open(found.Id) is not { } process)
            return;
        var guest = new LibvirtGuest(found.Name, found.Domain, found.Uuid, process, files);
        if (marks.IsRefused(guest))
        {
            process.Kill();
            return;
        }

        marks.Departed.TryRemove(found.Name, out _);
        if (!_guests.TryAdd(found.Name, guest))
            return;
        _unreported[guest] = true;
        Listen();
        store.NoteShutdown(guest.Uuid, hasShutDown: false);
        _ = ReportExitAsync(guest, found);
    }

    /// <summary>
    /// Waits a moment for libvirt to take note of an end, so that the next start finds its books in order.
    /// </summary>
    /// <returns>Whether it has.</returns>
    public async Task<bool> ForgottenAsync(LibvirtGuest guest, CancellationToken cancellationToken)
    {
        var started = time.GetTimestamp();
        while (time.GetElapsedTime(started) < settings.Timeouts.Command)
        {
            // An inactive domain has the id "-", and a transient one is no longer found.
            var answer = await virsh.RunAsync(settings.Timeouts.Command, cancellationToken, "domid", $"{guest.Uuid}")
                .ConfigureAwait(false);
            if (answer.Problem is not null || answer.Output.Trim() == "-")
                return answer.IsHeard;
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
        // Libvirt ends the process before it says that the guest has left.
        var hasLeft = await guest.Departure.IsCompletedWithinAsync(settings.Timeouts.Command, time)
            .ConfigureAwait(false) && await guest.Departure.ConfigureAwait(false);
        var cause = hasLeft ? ExitCause.Migration : await CauseAsync(guest, log, status).ConfigureAwait(false);
        var (reason, why) = guest switch
        {
            _ when hasLeft => (GuestExitReason.MigratedAway, "the guest migrated to another node"),
            // A kill that nobody has ordered would be taken for the end of the node's lease.
            { IsLeftOver: true } =>
                (GuestExitReason.Crashed, "it was left paused by a start that libvirt did not answer, and never ran"),
            // What became of a migration of HA's own whose answer was lost, the nodes are asked.
            _ when !marks.IsSending(guest.Name) && cause == ExitCause.Migration =>
                (GuestExitReason.MigratedAway, "it was migrated manually"),
            { Standstill: Standstill.Leaving } =>
                (GuestExitReason.MigratedAway, "it was paused by a manual migration"),
            { KillSent: true } => (GuestExitReason.Killed, "this node killed it"),
            { StopAsked: true } => (GuestExitReason.Stopped, "it was asked to shut down"),
            _ when cause == ExitCause.Shutdown => (GuestExitReason.GuestShutdown, "the guest shut down"),
            _ when cause == ExitCause.Unrecorded => (GuestExitReason.MigratedAway, DomainLog.Silence),
            _ => (GuestExitReason.Crashed, "it crashed or was killed; see libvirt's log of the domain"),
        };
        marks.ForgetSending(guest.Name);
        store.NoteShutdown(guest.Uuid, reason == GuestExitReason.GuestShutdown);
        Watchers.Tell(new GuestExit(guest.Name, guest.Uuid, guest.Process.Id, reason,
            $"The process {guest.Process.Id} of {guest.Name} {exit}: {why}."));
        guest.EndTold.TrySetResult(reason);
        _unreported.TryRemove(guest, out _);
    }

    private void OnEvent(LifecycleEvent happened)
    {
        // The search for its process must not lie inside its pause, and a refused one is killed before it is complete.
        if (happened is { Kind: "Started", Detail: "Migrated" })
            Adopt();
        foreach (var guest in _unreported.Keys.Where(guest => guest.Domain == happened.Domain))
            guest.Note(happened);
    }

    /// <summary>libvirt's event tells the cause. Its log and status file do if libvirt hangs or has been away.</summary>
    private async Task<ExitCause> CauseAsync(LibvirtGuest guest, DomainLog log, DomainStatus status)
    {
        var isUnexpected = guest is { KillSent: false, StopAsked: false };
        if (isUnexpected && Events.IsListening)
            await guest.Stopped.IsCompletedWithinAsync(_eventTimeout, time).ConfigureAwait(false);
        if (isUnexpected && !guest.Stopped.IsCompleted)
            await AwaitReasonAsync(log, status).ConfigureAwait(false);
        if (guest.Stopped.IsCompleted)
            return await guest.Stopped.ConfigureAwait(false);
        // Of a crash libvirt writes only afterwards. One that is away has migrated nothing.
        var isUnrecorded = isUnexpected && log.IsSilent
            && await ForgottenAsync(guest, CancellationToken.None).ConfigureAwait(false) && log.IsSilent;
        return log.TellsOfMigration() ? ExitCause.Migration
            : log.TellsOfShutdown() ? ExitCause.Shutdown
            : isUnrecorded ? ExitCause.Unrecorded
            : ExitCause.Failure;
    }

    // libvirt logs a shutdown only after its cleanup, which can take seconds. A crash does not wait for that.
    // QEMU does not log libvirt's signal if it arrives while QEMU still handles the guest's power-off.
    private async Task AwaitReasonAsync(DomainLog log, DomainStatus status)
    {
        var started = time.GetTimestamp();
        TimeSpan Limit() => log.WasEndedByLibvirt() || status.IsShuttingDown() ? settings.Timeouts.Spawn : _logDelay;
        while (!log.IsComplete && time.GetElapsedTime(started) < Limit())
            await Task.Delay(_logPoll, time).ConfigureAwait(false);
    }
}

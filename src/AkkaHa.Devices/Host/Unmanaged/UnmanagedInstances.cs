using System.Collections.Concurrent;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Host.Unmanaged;

/// <summary>
/// The QEMU processes on this node that run a managed guest but that no driver knows, because they were started
/// manually, under any name and with any tool. They can be watched and killed like any other guest, but not shut down
/// by ACPI. The processes of guests that a command runs are watched here too.
/// </summary>
/// <param name="time">The clock.</param>
/// <param name="scanner">Knows the managed guests.</param>
/// <param name="libvirtUri">The libvirt whose logs say why a domain has exited.</param>
/// <param name="outgoing">Records the instances that migrate away.</param>
/// <param name="found">Called when a new instance is found.</param>
internal sealed class UnmanagedInstances(
    TimeProvider time, IProcessTable scanner, string libvirtUri, Departures outgoing, Action found)
{
    private static readonly TimeSpan KillTimeout = TimeSpan.FromSeconds(5);

    private readonly ConcurrentDictionary<(int Process, ResourceId Id), UnmanagedInstance> _instances = new();
    private readonly ConcurrentDictionary<KnownProcess, ResourceId> _remembered = new();
    private readonly ConcurrentDictionary<ResourceId, bool> _seenAsQemu = new();
    private readonly ExitWatchers _watchers = new();

    /// <summary>Restores the processes that the previous daemon had matched.</summary>
    public void Restore(IEnumerable<GuestTraits> guests)
    {
        var processes = guests.SelectMany(guest => guest.Processes, (guest, process) => (guest.Id, process));
        foreach (var (id, process) in processes)
            _remembered[process] = id;
    }

    /// <summary>The matched processes that are still alive, by guest.</summary>
    public ILookup<ResourceId, KnownProcess> Remembered()
    {
        foreach (var gone in _remembered.Keys.Where(process => !process.Exists()))
            _remembered.TryRemove(gone, out _);
        return _remembered.ToLookup(known => known.Value, known => known.Key);
    }

    /// <inheritdoc cref="GuestTraits.MayRespawn" />
    public bool MayRespawn(KnownProcess process) =>
        _instances.Values.Any(instance => instance.Process.Id == process.Id && instance.MayRespawn);

    /// <summary>The driver's guests, plus the matched processes that the driver does not know.</summary>
    public IReadOnlyList<RunningGuest> Merge(IReadOnlyList<RunningGuest> known, IReadOnlyList<GuestCopy> copies)
    {
        // A command does not report PIDs, so all processes of a guest that the driver lists count as the driver's. A
        // process that the driver lists under the name of a removed resource belongs to the guest whose disk it writes.
        var matcher = scanner.Matcher;
        bool IsKnownToDriver(int pid, ResourceId id) =>
            known.Any(guest => guest.Id == id || (guest.ProcessId == pid && matcher.Has(guest.Id)));
        foreach (var (pid, fingerprint) in copies.Where(copy => !IsKnownToDriver(copy.Process, copy.Guest.Id)))
            Track(pid, fingerprint);
        foreach (var instance in _instances.Values)
        {
            instance.IsKnownToDriver |= known.Any(guest => guest.Id == instance.Id && guest.ProcessId == instance.Process.Id);
            instance.IsOfCommand &= instance.Process.HasExited || IsKnownToDriver(instance.Process.Id, instance.Id);
        }

        // One process represents each guest. A paused one must not hide a running one.
        var unmanaged = _instances.Values
            .Where(instance => !instance.Process.HasExited && !IsKnownToDriver(instance.Process.Id, instance.Id))
            .Select(instance => instance.Poll())
            .OrderByDescending(guest => guest.State == RunState.Running).ThenByDescending(guest => guest.Uptime)
            .ToList();
        var byGuest = copies.ToLookup(copy => copy.Guest.Id);
        return
        [
            .. known.Select(guest => WithProcessState(guest, copies)).Concat(unmanaged.DistinctBy(guest => guest.Id))
                .Select(guest => guest.Id is { } id && byGuest[id].Count() > 1
                    ? guest with { SecondCopy = SecondCopies.Find(guest, isManaged: !unmanaged.Contains(guest), byGuest[id]) }
                    : guest),
        ];
    }

    /// <summary>
    /// Refines the state of a command's guest from its processes. Commands report both ends of a migration as running,
    /// which would look like a split brain.
    /// </summary>
    public RunningGuest WithProcessState(RunningGuest guest, IReadOnlyList<GuestCopy> copies)
    {
        if (guest.ProcessId != 0)
            return guest;
        foreach (var (pid, fingerprint) in copies.Where(copy => copy.Guest.Id == guest.Id))
            Track(pid, fingerprint, isOfCommand: true);
        var states = _instances.Values.Where(instance => instance.Id == guest.Id && !instance.Process.HasExited)
            .Select(instance => instance.Poll()).ToList();
        if (states is not [var first, ..])
        {
            var seemsGone = guest.SeemsGone
                || (guest.State != RunState.Running && _seenAsQemu.ContainsKey(guest.Id!.Value));
            return guest with { SeemsGone = seemsGone };
        }

        _seenAsQemu[guest.Id!.Value] = true;
        var seen = states.TrueForAll(state => state.State == RunState.Paused)
            ? guest with { State = first.State, Standstill = first.Standstill }
            : guest;
        return seen with { SeemsGone = false, SeemsPaused = states.TrueForAll(state => state.SeemsPaused) };
    }

    public void NoteStopping(ResourceId id)
    {
        foreach (var instance in _instances.Values.Where(instance => instance.Id == id && instance.IsOfCommand))
            instance.NoteStopping();
    }

    private void Track(int pid, GuestTraits fingerprint, bool isOfCommand = false)
    {
        if (_instances.ContainsKey((pid, fingerprint.Id)) || WatchedProcess.Open(pid) is not { } process)
            return;
        var instance = new UnmanagedInstance(fingerprint, process, libvirtUri) { IsOfCommand = isOfCommand };
        if (!_instances.TryAdd((pid, fingerprint.Id), instance))
        {
            instance.Dispose();
            return;
        }

        _ = ReportExitAsync(instance);
        if (KnownProcess.Of(pid) is { } identity)
            _remembered[identity] = fingerprint.Id;
        found();
    }

    /// <summary>The fingerprint that a live instance of a resource matched; null if there is no instance.</summary>
    public GuestTraits? Of(ResourceId id) =>
        _instances.Values.FirstOrDefault(instance => instance.Id == id && !instance.Process.HasExited)?.Fingerprint;

    /// <summary>Stops a resource's instances. A timeout allows SIGTERM first, so that QEMU closes its disks.</summary>
    /// <returns>Null if there is no instance.</returns>
    public async Task<StopOutcome?> StopAsync(ResourceId id, TimeSpan timeout, CancellationToken cancellationToken)
    {
        StopOutcome? outcome = null;
        foreach (var instance in _instances.Values.Where(instance => instance.Id == id && !instance.Process.HasExited))
        {
            instance.NoteStopping();
            if (timeout > TimeSpan.Zero && instance.Process.Signal(LibC.SigTerm)
                && await instance.Process.Exited.IsCompletedWithinAsync(timeout, time, cancellationToken)
                    .ConfigureAwait(false))
            {
                outcome ??= new StopOutcome(
                    StopVerdict.Killed,
                    $"{id} was started manually and could not be shut down cleanly; "
                    + $"its process {instance.Process.Id} was terminated.");
                continue;
            }

            outcome = await instance.Process.KillAndWaitAsync(KillTimeout, time).ConfigureAwait(false)
                ? outcome
                    ?? new StopOutcome(
                        StopVerdict.Killed, $"The process {instance.Process.Id}, an unmanaged instance of {id}, is gone.")
                : StopOutcome.Exiting($"The process {instance.Process.Id}, an unmanaged instance of {id},");
        }

        return outcome;
    }

    /// <summary>
    /// Waits until all exits so far are reported: a caller that finds a guest gone must also know whether it migrated
    /// away.
    /// </summary>
    public Task ExitsHandledAsync() =>
        Task.WhenAll(_instances.Values.Where(instance => instance.Process.HasExited).Select(instance => instance.ExitHandled));

    public IDisposable Watch(Action<GuestExit> onExit) => _watchers.Add(onExit);

    private async Task ReportExitAsync(UnmanagedInstance instance)
    {
        using (instance)
        {
            var exit = await instance.ExitAsync(time).ConfigureAwait(false);
            if (!instance.IsKnownToDriver && exit.Reason == GuestExitReason.MigratedAway)
                outgoing.Note(exit);
            if (!instance.IsKnownToDriver && !instance.IsOfCommand)
                _watchers.Notify(exit);
            // Removed last: a scan that no longer finds it must find its migration recorded.
            _instances.TryRemove((instance.Process.Id, instance.Id), out _);
        }
    }
}

using System.Collections.Concurrent;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Hypervisors.ByHand;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Drivers.Unmanaged;

/// <summary>
/// The QEMU processes on this node that run a managed guest but that no driver knows, because they were started
/// manually, under any name and with any tool. They can be watched and killed like any other guest, but not shut down
/// by ACPI. The processes of guests that a command runs are watched here too.
/// </summary>
/// <param name="time">The clock.</param>
/// <param name="libvirtUri">The libvirt whose logs say why a domain has exited.</param>
/// <param name="outgoing">Records the instances that migrate away.</param>
/// <param name="found">Called when a new instance is found.</param>
internal sealed class UnmanagedInstances(TimeProvider time, string libvirtUri, Departures outgoing, Action found)
{
    private static readonly TimeSpan KillTimeout = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan OpensDisksWithin = TimeSpan.FromMinutes(1);

    private readonly ConcurrentDictionary<(int Process, ResourceId Id), UnmanagedInstance> _instances = new();
    private readonly ConcurrentDictionary<KnownProcess, ResourceId> _remembered = new();
    private readonly ConcurrentDictionary<ResourceId, bool> _seenAsQemu = new();
    private readonly ExitWatchers _watchers = new();
    private readonly Dictionary<int, ScannedProcess> _scanned = [];
    private readonly Lock _scanning = new();
    private GuestMatcher _matcher = GuestMatcher.Empty;
    private bool _hasUnmatchedQemu;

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
        foreach (var gone in _remembered.Keys.Where(process => KnownProcess.Of(process.Id) != process))
            _remembered.TryRemove(gone, out _);
        return _remembered.ToLookup(known => known.Value, known => known.Key);
    }

    /// <inheritdoc cref="GuestTraits.MayRespawn" />
    public bool MayRespawn(KnownProcess process) =>
        _instances.Values.Any(instance => instance.Process.Id == process.Id && instance.MayRespawn);

    public void Register(IEnumerable<GuestTraits> guests)
    {
        var matcher = new GuestMatcher(guests);
        lock (_scanning)
        {
            _matcher = matcher;
            _scanned.Clear();
        }
    }

    /// <summary>
    /// Whether a QEMU may have a guest's disk open by an unknown path. That is so if an unmatched QEMU was scanned
    /// since the last call, or if a matched one writes an unknown file while it is young or not its guest's only
    /// process.
    /// </summary>
    public bool TakeNeedOfAliases()
    {
        lock (_scanning)
        {
            var copies = Scan().ToLookup(copy => copy.Guest, copy => copy.Process);
            (var hasUnmatchedQemu, _hasUnmatchedQemu) = (_hasUnmatchedQemu, false);
            return hasUnmatchedQemu || copies.Any(guest => guest.Any(pid =>
                (guest.Count() > 1 || ProcessStat.Read(pid)?.Uptime() < OpensDisksWithin)
                && WritesUnknownDisk(pid, guest.Key)));
        }
    }

    private static bool WritesUnknownDisk(int pid, GuestTraits guest) =>
        GuestMatcher.WrittenDisks(pid, ProcessStat.Read(pid)?.Arguments() ?? [])
            .Any(disk => !guest.Paths().Any(known => known == disk || known == GuestMatcher.AsOpenedBy(pid, disk)));

    /// <summary>
    /// Finds all processes that match a guest, including the driver's. Call it before querying the driver, so that the
    /// driver lists whatever it has just started.
    /// </summary>
    /// <param name="isFresh">Whether to check unmatched QEMUs again: a disk can be attached at any time.</param>
    public IReadOnlyList<(int Process, GuestTraits Guest)> Scan(bool isFresh = false)
    {
        lock (_scanning)
        {
            if (_matcher.IsEmpty)
                return [];
            var alive = ProcessStat.ReadAll().Where(process => !process.IsDead).ToDictionary(process => process.Id);
            foreach (var gone in _scanned.Keys.Where(pid => !alive.ContainsKey(pid)).ToList())
                _scanned.Remove(gone);
            bool MayHaveNewDisks(ScannedProcess scanned) => isFresh || time.GetElapsedTime(scanned.Since) < OpensDisksWithin;
            List<(int, GuestTraits)> copies = [];
            foreach (var (pid, process) in alive)
            {
                if (!_scanned.TryGetValue(pid, out var scanned) || scanned.StartTicks != process.StartTicks)
                    _scanned[pid] = scanned = Inspect(process, time.GetTimestamp());
                // A script may exec QEMU at any time.
                else if (scanned.Guest is null
                    && (scanned.Name != process.Name || scanned.Program != ProcessStat.ProgramOf(pid)))
                    _scanned[pid] = scanned = Inspect(process, time.GetTimestamp());
                // QEMU opens its disks shortly after it starts, and an unreadable process may become readable.
                else if (scanned.Guest is null && (scanned.IsUnreadable || (scanned.IsQemu && MayHaveNewDisks(scanned))))
                    _scanned[pid] = scanned = Inspect(process, scanned.Since);

                if (scanned.Guest is { } fingerprint)
                    copies.Add((pid, fingerprint));
            }

            return copies;
        }
    }

    private ScannedProcess Inspect(ProcessStat process, long since)
    {
        // Read the program first: if the process execs in between, the next scan notices the change.
        var (program, arguments) = (ProcessStat.ProgramOf(process.Id), process.Arguments());
        var scanned = new ScannedProcess(process.StartTicks, process.Name, program, since, _matcher.Of(process.Id, arguments))
        {
            IsQemu = arguments is not null && GuestMatcher.IsQemu(process.Id, arguments),
            IsUnreadable = arguments is null || ProcessStat.IsNameAlone(arguments),
        };
        _hasUnmatchedQemu |= scanned is { IsQemu: true, Guest: null };
        return scanned;
    }

    /// <summary>The driver's guests, plus the matched processes that the driver does not know.</summary>
    public IReadOnlyList<RunningGuest> Merge(
        IReadOnlyList<RunningGuest> known, IReadOnlyList<(int Process, GuestTraits Guest)> copies)
    {
        // A command does not report PIDs, so all processes of a guest that the driver lists count as the driver's. A
        // process that the driver lists under the name of a removed resource belongs to the guest whose disk it writes.
        var matcher = _matcher;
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
    public RunningGuest WithProcessState(RunningGuest guest, IReadOnlyList<(int Process, GuestTraits Guest)> copies)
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

    /// <summary>Records that the command is about to stop a guest.</summary>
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

    /// <summary>
    /// All QEMU processes, each with a test of whether it writes a disk of a given guest. An unmatched process gets a
    /// name that is no resource's.
    /// </summary>
    /// <param name="copies">The result of a fresh <see cref="Scan"/>.</param>
    public IReadOnlyList<(RunningGuest Guest, Func<GuestTraits, bool> Writes)> Writers(
        out IReadOnlyList<(int Process, GuestTraits Guest)> copies)
    {
        // Under one lock, because new fingerprints clear the scan results.
        lock (_scanning)
        {
            copies = Scan(isFresh: true);
            return
            [
                .. from scanned in _scanned
                   where scanned.Value.IsQemu && !MachineMark.IsOfAnother(scanned.Key)
                   let arguments = ProcessStat.Read(scanned.Key)?.Arguments()
                   where arguments is not null
                   let name = scanned.Value.Guest is { } guest
                       ? VmDefinition.NameOf(guest.Id)
                       : FormattableString.Invariant($"the QEMU process {scanned.Key}")
                   select (
                       new RunningGuest(name, Guid.Empty, scanned.Key, RunState.Running),
                       GuestMatcher.Holds(scanned.Key, arguments)),
            ];
        }
    }

    /// <summary>Kills a second copy, unless its PID was reused since the scan.</summary>
    public void KillSecondCopy(int pid)
    {
        var process = WatchedProcess.Open(pid);
        lock (_scanning)
        {
            var isSameProcess = _scanned.TryGetValue(pid, out var scanned) && scanned.Guest is not null
                && ProcessStat.Read(pid)?.StartTicks == scanned.StartTicks;
            if (isSameProcess)
                process?.Kill();
        }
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

    /// <summary>The last scan result of a process, and since when it has been seen running this program.</summary>
    private sealed record ScannedProcess(long StartTicks, string Name, string? Program, long Since, GuestTraits? Guest)
    {
        public bool IsQemu { get; init; }

        public bool IsUnreadable { get; init; }
    }
}

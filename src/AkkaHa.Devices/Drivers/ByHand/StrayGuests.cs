using System.Collections.Concurrent;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Host;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Hypervisors.ByHand;

/// <summary>
/// The QEMU processes on this node that run a managed guest but that no driver knows, because they were started
/// manually, under any name and with any tool. They can be watched and killed like any other guest, but not shut down
/// by ACPI. The processes of guests that a command runs are watched here too.
/// </summary>
/// <param name="time">The clock.</param>
/// <param name="libvirtUri">The libvirt whose logs say why a domain has exited.</param>
/// <param name="departures">Records the instances that migrate away.</param>
/// <param name="found">Called when a new instance is found.</param>
internal sealed class StrayGuests(TimeProvider time, string libvirtUri, Departures departures, Action found)
{
    private static readonly TimeSpan Death = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan OpensDisksWithin = TimeSpan.FromMinutes(1);

    private readonly ConcurrentDictionary<(int Process, ResourceId Id), Stray> _strays = new();
    private readonly ConcurrentDictionary<KnownProcess, ResourceId> _remembered = new();
    private readonly ConcurrentDictionary<ResourceId, bool> _seenAsQemu = new();
    private readonly ExitWatchers _watchers = new();
    private readonly Dictionary<int, Looked> _looked = [];
    private readonly Lock _looking = new();
    private TraitBook _book = TraitBook.Empty;
    private bool _hasMetStranger;

    /// <summary>Restores the processes that the previous daemon had matched.</summary>
    public void Recall(IEnumerable<GuestTraits> guests)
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
        _strays.Values.Any(stray => stray.Process.Id == process.Id && stray.MayRespawn);

    public void Know(IEnumerable<GuestTraits> guests)
    {
        var book = new TraitBook(guests);
        lock (_looking)
        {
            _book = book;
            _looked.Clear();
        }
    }

    /// <summary>
    /// Whether a QEMU may have a guest's disk open by an unknown path. That is so if an unmatched QEMU was scanned
    /// since the last call, or if a matched one writes an unknown file while it is young or not its guest's only
    /// process.
    /// </summary>
    public bool TakeNeedOfAliases()
    {
        lock (_looking)
        {
            var copies = Look().ToLookup(copy => copy.Guest, copy => copy.Process);
            (var hasMet, _hasMetStranger) = (_hasMetStranger, false);
            return hasMet || copies.Any(guest => guest.Any(pid =>
                (guest.Count() > 1 || ProcessStat.Read(pid)?.Uptime() < OpensDisksWithin)
                && WritesUnknownDisk(pid, guest.Key)));
        }
    }

    private static bool WritesUnknownDisk(int pid, GuestTraits guest) =>
        TraitBook.WrittenDisks(pid, ProcessStat.Read(pid)?.Arguments() ?? [])
            .Any(disk => !guest.Paths().Any(known => known == disk || known == TraitBook.AsOpenedBy(pid, disk)));

    /// <summary>
    /// Finds all processes that match a guest, including the driver's. Call it before querying the driver, so that the
    /// driver lists whatever it has just started.
    /// </summary>
    /// <param name="isAfresh">Whether to check unmatched QEMUs again: a disk can be attached at any time.</param>
    public IReadOnlyList<(int Process, GuestTraits Guest)> Look(bool isAfresh = false)
    {
        lock (_looking)
        {
            if (_book.IsEmpty)
                return [];
            var alive = ProcessStat.ReadAll().Where(process => !process.IsDead).ToDictionary(process => process.Id);
            foreach (var gone in _looked.Keys.Where(pid => !alive.ContainsKey(pid)).ToList())
                _looked.Remove(gone);
            bool MayHaveNewDisks(Looked looked) => isAfresh || time.GetElapsedTime(looked.Since) < OpensDisksWithin;
            List<(int, GuestTraits)> copies = [];
            foreach (var (pid, process) in alive)
            {
                if (!_looked.TryGetValue(pid, out var looked) || looked.StartTicks != process.StartTicks)
                    _looked[pid] = looked = LookAt(process, time.GetTimestamp());
                // A script may exec QEMU at any time.
                else if (looked.Guest is null
                    && (looked.Name != process.Name || looked.Program != ProcessStat.ProgramOf(pid)))
                    _looked[pid] = looked = LookAt(process, time.GetTimestamp());
                // QEMU opens its disks shortly after it starts, and an unreadable process may become readable.
                else if (looked.Guest is null && (looked.IsUntold || (looked.IsQemu && MayHaveNewDisks(looked))))
                    _looked[pid] = looked = LookAt(process, looked.Since);

                if (looked.Guest is { } copied)
                    copies.Add((pid, copied));
            }

            return copies;
        }
    }

    private Looked LookAt(ProcessStat process, long since)
    {
        // Read the program first: if the process execs in between, the next scan notices the change.
        var (program, arguments) = (ProcessStat.ProgramOf(process.Id), process.Arguments());
        var looked = new Looked(process.StartTicks, process.Name, program, since, _book.Of(process.Id, arguments))
        {
            IsQemu = arguments is not null && TraitBook.IsQemu(process.Id, arguments),
            IsUntold = arguments is null || ProcessStat.IsNameAlone(arguments),
        };
        _hasMetStranger |= looked is { IsQemu: true, Guest: null };
        return looked;
    }

    /// <summary>The driver's guests, plus the matched processes that the driver does not know.</summary>
    public IReadOnlyList<RunningGuest> Join(
        IReadOnlyList<RunningGuest> known, IReadOnlyList<(int Process, GuestTraits Guest)> copies)
    {
        // A command does not report PIDs, so all processes of a guest that the driver lists count as the driver's. A
        // process that the driver lists under the name of a removed resource belongs to the guest whose disk it writes.
        var book = _book;
        bool IsDrivers(int pid, ResourceId id) =>
            known.Any(guest => guest.Id == id || (guest.ProcessId == pid && book.Has(guest.Id)));
        foreach (var (pid, copied) in copies.Where(copy => !IsDrivers(copy.Process, copy.Guest.Id)))
            Take(pid, copied);
        foreach (var stray in _strays.Values)
        {
            stray.IsDrivers |= known.Any(guest => guest.Id == stray.Id && guest.ProcessId == stray.Process.Id);
            stray.IsOfCommand &= stray.Process.HasExited || IsDrivers(stray.Process.Id, stray.Id);
        }

        // One process represents each guest. A paused one must not hide a running one.
        var strays = _strays.Values
            .Where(stray => !stray.Process.HasExited && !IsDrivers(stray.Process.Id, stray.Id))
            .Select(stray => stray.Look())
            .OrderByDescending(guest => guest.State == RunState.Running).ThenByDescending(guest => guest.Uptime)
            .ToList();
        var byGuest = copies.ToLookup(copy => copy.Guest.Id);
        return
        [
            .. known.Select(guest => ByItsProcess(guest, copies)).Concat(strays.DistinctBy(guest => guest.Id))
                .Select(guest => guest.Id is { } id && byGuest[id].Count() > 1
                    ? guest with { SecondCopy = SecondCopies.Find(guest, isDrivers: !strays.Contains(guest), byGuest[id]) }
                    : guest),
        ];
    }

    /// <summary>
    /// Refines the state of a command's guest from its processes. Commands report both ends of a migration as running,
    /// which would look like a split brain.
    /// </summary>
    public RunningGuest ByItsProcess(RunningGuest guest, IReadOnlyList<(int Process, GuestTraits Guest)> copies)
    {
        if (guest.ProcessId != 0)
            return guest;
        foreach (var (pid, copied) in copies.Where(copy => copy.Guest.Id == guest.Id))
            Take(pid, copied, isOfCommand: true);
        var looks = _strays.Values.Where(stray => stray.Id == guest.Id && !stray.Process.HasExited)
            .Select(stray => stray.Look()).ToList();
        if (looks is not [var first, ..])
        {
            var seemsGone = guest.SeemsGone
                || (guest.State != RunState.Running && _seenAsQemu.ContainsKey(guest.Id!.Value));
            return guest with { SeemsGone = seemsGone };
        }

        _seenAsQemu[guest.Id!.Value] = true;
        var seen = looks.TrueForAll(look => look.State == RunState.Paused)
            ? guest with { State = first.State, Standstill = first.Standstill }
            : guest;
        return seen with { SeemsGone = false, SeemsPaused = looks.TrueForAll(look => look.SeemsPaused) };
    }

    /// <summary>Records that the command is about to stop a guest.</summary>
    public void NoteEnding(ResourceId id)
    {
        foreach (var stray in _strays.Values.Where(stray => stray.Id == id && stray.IsOfCommand))
            stray.NoteEnding();
    }

    private void Take(int pid, GuestTraits copied, bool isOfCommand = false)
    {
        if (_strays.ContainsKey((pid, copied.Id)) || WatchedProcess.Open(pid) is not { } process)
            return;
        var stray = new Stray(copied, process, libvirtUri) { IsOfCommand = isOfCommand };
        if (!_strays.TryAdd((pid, copied.Id), stray))
        {
            stray.Dispose();
            return;
        }

        _ = ReportExitAsync(stray);
        if (KnownProcess.Of(pid) is { } identity)
            _remembered[identity] = copied.Id;
        found();
    }

    /// <summary>
    /// All QEMU processes, each with a test of whether it writes a disk of a given guest. An unmatched process gets a
    /// name that is no resource's.
    /// </summary>
    /// <param name="copies">The result of a fresh <see cref="Look"/>.</param>
    public IReadOnlyList<(RunningGuest Guest, Func<GuestTraits, bool> Writes)> Writers(
        out IReadOnlyList<(int Process, GuestTraits Guest)> copies)
    {
        // Under one lock, because new fingerprints clear the scan results.
        lock (_looking)
        {
            copies = Look(isAfresh: true);
            return
            [
                .. from looked in _looked
                   where looked.Value.IsQemu && !MachineMark.IsOfAnother(looked.Key)
                   let arguments = ProcessStat.Read(looked.Key)?.Arguments()
                   where arguments is not null
                   let name = looked.Value.Guest is { } guest
                       ? VmDefinition.NameOf(guest.Id)
                       : FormattableString.Invariant($"the QEMU process {looked.Key}")
                   select (
                       new RunningGuest(name, Guid.Empty, looked.Key, RunState.Running),
                       TraitBook.Holds(looked.Key, arguments)),
            ];
        }
    }

    /// <summary>Kills a second copy, unless its PID was reused since the scan.</summary>
    public void EndSecondCopy(int pid)
    {
        var process = WatchedProcess.Open(pid);
        lock (_looking)
        {
            var isSameProcess = _looked.TryGetValue(pid, out var looked) && looked.Guest is not null
                && ProcessStat.Read(pid)?.StartTicks == looked.StartTicks;
            if (isSameProcess)
                process?.Kill();
        }
    }

    /// <summary>The fingerprint that a live instance of a resource matched; null if there is no instance.</summary>
    public GuestTraits? Of(ResourceId id) =>
        _strays.Values.FirstOrDefault(stray => stray.Id == id && !stray.Process.HasExited)?.Copied;

    /// <summary>Stops a resource's instances. A timeout allows SIGTERM first, so that QEMU closes its disks.</summary>
    /// <returns>Null if there is no instance.</returns>
    public async Task<StopOutcome?> EndAsync(ResourceId id, TimeSpan timeout, CancellationToken cancellationToken)
    {
        StopOutcome? outcome = null;
        foreach (var stray in _strays.Values.Where(stray => stray.Id == id && !stray.Process.HasExited))
        {
            stray.NoteEnding();
            if (timeout > TimeSpan.Zero && stray.Process.Signal(LibC.SigTerm)
                && await stray.Process.Exited.IsCompletedWithinAsync(timeout, time, cancellationToken)
                    .ConfigureAwait(false))
            {
                outcome ??= new StopOutcome(
                    StopVerdict.Killed,
                    $"{id} was started manually and could not be shut down cleanly; "
                    + $"its process {stray.Process.Id} was terminated.");
                continue;
            }

            outcome = await stray.Process.KillAndWaitAsync(Death, time).ConfigureAwait(false)
                ? outcome
                    ?? new StopOutcome(
                        StopVerdict.Killed, $"The process {stray.Process.Id}, an unmanaged instance of {id}, is gone.")
                : StopOutcome.Exiting($"The process {stray.Process.Id}, an unmanaged instance of {id},");
        }

        return outcome;
    }

    /// <summary>
    /// Waits until all exits so far are reported: a caller that finds a guest gone must also know whether it migrated
    /// away.
    /// </summary>
    public Task EndsToldAsync() =>
        Task.WhenAll(_strays.Values.Where(stray => stray.Process.HasExited).Select(stray => stray.Judged));

    public IDisposable Watch(Action<GuestExit> onExit) => _watchers.Add(onExit);

    private async Task ReportExitAsync(Stray stray)
    {
        using (stray)
        {
            var exit = await stray.ExitAsync(time).ConfigureAwait(false);
            if (!stray.IsDrivers && exit.Reason == GuestExitReason.MigratedAway)
                departures.Note(exit);
            if (!stray.IsDrivers && !stray.IsOfCommand)
                _watchers.Tell(exit);
            // Removed last: a scan that no longer finds it must find its migration recorded.
            _strays.TryRemove((stray.Process.Id, stray.Id), out _);
        }
    }

    /// <summary>The last scan result of a process, and since when it has been seen running this program.</summary>
    private sealed record Looked(long StartTicks, string Name, string? Program, long Since, GuestTraits? Guest)
    {
        public bool IsQemu { get; init; }

        public bool IsUntold { get; init; }
    }
}

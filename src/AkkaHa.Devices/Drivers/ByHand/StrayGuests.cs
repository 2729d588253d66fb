using System.Collections.Concurrent;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Host;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Hypervisors.ByHand;

/// <summary>
/// The QEMU processes on this node that are copies of HA's guests and that its hypervisor's driver does not know: somebody started them by hand,
/// under any name and with any tool. They can be watched and ended like all others; nobody can press their power button. The processes of guests that a command runs are watched here too.
/// </summary>
/// <param name="time">The clock.</param>
/// <param name="libvirtUri">The libvirt whose logs tell why a domain has ended.</param>
/// <param name="departures">Is told of those that were migrated away.</param>
/// <param name="found">Called when another one is found.</param>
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

    /// <summary>Takes up the processes that the daemon before had recognized.</summary>
    public void Recall(IEnumerable<GuestTraits> guests)
    {
        foreach (var (id, process) in guests.SelectMany(guest => guest.Processes, (guest, process) => (guest.Id, process)))
            _remembered[process] = id;
    }

    /// <summary>The processes that were recognized and still live, by their guests.</summary>
    public ILookup<ResourceId, KnownProcess> Remembered()
    {
        foreach (var gone in _remembered.Keys.Where(process => KnownProcess.Of(process.Id) != process))
            _remembered.TryRemove(gone, out _);
        return _remembered.ToLookup(known => known.Value, known => known.Key);
    }

    /// <inheritdoc cref="GuestTraits.MayRespawn" />
    public bool MayRespawn(KnownProcess process) => _strays.Values.Any(stray => stray.Process.Id == process.Id && stray.MayRespawn);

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
    /// Whether a QEMU may have a guest's disk open by a path that the book lacks. That is one that is new since the last call and no guest's copy, or one that writes a
    /// file which its guest is not known to have, while it is young or has a twin.
    /// </summary>
    public bool TakeNeedOfAliases()
    {
        lock (_looking)
        {
            var copies = Look().ToLookup(copy => copy.Guest, copy => copy.Process);
            (var hasMet, _hasMetStranger) = (_hasMetStranger, false);
            return hasMet || copies.Any(guest => guest.Any(pid => (guest.Count() > 1 || ProcessStat.Read(pid)?.Uptime() < OpensDisksWithin) && WritesUnknownDisk(pid, guest.Key)));
        }
    }

    private static bool WritesUnknownDisk(int pid, GuestTraits guest) =>
        TraitBook.WrittenDisks(pid, ProcessStat.Read(pid)?.Arguments() ?? []).Any(disk => !guest.Paths().Any(known => known == disk || known == TraitBook.AsOpenedBy(pid, disk)));

    /// <summary>All processes that may be copies, those of the driver among them: looked for before the driver is asked, so that it knows what it has just started.</summary>
    /// <param name="isAfresh">Whether those are looked at again that were no copy before: a disk can be attached at any time.</param>
    public IReadOnlyList<(int Process, GuestTraits Guest)> Look(bool isAfresh = false)
    {
        lock (_looking)
        {
            if (_book.IsEmpty)
                return [];
            var alive = ProcessStat.ReadAll().Where(process => !process.IsDead).ToDictionary(process => process.Id);
            foreach (var gone in _looked.Keys.Where(pid => !alive.ContainsKey(pid)).ToList())
                _looked.Remove(gone);
            List<(int, GuestTraits)> copies = [];
            foreach (var (pid, process) in alive)
            {
                if (!_looked.TryGetValue(pid, out var looked) || looked.StartTicks != process.StartTicks)
                    _looked[pid] = looked = LookAt(process, time.GetTimestamp());
                // A script may become QEMU at any age.
                else if (looked.Guest is null && (looked.Name != process.Name || looked.Program != ProcessStat.ProgramOf(pid)))
                    _looked[pid] = looked = LookAt(process, time.GetTimestamp());
                // Disks are opened a moment after QEMU begins, and a process that did not let itself be read may do so later.
                else if (looked.Guest is null && (looked.IsUntold || (looked.IsQemu && (isAfresh || time.GetElapsedTime(looked.Since) < OpensDisksWithin))))
                    _looked[pid] = looked = LookAt(process, looked.Since);

                if (looked.Guest is { } copied)
                    copies.Add((pid, copied));
            }

            return copies;
        }
    }

    private Looked LookAt(ProcessStat process, long since)
    {
        // The program first: if the process changes it in between, the next look finds another one.
        var (program, arguments) = (ProcessStat.ProgramOf(process.Id), process.Arguments());
        var looked = new Looked(process.StartTicks, process.Name, program, since, _book.Of(process.Id, arguments))
        {
            IsQemu = arguments is not null && TraitBook.IsQemu(process.Id, arguments),
            IsUntold = arguments is null || ProcessStat.IsNameAlone(arguments),
        };
        _hasMetStranger |= looked is { IsQemu: true, Guest: null };
        return looked;
    }

    /// <summary>The guests of the driver, and those copies that it does not know.</summary>
    public IReadOnlyList<RunningGuest> Join(IReadOnlyList<RunningGuest> known, IReadOnlyList<(int Process, GuestTraits Guest)> copies)
    {
        // A command of the host starts guests without telling their processes: what it knows is its own. A process that the driver knows by a name which is no
        // resource any more is the guest whose disk it writes.
        var book = _book;
        bool IsDrivers(int pid, ResourceId id) => known.Any(guest => guest.Id == id || (guest.ProcessId == pid && book.Has(guest.Id)));
        foreach (var (pid, copied) in copies.Where(copy => !IsDrivers(copy.Process, copy.Guest.Id)))
            Take(pid, copied);
        foreach (var stray in _strays.Values)
        {
            stray.IsDrivers |= known.Any(guest => guest.Id == stray.Id && guest.ProcessId == stray.Process.Id);
            stray.IsOfCommand &= stray.Process.HasExited || IsDrivers(stray.Process.Id, stray.Id);
        }

        // One process speaks for each guest. One that stands still must not hide one that runs.
        var strays = _strays.Values.Where(stray => !stray.Process.HasExited && !IsDrivers(stray.Process.Id, stray.Id)).Select(stray => stray.Look())
            .OrderByDescending(guest => guest.State == RunState.Running).ThenByDescending(guest => guest.Uptime).ToList();
        var byGuest = copies.ToLookup(copy => copy.Guest.Id);
        return
        [
            .. known.Select(guest => ByItsProcess(guest, copies)).Concat(strays.DistinctBy(guest => guest.Id))
                .Select(guest => guest.Id is { } id && byGuest[id].Count() > 1 ? guest with { SecondCopy = SecondCopies.Find(guest, isDrivers: !strays.Contains(guest), byGuest[id]) } : guest),
        ];
    }

    /// <summary>A guest of a command, as its process stands. Commands call both ends of a migration running, which would be a split brain.</summary>
    public RunningGuest ByItsProcess(RunningGuest guest, IReadOnlyList<(int Process, GuestTraits Guest)> copies)
    {
        if (guest.ProcessId != 0)
            return guest;
        foreach (var (pid, copied) in copies.Where(copy => copy.Guest.Id == guest.Id))
            Take(pid, copied, isOfCommand: true);
        var looks = _strays.Values.Where(stray => stray.Id == guest.Id && !stray.Process.HasExited).Select(stray => stray.Look()).ToList();
        if (looks is not [var first, ..])
            return guest with { SeemsGone = guest.SeemsGone || (guest.State != RunState.Running && _seenAsQemu.ContainsKey(guest.Id!.Value)) };
        _seenAsQemu[guest.Id!.Value] = true;
        var seen = looks.TrueForAll(look => look.State == RunState.Paused) ? guest with { State = first.State, Standstill = first.Standstill } : guest;
        return seen with { SeemsGone = false, SeemsPaused = looks.TrueForAll(look => look.SeemsPaused) };
    }

    /// <summary>The command is about to end a guest.</summary>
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

    /// <summary>All QEMU processes, each with what it writes now. One that is no guest of HA has a name that tells no resource.</summary>
    /// <param name="copies">What <see cref="Look"/> finds when it looks at each of them afresh.</param>
    public IReadOnlyList<(RunningGuest Guest, Func<GuestTraits, bool> Writes)> Writers(out IReadOnlyList<(int Process, GuestTraits Guest)> copies)
    {
        // Under one lock: a new book forgets what was looked at.
        lock (_looking)
        {
            copies = Look(isAfresh: true);
            return
            [
                .. from looked in _looked
                   where looked.Value.IsQemu && !MachineMark.IsOfAnother(looked.Key)
                   let arguments = ProcessStat.Read(looked.Key)?.Arguments()
                   where arguments is not null
                   let name = looked.Value.Guest is { } guest ? VmDefinition.NameOf(guest.Id) : FormattableString.Invariant($"the QEMU process {looked.Key}")
                   select (new RunningGuest(name, Guid.Empty, looked.Key, RunState.Running), TraitBook.Holds(looked.Key, arguments)),
            ];
        }
    }

    /// <summary>Kills a second copy, unless its number has come to mean another process since it was seen.</summary>
    public void EndSecondCopy(int pid)
    {
        var process = WatchedProcess.Open(pid);
        lock (_looking)
        {
            if (_looked.TryGetValue(pid, out var looked) && looked.Guest is not null && ProcessStat.Read(pid)?.StartTicks == looked.StartTicks)
                process?.Kill();
        }
    }

    /// <summary>By what a living copy of a resource was recognized; null where there is none.</summary>
    public GuestTraits? Of(ResourceId id) => _strays.Values.FirstOrDefault(stray => stray.Id == id && !stray.Process.HasExited)?.Copied;

    /// <summary>Ends the copies of a resource: with time, so that QEMU closes its disks, or at once.</summary>
    /// <returns>Null where there is none.</returns>
    public async Task<StopOutcome?> EndAsync(ResourceId id, TimeSpan timeout, CancellationToken cancellationToken)
    {
        StopOutcome? outcome = null;
        foreach (var stray in _strays.Values.Where(stray => stray.Id == id && !stray.Process.HasExited))
        {
            stray.NoteEnding();
            if (timeout > TimeSpan.Zero && stray.Process.Signal(LibC.SigTerm)
                && await stray.Process.Exited.IsCompletedWithinAsync(timeout, time, cancellationToken).ConfigureAwait(false))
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

    /// <summary>Waits until the watchers have heard of all that have ended: who finds a guest gone must also know whether it has left.</summary>
    public Task EndsToldAsync() => Task.WhenAll(_strays.Values.Where(stray => stray.Process.HasExited).Select(stray => stray.Judged));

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
            // Only now: a look that misses it must find its departure noted.
            _strays.TryRemove((stray.Process.Id, stray.Id), out _);
        }
    }

    /// <summary>What the last look at a process has shown, and since when it is seen to run this program.</summary>
    private sealed record Looked(long StartTicks, string Name, string? Program, long Since, GuestTraits? Guest)
    {
        public bool IsQemu { get; init; }

        public bool IsUntold { get; init; }
    }
}

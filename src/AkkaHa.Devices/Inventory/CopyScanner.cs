using AkkaHa.Core.Model;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Inventory;

/// <summary>A process that runs a guest, whoever started it.</summary>
internal readonly record struct GuestCopy(int Process, GuestTraits Guest);

/// <summary>
/// Finds the processes that run the registered guests. It remembers each result, so a repeated scan inspects only the
/// processes that are new or may have changed.
/// </summary>
internal sealed class CopyScanner(TimeProvider time) : IProcessTable
{
    private static readonly TimeSpan OpensDisksWithin = TimeSpan.FromMinutes(1);

    private readonly Dictionary<int, ScannedProcess> _scanned = [];
    private readonly Lock _scanning = new();
    private bool _hasUnmatchedQemu;

    public int Cpus => Environment.ProcessorCount;

    public GuestMatcher Matcher { get; private set; } = GuestMatcher.Empty;

    public void Register(IEnumerable<GuestTraits> guests)
    {
        var matcher = new GuestMatcher(guests);
        lock (_scanning)
        {
            Matcher = matcher;
            // Whatever the guests are, a process that is known to be no QEMU stays unmatched.
            foreach (var (pid, scanned) in _scanned)
            {
                if (scanned is not { Guest: null, IsQemu: false, IsReadable: true } || matcher.WasRecognized(pid))
                    _scanned.Remove(pid);
            }
        }
    }

    /// <summary>
    /// Finds all processes that match a guest, including the driver's. Call it before querying the driver, so that the
    /// driver lists whatever it has just started.
    /// </summary>
    /// <param name="isFresh">Whether to check unmatched QEMUs again: a disk can be attached at any time.</param>
    public IReadOnlyList<GuestCopy> Scan(bool isFresh = false)
    {
        lock (_scanning)
        {
            if (Matcher.IsEmpty)
                return [];
            var alive = HostInventory.Processes().ToDictionary(process => process.Id);
            foreach (var gone in _scanned.Keys.Where(pid => !alive.ContainsKey(pid)).ToList())
                _scanned.Remove(gone);
            List<GuestCopy> copies = [];
            foreach (var (pid, process) in alive)
            {
                if ((_scanned[pid] = Update(process, isFresh)).Guest is { } guest)
                    copies.Add(new GuestCopy(pid, guest));
            }

            return copies;
        }
    }

    /// <summary>All QEMU processes as writers. An unmatched one gets a name that is no resource's.</summary>
    /// <param name="files">The scan's open files.</param>
    /// <param name="copies">The result of a fresh <see cref="Scan"/>.</param>
    public IReadOnlyList<DiskWriter> Writers(OpenFileTable files, out IReadOnlyList<GuestCopy> copies)
    {
        // Under one lock, because new fingerprints clear the scan results.
        lock (_scanning)
        {
            copies = Scan(isFresh: true);
            return
            [
                .. from scanned in _scanned
                   where scanned.Value.IsQemu && !MachineMark.IsOfAnother(scanned.Key)
                   let qemu = HostInventory.Find(scanned.Key)
                   where qemu is { CommandLine.IsMissing: false }
                   let name = scanned.Value.Guest is { } guest
                       ? VmDefinition.NameOf(guest.Id)
                       : FormattableString.Invariant($"the QEMU process {qemu.Id}")
                   select new DiskWriter(name, qemu.Id, files.DisksOf(qemu).Holds()),
            ];
        }
    }

    public IEnumerable<DiskWriter> OtherWriters(IEnumerable<GuestTraits> guests) => OpenDisks.OtherWriters(guests);

    public IEnumerable<FoundGuest> FindForeign(IReadOnlySet<Guid> described) => ForeignProcesses.Find(described);

    public IEnumerable<ForeignGuest> MeasureForeign(
        IEnumerable<GuestTraits> managed, IReadOnlyList<RunningGuest> listed)
    {
        var processes = listed.Select(guest => guest.ProcessId).ToHashSet();
        return ForeignProcesses.Qemus(except: managed.Select(guest => guest.Uuid).ToHashSet())
            .Where(qemu => !processes.Contains(qemu.Id) && !RehearsalCopy.IsOne(qemu.CommandLine.GuestName))
            .Where(qemu => Matcher.Of(qemu) is null or { IsRemoved: true })
            .Select(qemu => ForeignProcesses.LoadOf(qemu.CommandLine));
    }

    public bool WasOomKilled(int pid) => KernelLog.ShowsOomKill(pid);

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
            return hasUnmatchedQemu || copies.Any(guest => guest.Select(HostInventory.Find).Any(qemu =>
                qemu is not null && (guest.Count() > 1 || qemu.Stat.Uptime() < OpensDisksWithin)
                && qemu.Disks.WritesOtherThan(guest.Key)));
        }
    }

    /// <summary>Kills a copy, unless its PID was reused since the scan.</summary>
    public void Kill(int pid)
    {
        var process = WatchedProcess.Open(pid);
        lock (_scanning)
        {
            var isSameProcess = _scanned.TryGetValue(pid, out var scanned) && scanned.Guest is not null
                && ProcessStat.Read(pid)?.StartTicks == scanned.Stat.StartTicks;
            if (isSameProcess)
                process?.Kill();
        }
    }

    private ScannedProcess Update(HostProcess process, bool isFresh)
    {
        if (!_scanned.TryGetValue(process.Id, out var last) || last.Stat.StartTicks != process.Stat.StartTicks)
            return Inspect(process, time.GetTimestamp());
        if (last.Guest is not null)
            return last;
        // A script may exec QEMU at any time.
        if (last.Stat.Name != process.Stat.Name || last.Program != process.Program)
            return Inspect(process, time.GetTimestamp());
        // QEMU opens its disks shortly after it starts, and an unreadable process may become readable.
        var mayMatchNow = !last.IsReadable
            || (last.IsQemu && (isFresh || time.GetElapsedTime(last.Since) < OpensDisksWithin));
        return mayMatchNow ? Inspect(process, last.Since) : last;
    }

    private ScannedProcess Inspect(HostProcess process, long since)
    {
        // Read before the command line: if the process execs in between, the next scan notices the change.
        var program = process.Program;
        var scanned = new ScannedProcess(
            process.Stat, program, since, Matcher.Of(process), process.IsQemu, process.CommandLine.IsComplete);
        _hasUnmatchedQemu |= scanned is { IsQemu: true, Guest: null };
        return scanned;
    }

    /// <summary>The last scan result of a process, and since when it has been seen running this program.</summary>
    private sealed record ScannedProcess(
        ProcessStat Stat, string? Program, long Since, GuestTraits? Guest, bool IsQemu, bool IsReadable);
}

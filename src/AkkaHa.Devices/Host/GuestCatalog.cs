using System.Collections.Concurrent;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Host.Unmanaged;
using AkkaHa.Devices.Host.Volumes;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Host;

/// <summary>
/// The fingerprints of the cluster's guests, and the files that they have written from this host. The catalog is kept
/// in a file for the watchdog feeder and the next daemon.
/// </summary>
internal sealed class GuestCatalog
{
    private readonly IHypervisor _hypervisor;
    private readonly ITraitFile? _file;
    private readonly SharedVolumes? _volumes;
    private readonly DiskAliases _aliases;
    private readonly Lock _lock = new();

    // The disks of a removed guest count as free once this node is proven dead, so the watchdog must still know it.
    private readonly Dictionary<ResourceId, GuestTraits> _removed = [];

    // The disk moves of each guest's last instance here, whose unsent writes outlive it.
    private readonly ConcurrentDictionary<ResourceId, DiskMove> _moves = new();
    private List<GuestTraits> _managed = [];
    private List<GuestTraits>? _aliased;
    private volatile bool _isUnpublished;

    public GuestCatalog(IHypervisor hypervisor, HostSystem host, Departures outgoing, SharedVolumes? volumes)
    {
        (_hypervisor, _file, _volumes) = (hypervisor, host.Known, volumes);
        _aliases = new DiskAliases(host.Disks);
        var libvirt = DriverSet.Find<ILibvirtClient>(hypervisor)?.Uri ?? "qemu:///system";
        (Copies, Disks) = (host.Processes, host.Disks);
        Unmanaged = new UnmanagedInstances(host.Time, Copies, libvirt, outgoing, Publish);
        Shares = new ShareWrites(host.Time, Disks, Publish);
    }

    public IProcessTable Copies { get; }

    public IHostDisks Disks { get; }

    public UnmanagedInstances Unmanaged { get; }

    public ShareWrites Shares { get; }

    /// <summary>The managed guests as the cluster defines them. The list is replaced, never changed.</summary>
    public IReadOnlyList<GuestTraits> Managed
    {
        get
        {
            lock (_lock)
                return _managed;
        }
    }

    /// <summary>A guest's fingerprint, with every path that its disks have on this host.</summary>
    public GuestTraits FingerprintOf(VmDefinition definition) => _aliases.WithAliases(GuestTraits.Of(definition));

    public bool IsKnown(VmDefinition guest) => Managed.Any(known =>
        known.Id == guest.Id && known.Uuid == guest.Uuid && GuestTraits.Of(guest).Disks.All(known.Disks.Contains));

    /// <summary>Whether the guest in a disk's owner record is still defined with that disk.</summary>
    public bool IsCurrent(OwnershipRecord record) =>
        Managed.Any(guest => guest.Id == record.Guest && guest.Disks.Contains(record.Disk));

    /// <param name="isWanted">Selects guests before their aliases and written files are looked up.</param>
    public List<GuestTraits> Fingerprints(Func<GuestTraits, bool>? isWanted = null)
    {
        isWanted ??= _ => true;
        lock (_lock)
        {
            var guests = _managed.Where(isWanted).Select(_aliases.WithAliases).Concat(_removed.Values.Where(isWanted));
            return [.. Shares.WithMarks(guests).Select(WithMovedPorts)];
        }
    }

    /// <summary>
    /// Restores the previous daemon's catalog. This node's replica may know less if it has lost its vote.
    /// </summary>
    public void Restore()
    {
        try
        {
            if (_file?.Recall() is not { } fingerprints)
                return;
            _aliases.Restore(fingerprints);
            RestoreWrites(fingerprints);
            Unmanaged.Restore(fingerprints);
            RestoreRemoved(fingerprints);
            Register(fingerprints.Where(guest => !guest.IsRemoved));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The log or the CRM will soon provide the guests.
        }
    }

    public void Register(IEnumerable<GuestTraits> guests)
    {
        lock (_lock)
        {
            List<GuestTraits> fingerprints = [.. guests];
            NoteRemoved(fingerprints);
            _managed = fingerprints;
            (_hypervisor as ICopyFinder)?.Know(_managed);
            _volumes?.Know(_managed);
            Publish();
        }
    }

    public bool RegisterAlso(IReadOnlyList<GuestTraits> guests)
    {
        var listed = guests.Select(guest => guest.Id).ToHashSet();
        lock (_lock)
        {
            var others = _managed.FindAll(guest => !listed.Contains(guest.Id));
            Register([.. others, .. guests]);
            return others.Count > 0;
        }
    }

    public void RegisterUnknown(params IEnumerable<VmDefinition> definitions)
    {
        lock (_lock)
        {
            // The last definition of a guest is its newest.
            var unknown = definitions.Reverse().DistinctBy(guest => guest.Id).Where(guest => !IsKnown(guest)).ToList();
            if (unknown.Count > 0)
                RegisterAlso(unknown.ConvertAll(GuestTraits.Of));
        }
    }

    /// <summary>
    /// Scans all guests' disks for aliases, if the guests have changed or a QEMU may have a disk open by an unknown
    /// path.
    /// </summary>
    public async Task ScanAliasesAsync()
    {
        var isNeeded = Copies.TakeNeedOfAliases();
        List<GuestTraits> fingerprints;
        lock (_lock)
        {
            if (!isNeeded && ReferenceEquals(_aliased, _managed))
                return;
            fingerprints = _aliased = _managed;
        }

        var disks = fingerprints.SelectMany(guest => guest.Disks).Select(path => new VmDisk(path));
        await ScanAliasesAsync(disks, new OpenFileTable()).ConfigureAwait(false);
    }

    public async Task ScanAliasesAsync(IEnumerable<VmDisk> disks, OpenFileTable files)
    {
        if (await _aliases.ScanAsync(disks, files).ConfigureAwait(false))
            Publish();
    }

    public void NoteWriter(VmDefinition definition)
    {
        var guest = _aliases.WithAliases(GuestTraits.Of(definition));
        Shares.Note(guest.Disks.Concat(guest.Aliases).Select(file => (guest.Id, file)));
    }

    public void NoteOpenDisks(IReadOnlyList<GuestCopy> copies, int[] incoming, OpenFileTable files)
    {
        var isNewPort = false;
        foreach (var guest in copies.GroupBy(copy => copy.Guest, copy => copy.Process))
        {
            var closed = OpenDisks.Closed(guest.Key, [.. guest], _aliases.WithAliases, files);
            if (closed is [])
                _moves.TryRemove(guest.Key.Id, out _);
            if (closed is null or [])
                continue;
            var known = MoveOf(guest.Key.Id);
            var move = _moves[guest.Key.Id] = known.Update(
                closed, [.. guest.SelectMany(OpenDisks.WrittenBy)], [.. guest.SelectMany(ProcessSockets.OutgoingConnections)]);
            isNewPort |= move.Ports.Count > known.Ports.Count;
        }

        // A waiting migration target has its disks open for writing. Once it has arrived, the listing records them.
        Shares.Note(OpenDisks.WrittenOnShares(Fingerprints(), Shares.OnShares(), incoming, files));
        if (isNewPort)
            Publish();
    }

    /// <summary>Records the files that running guests write; returns the guests, marked if a disk was moved.</summary>
    public IReadOnlyList<RunningGuest> NoteRunning(IReadOnlyList<RunningGuest> guests, HashSet<ResourceId> qemus)
    {
        // A migration target writes nothing while it waits.
        var running = guests.Where(guest => guest.State != RunState.Incoming).Select(guest => guest.Id).ToHashSet();
        lock (_lock)
        {
            Shares.Note(Fingerprints(g => running.Contains(g.Id)).SelectMany(WrittenBy, (g, file) => (g.Id, file)));
            return [.. guests.Select(g => g.Id is { } id && _moves.ContainsKey(id) ? g with { HasMovedDisk = true } : g)];
        }

        // Closed files are known only for a QEMU.
        IEnumerable<string> WrittenBy(GuestTraits guest) =>
            MoveOf(guest.Id).WrittenBy(guest).Concat(qemus.Contains(guest.Id) ? [] : guest.WrittenOnShares);
    }

    public void RetryPublish()
    {
        if (_isUnpublished)
            Publish();
    }

    /// <summary>Forgets removed guests whose processes have exited and whose last writes have finished.</summary>
    public void ForgetRemoved()
    {
        var over = Fingerprints(guest => guest.IsRemoved).FindAll(guest =>
            guest.WrittenOnShares.Count == 0
            && !guest.Processes.Any(process => process.Exists())
            && Disks.AreWritesOver([guest]));
        if (over.Count == 0)
            return;
        lock (_lock)
        {
            // A guest that was added and removed again meanwhile has other processes.
            foreach (var guest in over.Where(guest => _removed.GetValueOrDefault(guest.Id)?.Processes == guest.Processes))
                _removed.Remove(guest.Id);
            Publish();
        }
    }

    // Just enough for a command to find and stop the guest.
    public static VmDefinition DefinitionOf(GuestTraits guest) =>
        new(guest.Id, guest.Uuid, [.. guest.AllDisks.Select(path => new VmDisk(path))])
        {
            Driver = guest.Driver is { } driver ? new DriverDefinition(driver) : null,
        };

    private void Publish()
    {
        lock (_lock)
        {
            var processes = Unmanaged.Remembered();
            var fingerprints = Fingerprints().ConvertAll(guest => guest.IsRemoved ? guest : guest with
            {
                Processes = [.. processes[guest.Id]],
                MayRespawn = [.. processes[guest.Id].Where(Unmanaged.MayRespawn)],
            });
            Copies.Register(fingerprints);
            // After a failure this daemon still finds instances. The feeder assumes a live guest until a later scan
            // writes the file.
            _isUnpublished = !BestEffort.Try(() => _file?.Write(fingerprints));
        }
    }

    /// <summary>
    /// Keeps the guests that a new list lacks but that have processes or pending writes here. It must run while the old
    /// list still matches their processes.
    /// </summary>
    private void NoteRemoved(List<GuestTraits> remaining)
    {
        var listed = remaining.Select(guest => guest.Id).ToHashSet();
        foreach (var id in _removed.Keys.Where(listed.Contains).ToList())
            _removed.Remove(id);
        if (_managed.FindAll(guest => !listed.Contains(guest.Id)) is not { Count: > 0 } gone)
            return;
        var copies = Copies.Scan().ToLookup(copy => copy.Guest.Id, copy => KnownProcess.Of(copy.Process));
        bool HasRemains(GuestTraits guest) => copies.Contains(guest.Id) || guest.WrittenOnShares.Count > 0;
        foreach (var guest in Shares.WithMarks(gone).Where(HasRemains))
            _removed[guest.Id] = _aliases.WithAliases(guest) with
            {
                IsRemoved = true,
                Processes = [.. copies[guest.Id].OfType<KnownProcess>()],
            };
    }

    private void RestoreRemoved(IEnumerable<GuestTraits> guests)
    {
        lock (_lock)
        {
            foreach (var guest in guests.Where(guest => guest.IsRemoved))
                _removed[guest.Id] = guest;
        }
    }

    private void RestoreWrites(IReadOnlyList<GuestTraits> guests)
    {
        Shares.Restore(guests);
        foreach (var guest in guests.Where(guest => guest.MovedToPorts.Count > 0))
            _moves[guest.Id] = DiskMove.None with { Ports = guest.MovedToPorts };
    }

    private GuestTraits WithMovedPorts(GuestTraits guest) =>
        MoveOf(guest.Id).Ports is var ports && ports.Count + guest.MovedToPorts.Count == 0
            ? guest
            : guest with { MovedToPorts = ports };

    private DiskMove MoveOf(ResourceId guest) => _moves.GetValueOrDefault(guest, DiskMove.None);
}

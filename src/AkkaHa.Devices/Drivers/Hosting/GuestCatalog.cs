using System.Collections.Concurrent;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Hypervisors.ByHand;
using AkkaHa.Devices.Hypervisors.Libvirt;
using AkkaHa.Devices.Hypervisors.Volumes;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Hypervisors;

/// <summary>
/// The fingerprints of the cluster's guests, and the files that they have written from this host. The catalog is kept
/// in a file for the watchdog feeder and the next daemon.
/// </summary>
internal sealed class GuestCatalog
{
    private readonly IHypervisor _hypervisor;
    private readonly TraitFile? _file;
    private readonly SharedVolumes? _volumes;
    private readonly DiskAliases _aliases;
    private readonly Lock _lock = new();

    // The disks of a removed guest count as free once this node is proven dead, so the watchdog must still know it.
    private readonly Dictionary<ResourceId, GuestTraits> _removed = [];

    // The disk moves of each guest's last instance here, whose unsent writes outlive it.
    private readonly ConcurrentDictionary<ResourceId, DiskMove> _moves = new();
    private List<GuestTraits> _traits = [];
    private List<GuestTraits>? _aliased;
    private volatile bool _isUnpublished;

    public GuestCatalog(
        IHypervisor hypervisor, TimeProvider time, Departures departures, TraitFile? file, SharedVolumes? volumes)
    {
        (_hypervisor, _file, _volumes) = (hypervisor, file, volumes);
        _aliases = new DiskAliases(time);
        var libvirt = DriverSet.Find<LibvirtHypervisor>(hypervisor)?.Uri ?? "qemu:///system";
        Strays = new StrayGuests(time, libvirt, departures, Publish);
        Shares = new ShareWrites(time, Publish);
    }

    public StrayGuests Strays { get; }

    public ShareWrites Shares { get; }

    /// <summary>The managed guests as the cluster defines them. The list is replaced, never changed.</summary>
    public IReadOnlyList<GuestTraits> Managed
    {
        get
        {
            lock (_lock)
                return _traits;
        }
    }

    /// <summary>A guest's fingerprint, with every path that its disks have on this host.</summary>
    public GuestTraits TraitsOf(VmDefinition definition) => _aliases.Complete(GuestTraits.Of(definition));

    public bool IsKnown(VmDefinition guest) => Managed.Any(known =>
        known.Id == guest.Id && known.Uuid == guest.Uuid && GuestTraits.Of(guest).Disks.All(known.Disks.Contains));

    /// <summary>Whether the guest in a disk's owner record is still defined with that disk.</summary>
    public bool IsCurrent(OwnershipRecord record) =>
        Managed.Any(guest => guest.Id == record.Guest && guest.Disks.Contains(record.Disk));

    public List<GuestTraits> Traits()
    {
        lock (_lock)
            return
            [
                .. Shares.Complete(_traits.Select(_aliases.Complete).Concat(_removed.Values))
                    .Select(guest => guest with { MovedToPorts = MoveOf(guest.Id).Ports }),
            ];
    }

    /// <summary>
    /// Restores the previous daemon's catalog. This node's replica may know less if it has lost its vote.
    /// </summary>
    public void Recall()
    {
        try
        {
            if (_file?.Recall() is not { } traits)
                return;
            _aliases.Recall(traits);
            RecallWrites(traits);
            Strays.Recall(traits);
            RecallRemoved(traits);
            Know(traits.Where(guest => !guest.IsRemoved));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The log or the CRM will soon provide the guests.
        }
    }

    public void Know(IEnumerable<GuestTraits> guests)
    {
        lock (_lock)
        {
            List<GuestTraits> traits = [.. guests];
            NoteRemoved(traits);
            _traits = traits;
            (_hypervisor as ICopyFinder)?.Know(_traits);
            _volumes?.Know(_traits);
            Publish();
        }
    }

    public bool KnowAlso(IReadOnlyList<GuestTraits> guests)
    {
        var listed = guests.Select(guest => guest.Id).ToHashSet();
        lock (_lock)
        {
            var others = _traits.FindAll(guest => !listed.Contains(guest.Id));
            Know([.. others, .. guests]);
            return others.Count > 0;
        }
    }

    public void KnowAlso(VmDefinition definition)
    {
        lock (_lock)
        {
            if (!IsKnown(definition))
                KnowAlso([GuestTraits.Of(definition)]);
        }
    }

    /// <summary>
    /// Scans all guests' disks for aliases, if the guests have changed or a QEMU may have a disk open by an unknown
    /// path.
    /// </summary>
    public async Task LearnAliasesAsync()
    {
        var isNeeded = Strays.TakeNeedOfAliases();
        List<GuestTraits> traits;
        lock (_lock)
        {
            if (!isNeeded && ReferenceEquals(_aliased, _traits))
                return;
            traits = _aliased = _traits;
        }

        var disks = traits.SelectMany(guest => guest.Disks).Select(path => new VmDisk(path));
        await LearnAliasesAsync(disks).ConfigureAwait(false);
    }

    public async Task LearnAliasesAsync(IEnumerable<VmDisk> disks)
    {
        if (await _aliases.LearnAsync(disks).ConfigureAwait(false))
            Publish();
    }

    public void NoteWriter(VmDefinition definition)
    {
        var guest = _aliases.Complete(GuestTraits.Of(definition));
        Shares.Note(guest.Disks.Concat(guest.Aliases).Select(file => (guest.Id, file)));
    }

    public void NoteOpenDisks(IReadOnlyList<(int Process, GuestTraits Guest)> copies, int[] incoming)
    {
        var isNewPort = false;
        foreach (var guest in copies.GroupBy(copy => copy.Guest, copy => copy.Process))
        {
            var closed = OpenDisks.Closed(guest.Key, [.. guest], _aliases.Complete);
            if (closed is [])
                _moves.TryRemove(guest.Key.Id, out _);
            if (closed is null or [])
                continue;
            var known = MoveOf(guest.Key.Id);
            var move = _moves[guest.Key.Id] = known.Seen(
                closed, [.. guest.SelectMany(OpenDisks.WrittenBy)], [.. guest.SelectMany(ProcessSockets.Calls)]);
            isNewPort |= move.Ports.Count > known.Ports.Count;
        }

        // A waiting migration target has its disks open for writing. Once it has arrived, the listing records them.
        Shares.Note(OpenDisks.WrittenOnShares(Traits(), incoming));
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
            Shares.Note(Traits().Where(g => running.Contains(g.Id)).SelectMany(WrittenBy, (g, file) => (g.Id, file)));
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
        var over = Traits().FindAll(guest =>
            guest is { IsRemoved: true, WrittenOnShares.Count: 0 }
            && guest.Processes.All(process => KnownProcess.Of(process.Id) != process)
            && LivingGuests.AreWritesOver([guest]));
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
            var processes = Strays.Remembered();
            var traits = Traits().ConvertAll(guest => guest.IsRemoved ? guest : guest with
            {
                Processes = [.. processes[guest.Id]],
                MayRespawn = [.. processes[guest.Id].Where(Strays.MayRespawn)],
            });
            Strays.Know(traits);
            try
            {
                _file?.Write(traits);
                _isUnpublished = false;
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                // This daemon still finds instances. The feeder assumes a live guest until a later scan writes the
                // file.
                _isUnpublished = true;
            }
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
        if (_traits.FindAll(guest => !listed.Contains(guest.Id)) is not { Count: > 0 } gone)
            return;
        var copies = Strays.Look().ToLookup(copy => copy.Guest.Id, copy => KnownProcess.Of(copy.Process));
        bool HasRemains(GuestTraits guest) => copies.Contains(guest.Id) || guest.WrittenOnShares.Count > 0;
        foreach (var guest in Shares.Complete(gone).Where(HasRemains))
            _removed[guest.Id] = _aliases.Complete(guest) with
            {
                IsRemoved = true,
                Processes = [.. copies[guest.Id].OfType<KnownProcess>()],
            };
    }

    private void RecallRemoved(IEnumerable<GuestTraits> guests)
    {
        lock (_lock)
        {
            foreach (var guest in guests.Where(guest => guest.IsRemoved))
                _removed[guest.Id] = guest;
        }
    }

    private void RecallWrites(IReadOnlyList<GuestTraits> guests)
    {
        Shares.Recall(guests);
        foreach (var guest in guests.Where(guest => guest.MovedToPorts.Count > 0))
            _moves[guest.Id] = DiskMove.None with { Ports = guest.MovedToPorts };
    }

    private DiskMove MoveOf(ResourceId guest) => _moves.GetValueOrDefault(guest, DiskMove.None);
}

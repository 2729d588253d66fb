using System.Collections.Concurrent;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Hypervisors.ByHand;
using AkkaHa.Devices.Hypervisors.Libvirt;

namespace AkkaHa.Devices.Hypervisors;

// What this host knows of the guests, and how it finds a copy that runs under another name or in nobody's list.
public sealed partial class VmHost
{
    // Each asks by a process of its own. More at once would only wait for each other, and for their timeouts.
    private static readonly int AskedAtOnce = 2 * Environment.ProcessorCount;

    private sealed record Sight(IReadOnlyList<RunningGuest> Guests, IReadOnlyList<(RunningGuest Guest, Func<GuestTraits, bool> Writes)> Writers);

    private static readonly RunningGuest Kernel = new(GuestReport.KernelAsWriter, Guid.Empty, 0, RunState.Running);

    private readonly DiskAliases _aliases = new(time);
    private readonly List<VmDisk> _soughtDisks = [];
    private readonly Lock _knowing = new();
    private readonly Lock _asking = new();
    private Task _look = Task.CompletedTask;
    private Task<Sight>? _nextLook;
    private List<GuestTraits> _traits = [];
    private List<GuestTraits>? _aliased;
    private volatile bool _isUntold;

    private StrayGuests Strays =>
        LazyInitializer.EnsureInitialized(ref field, () => new StrayGuests(time, DriverSet.Find<LibvirtHypervisor>(hypervisor)?.Uri ?? "qemu:///system", _departures, TellTraits));

    /// <inheritdoc />
    /// <remarks>
    /// A guest under another name is recognized by what its definition says. This node's replica may not have that yet when the CRM asks whether it runs here, or
    /// may never get it; a "no" without it could start the guest a second time.
    /// </remarks>
    public bool HidesStrangers => true;

    /// <inheritdoc />
    public async Task<RunningGuest?> SearchAsync(VmDefinition definition, bool isPlaced, CancellationToken cancellationToken = default)
    {
        // The daemon that saw it live here may have lost its files.
        if (isPlaced)
            NoteWriter(definition);
        else
            _departures.Forget(definition.Id);
        try
        {
            if (hypervisor is IGuestSearch search && await search.SearchAsync(definition, isPlaced, cancellationToken).ConfigureAwait(false) is { } found)
                return Strays.ByItsProcess(found, Strays.Look());
        }
        catch (IOException) when (!isPlaced)
        {
            // Silence holds a failover up only for a while. A writer that is named does so until it ends.
            if (await SearchProcessesAsync(definition).ConfigureAwait(false) is { } writer)
                return writer;
            throw;
        }

        return await SearchProcessesAsync(definition).ConfigureAwait(false);
    }

    private async Task<RunningGuest?> SearchProcessesAsync(VmDefinition definition)
    {
        while (true)
        {
            KnowAlso(definition);
            var sight = await NextLookAsync(definition).ConfigureAwait(false);
            // What this node's replica knows may have replaced it before the look began: then a copy under another name was not recognized.
            lock (_knowing)
            {
                if (!IsKnown(definition))
                    continue;
            }

            var sought = _aliases.Complete(GuestTraits.Of(definition));
            return sight.Guests.FirstOrDefault(guest => guest.Id == definition.Id)
                ?? sight.Guests.FirstOrDefault(guest => guest.Id is { } id && (hypervisor as IGuestSearch)?.HasDiskOf(id, definition) == true)
                ?? sight.Writers.FirstOrDefault(writer => writer.Guest.Id != definition.Id && writer.Writes(sought)).Guest;
        }
    }

    /// <inheritdoc />
    public async Task<IReadOnlyList<RunningGuest>> FindStrangersAsync(CancellationToken cancellationToken = default)
    {
        await LearnAliasesAsync().ConfigureAwait(false);
        if (_isUntold)
            TellTraits();
        if (Shares.IsAnyWritten)
            await SettleSharesAsync(Strays.Look(), cancellationToken).ConfigureAwait(false);
        else
            NoteOpenDisks(Strays.Look());
        ForgetRemoved();
        if (hypervisor is not IGuestSearch { HidesStrangers: true } search)
            return [];
        var listed = (await ListAsync(cancellationToken).ConfigureAwait(false)).Select(guest => guest.Id).ToHashSet();
        List<GuestTraits> unlisted;
        lock (_knowing)
            unlisted = _traits.FindAll(guest => !listed.Contains(guest.Id));
        var doubts = new ConcurrentQueue<string>();
        var found = new ConcurrentQueue<RunningGuest>();
        using var turns = new SemaphoreSlim(AskedAtOnce);
        await Task.WhenAll(unlisted.Select(async guest =>
        {
            await turns.WaitAsync(cancellationToken).ConfigureAwait(false);
            try
            {
                if (await search.SearchAsync(DefinitionOf(guest), isPlaced: false, cancellationToken).ConfigureAwait(false) is { } alive)
                    found.Enqueue(Strays.ByItsProcess(alive, Strays.Look()));
            }
            catch (IOException e)
            {
                doubts.Enqueue(e.Message);
            }
            finally
            {
                turns.Release();
            }
        })).ConfigureAwait(false);
        return doubts.IsEmpty || !found.IsEmpty ? [.. found] : throw new IOException(string.Join(" ", doubts));
    }

    private void KnowAlso(VmDefinition definition)
    {
        lock (_knowing)
        {
            if (!IsKnown(definition))
                KnowAlso([GuestTraits.Of(definition)]);
        }
    }

    private bool IsKnown(VmDefinition definition) =>
        _traits.Exists(known => known.Id == definition.Id && known.Uuid == definition.Uuid && GuestTraits.Of(definition).Disks.All(known.Disks.Contains));

    /// <summary>Looks at the disks of all guests, if they have changed or a QEMU may have one open by an unknown path.</summary>
    private async Task LearnAliasesAsync()
    {
        var isNeeded = Strays.TakeNeedOfAliases();
        List<GuestTraits> traits;
        lock (_knowing)
        {
            if (!isNeeded && ReferenceEquals(_aliased, _traits))
                return;
            traits = _aliased = _traits;
        }

        await LearnAliasesAsync(traits.SelectMany(guest => guest.Disks).Select(path => new VmDisk(path))).ConfigureAwait(false);
    }

    private async Task LearnAliasesAsync(IEnumerable<VmDisk> disks)
    {
        if (await _aliases.LearnAsync(disks).ConfigureAwait(false))
            TellTraits();
    }

    /// <summary>A look that begins from now on. After a failure a node is asked for many guests at once, and one look answers for all of them.</summary>
    private Task<Sight> NextLookAsync(VmDefinition sought)
    {
        lock (_asking)
        {
            _soughtDisks.AddRange(GuestTraits.Of(sought).Disks.Select(path => sought.Disks.FirstOrDefault(disk => disk.Path == path) ?? new VmDisk(path)));
            return _nextLook ??= AfterAsync(_look);
        }

        async Task<Sight> AfterAsync(Task before)
        {
            // Not while the lock is held: who asks after this look has begun gets the next one.
            await Task.Yield();
            await before.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            Task<Sight> look;
            lock (_asking)
            {
                _nextLook = null;
                look = LookAsync([.. _soughtDisks]);
                _soughtDisks.Clear();
                _look = look;
            }

            return await look.ConfigureAwait(false);
        }

        async Task<Sight> LookAsync(List<VmDisk> disks)
        {
            await LearnAliasesAsync(disks).ConfigureAwait(false);
            var writers = Strays.Writers(out var copies);
            var guests = await SettleSharesAsync(copies, CancellationToken.None).ConfigureAwait(false);
            // After the list: a guest that is not on it has left all that it will leave.
            var isSent = !disks.Exists(disk => UnsentWrites.IsOnNetwork(disk.Path)) || UnsentWrites.Drop(Traits());
            return new Sight(guests, [.. writers, .. OtherWriters.Of(Traits()), (Kernel, guest => Shares.AnyOf(guest) || QueuedWrites.AnyOf(guest) || (!isSent && guest.Disks.Any(UnsentWrites.IsOnNetwork)))]);
        }
    }

    private List<GuestTraits> Traits()
    {
        lock (_knowing)
            return [.. Shares.Complete(_traits.Select(_aliases.Complete).Concat(_removed.Values)).Select(guest => guest with { MovedToPorts = MoveOf(guest.Id).Ports })];
    }

    /// <inheritdoc />
    public void EndSecondCopy(int processId) => Strays.EndSecondCopy(processId);

    /// <inheritdoc />
    public bool KnowsGuests
    {
        get
        {
            lock (_knowing)
                return _traits.Count > 0;
        }
    }

    /// <summary>Takes up what the daemon before knew. This node's replica may know less, where it has no vote any more.</summary>
    public void Recall()
    {
        try
        {
            if (known?.Recall() is not { } traits)
                return;
            _aliases.Recall(traits);
            RecallWrites(traits);
            Strays.Recall(traits);
            RecallRemoved(traits);
            Know(traits.Where(guest => !guest.IsRemoved));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The log or the CRM tells it soon.
        }
    }

    /// <inheritdoc />
    public void Know(IEnumerable<GuestTraits> guests)
    {
        lock (_knowing)
        {
            List<GuestTraits> traits = [.. guests];
            NoteRemoved(traits);
            _traits = traits;
            (hypervisor as ICopyFinder)?.Know(_traits);
            volumes?.Know(_traits);
            TellTraits();
        }
    }

    /// <inheritdoc />
    public bool KnowAlso(IReadOnlyList<GuestTraits> guests)
    {
        var listed = guests.Select(guest => guest.Id).ToHashSet();
        lock (_knowing)
        {
            var others = _traits.FindAll(guest => !listed.Contains(guest.Id));
            Know([.. others, .. guests]);
            return others.Count > 0;
        }
    }

    private void TellTraits()
    {
        lock (_knowing)
        {
            var processes = Strays.Remembered();
            var traits = Traits().ConvertAll(guest => guest.IsRemoved ? guest : guest with { Processes = [.. processes[guest.Id]], MayRespawn = [.. processes[guest.Id].Where(Strays.MayRespawn)] });
            Strays.Know(traits);
            try
            {
                known?.Write(traits);
                _isUntold = false;
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                // This daemon finds copies all the same. The watchdog's feeder takes one for alive until a later look has told it.
                _isUntold = true;
            }
        }
    }

    /// <inheritdoc />
    public async Task<IReadOnlyList<FoundGuest>> FindAsync(IReadOnlySet<Guid> known, CancellationToken cancellationToken = default)
    {
        var described = hypervisor is IGuestFinder finder ? await finder.FindAsync(known, cancellationToken).ConfigureAwait(false) : [];
        return [.. described, .. ForeignProcesses.Find(described.Select(guest => guest.Definition.Uuid).Concat(known).ToHashSet())];
    }

    /// <inheritdoc />
    public Task<HandOverOutcome> HandOverAsync(Guid guest, HandOverStep step, CancellationToken cancellationToken = default) =>
        hypervisor is IGuestFinder finder ? finder.HandOverAsync(guest, step, cancellationToken) : Task.FromResult(new HandOverOutcome(null));

    // As much as a command needs to find a guest and to end it.
    private static VmDefinition DefinitionOf(GuestTraits guest) => new(guest.Id, guest.Uuid, [.. guest.AllDisks.Select(path => new VmDisk(path))])
    {
        Driver = guest.Driver is { } driver ? new DriverDefinition(driver) : null,
    };
}

using System.Collections.Concurrent;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Hypervisors.ByHand;

namespace AkkaHa.Devices.Hypervisors;

/// <summary>Finds instances of a guest that no driver lists, and other writers of its disks.</summary>
internal sealed class GuestScanner(
    IHypervisor hypervisor, GuestCatalog catalog, GuestInventory inventory, Departures departures)
{
    // Each query is a process. More at once would only run into their timeouts.
    private static readonly int ParallelQueries = 2 * Environment.ProcessorCount;
    private static readonly RunningGuest Kernel = new(GuestReport.KernelAsWriter, Guid.Empty, 0, RunState.Running);

    private readonly List<VmDisk> _soughtDisks = [];
    private readonly Lock _lock = new();
    private Task _scan = Task.CompletedTask;
    private Task<Scan>? _nextScan;

    public async Task<RunningGuest?> SearchAsync(VmDefinition definition, bool isPlaced, CancellationToken cancellationToken)
    {
        // The daemon that saw it live here may have lost its files.
        if (isPlaced)
            catalog.NoteWriter(definition);
        else
            departures.Forget(definition.Id);
        try
        {
            if (hypervisor is IGuestSearch search && await search.SearchAsync(definition, isPlaced, cancellationToken).ConfigureAwait(false) is { } found)
                return catalog.Strays.ByItsProcess(found, catalog.Strays.Look());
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

    public async Task<IReadOnlyList<RunningGuest>> FindStrangersAsync(CancellationToken cancellationToken)
    {
        await catalog.LearnAliasesAsync().ConfigureAwait(false);
        catalog.RetryPublish();
        if (catalog.Shares.IsAnyWritten)
            await inventory.SettleSharesAsync(catalog.Strays.Look(), cancellationToken).ConfigureAwait(false);
        else
            inventory.NoteOpenDisks(catalog.Strays.Look());
        catalog.ForgetRemoved();
        if (hypervisor is not IGuestSearch { HidesStrangers: true } search)
            return [];
        var listed = (await inventory.ListAsync(cancellationToken).ConfigureAwait(false)).Select(guest => guest.Id).ToHashSet();
        var unlisted = catalog.Managed.Where(guest => !listed.Contains(guest.Id));
        var errors = new ConcurrentQueue<string>();
        var found = new ConcurrentQueue<RunningGuest>();
        using var turns = new SemaphoreSlim(ParallelQueries);
        await Task.WhenAll(unlisted.Select(async guest =>
        {
            await turns.WaitAsync(cancellationToken).ConfigureAwait(false);
            try
            {
                if (await search.SearchAsync(GuestCatalog.DefinitionOf(guest), isPlaced: false, cancellationToken).ConfigureAwait(false) is { } alive)
                    found.Enqueue(catalog.Strays.ByItsProcess(alive, catalog.Strays.Look()));
            }
            catch (IOException e)
            {
                errors.Enqueue(e.Message);
            }
            finally
            {
                turns.Release();
            }
        })).ConfigureAwait(false);
        return errors.IsEmpty || !found.IsEmpty ? [.. found] : throw new IOException(string.Join(" ", errors));
    }

    private async Task<RunningGuest?> SearchProcessesAsync(VmDefinition definition)
    {
        while (true)
        {
            catalog.KnowAlso(definition);
            var scan = await NextScanAsync(definition).ConfigureAwait(false);
            // What this node's replica knows may have replaced it before the scan began: then a copy under another name was not recognized.
            if (!catalog.IsKnown(definition))
                continue;
            var sought = catalog.TraitsOf(definition);
            return scan.Guests.FirstOrDefault(guest => guest.Id == definition.Id)
                ?? scan.Guests.FirstOrDefault(guest => guest.Id is { } id && (hypervisor as IGuestSearch)?.HasDiskOf(id, definition) == true)
                ?? scan.Writers.FirstOrDefault(writer => writer.Guest.Id != definition.Id && writer.Writes(sought)).Guest;
        }
    }

    /// <summary>A scan that begins from now on. After a failure a node is asked for many guests at once, and one scan answers for all of them.</summary>
    private Task<Scan> NextScanAsync(VmDefinition sought)
    {
        lock (_lock)
        {
            _soughtDisks.AddRange(GuestTraits.Of(sought).Disks.Select(path => sought.Disks.FirstOrDefault(disk => disk.Path == path) ?? new VmDisk(path)));
            return _nextScan ??= AfterAsync(_scan);
        }

        async Task<Scan> AfterAsync(Task before)
        {
            // Not while the lock is held: who asks after this scan has begun gets the next one.
            await Task.Yield();
            await before.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            Task<Scan> scan;
            lock (_lock)
            {
                _nextScan = null;
                scan = ScanAsync([.. _soughtDisks]);
                _soughtDisks.Clear();
                _scan = scan;
            }

            return await scan.ConfigureAwait(false);
        }

        async Task<Scan> ScanAsync(List<VmDisk> disks)
        {
            await catalog.LearnAliasesAsync(disks).ConfigureAwait(false);
            var writers = catalog.Strays.Writers(out var copies);
            var guests = await inventory.SettleSharesAsync(copies, CancellationToken.None).ConfigureAwait(false);
            // After the list: a guest that is not on it has left all that it will leave.
            var isSent = !disks.Exists(disk => UnsentWrites.IsOnNetwork(disk.Path)) || UnsentWrites.Drop(catalog.Traits());
            return new Scan(guests, [.. writers, .. OtherWriters.Of(catalog.Traits()), (Kernel, KernelHoldsWrites)]);

            bool KernelHoldsWrites(GuestTraits guest) => catalog.Shares.AnyOf(guest)
                || QueuedWrites.AnyOf(guest)
                || (!isSent && guest.Disks.Any(UnsentWrites.IsOnNetwork));
        }
    }

    private sealed record Scan(IReadOnlyList<RunningGuest> Guests, IReadOnlyList<(RunningGuest Guest, Func<GuestTraits, bool> Writes)> Writers);
}

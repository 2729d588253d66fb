using System.Collections.Concurrent;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Host.Unmanaged;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Inventory;

namespace AkkaHa.Devices.Host;

/// <summary>Finds instances of a guest that no driver lists, and other writers of its disks.</summary>
internal sealed class GuestScanner(
    IHypervisor hypervisor, GuestCatalog catalog, GuestLister lister, Departures outgoing)
{
    private readonly List<VmDefinition> _sought = [];
    private readonly Lock _lock = new();
    private Task _scan = Task.CompletedTask;
    private Task<Scan>? _nextScan;

    public async Task<RunningGuest?> SearchAsync(
        VmDefinition definition, bool isPlaced, CancellationToken cancellationToken)
    {
        // The daemon that saw it run here may have lost its files.
        if (isPlaced)
            catalog.NoteWriter(definition);
        else
            outgoing.Forget(definition.Id);
        try
        {
            if (hypervisor is IGuestSearch search
                && await search.SearchAsync(definition, isPlaced, cancellationToken).ConfigureAwait(false) is { } found)
                return catalog.Unmanaged.WithProcessState(found, catalog.Copies.Scan());
        }
        catch (IOException) when (!isPlaced)
        {
            // A missing answer delays a failover only for a while, but a named writer blocks it until it exits.
            if (await SearchProcessesAsync(definition, isPlaced).ConfigureAwait(false) is { } writer)
                return writer;
            throw;
        }

        return await SearchProcessesAsync(definition, isPlaced).ConfigureAwait(false);
    }

    /// <summary>
    /// Names another guest on this host that writes one of the guest's disks; null if there is none. It calls no
    /// hypervisor, which may be waiting for the start guard.
    /// </summary>
    public async Task<string?> FindWriterAsync(ResourceId id)
    {
        await catalog.ScanAliasesAsync().ConfigureAwait(false);
        if (catalog.Fingerprints(guest => guest.Id == id) is not [var sought, ..])
            return null;
        var writers = catalog.Copies.Writers(new OpenFileTable(), out _);
        return OtherWriterOf(sought, writers) is { } writer ? writer.Id?.ToString() ?? writer.Name : null;
    }

    public async Task<IReadOnlyList<RunningGuest>> FindUnmanagedAsync(CancellationToken cancellationToken)
    {
        await catalog.ScanAliasesAsync().ConfigureAwait(false);
        catalog.RetryPublish();
        if (catalog.Shares.IsAnyWritten)
        {
            await lister.SettleSharesAsync(_ => Task.FromResult(catalog.Copies.Scan()), cancellationToken)
                .ConfigureAwait(false);
        }
        else
        {
            lister.NoteOpenDisks(catalog.Copies.Scan());
        }

        catalog.ForgetRemoved();
        if (hypervisor is not IGuestSearch { HidesStrangers: true } search)
            return [];
        var listed = (await lister.ListAsync(cancellationToken).ConfigureAwait(false))
            .Select(guest => guest.Id).ToHashSet();
        var unlisted = catalog.Managed.Where(guest => !listed.Contains(guest.Id));
        var errors = new ConcurrentQueue<string>();
        var found = new ConcurrentQueue<RunningGuest>();
        // Each query is a process. More at once would only run into their timeouts.
        using var slots = new SemaphoreSlim(2 * catalog.Copies.Cpus);
        await Task.WhenAll(unlisted.Select(async guest =>
        {
            await slots.WaitAsync(cancellationToken).ConfigureAwait(false);
            try
            {
                var alive = await search.SearchAsync(GuestCatalog.DefinitionOf(guest), isPlaced: false, cancellationToken)
                    .ConfigureAwait(false);
                if (alive is not null)
                    found.Enqueue(catalog.Unmanaged.WithProcessState(alive, catalog.Copies.Scan()));
            }
            catch (IOException e)
            {
                errors.Enqueue(e.Message);
            }
            finally
            {
                slots.Release();
            }
        })).ConfigureAwait(false);
        return errors.IsEmpty || !found.IsEmpty ? [.. found] : throw new IOException(string.Join(" ", errors));
    }

    private async Task<RunningGuest?> SearchProcessesAsync(VmDefinition definition, bool isPlaced)
    {
        while (true)
        {
            var scan = await NextScanAsync(definition).ConfigureAwait(false);
            // The replica's list may have replaced the fingerprint before the scan began. An instance under another
            // name was then missed.
            if (!catalog.IsKnown(definition))
                continue;
            var sought = catalog.FingerprintOf(definition);
            return scan.Guests.FirstOrDefault(guest => guest.Id == definition.Id)
                ?? scan.Guests.FirstOrDefault(guest =>
                    guest.Id is { } id && (hypervisor as IGuestSearch)?.HasDiskOf(id, definition) == true)
                ?? OtherWriterOf(sought, scan.Writers)
                ?? (isPlaced ? null : scan.OverlayOn(sought));
        }
    }

    private RunningGuest? OtherWriterOf(GuestTraits sought, IEnumerable<DiskWriter> writers)
    {
        if (writers.FirstOrDefault(writer => writer.Guest.Id != sought.Id && writer.Writes(sought)) is { } process)
            return process.Guest;
        var platform = DriverSet.Members(hypervisor).Select(driver => driver.Definitions).OfType<IHasLiveDisks>();
        if (platform.FirstOrDefault()?.LiveDisks.NetworkWriterOf(sought.Uuid, sought.Disks) is not var (name, uuid))
            return null;
        var managed = catalog.Managed.FirstOrDefault(guest => guest.Uuid == uuid);
        return new(managed is null ? name : VmDefinition.NameOf(managed.Id), Guid.Empty, 0, RunState.Running);
    }

    private Task<Dictionary<string, DiskOverlay>> FindOverlaysAsync(IEnumerable<VmDisk> disks)
    {
        var known = catalog.Managed.SelectMany(guest => guest.AllDisks).ToHashSet(StringComparer.Ordinal);
        return catalog.Disks.OverlaysAsync(disks.Select(disk => disk.Path), known.Contains);
    }

    /// <summary>
    /// A scan that has not begun yet. After a failure, a node is asked about many guests at once, and one scan serves
    /// them all.
    /// </summary>
    private Task<Scan> NextScanAsync(VmDefinition sought)
    {
        lock (_lock)
        {
            _sought.Add(sought);
            return _nextScan ??= AfterAsync(_scan);
        }

        async Task<Scan> AfterAsync(Task before)
        {
            // Leave the caller's lock first. A caller that comes after this scan has begun gets the next one.
            await Task.Yield();
            await before.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            Task<Scan> scan;
            lock (_lock)
            {
                _nextScan = null;
                scan = ScanAsync([.. _sought]);
                _sought.Clear();
                _scan = scan;
            }

            return await scan.ConfigureAwait(false);
        }

        async Task<Scan> ScanAsync(List<VmDefinition> definitions)
        {
            catalog.RegisterUnknown(definitions);
            List<VmDisk> disks = [.. definitions.SelectMany(WrittenDisksOf)];
            IReadOnlyList<DiskWriter> writers = [];
            var overlays = FindOverlaysAsync(disks);
            var guests = await lister.SettleSharesAsync(FindCopiesAsync, CancellationToken.None).ConfigureAwait(false);
            // After the listing: a guest that is not listed can queue no further writes.
            var isSent = !disks.Exists(disk => UnsentWrites.IsOnNetwork(disk.Path))
                || catalog.Disks.DropUnsentWrites(catalog.Fingerprints());
            var kernel = new DiskWriter(GuestReport.KernelAsWriter, 0, KernelHoldsWrites);
            var paths = disks.Select(disk => disk.Path).ToHashSet();
            var others = catalog.Copies.OtherWriters(catalog.Fingerprints(g => paths.Overlaps(g.Disks)));
            return new Scan(guests, [.. writers, .. others, kernel], await overlays.ConfigureAwait(false));

            async Task<IReadOnlyList<GuestCopy>> FindCopiesAsync(OpenFileTable files)
            {
                await catalog.ScanAliasesAsync(disks, files).ConfigureAwait(false);
                writers = catalog.Copies.Writers(files, out var copies);
                return copies;
            }

            bool KernelHoldsWrites(GuestTraits guest) => catalog.Shares.AnyOf(guest)
                || catalog.Disks.HasQueuedWrites(guest)
                || (!isSent && guest.Disks.Any(UnsentWrites.IsOnNetwork));
        }
    }

    private static IEnumerable<VmDisk> WrittenDisksOf(VmDefinition guest) => GuestTraits.Of(guest).Disks
        .Select(path => guest.Disks.FirstOrDefault(disk => disk.Path == path) ?? new VmDisk(path));

    private sealed record Scan(
        IReadOnlyList<RunningGuest> Guests, IReadOnlyList<DiskWriter> Writers, Dictionary<string, DiskOverlay> Overlays)
    {
        public RunningGuest? OverlayOn(GuestTraits guest) =>
            guest.Disks.Select(Overlays.GetValueOrDefault).MaxBy(overlay => overlay?.WrittenAt) is { } newest
                ? new("an overlay", Guid.Empty, 0, RunState.Stopped) { Overlay = newest }
                : null;
    }
}

using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Storage.Ceph;

namespace AkkaHa.Devices.Storage;

/// <summary>Makes this boot the owner of a guest's disks before it runs here.</summary>
internal interface IDiskOwnership
{
    /// <summary>Compares and swaps the owner records of the guest and its disks.</summary>
    /// <returns>The first refusal; null if this boot now owns every record that can be kept.</returns>
    /// <param name="definition">The guest.</param>
    /// <param name="token">The token of the start or the incoming migration.</param>
    /// <param name="arrives">Whether the guest arrives by migration, so that no other guest can have its disks.</param>
    /// <param name="cancellationToken">Cancels the attempt. A call that hangs in the kernel is abandoned.</param>
    Task<OwnershipOutcome?> TakeAsync(
        VmDefinition definition, Token token, bool arrives, CancellationToken cancellationToken = default);

    /// <summary>
    /// Checks, before a migration, whether a disk's path leads to another guest's device or file on this node. Returns
    /// the problem, or null. It changes no record.
    /// </summary>
    /// <param name="definition">The guest.</param>
    /// <param name="isCurrent">
    /// Whether a record's guest still has that disk. A record stays after its disk is detached.
    /// </param>
    /// <param name="cancellationToken">Cancels the attempt.</param>
    Task<string?> WrongDiskAsync(
        VmDefinition definition, Predicate<OwnershipRecord> isCurrent, CancellationToken cancellationToken = default);

    /// <summary>
    /// Lets other guests take a disk, because the CRM says that the record's guest no longer uses it.
    /// </summary>
    void Forget(OwnershipRecord holder);

    /// <summary>Sets this node's cluster. Tokens of another cluster are not comparable with its own.</summary>
    void Join(Guid cluster);
}

/// <summary>
/// The owner records on this node's storages: one per guest, which earlier versions also know, and one per disk. A
/// storage that cannot keep records uses another, if one is configured. A storage that is not shared keeps none,
/// because no other node can write there.
/// </summary>
/// <param name="self">This boot.</param>
/// <param name="storages">The storages that this node has.</param>
/// <param name="timeout">How long a storage may take.</param>
/// <param name="time">The clock.</param>
internal sealed class DiskOwnership(
    Boot self, IEnumerable<StorageDefinition> storages, TimeSpan timeout, TimeProvider time)
    : IDiskOwnership
{
    private volatile ImmutableSortedDictionary<string, OwnershipFile> _records = Records([.. storages], timeout, time);

    private readonly ConcurrentDictionary<OwnershipRecord, bool> _forgotten = new();
    private volatile StrongBox<Guid> _cluster = new();

    /// <summary>Breaks the old owner's locks once a start has taken the records; null leaves that to Ceph.</summary>
    public StaleRbdLocks? StaleLocks { get; init; }

    /// <summary>Gives up this cluster's claims on the disks of a guest that it no longer manages.</summary>
    /// <exception cref="IOException">A storage or a record cannot be read.</exception>
    /// <exception cref="TimeoutException">A storage does not answer.</exception>
    public Task ReleaseAsync(VmDefinition guest) => Task.WhenAll(
        from disk in guest.Disks
        let records = _records.GetValueOrDefault(disk.Storage)
        where records is not null && _cluster.Value != Guid.Empty
        select records.ReleaseAsync(guest.Id, disk, _cluster.Value));

    private static ImmutableSortedDictionary<string, OwnershipFile> Records(
        ImmutableList<StorageDefinition> storages, TimeSpan timeout, TimeProvider time)
    {
        var files = storages.Where(s => s.KeepsRecords)
            .ToImmutableSortedDictionary(s => s.Name, s => new OwnershipFile(s, timeout, time), StringComparer.Ordinal);
        return files.AddRange(
            from storage in storages
            where storage is { HasFiles: false, IsShared: true, RecordsIn: not null }
                && files.ContainsKey(storage.RecordsIn)
            select KeyValuePair.Create(storage.Name, files[storage.RecordsIn!]));
    }

    /// <summary>Applies a changed list of storages.</summary>
    public void Reconfigure(IEnumerable<StorageDefinition> current) => _records = Records([.. current], timeout, time);

    /// <inheritdoc />
    public void Forget(OwnershipRecord holder) => _forgotten[holder] = true;

    /// <inheritdoc />
    public void Join(Guid cluster) => _cluster = new(cluster);

    /// <inheritdoc cref="OwnershipFile.RefusalsAsync" />
    internal async Task<IEnumerable<KeyValuePair<ResourceId, string>>> RefusalsAsync(
        IReadOnlyList<VmDefinition> guests, CancellationToken cancellationToken)
    {
        var records = _records;
        var checks =
            from guest in guests
            from disk in guest.Disks
            where records.ContainsKey(disk.Storage)
            group (guest.Id, disk) by records[disk.Storage] into disks
            select disks.Key.RefusalsAsync(disks, _cluster.Value, cancellationToken);
        return (await Task.WhenAll(checks).ConfigureAwait(false)).SelectMany(found => found);
    }

    /// <inheritdoc />
    public async Task<string?> WrongDiskAsync(
        VmDefinition definition, Predicate<OwnershipRecord> isCurrent, CancellationToken cancellationToken = default)
    {
        foreach (var disk in definition.Disks.Where(disk => _records.ContainsKey(disk.Storage)))
        {
            var ofDevice = await _records[disk.Storage].ReadDeviceAsync(disk, cancellationToken).ConfigureAwait(false);
            if (ofDevice.Find(record => record.Guest != definition.Id) is { } other)
                return $"on {self.Node} its disk {disk.Path} is the device that {other.Guest} used as {other.Disk} on "
                    + $"{other.Owner.Node}. Use /dev/disk/by-id paths for its disks.";
            if (!disk.IsWritten)
                continue;
            var ofDisk = await _records[disk.Storage].ReadDiskAsync(disk, cancellationToken).ConfigureAwait(false);
            if (ofDisk.Find(record => record.Guest != definition.Id && isCurrent(record)) is { } owner)
                return $"on {self.Node} its disk {disk.Path} is {owner.Disk}, the disk of {owner.Guest}. "
                    + $"Point that path to the disk that {definition.Id} is using, then migrate it again.";
        }

        return null;
    }

    /// <inheritdoc />
    public async Task<OwnershipOutcome?> TakeAsync(
        VmDefinition definition, Token token, bool arrives, CancellationToken cancellationToken = default)
    {
        var record = new OwnershipRecord(token, self, time.GetUtcNow()) { Cluster = _cluster.Value };
        var silent = new HashSet<string>(StringComparer.Ordinal);
        var names = definition.Disks.Select(d => d.Storage).Distinct(StringComparer.Ordinal);
        foreach (var storage in names.Order(StringComparer.Ordinal))
        {
            if (!_records.TryGetValue(storage, out var records))
                continue;
            var outcome = await records.TakeAsync(definition.Id, record, cancellationToken).ConfigureAwait(false);
            // An unwritable record must not kill a guest's only instance: the log has its new owner.
            if (arrives && outcome.Verdict == OwnershipVerdict.Unreachable)
                silent.Add(storage);
            else if (outcome.Verdict != OwnershipVerdict.Taken)
                return outcome;
        }

        foreach (var disk in definition.Disks)
        {
            if (!_records.TryGetValue(disk.Storage, out var records) || silent.Contains(disk.Storage))
                continue;
            var outcome = await records.TakeDiskAsync(definition.Id, disk, record, IsVoid, cancellationToken)
                .ConfigureAwait(false);
            var isTolerated = arrives && outcome.Verdict == OwnershipVerdict.Unreachable;
            if (outcome.Verdict != OwnershipVerdict.Taken && !isTolerated)
                return outcome;
        }

        if (!arrives && StaleLocks is not null)
            await StaleLocks.BreakAsync(definition, cancellationToken).ConfigureAwait(false);
        return null;

        // No guest of an earlier boot of this node can be alive.
        bool IsVoid(OwnershipRecord found) =>
            arrives || (found.Owner.Node == self.Node && found.Owner != self) || _forgotten.ContainsKey(found);
    }
}

using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Storage.Ceph;

namespace AkkaHa.Devices.Storage;

/// <summary>Makes this boot the owner of a guest's disks before it runs here.</summary>
public interface IDiskOwnership
{
    /// <summary>Compares and swaps the record beside each of the guest's disks.</summary>
    /// <returns>The first refusal; null where every record that can be kept is this boot's now.</returns>
    /// <param name="definition">The guest.</param>
    /// <param name="token">The token of the start or of the arrival.</param>
    /// <param name="arrives">Whether the guest runs already and arrives with its disks: no other has them then.</param>
    /// <param name="cancellationToken">Ends the attempt; what hangs in the kernel is left behind.</param>
    Task<OwnershipOutcome?> TakeAsync(VmDefinition definition, Token token, bool arrives, CancellationToken cancellationToken = default);

    /// <summary>Why a running guest cannot come here: the name of a disk of it leads to another guest's device or file. Null where none does. Changes no record.</summary>
    /// <param name="definition">The guest.</param>
    /// <param name="isCurrent">Whether the guest of a record still has that disk. A record stays when its guest gives the disk up.</param>
    /// <param name="cancellationToken">Ends the attempt.</param>
    Task<string?> WrongDiskAsync(VmDefinition definition, Predicate<OwnershipRecord> isCurrent, CancellationToken cancellationToken = default);

    /// <summary>The guest of that record does not run with the disk any more, says the CRM: the record keeps no other from it.</summary>
    void Forget(OwnershipRecord holder);

    /// <summary>This node belongs to that cluster: the tokens of another one say nothing here.</summary>
    void Join(Guid cluster);
}

/// <summary>
/// The records of this node's storages, one of the guest, as earlier versions know it, and one of each disk. A storage that cannot keep them uses another, if one is named for it. One that is not shared keeps none: nobody else could write there.
/// </summary>
/// <param name="self">This boot.</param>
/// <param name="storages">The storages that this node has.</param>
/// <param name="timeout">How long a storage may take.</param>
/// <param name="time">The clock.</param>
public sealed class DiskOwnership(Boot self, IEnumerable<StorageDefinition> storages, TimeSpan timeout, TimeProvider time) : IDiskOwnership
{
    private volatile ImmutableSortedDictionary<string, OwnershipFile> _records = Records([.. storages], timeout, time);

    private readonly ConcurrentDictionary<OwnershipRecord, bool> _forgotten = new();
    private volatile StrongBox<Guid> _cluster = new();

    /// <summary>Breaks the previous owner's locks once a start has taken the records; null leaves that to Ceph.</summary>
    public StaleRbdLocks? StaleLocks { get; init; }

    private static ImmutableSortedDictionary<string, OwnershipFile> Records(ImmutableList<StorageDefinition> storages, TimeSpan timeout, TimeProvider time)
    {
        var files = storages.Where(s => s.KeepsRecords)
            .ToImmutableSortedDictionary(s => s.Name, s => new OwnershipFile(s, timeout, time), StringComparer.Ordinal);
        return files.AddRange(
            from storage in storages
            where storage is { HasFiles: false, IsShared: true, RecordsIn: not null } && files.ContainsKey(storage.RecordsIn)
            select KeyValuePair.Create(storage.Name, files[storage.RecordsIn!]));
    }

    /// <summary>Follows a change of the storages.</summary>
    public void Reconfigure(IEnumerable<StorageDefinition> current) => _records = Records([.. current], timeout, time);

    /// <inheritdoc />
    public void Forget(OwnershipRecord holder) => _forgotten[holder] = true;

    /// <inheritdoc />
    public void Join(Guid cluster) => _cluster = new(cluster);

    /// <inheritdoc />
    public async Task<string?> WrongDiskAsync(VmDefinition definition, Predicate<OwnershipRecord> isCurrent, CancellationToken cancellationToken = default)
    {
        foreach (var disk in definition.Disks.Where(disk => _records.ContainsKey(disk.Storage)))
        {
            if ((await _records[disk.Storage].ReadDeviceAsync(disk, cancellationToken).ConfigureAwait(false)).Find(record => record.Guest != definition.Id) is { } other)
                return $"on {self.Node} its disk {disk.Path} is the device that {other.Guest} used as {other.Disk} on "
                    + $"{other.Owner.Node}. Use /dev/disk/by-id paths for its disks.";
            if (disk.IsWritten && (await _records[disk.Storage].ReadDiskAsync(disk, cancellationToken).ConfigureAwait(false)).Find(record => record.Guest != definition.Id && isCurrent(record)) is { } owner)
                return $"on {self.Node} its disk {disk.Path} is {owner.Disk}, the disk of {owner.Guest}. "
                    + $"Point that path to the disk that {definition.Id} is using, then migrate it again.";
        }

        return null;
    }

    /// <inheritdoc />
    public async Task<OwnershipOutcome?> TakeAsync(VmDefinition definition, Token token, bool arrives, CancellationToken cancellationToken = default)
    {
        var record = new OwnershipRecord(token, self, time.GetUtcNow()) { Cluster = _cluster.Value };
        var silent = new HashSet<string>(StringComparer.Ordinal);
        foreach (var storage in definition.Disks.Select(d => d.Storage).Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal))
        {
            if (!_records.TryGetValue(storage, out var records))
                continue;
            var outcome = await records.TakeAsync(definition.Id, record, cancellationToken).ConfigureAwait(false);
            // The only copy of a guest does not end because a record cannot be written: the log has its new owner.
            if (arrives && outcome.Verdict == OwnershipVerdict.Unreachable)
                silent.Add(storage);
            else if (outcome.Verdict != OwnershipVerdict.Taken)
                return outcome;
        }

        foreach (var disk in definition.Disks)
        {
            if (!_records.TryGetValue(disk.Storage, out var records) || silent.Contains(disk.Storage))
                continue;
            var outcome = await records.TakeDiskAsync(definition.Id, disk, record, IsVoid, cancellationToken).ConfigureAwait(false);
            if (outcome.Verdict != OwnershipVerdict.Taken && !(arrives && outcome.Verdict == OwnershipVerdict.Unreachable))
                return outcome;
        }

        if (!arrives && StaleLocks is not null)
            await StaleLocks.BreakAsync(definition, cancellationToken).ConfigureAwait(false);
        return null;

        // Of an earlier boot of this node nothing is left.
        bool IsVoid(OwnershipRecord found) => arrives || (found.Owner.Node == self.Node && found.Owner != self) || _forgotten.ContainsKey(found);
    }
}

using System.ComponentModel;
using System.Security.Cryptography;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Storage.Ceph;

namespace AkkaHa.Devices.Storage;

/// <summary>
/// The owner records on a storage, updated by compare-and-swap: <c>vm-101.owner</c> for a guest, and
/// <c>disk-….owner</c> for a disk under any of its names. They are the last defence behind the log and fencing, never a
/// proof.
/// </summary>
internal sealed class OwnershipFile(StorageDefinition storage, TimeSpan timeout, TimeProvider time)
{
    private const int ShortestPauseMs = 20;

    // The limit also counts calls that do not hang, and every concurrent start makes one.
    private readonly DeviceThread _thread = new($"storage {storage.Name}", abandonedLimit: 128);

    private readonly IRecordStore _store = IRecordStore.Of(storage);

    private readonly TimeSpan _updateTimeout = storage.Ceph is null ? timeout : CephConnection.RequestTimeout;

    private readonly TimeSpan _readTimeout = timeout;

    // Periodic checks must not use up the threads of the starts.
    private readonly MountThreads _checks = new(concurrentCalls: 3);

    /// <summary>Why a record would refuse each guest's start, whatever its token. It changes nothing.</summary>
    public async Task<Dictionary<ResourceId, string>> RefusalsAsync(
        IEnumerable<(ResourceId Id, VmDisk Disk)> disks, Guid cluster, CancellationToken cancellationToken)
    {
        Dictionary<ResourceId, string> found = [];
        var thread = _checks.Of(storage);
        try
        {
            foreach (var (id, disk) in disks)
            {
                if (await thread.RunAsync(() => Refusal(id, disk, cluster), _readTimeout, time, cancellationToken)
                    .ConfigureAwait(false) is { } refusal)
                    found.TryAdd(id, refusal.TrimEnd('.'));
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or TimeoutException)
        {
            // The storage's probe reports that.
        }

        return found;
    }

    /// <summary>The record of a VM; null if there is none.</summary>
    /// <exception cref="IOException">The storage or the record cannot be read.</exception>
    /// <exception cref="TimeoutException">The storage does not answer.</exception>
    public Task<OwnershipRecord?> ReadAsync(ResourceId id, CancellationToken cancellationToken = default) =>
        RunAsync(() => Read(VmDefinition.NameOf(id)), _readTimeout, cancellationToken);

    /// <summary>The records of the block device behind a disk on this node; empty if they cannot be read.</summary>
    internal Task<List<OwnershipRecord>> ReadDeviceAsync(VmDisk disk, CancellationToken cancellationToken) =>
        ReadAllAsync(() => DiskRecordName.OfDevice(storage, disk), cancellationToken);

    /// <summary>The records of whatever a disk's path leads to on this node; empty if they cannot be read.</summary>
    internal Task<List<OwnershipRecord>> ReadDiskAsync(VmDisk disk, CancellationToken cancellationToken) =>
        ReadAllAsync(() => [DiskRecordName.Of(storage, disk), .. DiskRecordName.OfData(storage, disk)], cancellationToken);

    /// <summary>The records that name a disk, under any of its names.</summary>
    /// <exception cref="IOException">The storage or a record cannot be read.</exception>
    /// <exception cref="TimeoutException">The storage does not answer.</exception>
    internal Task<List<OwnershipRecord>> FindAsync(VmDisk disk) => RunAsync(
        () => NamesOf(disk).Select(Read).OfType<OwnershipRecord>().ToList(), _readTimeout, CancellationToken.None);

    private async Task<List<OwnershipRecord>> ReadAllAsync(Func<List<string>> names, CancellationToken cancellationToken)
    {
        try
        {
            return await RunAsync(
                () => names().Select(Read).OfType<OwnershipRecord>().ToList(), _readTimeout, cancellationToken)
                .ConfigureAwait(false);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or TimeoutException)
        {
            return [];
        }
    }

    /// <summary>
    /// Makes a boot the owner, unless the record has a newer token. Another cluster's record is kept: its guest has the
    /// same id by chance, and the disk records show whether it has the same disks.
    /// </summary>
    public Task<OwnershipOutcome> TakeAsync(
        ResourceId id, OwnershipRecord wanted, CancellationToken cancellationToken = default) =>
        TakeAsync(
            id, wanted, () => VmDefinition.NameOf(id),
            (path, found) => IsForeign(wanted.Cluster, found)
                ? new OwnershipOutcome(OwnershipVerdict.Taken, $"{path} is the record of another cluster's {id}.", found)
                : found.Token > wanted.Token ? Newer(id, wanted, path, found) : null,
            cancellationToken);

    /// <summary>Makes a guest the owner of a disk, unless another guest's record is there and not void.</summary>
    public async Task<OwnershipOutcome> TakeDiskAsync(
        ResourceId id, VmDisk disk, OwnershipRecord wanted, Func<OwnershipRecord, bool> isVoid,
        CancellationToken cancellationToken = default)
    {
        List<string> further = [];
        var outcome = await TakeRecordAsync(LookUp).ConfigureAwait(false);
        foreach (var name in further)
        {
            if (outcome.Verdict == OwnershipVerdict.Taken)
                outcome = await TakeRecordAsync(() => name).ConfigureAwait(false);
        }

        return outcome;

        // Runs on the storage's thread, since it may hang.
        string LookUp()
        {
            var names = NamesOf(disk);
            further = names[1..];
            return names[0];
        }

        Task<OwnershipOutcome> TakeRecordAsync(Func<string> name) =>
            TakeAsync(id, wanted with { Guest = id, Disk = disk.Path }, name, Judge, cancellationToken);

        OwnershipOutcome? Judge(string path, OwnershipRecord found) =>
            IsForeign(wanted.Cluster, found) ? Foreign(id, path, found)
            : found.Token > wanted.Token ? Newer(id, wanted, path, found)
            : found.Guest == id || isVoid(found) ? null
            : new OwnershipOutcome(
                OwnershipVerdict.Held,
                $"its disk {disk.Path}{(found.Disk == disk.Path ? "" : $", which is {found.Disk},")} belongs to "
                + $"{found.Guest}, which was started with it on {found.Owner.Node} and may still run, "
                + $"according to {path}",
                found);
    }

    /// <summary>Gives up a cluster's claim on a removed guest's disk. The record still names that guest.</summary>
    /// <exception cref="IOException">The storage or a record cannot be read.</exception>
    /// <exception cref="TimeoutException">The storage does not answer.</exception>
    public Task ReleaseAsync(ResourceId id, VmDisk disk, Guid cluster) => RunAsync(
        () => NamesOf(disk).Count(name => Release(name, found => found.Cluster == cluster && found.Guest == id)),
        _updateTimeout,
        CancellationToken.None);

    /// <summary>The disks that any cluster claims. Only a storage with files can list them.</summary>
    /// <exception cref="IOException">The storage or a record cannot be read.</exception>
    /// <exception cref="TimeoutException">The storage does not answer.</exception>
    public Task<List<OwnershipRecord>> ClaimsAsync() => RunAsync(
        () => _store.Names().Select(Read).OfType<OwnershipRecord>()
            .Where(record => record.Disk is not null && record.Cluster != Guid.Empty).ToList(),
        _readTimeout,
        CancellationToken.None);

    /// <summary>Gives up the claims of clusters that no longer exist.</summary>
    /// <exception cref="IOException">The storage or a record cannot be read.</exception>
    /// <exception cref="TimeoutException">The storage does not answer.</exception>
    public Task ReleaseAllAsync(IReadOnlySet<Guid> clusters) => RunAsync(
        () => _store.Names().Count(name => Release(name, found => clusters.Contains(found.Cluster))),
        TimeSpan.FromMinutes(1),
        CancellationToken.None);

    // Another cluster's tokens may be lower than any of this one's.
    private bool Release(string name, Predicate<OwnershipRecord> isDue)
    {
        string? Released(string? text) => Parse(name, text) is { } found && isDue(found)
            ? (found with { Cluster = Guid.Empty, Token = Token.None }).ToText()
            : null;
        return Released(_store.Read(name)) is not null && _store.TryUpdate(name, Released);
    }

    private async Task<OwnershipOutcome> TakeAsync(
        ResourceId id, OwnershipRecord wanted, Func<string> name,
        Func<string, OwnershipRecord, OwnershipOutcome?> refuse, CancellationToken cancellationToken)
    {
        var started = time.GetTimestamp();
        try
        {
            while (true)
            {
                var left = _updateTimeout - time.GetElapsedTime(started);
                if (left <= TimeSpan.Zero)
                    throw new TimeoutException("another node keeps updating the record");
                var outcome = await RunAsync(() => TrySwap(id, wanted, name(), refuse), left, cancellationToken)
                    .ConfigureAwait(false);
                if (outcome is not null)
                    return outcome;
                // Random and growing, or two updates could undo each other forever.
                var longestMs = ShortestPauseMs + (int)(time.GetElapsedTime(started).TotalMilliseconds / 2);
                var pause = TimeSpan.FromMilliseconds(RandomNumberGenerator.GetInt32(ShortestPauseMs, longestMs + 1));
                await Task.Delay(pause, time, cancellationToken).ConfigureAwait(false);
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or TimeoutException or Win32Exception)
        {
            return new OwnershipOutcome(OwnershipVerdict.Unreachable,
                $"The owner record of {id} on storage '{storage.Name}' ({storage.Ceph?.PoolSpec ?? storage.Path}) "
                + $"cannot be acquired for {wanted.Owner.Node}: {e.Message}")
            {
                IsLocked = e is TimeoutException && _store.WaitsForDeadClients,
            };
        }
    }

    private string? Refusal(ResourceId id, VmDisk disk, Guid cluster)
    {
        using var access = _store.Enter();
        try
        {
            _ = Read(VmDefinition.NameOf(id));
            return (
                from name in NamesOf(disk)
                let found = Read(name)
                where found is not null && IsForeign(cluster, found)
                select Foreign(id, _store.Describe(name), found).Detail).FirstOrDefault();
        }
        catch (IOException e) when (e.InnerException is FormatException)
        {
            return e.Message;
        }
    }

    private List<string> NamesOf(VmDisk disk) =>
    [
        DiskRecordName.Of(storage, disk), .. DiskRecordName.OfDevice(storage, disk),
        .. DiskRecordName.OfData(storage, disk),
    ];

    private Task<T> RunAsync<T>(Func<T> call, TimeSpan limit, CancellationToken cancellationToken)
    {
        return _thread.RunAsync(WithAccess, limit, time, cancellationToken);

        T WithAccess()
        {
            using var access = _store.Enter();
            return call();
        }
    }

    // Null if another node is updating the record.
    private OwnershipOutcome? TrySwap(
        ResourceId id, OwnershipRecord wanted, string name, Func<string, OwnershipRecord, OwnershipOutcome?> refuse)
    {
        OwnershipOutcome? outcome = null;
        return _store.TryUpdate(name, Update) ? outcome : null;

        string? Update(string? text)
        {
            var found = Parse(name, text);
            var refusal = found is null ? null : refuse(_store.Describe(name), found);
            outcome = refusal
                ?? new(OwnershipVerdict.Taken, $"{id} belongs to {wanted.Owner.Node} ({wanted.Token}).", found);
            return refusal is null ? wanted.ToText() : null;
        }
    }

    private static bool IsForeign(Guid cluster, OwnershipRecord found) =>
        found.Cluster != Guid.Empty && cluster != Guid.Empty && found.Cluster != cluster;

    private static OwnershipOutcome Foreign(ResourceId id, string path, OwnershipRecord found) => new(
        OwnershipVerdict.Newer,
        $"{id} cannot use its disk {found.Disk}: another AkkaHa cluster ({found.Cluster}) has started {found.Guest} "
        + $"with it on its node {found.Owner.Node}, according to {path}. Two guests would write to one disk. "
        + "Stop and remove the guest in that cluster first, if it still exists. "
        + "Only then delete the owner record and try again.",
        found);

    private OwnershipOutcome Newer(ResourceId id, OwnershipRecord wanted, string path, OwnershipRecord found) => new(
        OwnershipVerdict.Newer,
        (found.Guest is { } guest && guest != id
            ? $"its disk {found.Disk} belongs to {guest} on"
            : $"{id} belongs to")
        + $" {found.Owner.Node} by a newer command ({found.Token}) than this one ({wanted.Token}), "
        + $"according to {path} on storage '{storage.Name}'. It may be running there: "
        + $"make sure that {found.Owner.Node} is off or runs no guests. Only then, and only if the owner record "
        + "comes from another cluster or a discarded cluster state, delete it.",
        found);

    private OwnershipRecord? Read(string name) => Parse(name, _store.Read(name));

    private OwnershipRecord? Parse(string name, string? text)
    {
        try
        {
            return text is null ? null : OwnershipRecord.Parse(text);
        }
        catch (FormatException e)
        {
            throw new IOException(
                $"{_store.Describe(name)} holds {e.Message}; the guest's owner is unknown. Delete the record only "
                + "after checking that every node that could run the guest is off or is not running it",
                e);
        }
    }
}

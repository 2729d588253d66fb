using System.ComponentModel;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Storage;

/// <summary>
/// The ownership records of a storage with files, compared and swapped under a lock of the file system: <c>.akkaha/vm-101.owner</c> of a guest, and
/// <c>.akkaha/disk-….owner</c> of a disk, whatever it is called. The last line behind log and fence, never a proof.
/// </summary>
public sealed class OwnershipFile(StorageDefinition storage, TimeSpan timeout, TimeProvider time)
{
    private static readonly TimeSpan LockPause = TimeSpan.FromMilliseconds(20);

    private readonly DeviceThread _thread = new($"storage {storage.Name}");

    /// <summary>The record of a VM; null if there is none.</summary>
    /// <exception cref="IOException">The storage or the record cannot be read.</exception>
    /// <exception cref="TimeoutException">The storage does not answer.</exception>
    public Task<OwnershipRecord?> ReadAsync(ResourceId id, CancellationToken cancellationToken = default) =>
        _thread.RunAsync(() => Read(RecordPath(id)), timeout, time, cancellationToken);

    /// <summary>The records of the block device that a disk is on this node; none where they cannot be read.</summary>
    internal Task<List<OwnershipRecord>> ReadDeviceAsync(VmDisk disk, CancellationToken cancellationToken) => ReadAllAsync(() => DiskRecordName.OfDevice(storage, disk), cancellationToken);

    /// <summary>The records of what the name of a disk leads to on this node; none where they cannot be read.</summary>
    internal Task<List<OwnershipRecord>> ReadDiskAsync(VmDisk disk, CancellationToken cancellationToken) =>
        ReadAllAsync(() => [DiskRecordName.Of(storage, disk), .. DiskRecordName.OfData(storage, disk)], cancellationToken);

    private async Task<List<OwnershipRecord>> ReadAllAsync(Func<List<string>> names, CancellationToken cancellationToken)
    {
        try
        {
            return await _thread.RunAsync(() => names().Select(name => Read(RecordPath(name))).OfType<OwnershipRecord>().ToList(), timeout, time, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or TimeoutException)
        {
            return [];
        }
    }

    /// <summary>
    /// Makes a boot the owner, unless a record with a newer token stands there. That of another cluster stays: its guest has the same number by chance, and
    /// the records of the disks tell whether it has the same disks.
    /// </summary>
    public Task<OwnershipOutcome> TakeAsync(ResourceId id, OwnershipRecord wanted, CancellationToken cancellationToken = default) =>
        TakeAsync(
            id, wanted, () => RecordPath(id),
            (path, found) => IsForeign(wanted, found) ? new OwnershipOutcome(OwnershipVerdict.Taken, $"{path} is the record of another cluster's {id}.", found)
                : found.Token > wanted.Token ? Newer(id, wanted, path, found) : null,
            cancellationToken);

    /// <summary>Makes a guest the owner of a disk, unless it is another's.</summary>
    /// <param name="id">The guest.</param>
    /// <param name="disk">The disk.</param>
    /// <param name="wanted">The guest's record.</param>
    /// <param name="isVoid">Whether another guest's record says nothing any more.</param>
    /// <param name="cancellationToken">Ends the attempt.</param>
    public async Task<OwnershipOutcome> TakeDiskAsync(ResourceId id, VmDisk disk, OwnershipRecord wanted, Func<OwnershipRecord, bool> isVoid, CancellationToken cancellationToken = default)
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
            further = [.. DiskRecordName.OfDevice(storage, disk), .. DiskRecordName.OfData(storage, disk)];
            return DiskRecordName.Of(storage, disk);
        }

        Task<OwnershipOutcome> TakeRecordAsync(Func<string> name) => TakeAsync(id, wanted with { Guest = id, Disk = disk.Path }, () => RecordPath(name()), Judge, cancellationToken);

        OwnershipOutcome? Judge(string path, OwnershipRecord found) =>
            IsForeign(wanted, found) ? Foreign(id, path, found)
            : found.Token > wanted.Token ? Newer(id, wanted, path, found)
            : found.Guest == id || isVoid(found) ? null
            : new OwnershipOutcome(
                OwnershipVerdict.Held,
                $"its disk {disk.Path}{(found.Disk == disk.Path ? "" : $", which is {found.Disk},")} belongs to {found.Guest}, which was started with it on {found.Owner.Node} and may still run, says {path}", found);
    }

    private async Task<OwnershipOutcome> TakeAsync(
        ResourceId id, OwnershipRecord wanted, Func<string> path, Func<string, OwnershipRecord, OwnershipOutcome?> refuse, CancellationToken cancellationToken)
    {
        var started = time.GetTimestamp();
        try
        {
            while (true)
            {
                var left = timeout - time.GetElapsedTime(started);
                if (left <= TimeSpan.Zero)
                    throw new TimeoutException("the record is held by another node's lock");
                if (await _thread.RunAsync(() => TrySwap(id, wanted, path, refuse), left, time, cancellationToken).ConfigureAwait(false) is { } outcome)
                    return outcome;
                await Task.Delay(LockPause, time, cancellationToken).ConfigureAwait(false);
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or TimeoutException or Win32Exception)
        {
            return new OwnershipOutcome(OwnershipVerdict.Unreachable,
                $"The ownership record of {id} on storage '{storage.Name}' ({storage.Path}) cannot be taken for {wanted.Owner.Node}: {e.Message}");
        }
    }

    private string Folder => Path.Combine(storage.Path, ".akkaha");

    private string RecordPath(ResourceId id) => RecordPath(VmDefinition.NameOf(id));

    private string RecordPath(string name) => Path.Combine(Folder, name + ".owner");

    // Null if another node holds the lock now.
    private OwnershipOutcome? TrySwap(ResourceId id, OwnershipRecord wanted, Func<string> pathOf, Func<string, OwnershipRecord, OwnershipOutcome?> refuse)
    {
        if (Mounts.Problem(storage) is { } problem)
            throw new IOException(problem);
        if (!Directory.Exists(storage.Path))
            throw new IOException($"{storage.Path} is not there; is the storage mounted?");
        Directory.CreateDirectory(Folder);
        var path = pathOf();
        using var guard = LockFile.TryTake(path + ".lock");
        if (guard is null)
            return null;
        var found = Read(path);
        if (found is not null && refuse(path, found) is { } refusal)
            return refusal;
        try
        {
            DurableFile.Replace(path, wanted.ToText());
        }
        catch (IOException) when (found is not null)
        {
            // A storage that is full must not keep the guests of a dead node from their disks.
            DurableFile.Overwrite(path, wanted.ToText());
        }

        var written = Read(path);
        return written == wanted
            ? new OwnershipOutcome(OwnershipVerdict.Taken, $"{id} belongs to {wanted.Owner.Node} ({wanted.Token}).", found)
            : throw new IOException("what is read back is not what was written");
    }

    private static bool IsForeign(OwnershipRecord wanted, OwnershipRecord found) =>
        found.Cluster != Guid.Empty && wanted.Cluster != Guid.Empty && found.Cluster != wanted.Cluster;

    private static OwnershipOutcome Foreign(ResourceId id, string path, OwnershipRecord found) => new(
        OwnershipVerdict.Newer,
        $"{id} cannot have its disk {found.Disk}: another AkkaHa cluster ({found.Cluster}) has started {found.Guest} with it on its node {found.Owner.Node}, says {path}. "
        + "Two guests would write one disk. Stop and remove that one there first. Only then remove the record by hand, and start this one again.", found);

    private OwnershipOutcome Newer(ResourceId id, OwnershipRecord wanted, string path, OwnershipRecord found) => new(
        OwnershipVerdict.Newer,
        $"{(found.Guest is { } guest && guest != id ? $"its disk {found.Disk} belongs to {guest} on" : $"{id} belongs to")} {found.Owner.Node} by a newer command ({found.Token}) "
        + $"than this one ({wanted.Token}), says {path} on storage '{storage.Name}'. "
        + $"It may run there: see that {found.Owner.Node} is off, or that it runs nothing. Only then, and if the record is of another cluster or of a state that is gone, remove the record by hand.", found);

    private static OwnershipRecord? Read(string path)
    {
        try
        {
            return OwnershipRecord.Parse(File.ReadAllText(path));
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
        catch (FormatException e)
        {
            throw new IOException($"{path} holds {e.Message}; it does not say where the VM may run: remove it by hand only after every node that could run it is off, or is seen not to run it", e);
        }
    }
}

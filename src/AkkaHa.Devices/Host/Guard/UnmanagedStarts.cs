using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Storage;

namespace AkkaHa.Devices.Host.Guard;

/// <summary>
/// Judges a start before this boot has the list. The cluster takes a guest's owner records before it starts the guest,
/// and when it adopts a running one, so the storage shows what was added while this host was off.
/// </summary>
internal sealed class UnmanagedStarts(GuardFiles files, TimeProvider time)
{
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(20);

    /// <summary>Why the guest must wait for the list, as a phrase; null if it may start.</summary>
    /// <param name="guest">Its UUID.</param>
    /// <param name="disks">The written disks that may be shared; null for one without a name.</param>
    public async Task<string?> ObstacleAsync(Guid guest, IEnumerable<string?> disks)
    {
        if (files.IsListDamaged || new UnmanagedFile(files).Read() is not var (known, storages)
            || !known.Guests.Contains(guest))
            return "its disks may be shared";
        foreach (var disk in disks)
        {
            if (disk is null || Keepers(disk, storages) is not { } keepers)
                return $"its disk {disk ?? "without a path"} is missing or has no owner records";
            try
            {
                // Any format but raw makes it look for an external data file too.
                var names = new[] { disk, RealPath(disk) }.OfType<string>().Distinct()
                    .Select(path => new VmDisk(path) { Format = DiskFormat.Qcow2 });
                var searches = keepers.Select(keeper => new OwnershipFile(keeper, ReadTimeout, time))
                    .SelectMany(file => names.Select(file.FindAsync));
                var records = await Task.WhenAll(searches).ConfigureAwait(false);
                if (records.SelectMany(found => found).FirstOrDefault(known.IsContradictedBy) is { } record)
                    return $"{record.Guest} has run with its disk {disk} on {record.Owner.Node}";
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException or TimeoutException)
            {
                return $"the owner records of {disk} cannot be read ({e.Message.TrimEnd('.')})";
            }
        }

        return null;
    }

    /// <summary>The storages that would have the disk's records; null if their absence would show nothing.</summary>
    private static List<StorageDefinition>? Keepers(string disk, ImmutableList<StorageDefinition> storages)
    {
        var real = RealPath(disk);
        var isFile = disk.StartsWith('/') && !(real ?? disk).StartsWith("/dev/", StringComparison.Ordinal);
        if (isFile && real is null)
            return null;
        if (storages.Find(storage => storage.Holds(disk) || storage.Holds(real ?? disk)) is not { } holder)
            return isFile ? [.. NewStorages(real!)] : null;
        return holder.RecordKeeperAmong(storages) is { } keeper && keeper.MountProblem() is null ? [keeper] : null;
    }

    // The share may have become a storage while this host was off. Its type decides how records are named.
    private static IEnumerable<StorageDefinition> NewStorages(string file)
    {
        for (var above = Path.GetDirectoryName(file); above is not null; above = Path.GetDirectoryName(above))
        {
            if (RealPath(Path.Combine(above, ".akkaha")) is null)
                continue;
            yield return new(above, StorageType.Dir, above, IsShared: true);
            yield return new(above, StorageType.Cifs, above, IsShared: true);
        }
    }

    private static string? RealPath(string path)
    {
        if (!path.StartsWith('/'))
            return null;
        using var owner = ShareOwner.ForReading(path);
        return LibC.RealPath(path);
    }
}

using AkkaHa.Core.Model;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Storage.San;

/// <summary>Lists the shared volume groups with their volumes. LVM reads the disks, and can hang with them.</summary>
internal sealed class SharedGroups(IEnumerable<StorageDefinition> storages, IToolRunner tools, TimeProvider time)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    private readonly Lvm _lvm = new(tools);
    private Task<List<VolumeGroup>>? _listing;

    /// <summary>Empty if none of the disks is in such a group, or LVM does not answer in time.</summary>
    public async Task<List<VolumeGroup>> ListAsync(IReadOnlyCollection<DiskDefinition> disks)
    {
        var shared = storages.Where(storage => storage is { IsShared: true, VolumeGroup: not null }).ToList();
        if (!shared.Exists(storage => disks.Any(disk => disk.Storage == storage.Name || storage.Holds(disk.Path))))
            return [];
        var listing = _listing = _listing is { IsCompleted: false } running ? running : ReadAsync(shared);
        return await listing.IsCompletedWithinAsync(Timeout, time, CancellationToken.None).ConfigureAwait(false)
            ? await listing.ConfigureAwait(false)
            : [];
    }

    private async Task<List<VolumeGroup>> ReadAsync(List<StorageDefinition> shared)
    {
        List<VolumeGroup> found = [];
        foreach (var group in await _lvm.GroupsAsync().ConfigureAwait(false))
        {
            if (shared.Exists(storage => storage.VolumeGroup == group.Name))
                found.Add(group with { Volumes = await _lvm.VolumesAsync(group.Name).ConfigureAwait(false) });
        }

        return found;
    }
}

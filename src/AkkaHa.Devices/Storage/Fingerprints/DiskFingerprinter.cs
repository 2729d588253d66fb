using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Core.State;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Processes;
using AkkaHa.Devices.Storage.San;

namespace AkkaHa.Devices.Storage.Fingerprints;

/// <summary>Finds out to which data the names of guests' disks lead on this host.</summary>
internal sealed class DiskFingerprinter(
    IEnumerable<StorageDefinition> storages, IDiskSources? driver, string dataDirectory, IToolRunner tools,
    TimeProvider time)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    private readonly ContentHashes _hashes = new(dataDirectory);
    private readonly MountThreads _threads = new();
    private readonly SharedGroups _groups = new(storages, tools, time);

    /// <summary>
    /// The fingerprints of each guest; null if a disk that it writes is missing. A guest is left out if its platform or
    /// a storage does not answer.
    /// </summary>
    public async Task<Dictionary<ResourceId, GuestDisks?>> ReadAsync(IReadOnlyList<ResourceRecord> guests)
    {
        Dictionary<ResourceId, GuestDisks?> found = [];
        if (guests.Count == 0)
            return found;
        var list = driver?.BeginListing();
        var mounts = Mounts.All();
        var groups = await _groups.ListAsync([.. guests.SelectMany(guest => DiskUse.Written(guest.Running))])
            .ConfigureAwait(false);
        var reader = new FingerprintReader([.. storages], mounts, groups, _hashes);
        foreach (var guest in guests)
        {
            try
            {
                var sources = (list is null ? null : await list(guest.Running).ConfigureAwait(false))
                    ?? [.. guest.Running.AllDisks.Select(DiskSource.Of)];
                var paths = sources.Select(each => each.Path ?? "").Concat(guest.Data.Disks.All.Select(d => d.Name))
                    .Concat(DiskUse.WrittenFiles(guest.Running).Select(disk => disk.Path));
                found[guest.Id] = await _threads.Of("disks", paths, mounts)
                    .RunAsync(() => reader.Read(guest, sources), Timeout, time).ConfigureAwait(false);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException or TimeoutException)
            {
                // The storage's probe or the driver reports that.
            }
        }

        return found;
    }
}

using AkkaHa.Core.Model;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;
using AkkaHa.Devices.Storage;
using AkkaHa.Devices.Storage.Ceph;
using AkkaHa.Devices.Storage.San;

namespace AkkaHa.Devices.Drills.Canary;

/// <summary>Reads what canaries have found on their disks.</summary>
internal interface ICanaryReader
{
    /// <summary>Counts how often these canaries detected a second writer.</summary>
    /// <returns>The count, or null and the reason.</returns>
    Task<(long? Conflicts, string Problem)> CountAsync(IReadOnlyCollection<ResourceDefinition> canaries);

    /// <summary>Watches a canary's disk for a while, and returns as soon as its counter advances.</summary>
    /// <returns>Whether it did; null if this host cannot read the disk.</returns>
    Task<bool?> WritesAsync(ResourceDefinition canary) => Task.FromResult<bool?>(null);
}

/// <summary>Reads the disks as this host sees them: the files, devices and RBD images of shared storages.</summary>
/// <remarks>The timeout applies to all disks together.</remarks>
internal sealed class CanaryReader(TimeSpan timeout, TimeProvider time) : ICanaryReader
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    private readonly DeviceThread _thread = new("canaries");

    /// <summary>The storages of this node, for the logins to Ceph.</summary>
    public IReadOnlyCollection<StorageDefinition> Storages { get; init; } = [];

    public async Task<(long? Conflicts, string Problem)> CountAsync(IReadOnlyCollection<ResourceDefinition> canaries)
    {
        try
        {
            var disks = await ReadersAsync(canaries.SelectMany(canary => canary.Disks)).ConfigureAwait(false);
            var counting = _thread.RunAsync(() => disks.Sum(read => read().State?.Conflicts ?? 0), timeout, time);
            return (await counting.ConfigureAwait(false), "");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or TimeoutException)
        {
            return (null, e.Message);
        }
    }

    public async Task<bool?> WritesAsync(ResourceDefinition canary)
    {
        var disks = await ReadersAsync(canary.Disks).ConfigureAwait(false);
        var started = time.GetTimestamp();
        long? first = null;
        while (time.GetElapsedTime(started) < timeout)
        {
            try
            {
                var now = await _thread.RunAsync(() => disks.Sum(read => read().State?.Counter ?? 0), timeout, time)
                    .ConfigureAwait(false);
                if (now != (first ??= now))
                    return true;
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                return null;
            }
            catch (TimeoutException)
            {
                // A storage that stalls this read most likely stalls the canary too.
            }

            await Task.Delay(PollInterval, time).ConfigureAwait(false);
        }

        return false;
    }

    // A logical volume is active only where its guest runs.
    private Task<Func<CanaryReport>[]> ReadersAsync(IEnumerable<DiskDefinition> disks) => Task.WhenAll(disks.Select(
        async disk => Storages.Any(storage => storage.VolumeGroup is not null && storage.Holds(disk.Path))
            && await new Lvm(new ToolRunner(time)).StartOfAsync(disk.Path).ConfigureAwait(false) is { } start
                ? () => CanaryDevice.Read(start.Device, start.Offset)
                : new Func<CanaryReport>(() => Read(disk))));

    private CanaryReport Read(DiskDefinition disk)
    {
        if (RbdPath.Resolve(disk.Path, disk.Storage, Storages) is { } image)
            return CanaryDisk.Read(image);
        if (!Path.IsPathRooted(disk.Path))
            throw new IOException($"{disk.Path} is not a file or device on this host.");
        if (disk.Path.StartsWith("/dev/", StringComparison.Ordinal) && BlockDevice.At(disk.Path) is not null)
            return CanaryDevice.Read(disk.Path, offset: 0);
        using var owner = ShareOwner.ForReading(disk.Path);
        return CanaryDisk.Read(disk.Path);
    }
}

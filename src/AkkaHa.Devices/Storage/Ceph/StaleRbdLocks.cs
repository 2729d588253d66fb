using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Storage.Ceph;

/// <summary>
/// Breaks the locks that a guest's dead instance has left on its images. Ceph would block the next instance's first
/// write until the dead client's watch expires, after 30 s.
/// </summary>
/// <param name="storages">The storages of this node.</param>
/// <param name="timeout">The limit for each request.</param>
/// <param name="time">The clock.</param>
/// <param name="log">Reports each broken lock and each failure.</param>
internal sealed class StaleRbdLocks(
    IReadOnlyCollection<StorageDefinition> storages, TimeSpan timeout, TimeProvider time, Action<string> log)
{
    // All disks of all guests that start at once wait for their pings in parallel.
    private readonly DeviceThread _thread = new("RBD locks", abandonedLimit: 128);

    /// <summary>
    /// Call it only for an ordered start: the order proves that no other instance of the guest is alive. A holder that
    /// answers is some other program, and keeps its lock. A failure does not prevent the start.
    /// </summary>
    internal Task BreakAsync(VmDefinition guest, CancellationToken cancellationToken)
    {
        var disks = guest.Firmware?.Variables is { } variables ? guest.Disks.Append(new(variables)) : guest.Disks;
        var images = disks.Where(disk => disk.IsWritten)
            .Select(disk => RbdPath.Resolve(disk.Path, disk.Storage, storages)).OfType<RbdImage>().Distinct();
        return Task.WhenAll(images.Select(image => BreakAsync(guest, image, cancellationToken)));
    }

    private async Task BreakAsync(VmDefinition guest, RbdImage image, CancellationToken cancellationToken)
    {
        try
        {
            if (await RunAsync(() => RbdLock.Find(image)).ConfigureAwait(false) is { IsHeldByLibrbd: true } held
                && await RunAsync(held.IsHolderSilent).ConfigureAwait(false)
                && await RunAsync(held.Break).ConfigureAwait(false))
                log($"{guest.Id}: broke the stale lock of {held.Client} ({held.Address}) on {image}.");
        }
        catch (Exception e) when (e is IOException or TimeoutException)
        {
            log($"{guest.Id}: a stale lock on {image} would delay its first write by up to 30 s. {e.Message}");
        }

        Task<T> RunAsync<T>(Func<T> call)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return _thread.RunAsync(call, timeout, time, cancellationToken);
        }
    }
}

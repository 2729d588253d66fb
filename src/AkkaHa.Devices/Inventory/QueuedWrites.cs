using System.Collections.Concurrent;
using System.Globalization;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Inventory;

/// <summary>
/// The pending writes of an exited guest to a block device. A process that uses io_uring exits at once, while its
/// writes wait in the kernel until the storage path is back. They cannot be cancelled, and would land on the disk under
/// the next instance. Dirty pages in the host's cache are flushed now, and awaited as well.
/// </summary>
internal static class QueuedWrites
{
    private const string Devices = "/sys/dev/block/";
    private const string DeviceName = "DEVNAME=";

    // SYNC_FILE_RANGE_WAIT_BEFORE, WRITE and WAIT_AFTER. Unlike fsync, it sends nothing to a device without dirty
    // pages, so a dead path alone blocks no guest.
    private const uint WriteAndWait = 7;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);
    private static readonly ConcurrentDictionary<string, DeviceThread> Threads = new(StringComparer.Ordinal);

    /// <summary>
    /// The sysfs directory of the block device behind a path; null if it is no block device. For a path outside
    /// <c>/dev</c>, it may hang with the storage.
    /// </summary>
    public static string? DirectoryOf(string path) => FileNumbers.Of(path)?.Device is { } device ? Devices + device : null;

    /// <summary>
    /// Whether a disk of the guest has pending writes. For a disk outside <c>/dev</c>, its aliases name the device.
    /// </summary>
    public static bool AnyOf(GuestTraits guest) => guest.Disks
        .Where(disk => disk.StartsWith("/dev/", StringComparison.Ordinal)).Select(DirectoryOf).OfType<string>()
        .Concat(guest.Aliases.Where(alias => alias.StartsWith(Devices, StringComparison.Ordinal)))
        // Checked twice: a read that completes between the two sysfs reads looks like a pending write.
        .Any(directory => (AnyIn(directory) && AnyIn(directory)) || !IsFlushed(directory));

    // The last close of a device also flushes it, but a backup or a partition mapping may hold it open.
    private static bool IsFlushed(string directory) =>
        Words(directory + "/uevent").FirstOrDefault(word => word.StartsWith(DeviceName, StringComparison.Ordinal))
            is not { } name
        || Threads.GetOrAdd(directory, _ => new DeviceThread("write-out"))
            .EndsWithin(() => Flush("/dev/" + name[DeviceName.Length..]), Timeout);

    private static int Flush(string path)
    {
        var device = LibC.Open(path, LibC.OReadOnly | LibC.OCloseOnExec, 0);
        if (device < 0)
            return device;
        // The result is ignored: a failed write cannot land later either.
        LibC.SyncFileRange(device, 0, 0, WriteAndWait);
        return LibC.Close(device);
    }

    // 'inflight' separates reads from writes, but counts only requests that reached the device driver, and multipath
    // queues more. 'stat' counts all requests, but without their direction.
    private static bool AnyIn(string directory) =>
        Numbers(directory + "/stat") is [_, _, _, _, var written, _, _, _, var unfinished, ..]
        && Numbers(directory + "/inflight") is [var reads, var writes]
        && (writes > 0 || (unfinished > reads && written > 0));

    private static ulong[] Numbers(string file) =>
        [.. Words(file).Select(number => ulong.Parse(number, CultureInfo.InvariantCulture))];

    private static string[] Words(string file)
    {
        try
        {
            return File.ReadAllText(file).Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);
        }
        catch (IOException e) when (!FileShortage.IsCauseOf(e))
        {
            // The device is gone, and its writes with it.
            return [];
        }
    }
}

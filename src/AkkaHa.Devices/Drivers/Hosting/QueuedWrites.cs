using System.Collections.Concurrent;
using System.Globalization;
using AkkaHa.Devices.Hypervisors.ByHand;
using AkkaHa.Devices.Processes;
using AkkaHa.Devices.Storage;

namespace AkkaHa.Devices.Hypervisors;

/// <summary>
/// What a guest that has ended was still writing to a block device. A process that uses io_uring ends at once, and its writes wait in the kernel until the path to the
/// storage is back. They would land on the disk of the next copy, and nobody can take them back. What it has left in the host's cache is written out now, and waited for as well.
/// </summary>
internal static class QueuedWrites
{
    private const string Devices = "/sys/dev/block/";
    private const string DeviceName = "DEVNAME=";

    // SYNC_FILE_RANGE_WAIT_BEFORE, WRITE and WAIT_AFTER. Unlike fsync it asks nothing of a device that has nothing in the cache, so a dead path alone holds no guest up.
    private const uint WriteAndWait = 7;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);
    private static readonly ConcurrentDictionary<string, DeviceThread> Threads = new(StringComparer.Ordinal);

    /// <summary>Where the kernel tells of the block device behind a path; null where that is none. May hang with the storage of a path outside <c>/dev</c>.</summary>
    public static string? FolderOf(string path) => FileNumbers.Of(path)?.Device is { } device ? Devices + device : null;

    /// <summary>Whether any wait for a disk of the guest. Of a disk outside <c>/dev</c>, its aliases name the device.</summary>
    public static bool AnyOf(GuestTraits guest) => guest.Disks.Where(disk => disk.StartsWith("/dev/", StringComparison.Ordinal)).Select(FolderOf).OfType<string>()
        .Concat(guest.Aliases.Where(alias => alias.StartsWith(Devices, StringComparison.Ordinal)))
        // Twice: a read that ends between the two files looks like a write that waits.
        .Any(folder => (AnyIn(folder) && AnyIn(folder)) || !IsWrittenOut(folder));

    // The last close of a device does this, too. But a backup or a partition's mapping may hold it open.
    private static bool IsWrittenOut(string folder) =>
        Words(folder + "/uevent").FirstOrDefault(word => word.StartsWith(DeviceName, StringComparison.Ordinal)) is not { } name
        || Threads.GetOrAdd(folder, _ => new DeviceThread("write-out")).EndsWithin(() => WriteOut("/dev/" + name[DeviceName.Length..]), Patience);

    private static int WriteOut(string path)
    {
        var device = LibC.Open(path, LibC.OReadOnly | LibC.OCloseOnExec, 0);
        if (device < 0)
            return device;
        // A write that has failed lands no more either.
        LibC.SyncFileRange(device, 0, 0, WriteAndWait);
        return LibC.Close(device);
    }

    // 'inflight' tells reads from writes, but counts only what the driver has; multipath keeps back more. 'stat' counts all, without their direction.
    private static bool AnyIn(string folder) =>
        Numbers(folder + "/stat") is [_, _, _, _, var written, _, _, _, var unfinished, ..] && Numbers(folder + "/inflight") is [var reads, var writes]
        && (writes > 0 || (unfinished > reads && written > 0));

    private static ulong[] Numbers(string file) => [.. Words(file).Select(number => ulong.Parse(number, CultureInfo.InvariantCulture))];

    private static string[] Words(string file)
    {
        try
        {
            return File.ReadAllText(file).Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);
        }
        catch (IOException e) when (!FileShortage.IsBehind(e))
        {
            // The device is gone, and its writes with it.
            return [];
        }
    }
}

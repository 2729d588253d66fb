using System.Globalization;
using AkkaHa.Devices.Hypervisors.ByHand;
using AkkaHa.Devices.Processes;
using AkkaHa.Devices.Storage;

namespace AkkaHa.Devices.Hypervisors;

/// <summary>
/// What a guest that has ended was still writing to a block device. A process that uses io_uring ends at once, and its writes wait in the kernel until the path to the
/// storage is back. They would land on the disk of the next copy, and nobody can take them back.
/// </summary>
internal static class QueuedWrites
{
    private const string Devices = "/sys/dev/block/";

    /// <summary>Where the kernel tells of the block device behind a path; null where that is none. May hang with the storage of a path outside <c>/dev</c>.</summary>
    public static string? FolderOf(string path) => FileNumbers.Of(path)?.Device is { } device ? Devices + device : null;

    /// <summary>Whether any wait for a disk of the guest. No storage is touched: of a disk outside <c>/dev</c>, its aliases name the device.</summary>
    public static bool AnyOf(GuestTraits guest) => guest.Disks.Where(disk => disk.StartsWith("/dev/", StringComparison.Ordinal)).Select(FolderOf).OfType<string>()
        .Concat(guest.Aliases.Where(alias => alias.StartsWith(Devices, StringComparison.Ordinal)))
        // Twice: a read that ends between the two files looks like a write that waits.
        .Any(folder => AnyIn(folder) && AnyIn(folder));

    // 'inflight' tells reads from writes, but counts only what the driver has; multipath keeps back more. 'stat' counts all, without their direction.
    private static bool AnyIn(string folder) =>
        Numbers(folder + "/stat") is [_, _, _, _, var written, _, _, _, var unfinished, ..] && Numbers(folder + "/inflight") is [var reads, var writes]
        && (writes > 0 || (unfinished > reads && written > 0));

    private static ulong[] Numbers(string file)
    {
        try
        {
            return [.. File.ReadAllText(file).Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries).Select(number => ulong.Parse(number, CultureInfo.InvariantCulture))];
        }
        catch (IOException e) when (!FileShortage.IsBehind(e))
        {
            // The device is gone, and its writes with it.
            return [];
        }
    }
}

using System.Collections.Concurrent;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Storage;

/// <summary>
/// Finds the <see cref="DiskOverlay"/>s in the directories of disks. A disk that was written after its overlay has left
/// it behind, as at the end of a backup. So only the headers of newer files are read.
/// </summary>
internal sealed class OverlayFinder(TimeProvider time)
{
    // Ends a chain of backing files that loops.
    private const int MaxDepth = 32;
    private const int MaxRemembered = 20_000;

    // A node whose storage hangs must still answer a search. The other nodes read the same directory.
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(3);

    private readonly MountThreads _threads = new(concurrentCalls: 2);

    // The files that had no backing file, and when they were last written. A failover asks again and again.
    private readonly ConcurrentDictionary<string, DateTimeOffset> _plain = new(StringComparer.Ordinal);

    /// <summary>The newest overlay of each disk that has any.</summary>
    /// <param name="disks">The paths of the disks.</param>
    /// <param name="isKnown">Whether a file has another purpose, as another guest's disk has.</param>
    public async Task<Dictionary<string, DiskOverlay>> FindAsync(IEnumerable<string> disks, Predicate<string> isKnown)
    {
        var files = disks.Distinct().Where(DiskPath.IsFile).ToList();
        if (files.Count == 0)
            return [];
        var mounts = Mounts.All();
        var found = await Task.WhenAll(files.GroupBy(file => Mount.Holding(file, mounts)).Select(OnMountAsync))
            .ConfigureAwait(false);
        return found.SelectMany(each => each).ToDictionary();

        async Task<List<KeyValuePair<string, DiskOverlay>>> OnMountAsync(IEnumerable<string> paths)
        {
            try
            {
                return await _threads.Of("overlays", paths.Take(1), mounts)
                    .RunAsync(() => Find(paths, isKnown), Timeout, time).ConfigureAwait(false);
            }
            catch (TimeoutException)
            {
                return [];
            }
        }
    }

    private List<KeyValuePair<string, DiskOverlay>> Find(IEnumerable<string> paths, Predicate<string> isKnown)
    {
        var disks = paths.Select(Disk.At).OfType<Disk>().ToList();
        var byRealPath = disks.ToLookup(disk => disk.RealPath, StringComparer.Ordinal);
        var directories =
            from disk in disks
            from path in new[] { disk.Path, disk.RealPath }
            group disk.WrittenAt by Path.GetDirectoryName(path)!;
        var overlays =
            from directory in directories
            from image in ImagesIn(directory.Key, directory.Min(), isKnown)
            where MayHaveBacking(image)
            from disk in BackingChain(image.Path, isKnown).SelectMany(backing => byRealPath[backing])
            where image.WrittenAt > disk.WrittenAt
            group image by disk.Path;
        return [.. overlays.Select(all => KeyValuePair.Create(all.Key, all.MaxBy(image => image.WrittenAt)!))];
    }

    private bool MayHaveBacking(DiskOverlay image)
    {
        if (_plain.TryGetValue(image.Path, out var writtenAt) && writtenAt == image.WrittenAt)
            return false;
        if (ImageFiles.Of(image.Path) is not { IsRead: true, Backing: null })
            return true;
        if (_plain.Count >= MaxRemembered)
            _plain.Clear();
        _plain[image.Path] = image.WrittenAt;
        return false;
    }

    private static List<DiskOverlay> ImagesIn(string directory, DateTimeOffset after, Predicate<string> isKnown)
    {
        try
        {
            using var owner = ShareOwner.ForReading(directory);
            // Opening a pipe would hang, and a pipe has no length.
            return
            [
                .. from file in new DirectoryInfo(directory).EnumerateFiles()
                   where !isKnown(file.FullName) && file.Exists && file.LastWriteTimeUtc > after && file.Length > 0
                   select new DiskOverlay(file.FullName, file.LastWriteTimeUtc),
            ];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }

    // It ends at a guest's disk: whatever lies above that belongs to that guest.
    private static IEnumerable<string> BackingChain(string image, Predicate<string> isKnown)
    {
        for (var depth = 0; depth < MaxDepth && ImageFiles.BackingPathOf(image) is { } named; depth++)
        {
            if (Disk.At(named) is not { } backing)
                yield break;
            yield return image = backing.RealPath;
            if (isKnown(named) || isKnown(image))
                yield break;
        }
    }

    private sealed record Disk(string Path, string RealPath, DateTimeOffset WrittenAt)
    {
        public static Disk? At(string path)
        {
            using var owner = ShareOwner.ForReading(path);
            return LibC.RealPath(path) is { } real && new FileInfo(real) is { Exists: true } file
                ? new(path, real, file.LastWriteTimeUtc)
                : null;
        }
    }
}

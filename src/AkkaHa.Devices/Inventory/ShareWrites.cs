using System.Collections.Concurrent;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Storage;

namespace AkkaHa.Devices.Inventory;

/// <summary>
/// The pending writes of an exited process to a guest's file on a mounted share. The NFS client lets a killed process
/// exit while a write is unanswered, and resends the write when the server is back. The kernel does not show whose
/// write it is. A file that was written here therefore stays marked until the share has confirmed a flush.
/// </summary>
/// <param name="time">The clock.</param>
/// <param name="host">Knows the mounted shares.</param>
/// <param name="changed">Called when the set of marked files changes.</param>
internal sealed class ShareWrites(TimeProvider time, IHostDisks host, Action changed)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);

    // One thread per share, so that a hung share blocks no guest on another.
    private static readonly ConcurrentDictionary<string, DeviceThread> Threads = new(StringComparer.Ordinal);

    // Each observation of a writer creates a new mark, so a flush that began earlier does not remove it.
    private sealed class Mark(string? server)
    {
        /// <summary>The address of the file's server; null if a daemon of an earlier version set the mark.</summary>
        public string? Server => server;
    }

    private readonly ConcurrentDictionary<(ResourceId Guest, string File), Mark> _marks = new();

    public bool IsAnyWritten => !_marks.IsEmpty;

    public IEnumerable<GuestTraits> WithMarks(IEnumerable<GuestTraits> guests)
    {
        var marks = _marks.ToArray().OrderBy(mark => mark.Key.File, StringComparer.Ordinal)
            .ToLookup(mark => mark.Key.Guest, mark => (mark.Key.File, mark.Value.Server));
        // Most guests have never run here.
        bool IsUnmarked(GuestTraits guest) => guest.WrittenOnShares.Count == 0 && !marks.Contains(guest.Id);
        return guests.Select(guest => IsUnmarked(guest) ? guest : guest with
        {
            WrittenOnShares = [.. marks[guest.Id].Select(mark => mark.File)],
            ShareServers = marks[guest.Id].ToDictionary(mark => mark.File, mark => mark.Server),
        });
    }

    /// <summary>Whether a guest's files are marked, for itself or for a guest that had them before.</summary>
    public bool AnyOf(GuestTraits guest) =>
        _marks.Any(mark => mark.Key.Guest == guest.Id || guest.Disks.Concat(guest.Aliases).Contains(mark.Key.File));

    /// <summary>A test of whether a path is on a currently mounted share. It touches no storage.</summary>
    public Func<string, bool> OnShares()
    {
        var shares = host.Shares();
        return path => ShareOf(path, shares) is not null;
    }

    public void Restore(IEnumerable<GuestTraits> guests)
    {
        foreach (var (guest, file) in guests.SelectMany(guest => guest.WrittenOnShares, (guest, file) => (guest, file)))
            _marks[(guest.Id, file)] = new Mark(guest.ShareServers.GetValueOrDefault(file));
    }

    /// <summary>Marks files that are, will be or may have been written here. It touches no storage.</summary>
    public void Note(IEnumerable<(ResourceId Guest, string File)> written)
    {
        var shares = host.Shares();
        var isNew = false;
        foreach (var key in written)
        {
            var known = _marks.GetValueOrDefault(key);
            // A writer keeps using the mount on which it opened the file.
            var server = known?.Server ?? ShareOf(key.File, shares)?.Address;
            if (known is null && server is null)
                continue;
            _marks.AddOrUpdate(key, _ => New(server), (_, _) => new Mark(server));
        }

        if (isNew)
            changed();

        Mark New(string? server)
        {
            isNew = true;
            return new Mark(server);
        }
    }

    /// <summary>
    /// Waits briefly for the last writes to files that no longer have a writer here, and unmarks those that are
    /// flushed.
    /// </summary>
    /// <param name="list">Lists the live guests, and marks the files that are being written.</param>
    /// <returns>That list.</returns>
    public async Task<IReadOnlyList<RunningGuest>> SettleAsync(Func<Task<IReadOnlyList<RunningGuest>>> list)
    {
        var before = _marks.ToArray();
        var guests = await list().ConfigureAwait(false);
        await SettleAsync([.. before.Where(mark => _marks.GetValueOrDefault(mark.Key) == mark.Value)])
            .ConfigureAwait(false);
        return guests;
    }

    /// <summary>Waits briefly for the last writes of an exited guest, and unmarks the files that are flushed.</summary>
    public Task SettleAsync(ResourceId ended) => SettleAsync([.. _marks.Where(mark => mark.Key.Guest == ended)]);

    private async Task SettleAsync(List<KeyValuePair<(ResourceId Guest, string File), Mark>> ended)
    {
        if (ended.Count == 0)
            return;
        var shares = host.Shares();
        await Task.WhenAll(ended.GroupBy(mark => ShareOf(mark.Key.File, shares)?.MountPoint ?? "").Select(async share =>
        {
            try
            {
                await ThreadOf(share.Key).RunAsync(() => Forget(share), Timeout, time).ConfigureAwait(false);
            }
            catch (TimeoutException)
            {
                // They stay marked.
            }
        })).ConfigureAwait(false);
    }

    // Runs on the share's thread, and continues after its caller has timed out.
    private int Forget(IEnumerable<KeyValuePair<(ResourceId Guest, string File), Mark>> ended)
    {
        var forgotten = ended.Count(
            mark => AreFlushed([(mark.Key.File, mark.Value.Server)]) && _marks.TryRemove(mark));
        if (forgotten > 0)
            changed();
        return forgotten;
    }

    /// <summary>Whether the last writes of exited guests have finished, for a caller that cannot await.</summary>
    public static bool AreOver(IEnumerable<GuestTraits> guests)
    {
        var files = guests
            .SelectMany(guest => guest.WrittenOnShares, (guest, file) => (file, guest.ShareServers.GetValueOrDefault(file)))
            .ToList();
        var areOver = false;
        return files.Count == 0 || (ThreadOf("").EndsWithin(() => areOver = AreFlushed(files), Timeout) && areOver);
    }

    private static DeviceThread ThreadOf(string share) => Threads.GetOrAdd(share, _ => new DeviceThread("write-out"));

    // A later mount covers an earlier one.
    private static NetworkMount? ShareOf(string path, IReadOnlyList<NetworkMount> shares) =>
        shares.LastOrDefault(share => path.StartsWith(share.MountPoint.TrimEnd('/') + "/", StringComparison.Ordinal));

    // 'umount --lazy' hides a share but keeps its pending writes. After a remount the kernel reuses the same files, but
    // a mount from another address is a separate client.
    private static bool AreFlushed(IEnumerable<(string Path, string? Server)> files)
    {
        var shares = NetworkMount.All();
        return files.All(file => ShareOf(file.Path, shares) is { } share
            && share.Address == (file.Server ?? share.Address)
            && IsFlushed(file.Path));
    }

    // An error is also a response from the share, and a failed write cannot land later.
    private static bool IsFlushed(string path)
    {
        using var owner = ShareOwner.ForReading(path);
        try
        {
            using var file = SharedFile.Open(path);
            // The NFS client makes a cached read wait for all direct writes to the file.
            LibC.Read((int)file.DangerousGetHandle(), out _, 1);
            LibC.Fsync((int)file.DangerousGetHandle());
            return true;
        }
        catch (IOException e)
        {
            return e.HResult is not (LibC.EMFile or LibC.ENFile);
        }
    }
}

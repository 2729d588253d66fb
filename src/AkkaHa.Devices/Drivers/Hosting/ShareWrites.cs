using System.Collections.Concurrent;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Hypervisors.ByHand;
using AkkaHa.Devices.Network;
using AkkaHa.Devices.Processes;
using AkkaHa.Devices.Storage;

namespace AkkaHa.Devices.Hypervisors;

/// <summary>
/// What a process that has ended was still writing to a guest's file on a mounted share. The NFS client lets a killed process go while a write is unanswered, and repeats that write
/// when the server is back. The kernel does not tell whose such a write is. So a file that was written here counts as written until the share has answered for it.
/// </summary>
/// <param name="time">The clock.</param>
/// <param name="changed">Called when other files count as written than before.</param>
internal sealed class ShareWrites(TimeProvider time, Action changed)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);

    // One for each share: one that hangs holds up no guest of another.
    private static readonly ConcurrentDictionary<string, DeviceThread> Threads = new(StringComparer.Ordinal);

    // Each sight of a writer makes a new one. So a write-out that began before that sight does not remove it.
    private sealed class Mark(string? server)
    {
        /// <summary>The address of the server to which the file was written; null where a daemon of an earlier version has marked it.</summary>
        public string? Server => server;
    }

    private readonly ConcurrentDictionary<(ResourceId Guest, string File), Mark> _marks = new();

    /// <summary>Whether any file counts as written.</summary>
    public bool IsAnyWritten => !_marks.IsEmpty;

    /// <summary>The guests, each with its files that count as written.</summary>
    public IEnumerable<GuestTraits> Complete(IEnumerable<GuestTraits> guests)
    {
        var marks = _marks.ToArray().OrderBy(mark => mark.Key.File, StringComparer.Ordinal).ToLookup(mark => mark.Key.Guest, mark => (mark.Key.File, mark.Value.Server));
        return guests.Select(guest => guest with
        {
            WrittenOnShares = [.. marks[guest.Id].Select(mark => mark.File)],
            ShareServers = marks[guest.Id].ToDictionary(mark => mark.File, mark => mark.Server),
        });
    }

    /// <summary>Whether files of a guest count as written, by itself or by a guest that had them before.</summary>
    public bool AnyOf(GuestTraits guest) => _marks.Any(mark => mark.Key.Guest == guest.Id || guest.Disks.Concat(guest.Aliases).Contains(mark.Key.File));

    /// <summary>Tells whether a path lies on a share that is mounted now. It touches no storage.</summary>
    public static Func<string, bool> OnShares()
    {
        var shares = NetworkMount.All();
        return path => ShareOf(path, shares) is not null;
    }

    /// <summary>Takes up what the daemon before knew.</summary>
    public void Recall(IEnumerable<GuestTraits> guests)
    {
        foreach (var (guest, file) in guests.SelectMany(guest => guest.WrittenOnShares, (guest, file) => (guest, file)))
            _marks[(guest.Id, file)] = new Mark(guest.ShareServers.GetValueOrDefault(file));
    }

    /// <summary>These files are written here, are about to be, or may have been. It touches no storage.</summary>
    public void Note(IEnumerable<(ResourceId Guest, string File)> written)
    {
        var shares = NetworkMount.All();
        var isNew = false;
        foreach (var key in written)
        {
            var known = _marks.GetValueOrDefault(key);
            // A writer keeps the mount that it has begun with.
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

    /// <summary>Waits a moment for the last writes to the files that nothing writes here any more, and forgets those whose writes are over.</summary>
    /// <param name="list">Lists the guests that live here, and notes what is written.</param>
    /// <returns>That list.</returns>
    public async Task<IReadOnlyList<RunningGuest>> SettleAsync(Func<Task<IReadOnlyList<RunningGuest>>> list)
    {
        var before = _marks.ToArray();
        var guests = await list().ConfigureAwait(false);
        await SettleAsync([.. before.Where(mark => _marks.GetValueOrDefault(mark.Key) == mark.Value)]).ConfigureAwait(false);
        return guests;
    }

    /// <summary>Waits a moment for the last writes of one guest that has ended, and forgets it if they are over.</summary>
    public Task SettleAsync(ResourceId ended) => SettleAsync([.. _marks.Where(mark => mark.Key.Guest == ended)]);

    private async Task SettleAsync(List<KeyValuePair<(ResourceId Guest, string File), Mark>> ended)
    {
        if (ended.Count == 0)
            return;
        var shares = NetworkMount.All();
        await Task.WhenAll(ended.GroupBy(mark => ShareOf(mark.Key.File, shares)?.MountPoint ?? "").Select(async share =>
        {
            try
            {
                await ThreadOf(share.Key).RunAsync(() => Forget(share), Patience, time).ConfigureAwait(false);
            }
            catch (TimeoutException)
            {
                // They stay marked.
            }
        })).ConfigureAwait(false);
    }

    // On the share's thread, which goes on after its caller has given up.
    private int Forget(IEnumerable<KeyValuePair<(ResourceId Guest, string File), Mark>> ended)
    {
        var forgotten = ended.Count(mark => AreWrittenOut([(mark.Key.File, mark.Value.Server)]) && _marks.TryRemove(mark));
        if (forgotten > 0)
            changed();
        return forgotten;
    }

    /// <summary>Whether the last writes of guests that have ended are over, for a caller that cannot await.</summary>
    public static bool AreOver(IEnumerable<GuestTraits> guests)
    {
        var files = guests.SelectMany(guest => guest.WrittenOnShares, (guest, file) => (file, guest.ShareServers.GetValueOrDefault(file))).ToList();
        var areOver = false;
        return files.Count == 0 || (ThreadOf("").EndsWithin(() => areOver = AreWrittenOut(files), Patience) && areOver);
    }

    private static DeviceThread ThreadOf(string share) => Threads.GetOrAdd(share, _ => new DeviceThread("write-out"));

    // A later mount covers an earlier one.
    private static NetworkMount? ShareOf(string path, IReadOnlyList<NetworkMount> shares) =>
        shares.LastOrDefault(share => path.StartsWith(share.MountPoint.TrimEnd('/') + "/", StringComparison.Ordinal));

    // 'umount --lazy' hides a share and leaves its writes. Once it is mounted again, the kernel takes up the same files. A mount from another address is another client.
    private static bool AreWrittenOut(IEnumerable<(string Path, string? Server)> files)
    {
        var shares = NetworkMount.All();
        return files.All(file => ShareOf(file.Path, shares) is { } share && share.Address == (file.Server ?? share.Address) && IsWrittenOut(file.Path));
    }

    // A refusal is an answer of the share as well, and a write that has failed lands no more.
    private static bool IsWrittenOut(string path)
    {
        using var owner = ShareOwner.ForReading(path);
        try
        {
            using var file = SharedFile.Open(path);
            // The NFS client lets a read through its cache wait for all direct writes to the file.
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

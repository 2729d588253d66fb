using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Runtime.InteropServices;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Hypervisors.ByHand;
using AkkaHa.Devices.Network;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Hypervisors;

/// <summary>
/// What a guest that has ended was still writing to a file on a mounted share. The NFS client lets a killed process go while a write is unanswered, and repeats that write
/// when the server is back. The kernel does not tell whose such a write is. So the files of a guest that has lived here count as written until the share has answered for them.
/// </summary>
/// <param name="time">The clock.</param>
/// <param name="changed">Called when other files count as written than before.</param>
internal sealed class ShareWrites(TimeProvider time, Action changed)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);

    // One for each share: one that hangs holds up no guest of another.
    private static readonly ConcurrentDictionary<string, DeviceThread> Threads = new(StringComparer.Ordinal);

    // Each sight of a guest makes a new one. So a write-out that began before that sight does not remove it.
    private sealed class Mark(ImmutableArray<string> files)
    {
        public ImmutableArray<string> Files => files;
    }

    private readonly ConcurrentDictionary<ResourceId, Mark> _marks = new();

    /// <summary>Whether any file counts as written.</summary>
    public bool IsAnyWritten => !_marks.IsEmpty;

    /// <summary>The files of a guest that count as written.</summary>
    public ImmutableArray<string> Of(ResourceId id) => _marks.GetValueOrDefault(id)?.Files ?? [];

    /// <summary>Whether files of a guest count as written, by itself or by a guest that had them before.</summary>
    public bool AnyOf(GuestTraits guest) => _marks.Any(mark => mark.Key == guest.Id || mark.Value.Files.Intersect(guest.Disks.Concat(guest.Aliases)).Any());

    /// <summary>Takes up what the daemon before knew.</summary>
    public void Recall(IEnumerable<GuestTraits> guests)
    {
        foreach (var guest in guests.Where(guest => guest.WrittenOnShares.Count > 0))
            _marks[guest.Id] = new Mark([.. guest.WrittenOnShares]);
    }

    /// <summary>These guests live here, are about to, or may have. It touches no storage.</summary>
    public void Note(IEnumerable<GuestTraits> guests)
    {
        var shares = NetworkMount.All();
        var isNew = false;
        foreach (var guest in guests)
        {
            var before = Of(guest.Id);
            ImmutableArray<string> files = [.. before.Union(guest.Disks.Concat(guest.Aliases).Where(path => ShareOf(path, shares) is not null))];
            if (!files.IsEmpty)
                _marks[guest.Id] = new Mark(files);
            isNew |= files.Length > before.Length;
        }

        if (isNew)
            changed();
    }

    /// <summary>Waits a moment for the last writes of the guests that live here no more, and forgets those whose writes are over.</summary>
    /// <param name="list">Lists the guests that live here, and notes them.</param>
    /// <returns>That list.</returns>
    public async Task<IReadOnlyList<RunningGuest>> SettleAsync(Func<Task<IReadOnlyList<RunningGuest>>> list)
    {
        var before = _marks.ToArray();
        var guests = await list().ConfigureAwait(false);
        await SettleAsync([.. before.Where(mark => _marks.GetValueOrDefault(mark.Key) == mark.Value)]).ConfigureAwait(false);
        return guests;
    }

    /// <summary>Waits a moment for the last writes of one guest that has ended, and forgets it if they are over.</summary>
    public Task SettleAsync(ResourceId ended) => _marks.TryGetValue(ended, out var mark) ? SettleAsync([KeyValuePair.Create(ended, mark)]) : Task.CompletedTask;

    private async Task SettleAsync(List<KeyValuePair<ResourceId, Mark>> ended)
    {
        if (ended.Count == 0)
            return;
        var shares = NetworkMount.All();
        await Task.WhenAll(ended.GroupBy(mark => ShareOf(mark.Value.Files[0], shares) ?? "").Select(async share =>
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
    private int Forget(IEnumerable<KeyValuePair<ResourceId, Mark>> ended)
    {
        var forgotten = ended.Count(mark => AreWrittenOut(mark.Value.Files) && _marks.TryRemove(mark));
        if (forgotten > 0)
            changed();
        return forgotten;
    }

    /// <summary>Whether the last writes of guests that have ended are over, for a caller that cannot await.</summary>
    public static bool AreOver(IEnumerable<GuestTraits> guests)
    {
        List<string> files = [.. guests.SelectMany(guest => guest.WrittenOnShares)];
        var areOver = false;
        return files.Count == 0 || (ThreadOf("").EndsWithin(() => areOver = AreWrittenOut(files), Patience) && areOver);
    }

    private static DeviceThread ThreadOf(string share) => Threads.GetOrAdd(share, _ => new DeviceThread("write-out"));

    private static string? ShareOf(string path, IReadOnlyList<NetworkMount> shares) =>
        shares.FirstOrDefault(share => path.StartsWith(share.MountPoint.TrimEnd('/') + "/", StringComparison.Ordinal))?.MountPoint;

    // 'umount --lazy' hides a share and leaves its writes. Once it is mounted again, the kernel takes up the same files.
    private static bool AreWrittenOut(IEnumerable<string> files)
    {
        var shares = NetworkMount.All();
        return files.All(file => ShareOf(file, shares) is not null && IsWrittenOut(file));
    }

    // A refusal is an answer of the share as well, and a write that has failed lands no more.
    private static bool IsWrittenOut(string path)
    {
        var file = LibC.Open(path, LibC.OReadOnly | LibC.OCloseOnExec, 0);
        if (file < 0)
            return Marshal.GetLastPInvokeError() is not (LibC.EMFile or LibC.ENFile);
        // The NFS client lets a read through its cache wait for all direct writes to the file.
        LibC.Read(file, out _, 1);
        LibC.Fsync(file);
        LibC.Close(file);
        return true;
    }
}

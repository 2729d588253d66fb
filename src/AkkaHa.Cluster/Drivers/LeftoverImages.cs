using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Resources;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Storage;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Drivers;

/// <summary>
/// Records that this node's guests do not write the overlays beside their disks, such as an incremental backup. After a
/// failure nobody could tell those from an unrecorded snapshot, and they would block the failover.
/// </summary>
internal sealed class LeftoverImages(DriverContext node, string driver, ILiveDisks disks)
{
    private static readonly TimeSpan _commitTimeout = TimeSpan.FromSeconds(10);

    // A failover changes the platform's files all the time, and each search reads the storage.
    private static readonly TimeSpan _pause = TimeSpan.FromSeconds(1);

    private readonly OverlayFinder _finder = new(node.Time);
    private Dictionary<ResourceId, NoteDisks> _noted = [];
    private Task _step = Task.CompletedTask;
    private (string? Stamp, int Guests) _searched;

    /// <summary>Starts a search if the platform's files have changed, as they do when a job begins or ends.</summary>
    public void Step(string? stamp, IReadOnlyList<ResourceRecord> guests, CancellationToken stop)
    {
        var now = (stamp, guests.Count(RunsHere));
        if (_step.IsCompleted && now != _searched)
            _step = RunAsync(now, guests, stop);
    }

    /// <summary>Searches once, and returns whether all that it has found is committed.</summary>
    public async Task<bool> NoteAsync(IReadOnlyList<ResourceRecord> guests, CancellationToken stop)
    {
        var own = guests.Where(RunsHere).ToList();
        var known = guests.SelectMany(PathsOf).ToHashSet(StringComparer.Ordinal);
        var overlays = await _finder.FindAsync(own.SelectMany(PathsOf), known.Contains).ConfigureAwait(false);
        var (before, backups, isComplete) = (_noted, disks.BackupFiles(), true);
        _noted = [];
        foreach (var guest in own)
        {
            // The disks are read after the search, so the note covers no overlay that the guest has begun to write.
            var newest = PathsOf(guest).Max(path => overlays.GetValueOrDefault(path)?.WrittenAt);
            var isRuledOut = newest is not null && !(newest <= guest.StartedAt)
                && disks.WritesOnlyDisksOf(guest.Running);
            var note = new NoteDisks(guest.Id, isRuledOut ? newest!.Value : default)
            {
                BackupFiles = [.. backups[guest.Definition.Uuid]],
            };
            var last = before.GetValueOrDefault(guest.Id) ?? new(guest.Id, default) { BackupFiles = guest.BackupFiles };
            var isNew = (isRuledOut && note.At != last.At) || !note.BackupFiles.SequenceEqual(last.BackupFiles);
            var isCommitted = !isNew || await CommitAsync(note, stop).ConfigureAwait(false);
            _noted[guest.Id] = isNew && isCommitted ? note : last;
            isComplete &= isCommitted;
        }

        return isComplete;
    }

    private static IEnumerable<string> PathsOf(ResourceRecord guest) => guest.Running.Disks.Select(disk => disk.Path);

    private bool RunsHere(ResourceRecord guest) =>
        guest.Actual == ActualState.Started && guest.Owner?.Node == node.Self;

    private async Task RunAsync((string?, int) now, IReadOnlyList<ResourceRecord> guests, CancellationToken stop)
    {
        if (await NoteAsync(guests, stop).ConfigureAwait(false))
            _searched = now;
        await Task.Delay(_pause, node.Time, stop).ConfigureAwait(false);
    }

    private async Task<bool> CommitAsync(NoteDisks note, CancellationToken stop)
    {
        try
        {
            var submit = new Submit(note) { By = $"{driver}@{node.Self}", SkipsAdmission = true };
            return await node.Ask(submit, _commitTimeout, stop).ConfigureAwait(false) is CommandAccepted;
        }
        catch (Exception e) when (e is not OutOfMemoryException && !stop.IsCancellationRequested)
        {
            return false;
        }
    }
}

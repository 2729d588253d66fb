using System.Text.Json;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Inventory.Records;

/// <summary>
/// The records of a node's guests, kept in memory and as one file per guest in each directory. A record is written
/// before the guest starts, and removed only when the guest is known not to run: an extra record costs a status call,
/// but a missing one would hide a guest. A missing file is therefore rewritten as long as another copy exists.
/// </summary>
/// <remarks>
/// The second directory is on a disk, which may hang while guests must be reported and killed. It is read at startup,
/// and never written under the lock.
/// </remarks>
internal sealed class GuestRecords
{
    private const string Suffix = ".guest.json";

    // A timeout fails a start, so a start waits longer for a busy disk. Other operations go on without the copy.
    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);

    private readonly string _directory;
    private readonly string? _second;
    private readonly CopyRounds<List<ResourceId>> _copies;
    private readonly TimeProvider _time;
    private readonly Lock _lock = new();
    private readonly Dictionary<ResourceId, GuestRecord> _known = [];

    // Guests that are known not to run but whose files could not be deleted, as on a read-only disk.
    private readonly Dictionary<ResourceId, Token> _stopped = [];

    // Guests whose copies are still to be written or deleted.
    private readonly HashSet<ResourceId> _changed = [];

    // Includes the second directory until everything that an earlier daemon left there has been read.
    private string[] _directoriesToRead;

    /// <summary>
    /// Loads an earlier daemon's records. <paramref name="second"/> is an optional directory that service managers do
    /// not empty.
    /// </summary>
    public GuestRecords(string directory, string? second, TimeProvider time)
    {
        (_directory, _second, _time) = (directory, second, time);
        _copies = new("the copies of the guests' records", Copy, time);
        _directoriesToRead = second is null ? [directory] : [directory, second];
        try
        {
            ReadAll();
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            // The next listing tries again, and throws to its caller.
        }
    }

    /// <summary>Whether a directory has any record. Its guest has no known process, so it may be alive.</summary>
    public static bool HasAny(string directory, IEnumerable<ResourceId>? except = null) =>
        Directory.Exists(directory)
        && Directory.EnumerateFiles(directory, "*" + Suffix)
            .Except((except ?? []).Select(id => PathIn(directory, id))).Any();

    /// <summary>Records a stopped guest that is about to start. If this throws, no record is kept.</summary>
    /// <exception cref="IOException">No copy can be written, so a later daemon would not find the guest.</exception>
    /// <exception cref="TimeoutException">The disk of the second directory does not respond.</exception>
    public async Task WriteAsync(GuestRecord record, CancellationToken cancellationToken)
    {
        var problem = Note(record);
        try
        {
            var copying = _copies.UpdateAsync();
            if (!await copying.IsCompletedWithinAsync(StartTimeout, _time, cancellationToken).ConfigureAwait(false))
                throw new TimeoutException(
                    FormattableString.Invariant($"{_second} did not answer within {StartTimeout.TotalSeconds:0} s"));
            if ((await copying.ConfigureAwait(false)).Contains(record.Definition.Id) && problem is not null)
                throw new IOException(problem.Message, problem);
        }
        catch
        {
            _ = RemoveAsync(record.Definition.Id);
            throw;
        }
    }

    /// <summary>
    /// Records a guest that already runs. A full or hung disk must not hide it, so the files are written as soon as
    /// possible.
    /// </summary>
    public Task KeepAsync(GuestRecord record)
    {
        Note(record);
        return _copies.UpdateAsync().IsCompletedWithinAsync(Timeout, _time);
    }

    /// <summary>
    /// Forgets a guest at once, and waits briefly for its copy to be deleted: the watchdog feeder treats that file as a
    /// live guest.
    /// </summary>
    public Task RemoveAsync(ResourceId id)
    {
        lock (_lock)
        {
            _known.Remove(id, out var record);
            _changed.Add(id);
            // A remaining file means that the guest may be alive, and the next daemon queries it again.
            var mayHaveFile = !BestEffort.Try(() => Delete(_directory, id)) || _directoriesToRead.Contains(_second);
            if (mayHaveFile && record is not null)
                _stopped[id] = record.Token;
        }

        return _copies.UpdateAsync().IsCompletedWithinAsync(Timeout, _time);
    }

    /// <summary>Waits briefly for the copies that are being written.</summary>
    public Task SettleAsync() => _copies.Done.IsCompletedWithinAsync(Timeout, _time);

    public GuestRecord? Find(ResourceId id)
    {
        lock (_lock)
        {
            if (!_known.TryGetValue(id, out var record)
                && Read([.. PathsOf(id).Where(File.Exists)]) is { } stored && !IsStopped(stored))
                _known[id] = record = stored;
            return record;
        }
    }

    /// <summary>The records in memory. No file is read, so it cannot fail.</summary>
    public IReadOnlyList<GuestRecord> Known()
    {
        lock (_lock)
            return [.. _known.Values];
    }

    public IReadOnlyList<GuestRecord> All()
    {
        lock (_lock)
        {
            ReadAll();
            foreach (var record in _known.Values.Where(record => !File.Exists(PathIn(_directory, record.Definition.Id))))
                BestEffort.Try(() => Write(_directory, record));
            _ = _copies.UpdateAsync();
            return [.. _known.Values.OrderBy(record => record.Name, StringComparer.Ordinal)];
        }
    }

    private void ReadAll()
    {
        var files = _directoriesToRead.Where(Directory.Exists)
            .SelectMany(directory => Directory.GetFiles(directory, "*" + Suffix)).ToLookup(Path.GetFileName);
        foreach (var copies in files)
        {
            if (Read([.. copies]) is { } stored && !IsStopped(stored))
                _known.TryAdd(stored.Definition.Id, stored);
        }

        _directoriesToRead = [_directory];
    }

    /// <returns>The error of writing it to the run directory; null on success.</returns>
    private Exception? Note(GuestRecord record)
    {
        lock (_lock)
        {
            _known[record.Definition.Id] = record;
            _stopped.Remove(record.Definition.Id);
            _changed.Add(record.Definition.Id);
            return BestEffort.FailureOf(() => Write(_directory, record));
        }
    }

    /// <returns>The guests whose copies are out of date; the next round tries them again.</returns>
    private List<ResourceId> Copy()
    {
        Dictionary<ResourceId, GuestRecord> known;
        List<ResourceId> changed;
        lock (_lock)
        {
            known = new(_known);
            changed = [.. _changed];
            _changed.Clear();
        }

        if (_second is not { } second)
            return [.. known.Keys];
        Action Update(ResourceId id) =>
            known.TryGetValue(id, out var record) ? () => Write(second, record) : () => Delete(second, id);
        var failed = changed.Union(known.Keys.Where(id => !File.Exists(PathIn(second, id))))
            .Where(id => !BestEffort.Try(Update(id))).ToList();
        lock (_lock)
            _changed.UnionWith(failed);
        return failed;
    }

    private bool IsStopped(GuestRecord stored) =>
        _stopped.TryGetValue(stored.Definition.Id, out var last) && !(stored.Token > last);

    private static string PathIn(string directory, ResourceId id) => Path.Combine(directory, VmDefinition.NameOf(id) + Suffix);

    private IEnumerable<string> PathsOf(ResourceId id) => _directoriesToRead.Select(directory => PathIn(directory, id));

    private static void Delete(string directory, ResourceId id)
    {
        if (File.Exists(PathIn(directory, id)))
            File.Delete(PathIn(directory, id));
    }

    private static void Write(string directory, GuestRecord record)
    {
        Directory.CreateDirectory(directory);
        var stored = new Stored(
            record.Definition.Id.ToString(), record.Definition.Uuid, record.Definition.MemoryMib, record.Definition.Cpus,
            [.. record.Definition.Disks.Select(d => d.Path)], GuestToken.Format(record.Token), record.HasStarted,
            record.StartArguments?.ToArray(), record.Command?.ToArray());
        AtomicFile.Write(PathIn(directory, record.Definition.Id), JsonSerializer.Serialize(stored));
    }

    /// <summary>The newest readable copy; null if there is none.</summary>
    private static GuestRecord? Read(IReadOnlyList<string> copies)
    {
        GuestRecord? newest = null;
        Exception? problem = null;
        foreach (var path in copies)
        {
            try
            {
                var record = Read(path);
                if (newest is null || record.Token > newest.Token || (record.Token == newest.Token && record.HasStarted))
                    newest = record;
            }
            catch (Exception e) when (e is JsonException or FormatException)
            {
                problem = new InvalidOperationException(
                    $"{path} is not a readable guest record ({e.Message}). Check whether that guest is running, "
                    + "stop it if so, and delete the file.",
                    e);
            }
        }

        return newest is null && problem is not null ? throw problem : newest;
    }

    private static GuestRecord Read(string path)
    {
        var text = CheckedFile.ReadText(path) ?? throw CheckedFile.Damaged(path);
        var stored = JsonSerializer.Deserialize<Stored>(text) ?? throw new JsonException("it is empty");
        var definition = new VmDefinition(
            ResourceId.Parse(stored.Id), stored.Uuid, [.. stored.Disks.Select(d => new VmDisk(d))])
        {
            MemoryMib = stored.MemoryMib,
            Cpus = stored.Cpus,
        };
        return new GuestRecord(definition, GuestToken.Parse(stored.Token) ?? Token.None)
        {
            HasStarted = stored.HasStarted,
            StartArguments = stored.StartArguments,
            Command = stored.Command,
        };
    }

    private sealed record Stored(
        string Id, Guid Uuid, int MemoryMib, int Cpus, string[] Disks, string Token,
        bool HasStarted = false, string[]? StartArguments = null, string[]? Command = null);
}

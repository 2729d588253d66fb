using System.Text.Json;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Hypervisors.Commands;

/// <summary>
/// The records of a node's guests: in memory, and a file each in every folder. A record is there before the guest is started and goes only when the
/// guest is known not to run: one too many costs a question, one too few would hide a guest. So a file that is gone says nothing as long as another
/// copy stands, and is written again.
/// </summary>
/// <remarks>The second folder is on a disk, which may hang while guests must be told and killed: it is read at the start, and never written under the lock.</remarks>
internal sealed class GuestRecords
{
    private const string Suffix = ".guest.json";

    // A start fails when its time is over, so it bears with a busy disk. All else goes on, and the copy follows.
    private static readonly TimeSpan StartPatience = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);

    private readonly string _folder;
    private readonly string? _second;
    private readonly CopyRounds<List<ResourceId>> _copies;
    private readonly TimeProvider _time;
    private readonly Lock _turn = new();
    private readonly Dictionary<ResourceId, GuestRecord> _known = [];

    // Guests that are known not to run, and whose files could not be deleted: a disk may take nothing in any more.
    private readonly Dictionary<ResourceId, Token> _ended = [];

    // Guests whose copies are still to be written or deleted.
    private readonly HashSet<ResourceId> _changed = [];

    // The second folder is among them until all that an earlier daemon has left there is known.
    private string[] _foldersToRead;

    /// <summary>Reads what an earlier daemon has left.</summary>
    /// <param name="folder">The run directory.</param>
    /// <param name="second">A folder that service managers do not empty; null without one.</param>
    /// <param name="time">The clock.</param>
    public GuestRecords(string folder, string? second, TimeProvider time)
    {
        (_folder, _second, _time) = (folder, second, time);
        _copies = new("the copies of the guests' records", Copy, time);
        _foldersToRead = second is null ? [folder] : [folder, second];
        try
        {
            ReadAll();
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            // It is tried again for who asks for the guests, and told to them.
        }
    }

    /// <summary>Whether any guest may live by the records of that folder.</summary>
    public static bool HasAny(string folder) => Directory.Exists(folder) && Directory.EnumerateFiles(folder, "*" + Suffix).Any();

    /// <summary>Keeps the record of a guest that is known not to run and is about to be started. Where this throws, none is kept.</summary>
    /// <exception cref="IOException">It cannot be written anywhere: a later daemon would not find the guest.</exception>
    /// <exception cref="TimeoutException">The disk of the second folder does not answer.</exception>
    public async Task WriteAsync(GuestRecord record, CancellationToken cancellationToken)
    {
        var problem = Note(record);
        try
        {
            var copying = _copies.UpdateAsync();
            if (!await copying.IsCompletedWithinAsync(StartPatience, _time, cancellationToken).ConfigureAwait(false))
                throw new TimeoutException(FormattableString.Invariant($"{_second} did not answer within {StartPatience.TotalSeconds:0} s"));
            if ((await copying.ConfigureAwait(false)).Contains(record.Definition.Id) && problem is not null)
                throw new IOException(problem.Message, problem);
        }
        catch
        {
            _ = RemoveAsync(record.Definition.Id);
            throw;
        }
    }

    /// <summary>Keeps the record of a guest that runs already. A disk that is full or hangs must not make a secret of it; the files are written as soon as they can be.</summary>
    public Task KeepAsync(GuestRecord record)
    {
        Note(record);
        return _copies.UpdateAsync().IsCompletedWithinAsync(Patience, _time);
    }

    /// <summary>Forgets a guest at once, and waits a moment for its copy to go: the watchdog's feeder takes that for a guest.</summary>
    public Task RemoveAsync(ResourceId id)
    {
        lock (_turn)
        {
            _known.Remove(id, out var record);
            _changed.Add(id);
            // A file that stays stands for a guest that may live, and the next daemon asks for it again.
            if ((Problem(() => Delete(_folder, id)) is not null || _foldersToRead.Contains(_second)) && record is not null)
                _ended[id] = record.Token;
        }

        return _copies.UpdateAsync().IsCompletedWithinAsync(Patience, _time);
    }

    /// <summary>Waits a moment for the copies that are under way.</summary>
    public Task SettleAsync() => _copies.Done.IsCompletedWithinAsync(Patience, _time);

    public GuestRecord? Find(ResourceId id)
    {
        lock (_turn)
        {
            if (!_known.TryGetValue(id, out var record) && Read([.. PathsOf(id).Where(File.Exists)]) is { } stored && !HasEnded(stored))
                _known[id] = record = stored;
            return record;
        }
    }

    /// <summary>Those that were read or written before. No file is read, so it cannot fail.</summary>
    public IReadOnlyList<GuestRecord> Known()
    {
        lock (_turn)
            return [.. _known.Values];
    }

    public IReadOnlyList<GuestRecord> All()
    {
        lock (_turn)
        {
            ReadAll();
            foreach (var record in _known.Values.Where(record => !File.Exists(PathIn(_folder, record.Definition.Id))))
                Problem(() => Write(_folder, record));
            _ = _copies.UpdateAsync();
            return [.. _known.Values.OrderBy(record => record.Name, StringComparer.Ordinal)];
        }
    }

    private void ReadAll()
    {
        var files = _foldersToRead.Where(Directory.Exists).SelectMany(folder => Directory.GetFiles(folder, "*" + Suffix)).ToLookup(Path.GetFileName);
        foreach (var copies in files)
        {
            if (Read([.. copies]) is { } stored && !HasEnded(stored))
                _known.TryAdd(stored.Definition.Id, stored);
        }

        _foldersToRead = [_folder];
    }

    /// <returns>What kept it from being written in the run directory; null if nothing did.</returns>
    private Exception? Note(GuestRecord record)
    {
        lock (_turn)
        {
            _known[record.Definition.Id] = record;
            _ended.Remove(record.Definition.Id);
            _changed.Add(record.Definition.Id);
            return Problem(() => Write(_folder, record));
        }
    }

    /// <returns>The guests whose copies are not as they should be; the next round tries them again.</returns>
    private List<ResourceId> Copy()
    {
        Dictionary<ResourceId, GuestRecord> known;
        List<ResourceId> changed;
        lock (_turn)
        {
            known = new(_known);
            changed = [.. _changed];
            _changed.Clear();
        }

        if (_second is not { } second)
            return [.. known.Keys];
        var failed = changed.Union(known.Keys.Where(id => !File.Exists(PathIn(second, id))))
            .Where(id => Problem(known.TryGetValue(id, out var record) ? () => Write(second, record) : () => Delete(second, id)) is not null).ToList();
        lock (_turn)
            _changed.UnionWith(failed);
        return failed;
    }

    private bool HasEnded(GuestRecord stored) => _ended.TryGetValue(stored.Definition.Id, out var last) && !(stored.Token > last);

    private static string PathIn(string folder, ResourceId id) => Path.Combine(folder, VmDefinition.NameOf(id) + Suffix);

    private IEnumerable<string> PathsOf(ResourceId id) => _foldersToRead.Select(folder => PathIn(folder, id));

    private static Exception? Problem(Action write)
    {
        try
        {
            write();
            return null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return e;
        }
    }

    private static void Delete(string folder, ResourceId id)
    {
        if (File.Exists(PathIn(folder, id)))
            File.Delete(PathIn(folder, id));
    }

    private static void Write(string folder, GuestRecord record)
    {
        Directory.CreateDirectory(folder);
        var stored = new Stored(
            record.Definition.Id.ToString(), record.Definition.Uuid, record.Definition.MemoryMib, record.Definition.Cpus,
            [.. record.Definition.Disks.Select(d => d.Path)], GuestToken.Format(record.Token), record.HasStarted, record.StartArguments?.ToArray(), record.Command?.ToArray());
        WholeFile.Write(PathIn(folder, record.Definition.Id), JsonSerializer.Serialize(stored));
    }

    /// <summary>The newest of the copies that can be read; null where there is none.</summary>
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
        var stored = JsonSerializer.Deserialize<Stored>(File.ReadAllText(path)) ?? throw new JsonException("it is empty");
        var definition = new VmDefinition(ResourceId.Parse(stored.Id), stored.Uuid, [.. stored.Disks.Select(d => new VmDisk(d))])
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

    private sealed record Stored(string Id, Guid Uuid, int MemoryMib, int Cpus, string[] Disks, string Token, bool HasStarted = false, string[]? StartArguments = null, string[]? Command = null);
}

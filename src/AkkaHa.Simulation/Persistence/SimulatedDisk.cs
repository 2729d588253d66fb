using System.Collections.Immutable;
using Akka.Persistence;
using AkkaHa.Core.Log;
using AkkaHa.Protocol.Wire.StateLog;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Persistence;

/// <summary>The current condition of a node's disk.</summary>
internal enum DiskHealth
{
    Healthy,

    /// <summary>Every write takes seconds.</summary>
    Slow,

    Full,

    /// <summary>Writes and reads fail.</summary>
    Broken,
}

/// <summary>
/// The disk with a node's journal and snapshots. After a power cut, each unsynced write is randomly lost, complete or
/// partial.
/// </summary>
internal sealed class SimulatedDisk(string node, Chance chance, Trace trace)
{
    private readonly Dictionary<string, List<IPersistentRepresentation>> _journals = new(StringComparer.Ordinal);
    private readonly Dictionary<string, long> _highest = new(StringComparer.Ordinal);
    private readonly List<PendingWrite> _pending = [];

    // Stands for the mark that a real node keeps beside its journal.
    private bool _hasLostTail;

    public DiskHealth Health { get; set; }

    /// <summary>Whether a record has changed in a way that no checksum shows.</summary>
    public bool IsAltered { get; private set; }

    public bool IsTampered => IsAltered || _hasLostTail || Records.Any(record => record is StoredBytes);

    private IEnumerable<object> Records =>
        _journals.Values.SelectMany(journal => journal).Select(e => e.Payload)
            .Concat(Snapshots.Select(s => s.Snapshot));

    /// <summary>Called for each event when it becomes durable.</summary>
    public Action<object>? Durable { get; set; }

    public List<(SnapshotMetadata Metadata, object Snapshot)> Snapshots { get; } = [];

    public TimeSpan WriteTime() => Health == DiskHealth.Slow
        ? chance.Span(TimeSpan.FromSeconds(0.5), TimeSpan.FromSeconds(4))
        : chance.Span(TimeSpan.FromMilliseconds(0.3), TimeSpan.FromMilliseconds(4));

    public PendingWrite Begin(ImmutableArray<IPersistentRepresentation> events)
    {
        var write = new PendingWrite(events);
        _pending.Add(write);
        return write;
    }

    /// <summary>Syncs a write.</summary>
    /// <exception cref="IOException">The write failed, and nothing of it is stored.</exception>
    public void Finish(PendingWrite write)
    {
        _pending.Remove(write);
        if (Health == DiskHealth.Full)
            throw new IOException($"{node}: no space left on device");
        if (Health == DiskHealth.Broken)
            throw new IOException($"{node}: input/output error");
        // Like the table's UNIQUE constraint. A late write of a terminated actor system may arrive among the next one's
        // writes.
        if (IsTaken(write.Events))
            throw new IOException($"{node}: an event with that number is there already");
        Keep(write.Events);
    }

    /// <summary>The writer has died or lost power. A random prefix of each pending write is kept.</summary>
    public void Interrupt()
    {
        foreach (var write in _pending)
        {
            var kept = chance.Below(3) switch { 0 => 0, 1 => write.Events.Length, _ => chance.Between(0, write.Events.Length) };
            if (IsTaken(write.Events))
                continue;
            trace.Add(node, FormattableString.Invariant($"disk: of {write.Events.Length} events under way {kept} are there"));
            Keep(write.Events[..kept]);
        }

        _pending.Clear();
    }

    /// <summary>Stores a snapshot before the run begins.</summary>
    public void Begin(string persistenceId, object snapshot)
    {
        Snapshots.Add((new SnapshotMetadata(persistenceId, 1, DateTime.UnixEpoch), snapshot));
        _highest[persistenceId] = 1;
    }

    public long Highest(string persistenceId)
    {
        ThrowIfBroken();
        return _highest.GetValueOrDefault(persistenceId);
    }

    public IReadOnlyList<IPersistentRepresentation> Read(string persistenceId)
    {
        ThrowIfBroken();
        return _journals.GetValueOrDefault(persistenceId) is { } journal ? [.. journal] : [];
    }

    public void DeleteTo(string persistenceId, long sequenceNr) =>
        _journals.GetValueOrDefault(persistenceId)?.RemoveAll(e => e.SequenceNr <= sequenceNr);

    public DiskCopy Copy(string persistenceId) => new(
        [.. Read(persistenceId)],
        _highest.GetValueOrDefault(persistenceId),
        [.. Snapshots.Where(s => s.Metadata.PersistenceId == persistenceId)]);

    /// <summary>Replaces a journal with a backup, and appends the given events.</summary>
    public void Restore(string persistenceId, DiskCopy copy, ImmutableArray<object> then)
    {
        Snapshots.RemoveAll(s => s.Metadata.PersistenceId == persistenceId);
        Snapshots.AddRange(copy.Snapshots);
        _journals[persistenceId] = [.. copy.Journal];
        _highest[persistenceId] = copy.Highest;
        Keep([.. then.Select((e, n) => new Persistent(e, copy.Highest + 1 + n, persistenceId))]);
    }

    /// <summary>The damage that a daemon can find by reading the journal; null if there is none.</summary>
    public string? FindDamage() =>
        Health == DiskHealth.Broken ? null
        : _hasLostTail ? "its newest records are missing"
        : Records.OfType<StoredBytes>().Select(record => JournalRecord.Damage(record.Manifest, record.Bytes))
            .FirstOrDefault(damage => damage is not null);

    public void DamageRecord(string persistenceId, Chance damage)
    {
        var journal = _journals.GetValueOrDefault(persistenceId) ?? [];
        if (Snapshots.Count > 0 && (journal.Count == 0 || damage.Is(0.3)))
            Snapshots[^1] = Snapshots[^1] with { Snapshot = StoredBytes.Of(Snapshots[^1].Snapshot).Damaged(damage) };
        else if (journal.Count > 0 && damage.Below(journal.Count) is var at)
            journal[at] = journal[at].WithPayload(StoredBytes.Of(journal[at].Payload).Damaged(damage));
    }

    public void LoseTail(string persistenceId, int records)
    {
        if (_journals.GetValueOrDefault(persistenceId) is not { } journal || journal.Count <= records)
            return;
        journal.RemoveRange(journal.Count - records, records);
        (_highest[persistenceId], _hasLostTail) = (journal[^1].SequenceNr, true);
    }

    /// <summary>Replaces the newest record for which the function returns another.</summary>
    public void Alter(string persistenceId, Func<object, object?> alter)
    {
        var journal = _journals.GetValueOrDefault(persistenceId) ?? [];
        if (journal.FindLastIndex(e => alter(e.Payload) is not null) is not (>= 0 and var at))
            return;
        (journal[at], IsAltered) = (journal[at].WithPayload(alter(journal[at].Payload)), true);
    }

    /// <summary>Replaces the journal by a snapshot.</summary>
    public void Replace(string persistenceId, object snapshot, long sequenceNr)
    {
        // A replica that has read an altered record keeps it in its snapshot, until it is reset.
        var staysAltered = IsAltered && snapshot is ReplicaImage image && image.Events.Any(e => e is EntriesAppended);
        Wipe();
        Snapshots.Add((new SnapshotMetadata(persistenceId, sequenceNr, DateTime.UnixEpoch), snapshot));
        (_highest[persistenceId], IsAltered) = (sequenceNr, staysAltered);
    }

    public void Wipe()
    {
        _hasLostTail = IsAltered = false;
        _journals.Clear();
        _highest.Clear();
        Snapshots.Clear();
    }

    private bool IsTaken(ImmutableArray<IPersistentRepresentation> events) =>
        events.Any(e => e.SequenceNr <= _highest.GetValueOrDefault(e.PersistenceId));

    private void Keep(ImmutableArray<IPersistentRepresentation> events)
    {
        foreach (var one in events)
        {
            if (!_journals.TryGetValue(one.PersistenceId, out var journal))
                _journals[one.PersistenceId] = journal = [];
            journal.Add(one);
            _highest[one.PersistenceId] = Math.Max(_highest.GetValueOrDefault(one.PersistenceId), one.SequenceNr);
            Durable?.Invoke(one.Payload);
        }
    }

    private void ThrowIfBroken()
    {
        if (Health == DiskHealth.Broken)
            throw new IOException($"{node}: input/output error");
    }
}

/// <summary>Events that are not synced yet.</summary>
internal sealed record PendingWrite(ImmutableArray<IPersistentRepresentation> Events);

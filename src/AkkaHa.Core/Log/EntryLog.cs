using System.Collections.Immutable;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Log;

/// <summary>An immutable log: an optional snapshot, then entries without gaps.</summary>
internal sealed class EntryLog
{
    private readonly ImmutableList<LogEntry> _entries;

    private EntryLog(LogSnapshot? snapshot, ImmutableList<LogEntry> entries, ImmutableList<Configuration> configurations)
    {
        Snapshot = snapshot;
        _entries = entries;
        Configurations = configurations;
    }

    /// <summary>The log of a replica that has never received an entry.</summary>
    public static EntryLog Empty { get; } = new(null, [], []);

    /// <summary>
    /// The snapshot that replaces the entries before <see cref="FirstIndex"/>; null if there is none.
    /// </summary>
    public LogSnapshot? Snapshot { get; }

    /// <summary>The snapshot's configuration and all that the entries set, oldest first.</summary>
    public ImmutableList<Configuration> Configurations { get; }

    /// <summary>The newest configuration, committed or not; null while the log is empty.</summary>
    public Configuration? Configuration => Configurations.IsEmpty ? null : Configurations[^1];

    /// <summary>The index of the first entry after the snapshot.</summary>
    public long FirstIndex => (Snapshot?.Index ?? -1) + 1;

    /// <summary>The index of the last entry; -1 if there never was one.</summary>
    public long LastIndex => FirstIndex + _entries.Count - 1;

    /// <summary>The last entry's epoch; <see cref="Epoch.None"/> if there never was an entry.</summary>
    public Epoch LastEpoch => _entries.IsEmpty ? Snapshot?.Epoch ?? Epoch.None : _entries[^1].Epoch;

    /// <summary>Whether there never was an entry.</summary>
    public bool IsEmpty => LastIndex < 0;

    /// <summary>The entry at an index, which must be after the snapshot.</summary>
    public LogEntry this[long index] => _entries[checked((int)(index - FirstIndex))];

    /// <summary>
    /// The epoch of the entry at an index: <see cref="Epoch.None"/> at -1, and null beyond the end or before the
    /// snapshot's last entry.
    /// </summary>
    public Epoch? EpochAt(long index)
    {
        if (index == -1)
            return Epoch.None;
        if (index == Snapshot?.Index)
            return Snapshot.Epoch;
        return index >= FirstIndex && index <= LastIndex ? this[index].Epoch : null;
    }

    /// <summary>Up to <paramref name="max"/> entries from an index on, which must be after the snapshot.</summary>
    public ImmutableArray<LogEntry> Slice(long from, long max)
    {
        var count = (int)Math.Min(max, LastIndex - from + 1);
        return count <= 0 ? [] : [.. _entries.GetRange(checked((int)(from - FirstIndex)), count)];
    }

    /// <summary>The entries for one message: at least one, and more until their weights reach the limit.</summary>
    internal ImmutableArray<LogEntry> Batch(long from, long max)
    {
        var (count, weight) = (0, 0L);
        while (weight < max && from + count <= LastIndex)
            weight += this[from + count++].Command.Weight();
        return Slice(from, count);
    }

    /// <summary>The total weight of the entries minus their number.</summary>
    internal long ExtraWeight { get; private init; }

    /// <summary>All entries after the snapshot.</summary>
    public IEnumerable<LogEntry> Entries => _entries;

    /// <summary>Appends entries.</summary>
    /// <exception cref="InvariantViolation">They leave a gap, an epoch decreases, or genesis is misplaced.</exception>
    public EntryLog Append(ImmutableArray<LogEntry> entries)
    {
        var (index, epoch, configurations) = (LastIndex, LastEpoch, Configurations);
        foreach (var entry in entries)
        {
            if (entry.Index != index + 1)
                throw new InvariantViolation(FormattableString.Invariant(
                    $"The log ends with entry {index}, and entry {entry.Index} was to follow: there would be a gap."));
            if (entry.Epoch < epoch)
                throw new InvariantViolation(FormattableString.Invariant(
                    $"Entry {entry.Index} of epoch {entry.Epoch} was to follow an entry of the later epoch {epoch}."));
            if (entry.Index == 0 != entry.Command is Genesis)
                throw new InvariantViolation(FormattableString.Invariant(
                    $"Entry {entry.Index} is {entry.Command.Describe()}, but genesis is entry 0 and no other."));
            (index, epoch) = (entry.Index, entry.Epoch);
            if (ConfigurationOf(entry, configurations) is { } configuration)
                configurations = configurations.Add(configuration);
        }
        return new EntryLog(Snapshot, _entries.AddRange(entries), configurations)
        {
            ExtraWeight = ExtraWeight + entries.Sum(ExtraWeightOf),
        };
    }

    /// <summary>Removes the entries from an index on.</summary>
    public EntryLog TruncateFrom(long index)
    {
        if (index < FirstIndex)
            throw new InvariantViolation(FormattableString.Invariant(
                $"The log was to be truncated from entry {index} on, but all before entry {FirstIndex} is in a snapshot and committed."));
        if (index > LastIndex)
            return this;
        var keep = checked((int)(index - FirstIndex));
        return new EntryLog(
            Snapshot, _entries.RemoveRange(keep, _entries.Count - keep), Configurations.RemoveAll(c => c.Index >= index))
        {
            ExtraWeight = _entries.Take(keep).Sum(ExtraWeightOf),
        };
    }

    /// <summary>
    /// Replaces the entries up to a snapshot's index with the snapshot. Later entries are kept only if the log matches
    /// the snapshot at that index.
    /// </summary>
    public EntryLog CutAt(LogSnapshot snapshot)
    {
        if (snapshot.Index < FirstIndex)
            return this;
        if (EpochAt(snapshot.Index) != snapshot.Epoch)
            return new EntryLog(snapshot, [], [snapshot.Configuration]);
        return new EntryLog(
            snapshot,
            _entries.RemoveRange(0, checked((int)(snapshot.Index - FirstIndex + 1))),
            [snapshot.Configuration, .. Configurations.Where(c => c.Index > snapshot.Index)])
        {
            ExtraWeight = _entries.Where(entry => entry.Index > snapshot.Index).Sum(ExtraWeightOf),
        };
    }

    /// <summary>Whether the log contains a committed configuration, or a successor of it.</summary>
    public bool Knows(Configuration committed) =>
        Configuration is { } newest && newest.Version >= committed.Version
        && (newest.Generation > committed.Generation
            || committed.Index < 0
            || Snapshot?.Configuration.Version >= committed.Version
            || Configurations.Exists(
                c => c.Version == committed.Version && c.Voters.Keys.SequenceEqual(committed.Voters.Keys)));

    /// <summary>The configuration in force at an index, which must not be before the snapshot.</summary>
    public Configuration? ConfigurationAt(long index) => Configurations.FindLast(c => c.Index <= index);

    /// <summary>The configurations before the newest, oldest first, starting with the last committed one.</summary>
    public ImmutableArray<Configuration> EarlierConfigurations(long commitIndex)
    {
        var committed = Configurations.FindLastIndex(c => c.Index <= commitIndex);
        return [.. Configurations.Skip(Math.Max(committed, 0)).SkipLast(1)];
    }

    private static long ExtraWeightOf(LogEntry entry) => entry.Command.Weight() - 1;

    private static Configuration? ConfigurationOf(LogEntry entry, ImmutableList<Configuration> earlier) => entry.Command switch
    {
        Genesis g => new Configuration(1, entry.Index, g.Voters) { ClusterId = g.ClusterId },
        SetConfiguration s => new Configuration(s.Generation, entry.Index, s.Voters) { ClusterId = earlier[^1].ClusterId },
        _ => null,
    };
}

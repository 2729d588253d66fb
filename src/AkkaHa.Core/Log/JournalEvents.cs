using System.Collections.Immutable;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Log;

/// <summary>
/// A journal snapshot: the shortest list of events that recovers the replica (<see cref="Replica.Condense"/>).
/// </summary>
internal sealed record ReplicaImage(ImmutableArray<JournalEvent> Events);

/// <summary>An event in a replica's journal. <see cref="Replica.Recover"/> replays these events.</summary>
internal abstract record JournalEvent;

/// <summary>An empty replica was created with this UUID. It replaces any earlier one.</summary>
internal sealed record ReplicaCreated(Guid Replica) : JournalEvent;

/// <summary>The replica was started.</summary>
/// <param name="StartCounter">The number of starts, including this one.</param>
internal sealed record ReplicaStarted(long StartCounter) : JournalEvent;

/// <summary>The replica promised to refuse all lower epochs.</summary>
internal sealed record Promised(Epoch Epoch) : JournalEvent;

/// <summary>The log matched a leader's, and zero or more entries were appended.</summary>
/// <param name="Epoch">The leader's epoch.</param>
/// <param name="Entries">The new entries.</param>
/// <param name="CommitIndex">The highest index known to be committed at that time.</param>
/// <param name="Acknowledged">What each voter had acknowledged, according to the leader.</param>
internal sealed record EntriesAppended(
    Epoch Epoch,
    ImmutableArray<LogEntry> Entries,
    long CommitIndex,
    ImmutableSortedDictionary<NodeName, Acknowledgement> Acknowledged) : JournalEvent;

/// <summary>An uncommitted tail that conflicted with a leader's log was removed.</summary>
/// <param name="Epoch">The leader's epoch.</param>
/// <param name="FromIndex">The first entry that was removed.</param>
internal sealed record LogTruncated(Epoch Epoch, long FromIndex) : JournalEvent;

/// <summary>The replica's own snapshot replaced the log up to its index.</summary>
internal sealed record SnapshotTaken(LogSnapshot Snapshot) : JournalEvent;

/// <summary>A leader's snapshot replaced the log up to its index.</summary>
internal sealed record SnapshotInstalled(Epoch Epoch, LogSnapshot Snapshot) : JournalEvent;

/// <summary>
/// The replica learned of a committed configuration that its log lacks. It never votes under an older one again.
/// </summary>
internal sealed record ConfigurationHeard(Configuration Configuration) : JournalEvent;

/// <summary>An operator let a rolled-back replica vote again, because all other replicas are lost.</summary>
/// <param name="Generation">The forced generation from which the replica votes again.</param>
internal sealed record ReplicaPardoned(long Generation) : JournalEvent;

/// <summary>The replica was found to have lost acknowledged entries. It is a learner until it is reset.</summary>
internal sealed record ReplicaDemoted(Acknowledgement Remembered) : JournalEvent
{
    /// <inheritdoc cref="Replica.Disarms" />
    public bool Disarms { get; init; }

    /// <inheritdoc cref="Replica.Damage" />
    public string? Damage { get; init; }
}

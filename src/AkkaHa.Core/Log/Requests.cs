using System.Collections.Immutable;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Log;

/// <summary>Identifies the candidate or leader that sends a request.</summary>
/// <param name="From">Its node, which receives the replies and need not be a voter.</param>
/// <param name="Epoch">Its epoch.</param>
/// <param name="Configuration">The version of the newest configuration that it knows.</param>
/// <param name="Addressee">
/// The voter which that configuration names on the receiving node; null if there is none or no configuration is known.
/// </param>
internal readonly record struct RequestHeader(
    NodeName From, Epoch Epoch, ConfigurationVersion Configuration, Voter? Addressee);

/// <summary>A message from a candidate or leader to a replica.</summary>
internal abstract record ReplicaRequest(RequestHeader Header);

/// <summary>Asks a replica to promise that it will refuse lower epochs.</summary>
internal sealed record Prepare(RequestHeader Header) : ReplicaRequest(Header);

/// <summary>Entries to append. Without entries it is a heartbeat.</summary>
/// <param name="Header">The sender.</param>
/// <param name="PreviousIndex">The index before the first entry (-1 before entry 0), where the logs must match.</param>
/// <param name="PreviousEpoch">The epoch of that entry in the leader's log; none for -1.</param>
/// <param name="Entries">The entries, without gaps.</param>
/// <param name="CommitIndex">The leader's commit index.</param>
/// <param name="Round">The leader's newest round, which the reply echoes.</param>
/// <param name="Acknowledged">What each voter has acknowledged. Replicas keep it to detect rolled-back voters.</param>
internal sealed record Append(
    RequestHeader Header,
    long PreviousIndex,
    Epoch PreviousEpoch,
    ImmutableArray<LogEntry> Entries,
    long CommitIndex,
    long Round,
    ImmutableSortedDictionary<NodeName, Acknowledgement> Acknowledged) : ReplicaRequest(Header);

/// <summary>Asks a replica that promised this epoch for its log from an index on.</summary>
internal sealed record Fetch(RequestHeader Header, long FromIndex, int MaxEntries) : ReplicaRequest(Header);

/// <summary>A snapshot for a replica that needs entries which the leader has compacted.</summary>
internal sealed record InstallSnapshot(RequestHeader Header, LogSnapshot Snapshot, long Round) : ReplicaRequest(Header);

/// <summary>Notifies a replica that it holds less than it acknowledged: it was rolled back and must not vote.</summary>
internal sealed record RolledBackNotice(RequestHeader Header, Acknowledgement Remembered) : ReplicaRequest(Header);

/// <summary>Notifies a replica that a majority has another state than it, so that it must not vote.</summary>
internal sealed record DamageNotice(RequestHeader Header, string Damage) : ReplicaRequest(Header);

/// <summary>
/// Orders a replica that must not vote to restart empty with a new UUID, so that it can regain its vote.
/// </summary>
/// <param name="Header">The sender.</param>
/// <param name="Replica">The replica to reset.</param>
internal sealed record ResetReplica(RequestHeader Header, Guid Replica);

/// <summary>A request, addressed to a voter.</summary>
internal sealed record OutgoingRequest(NodeName To, ReplicaRequest Request);

using System.Collections.Immutable;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Log;

/// <summary>Identifies the replica that sends a reply.</summary>
/// <param name="From">Its node.</param>
/// <param name="Replica">Its UUID.</param>
/// <param name="StartCounter">How often it was started.</param>
/// <param name="Epoch">The epoch of the request.</param>
internal readonly record struct ReplyHeader(NodeName From, Guid Replica, long StartCounter, Epoch Epoch);

/// <summary>A replica's reply. It may be sent only once everything that it depends on is durable.</summary>
internal abstract record ReplicaReply(ReplyHeader Header);

/// <summary>The replica promises to refuse lower epochs, and reports the extent of its log.</summary>
/// <param name="Header">The sender and the request's epoch.</param>
/// <param name="LastIndex">Its last entry; -1 if it is empty.</param>
/// <param name="LastEpoch">That entry's epoch.</param>
/// <param name="AcceptedEpoch">The epoch of the newest leader whose log it has matched.</param>
/// <param name="CommitIndex">The highest index that it knows to be committed.</param>
/// <param name="Configuration">The newest configuration that it knows; null if it knows none.</param>
/// <param name="Remembered">Each voter's acknowledgement as it recorded it, to detect rolled-back disks.</param>
/// <param name="Earlier">The earlier configurations, oldest first, from the last one known to be committed.</param>
internal sealed record Promise(
    ReplyHeader Header,
    long LastIndex,
    Epoch LastEpoch,
    Epoch AcceptedEpoch,
    long CommitIndex,
    Configuration? Configuration,
    ImmutableSortedDictionary<NodeName, Acknowledgement> Remembered,
    ImmutableArray<Configuration> Earlier) : ReplicaReply(Header)
{
    /// <summary>
    /// The newest configuration that the replica knows to be committed. A log without it must not be adopted. Null if
    /// there is none or it is not reported.
    /// </summary>
    public ConfigurationVersion? Committed { get; init; }

    /// <summary>Whether its log is more recent than the other's: a later last epoch, or the same and longer.</summary>
    public bool IsMoreRecentThan(Promise other)
    {
        var byEpoch = LastEpoch.CompareTo(other.LastEpoch);
        return byEpoch > 0 || (byEpoch == 0 && LastIndex > other.LastIndex);
    }
}

/// <summary>The replica's log on disk matches the leader's up to an index.</summary>
internal sealed record Appended(ReplyHeader Header, long MatchIndex, long Round) : ReplicaReply(Header);

/// <summary>The replica's log does not match the leader's at the index before the sent entries.</summary>
/// <param name="Header">The sender and the request's epoch.</param>
/// <param name="PreviousIndex">The index that did not match.</param>
/// <param name="Hint">The highest lower index that may match.</param>
/// <param name="Round">The round of the request.</param>
internal sealed record Mismatch(ReplyHeader Header, long PreviousIndex, long Hint, long Round) : ReplicaReply(Header);

/// <summary>Part of the replica's log.</summary>
/// <param name="Header">The sender and the request's epoch.</param>
/// <param name="FromIndex">The requested index.</param>
/// <param name="Snapshot">The replica's snapshot, if it covers the requested index.</param>
/// <param name="Entries">The entries that follow, as many as fit in one message.</param>
internal sealed record Fetched(
    ReplyHeader Header, long FromIndex, LogSnapshot? Snapshot, ImmutableArray<LogEntry> Entries)
    : ReplicaReply(Header);

/// <summary>The replica refuses the request.</summary>
internal sealed record Refused(ReplyHeader Header, Refusal Why) : ReplicaReply(Header);

/// <summary>Why a replica refuses a request.</summary>
internal abstract record Refusal
{
    private Refusal()
    {
    }

    /// <summary>It promised a higher epoch.</summary>
    public sealed record PromisedHigher(Epoch Promised) : Refusal;

    /// <summary>It knows a newer configuration than the sender.</summary>
    public sealed record KnowsNewer(Configuration Configuration) : Refusal;

    /// <summary>It is a learner and has no vote.</summary>
    public sealed record NotAVoter(LearnerReason Reason) : Refusal;
}

/// <summary>Why a replica is a learner.</summary>
internal enum LearnerReason
{
    /// <summary>The sender's configuration names no voter on its node.</summary>
    NotNamed,

    /// <summary>The configuration names another replica of its node: this one came back empty, or was copied.</summary>
    OtherReplica,

    /// <summary>Its disk was rolled back to an old state, so it has lost acknowledged entries.</summary>
    RolledBack,

    /// <summary>
    /// An operator forced a newer generation without it, and it holds committed entries which that generation lacks.
    /// </summary>
    OlderGeneration,

    /// <summary>Its journal is damaged, or its state differs from a majority's.</summary>
    Damaged,
}

/// <summary>Extension methods for <see cref="LearnerReason"/>.</summary>
internal static class LearnerReasons
{
    /// <summary>Whether the replica's data is unusable, so that it must be reset and get a new UUID.</summary>
    public static bool NeedsReset(this LearnerReason reason) =>
        reason is LearnerReason.RolledBack or LearnerReason.OlderGeneration or LearnerReason.Damaged;

    /// <summary>The reason as a phrase.</summary>
    public static string Describe(this LearnerReason reason) => reason switch
    {
        LearnerReason.NotNamed => "its node is not a voter in the configuration",
        LearnerReason.OtherReplica => "the configuration names another replica (this one came back empty)",
        LearnerReason.RolledBack => "its disk was rolled back to an old state",
        LearnerReason.OlderGeneration => "it belongs to an older generation, and its log has diverged",
        LearnerReason.Damaged => "its journal is damaged",
        _ => throw new InvariantViolation($"{reason} is no known reason to learn only."),
    };
}

/// <summary>A reply, addressed to the candidate or leader that sent the request.</summary>
internal sealed record OutgoingReply(NodeName To, ReplicaReply Reply);

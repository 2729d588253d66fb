using AkkaHa.Core.Membership;

namespace AkkaHa.Core.Log;

/// <summary>A leader's record of one voter's replication progress.</summary>
/// <param name="Voter">The voter in the newest configuration.</param>
/// <param name="Next">The next entry to send it.</param>
internal sealed record VoterProgress(Voter Voter, long Next)
{
    /// <summary>
    /// The last index at which its log on disk matches the leader's; -1 until it has acknowledged one.
    /// </summary>
    public long Match { get; init; } = -1;

    /// <summary>
    /// The leader's round when that acknowledgement arrived. Replies to later rounds must match that far.
    /// </summary>
    public long MatchedAtRound { get; init; }

    /// <summary>
    /// Whether the leader is still searching for the index where the logs match, one message at a time.
    /// </summary>
    public bool Probing { get; init; } = true;

    /// <summary>The newest round it answered; 0 for none.</summary>
    public long AnsweredRound { get; init; }

    /// <summary>When it was last sent entries or a probe; null for never.</summary>
    public TimeSpan? SentAt { get; init; }

    /// <summary>When the leader began to track it, or found it to be a learner.</summary>
    public TimeSpan Since { get; init; }

    /// <summary>When it last replied; null if it has not in this epoch.</summary>
    public TimeSpan? HeardAt { get; init; }

    /// <summary>The start counter in its last reply.</summary>
    public long StartCounter { get; init; }

    /// <summary>How long to wait for its answer before sending again.</summary>
    public TimeSpan RetryAfter { get; init; }

    /// <summary>Set if it is a learner, whose replies count for neither commits nor rounds.</summary>
    public LearnerFound? Learner { get; init; }

    /// <summary>Whether a reply is from this voter's replica, since its last start.</summary>
    public bool IsFrom(ReplyHeader reply) => reply.Replica == Voter.Replica && reply.StartCounter >= StartCounter;

    /// <summary>The progress as a phrase.</summary>
    public string Describe() => Learner is { } learner
        ? $"{Voter.Node} learner: {learner.Reason.Describe()}"
        : FormattableString.Invariant($"{Voter.Node} match {Match} next {Next}{(Probing ? " probing" : "")} round {AnsweredRound}");

    /// <summary>The progress for an operator.</summary>
    internal string Summary(long committed) => Learner is not null ? Describe()
        : Match < 0 ? "no answer yet"
        : Match >= committed ? "up to date"
        : FormattableString.Invariant($"behind by {committed - Match} of the log's entries");
}

using System.Collections.Immutable;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Log;

/// <summary>The result of one input to a candidate or leader.</summary>
/// <param name="Next">The next state.</param>
/// <param name="Send">Requests to send at once, in order.</param>
/// <param name="Outcomes">Notifications for the caller, in order.</param>
internal sealed record LeaderStep(
    Leader Next, ImmutableArray<OutgoingRequest> Send, ImmutableArray<LeaderOutcome> Outcomes);

/// <summary>A notification from a leader to its caller.</summary>
internal abstract record LeaderOutcome;

/// <summary>The leader entered another phase.</summary>
internal sealed record PhaseChanged(LeaderPhase Phase) : LeaderOutcome;

/// <summary>The epoch is over. The outcome of uncommitted proposals is unknown until the next leader's no-op.</summary>
internal sealed record LeaderDeposed(DeposedReason Reason) : LeaderOutcome;

/// <summary>The state machine starts from this snapshot. It precedes all committed entries.</summary>
internal sealed record StateRestored(LogSnapshot Snapshot) : LeaderOutcome;

/// <summary>The next committed entries for the state machine, without gaps.</summary>
internal sealed record EntriesCommitted(ImmutableArray<LogEntry> Entries) : LeaderOutcome;

/// <summary>
/// The proposal was appended at these indexes. It is committed once <see cref="EntriesCommitted"/> reaches
/// <see cref="LastIndex"/> in this epoch.
/// </summary>
internal sealed record ProposalAppended(long FirstIndex, long LastIndex) : LeaderOutcome;

/// <summary>The leader appended a no-op of its own, which changes nothing but uses up an index.</summary>
internal sealed record EntryWritten(LogEntry Entry) : LeaderOutcome;

/// <summary>The proposal was refused, and no part of it is in the log.</summary>
/// <param name="Reason">A sentence for the operator.</param>
internal sealed record ProposalRefused(string Reason) : LeaderOutcome;

/// <summary>A voter turned out to be a learner. It has no vote until a <c>voter-replace</c>.</summary>
/// <param name="Node">Its node.</param>
/// <param name="Replica">The replica that replied on that node.</param>
/// <param name="StartCounter">Its start counter.</param>
/// <param name="Reason">Why it has no vote.</param>
internal sealed record LearnerFound(
    NodeName Node, Guid Replica, long StartCounter, LearnerReason Reason) : LeaderOutcome;

/// <summary>Why a leader was deposed.</summary>
internal abstract record DeposedReason
{
    private DeposedReason()
    {
    }

    /// <summary>A voter promised a higher epoch. The next campaign needs a number above it.</summary>
    public sealed record HigherEpoch(NodeName Voter, Epoch Promised) : DeposedReason;

    /// <summary>A voter knows a configuration that this leader never wrote.</summary>
    public sealed record NewerConfiguration(NodeName Voter, Configuration Configuration) : DeposedReason;

    /// <summary>It has adopted the log of a damaged replica.</summary>
    public sealed record DamagedState : DeposedReason;

    /// <summary>The reason as a sentence.</summary>
    public string Describe() => this switch
    {
        HigherEpoch h => $"{h.Voter} promised epoch {h.Promised} to another CRM",
        NewerConfiguration n => $"{n.Voter} knows the newer configuration {n.Configuration.Describe()}",
        DamagedState => "its state differs from that of a majority of the voters",
        _ => throw new InvariantViolation($"{GetType().Name} is no known reason to be deposed."),
    };
}

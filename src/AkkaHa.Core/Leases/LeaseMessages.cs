using System.Collections.Immutable;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Leases;

/// <summary>A node asks a voter for a lease.</summary>
/// <param name="Boot">The boot that asks.</param>
/// <param name="Number">Names the round: never used for another one in this boot.</param>
public sealed record LeaseRequest(Boot Boot, long Number);

/// <summary>Why a voter does not grant.</summary>
public enum LeaseRefusal
{
    /// <summary>It grants.</summary>
    None,

    /// <summary>It has not recovered its log yet, or has no vote by it.</summary>
    NoVote,

    /// <summary>Its log knows of no admission of this boot, or admits another boot of the node.</summary>
    NotAdmitted,

    /// <summary>Its log denies the boot.</summary>
    Denied,

    /// <summary>It has granted a later request of this boot already.</summary>
    Late,
}

/// <summary>Who a voter is, as an answer says it: only one that a configuration names this way counts.</summary>
/// <param name="Node">Its node.</param>
/// <param name="Replica">The UUID of its replica.</param>
/// <param name="StartCounter">How often that was started.</param>
public readonly record struct VoterIdentity(NodeName Node, Guid Replica, long StartCounter)
{
    /// <summary>Whether the configuration counts on this very replica.</summary>
    public bool VotesIn(Configuration configuration) => configuration.Names(Node, Replica, StartCounter);
}

/// <summary>A voter's answer to a <see cref="LeaseRequest"/>.</summary>
/// <param name="From">Who answers.</param>
/// <param name="Boot">The boot that asked.</param>
/// <param name="Number">The request that is answered.</param>
/// <param name="Refusal">Why it does not grant; <see cref="LeaseRefusal.None"/> if it grants.</param>
/// <param name="Configuration">The newest configuration that it knows; null if it has no vote.</param>
/// <param name="Promised">The highest epoch that it promised: an order of an older one is void.</param>
public sealed record LeaseAnswer(
    VoterIdentity From, Boot Boot, long Number, LeaseRefusal Refusal, Configuration? Configuration, Epoch Promised)
{
    /// <summary>
    /// The configurations before that one, oldest first, back to the newest that it knows as committed: any of them may be in force, should the
    /// later ones be cut again.
    /// </summary>
    public ImmutableArray<Configuration> Earlier { get; init; } = [];

    /// <summary>How long a lease is by the boot's admission: what runs longer than that, the voters count for nobody.</summary>
    public TimeSpan NodeTtl { get; init; }

    /// <summary>The restart of the daemon that so long a lease is for; null where it is for none.</summary>
    public TimeSpan? RestartsAt { get; init; }

    /// <summary>Whether the voter's version can read freeze terms in the log.</summary>
    public bool KnowsFreeze { get; init; }

    /// <summary>A committed position at which the node could no longer be admitted with its guests.</summary>
    public LogPosition? DeniedAsOf { get; init; }

    /// <summary>Whether it grants.</summary>
    public bool IsGranted => Refusal == LeaseRefusal.None;
}

/// <summary>The acting CRM asks a voter whether a denied boot must be dead by now.</summary>
/// <param name="Boot">The boot.</param>
/// <param name="DenialIndex">The committed denial that the proof would name.</param>
/// <param name="Configuration">The newest configuration in the CRM's log.</param>
/// <param name="Epoch">
/// The CRM's epoch. Only a voter that has promised it may answer: another one may still take a re-admission from a deposed CRM afterwards, and grant.
/// </param>
public sealed record BoundQuestion(Boot Boot, long DenialIndex, ConfigurationVersion Configuration, Epoch Epoch)
{
    /// <summary>Whether the CRM knows that the boot has heartbeat areas. One of an earlier version does not.</summary>
    public bool CountsStorage { get; init; }
}

/// <summary>A voter's answer to a <see cref="BoundQuestion"/>.</summary>
/// <param name="From">Who answers.</param>
/// <param name="Question">What it was asked.</param>
/// <param name="Remaining">How long the bound still lasts on its own clock; zero once it has passed, null if it can tell nothing.</param>
/// <param name="Reason">Why it can tell nothing; null where it can.</param>
public sealed record BoundAnswer(VoterIdentity From, BoundQuestion Question, TimeSpan? Remaining, string? Reason)
{
    /// <summary>
    /// How long a lease that it may have granted to the boot still lasts; null if it cannot tell. Other than the bound it needs no watchdog: it
    /// contradicts an operator who says that the node is off, and proves nothing by itself.
    /// </summary>
    public TimeSpan? LeaseLeft { get; init; }

    /// <summary>What is left of the bound since the voter read its denial back from a storage; null before.</summary>
    public TimeSpan? StorageRemaining { get; init; }

    /// <summary>Whether the boot has written to a storage that it has stopped its guests after this denial.</summary>
    public bool HasEnded { get; init; }
}

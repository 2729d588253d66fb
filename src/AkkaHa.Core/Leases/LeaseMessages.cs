using System.Collections.Immutable;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Leases;

/// <summary>A node asks a voter for a lease.</summary>
/// <param name="Boot">The boot that asks.</param>
/// <param name="Number">Identifies the round, uniquely within the boot.</param>
internal sealed record LeaseRequest(Boot Boot, long Number);

/// <summary>Why a voter refuses a lease.</summary>
internal enum LeaseRefusal
{
    /// <summary>It grants the lease.</summary>
    None,

    /// <summary>It has not recovered its log yet, or has no vote according to it.</summary>
    NoVote,

    /// <summary>Its log has no admission of this boot, or admits another boot of the node.</summary>
    NotAdmitted,

    /// <summary>Its log denies the boot.</summary>
    Denied,

    /// <summary>It has granted a later request of this boot already.</summary>
    Late,
}

/// <summary>The identity of an answering voter. The answer counts only if it matches the configuration.</summary>
/// <param name="Node">Its node.</param>
/// <param name="Replica">The UUID of its replica.</param>
/// <param name="StartCounter">How often the replica has been started.</param>
internal readonly record struct VoterIdentity(NodeName Node, Guid Replica, long StartCounter)
{
    /// <summary>Whether this replica holds a vote in the configuration.</summary>
    public bool VotesIn(Configuration configuration) => configuration.Names(Node, Replica, StartCounter);
}

/// <summary>A voter's answer to a <see cref="LeaseRequest"/>.</summary>
/// <param name="From">The voter.</param>
/// <param name="Boot">The boot that asked.</param>
/// <param name="Number">The request that is answered.</param>
/// <param name="Refusal">Why it refuses; <see cref="LeaseRefusal.None"/> if it grants the lease.</param>
/// <param name="Configuration">The newest configuration that it knows; null if it has no vote.</param>
/// <param name="Promised">The highest epoch that it has promised. Orders of lower epochs are void.</param>
internal sealed record LeaseAnswer(
    VoterIdentity From, Boot Boot, long Number, LeaseRefusal Refusal, Configuration? Configuration, Epoch Promised)
{
    /// <summary>
    /// The earlier configurations, oldest first, from the last one known to be committed. Any of them may be in force
    /// if the later ones are truncated.
    /// </summary>
    public ImmutableArray<Configuration> Earlier { get; init; } = [];

    /// <summary>The TTL in the boot's admission. The voters' bound does not cover a longer lease.</summary>
    public TimeSpan NodeTtl { get; init; }

    /// <summary>Identifies the daemon restart that this TTL is for; null for a normal lease.</summary>
    public TimeSpan? RestartsAt { get; init; }

    /// <summary>A committed position at which the node could no longer be admitted with its guests.</summary>
    public LogPosition? DeniedAsOf { get; init; }

    /// <inheritdoc cref="State.ClusterState.GapEpoch" />
    internal long GapEpoch { get; init; }

    /// <summary>Whether the voter grants the lease.</summary>
    public bool IsGranted => Refusal == LeaseRefusal.None;
}

/// <summary>The acting CRM asks a voter whether a denied boot must be dead by now.</summary>
/// <param name="Boot">The boot.</param>
/// <param name="DenialIndex">The committed denial that the proof would name.</param>
/// <param name="Configuration">The newest configuration in the CRM's log.</param>
/// <param name="Epoch">
/// The CRM's epoch. Only a voter that has promised it may answer. Any other could still accept a readmission from a
/// deposed CRM, and grant a lease.
/// </param>
internal sealed record BoundQuestion(Boot Boot, long DenialIndex, ConfigurationVersion Configuration, Epoch Epoch)
{
    /// <summary>Whether the CRM knows that the boot has heartbeat areas.</summary>
    public bool CountsStorage { get; init; }
}

/// <summary>A voter's answer to a <see cref="BoundQuestion"/>.</summary>
/// <param name="From">The voter.</param>
/// <param name="Question">The question.</param>
/// <param name="Remaining">
/// What is left of the bound on the voter's clock: zero once it has passed, and null if the voter cannot attest it.
/// </param>
/// <param name="Reason">Why the voter cannot attest it; null if it can.</param>
internal sealed record BoundAnswer(VoterIdentity From, BoundQuestion Question, TimeSpan? Remaining, string? Reason)
{
    /// <summary>
    /// What is left of any lease that the voter may have granted to the boot; null if unknown. Unlike the bound, this
    /// needs no watchdog. It can contradict an operator's confirmation, but proves nothing by itself.
    /// </summary>
    public TimeSpan? LeaseLeft { get; init; }

    /// <summary>What is left of the bound since the voter read its denial back from a storage; null before.</summary>
    public TimeSpan? StorageRemaining { get; init; }

    /// <summary>Whether the boot has written to a storage that it has stopped its guests after this denial.</summary>
    public bool HasEnded { get; init; }
}

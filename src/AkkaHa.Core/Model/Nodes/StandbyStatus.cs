using System.Collections.Immutable;

namespace AkkaHa.Core.Model;

/// <summary>A node's evidence that one of its drivers can start any guest at all.</summary>
/// <param name="Driver">The driver.</param>
/// <param name="Age">Since its last successful trial start, in whole minutes; null if there was none yet.</param>
/// <param name="Failure">Why it can start no guest now; null if nothing shows that.</param>
internal sealed record StartProof(string Driver, TimeSpan? Age, string? Failure)
{
    /// <summary>How often a trial is repeated on a host on which nothing has changed.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromHours(1);

    /// <summary>An older trial is no evidence.</summary>
    public static readonly TimeSpan MaxAge = 2 * Interval;
}

/// <summary>What a node has found out about itself as a failover target.</summary>
internal sealed record StandbyStatus
{
    /// <summary>The status of a node that checks nothing, as one before 0.6.0.</summary>
    public static StandbyStatus None { get; } = new();

    /// <summary>One for each driver that can make a trial start.</summary>
    public ImmutableList<StartProof> Proofs { get; init; } = [];

    /// <summary>
    /// The guests whose start would probably fail or go wrong, each with the reason. Unlike those in
    /// <see cref="NodeReport.CannotRun"/>, they are tried here before they stay down.
    /// </summary>
    public ImmutableSortedDictionary<ResourceId, string> Doubts { get; init; } =
        ImmutableSortedDictionary<ResourceId, string>.Empty;

    /// <summary>How much of each counted claim managed guests can have in all. Others have no limit.</summary>
    public ImmutableSortedDictionary<string, long> Supplies { get; init; } =
        ImmutableSortedDictionary.Create<string, long>(StringComparer.Ordinal);

    /// <summary>The guests that would start here without one of their devices, each with what it would lack.</summary>
    public ImmutableSortedDictionary<ResourceId, string> Lacks { get; init; } =
        ImmutableSortedDictionary<ResourceId, string>.Empty;

    /// <summary>The guests with settings that the checks do not understand, each with their names.</summary>
    public ImmutableSortedDictionary<ResourceId, string> Unjudged { get; init; } =
        ImmutableSortedDictionary<ResourceId, string>.Empty;

    /// <summary>Null if the node does not measure it.</summary>
    public MemoryUse? Memory { get; init; }

    /// <summary>Since the node last finished checking the guests, in whole minutes; null if it has not yet.</summary>
    public TimeSpan? CheckAge { get; init; }

    /// <summary>Whether its data directory, and so its replica of the state log, cannot be written.</summary>
    public bool CannotVote { get; init; }

    /// <summary>An age for a report. Each change of a report makes the CRM decide again.</summary>
    public static TimeSpan? Rounded(TimeSpan? age) =>
        age is { } exact ? TimeSpan.FromMinutes((long)exact.TotalMinutes) : null;

    /// <summary>Compares by value, including the contents of lists.</summary>
    public bool Equals(StandbyStatus? other) => other is not null
        && (CheckAge, CannotVote, Memory) == (other.CheckAge, other.CannotVote, other.Memory)
        && Proofs.SequenceEqual(other.Proofs) && Lacks.SequenceEqual(other.Lacks)
        && Unjudged.SequenceEqual(other.Unjudged)
        && Doubts.SequenceEqual(other.Doubts) && Supplies.SequenceEqual(other.Supplies);

    /// <inheritdoc />
    public override int GetHashCode() => HashCode.Combine(CheckAge, CannotVote, Proofs.Count, Doubts.Count);
}

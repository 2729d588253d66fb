using System.Collections.Immutable;

namespace AkkaHa.Core.Membership;

/// <summary>A member's report to the others: which members it can reach, and whether it can vote.</summary>
/// <param name="From">The reporting member.</param>
/// <param name="Sequence">Grows with every report of a member.</param>
/// <param name="Hears">The members that it can reach.</param>
/// <param name="Votes">Whether its replica of the state log can vote, unlike a learner.</param>
/// <param name="Electorate">The newest voters that it knows.</param>
internal sealed record HearingReport(
    Peer From, long Sequence, ImmutableSortedSet<Peer> Hears, bool Votes, Electorate Electorate)
{
    /// <summary>
    /// The members that answer link probes but whose heartbeats are missing. Their reports must be relayed.
    /// </summary>
    public ImmutableSortedSet<Peer> Stalled { get; init; } = [];

    /// <summary>The members that have stopped answering link probes.</summary>
    public ImmutableSortedSet<Peer> Missing { get; init; } = [];

    /// <summary>The silent members whose fence devices read off.</summary>
    public ImmutableSortedSet<Peer> Off { get; init; } = [];

    /// <inheritdoc cref="Surroundings.LacksStorage" />
    public bool LacksStorage { get; init; }

    /// <summary>Whether an earlier report of the same member had the same content.</summary>
    public bool SaysTheSameAs(HearingReport earlier) =>
        Votes == earlier.Votes && Hears.IsSameAs(earlier.Hears) && Stalled.IsSameAs(earlier.Stalled)
        && Missing.IsSameAs(earlier.Missing) && Off.IsSameAs(earlier.Off) && LacksStorage == earlier.LacksStorage
        && (ReferenceEquals(Electorate, earlier.Electorate) || Electorate == earlier.Electorate);
}

/// <summary>A report in transit, possibly relayed by other members.</summary>
/// <param name="Report">The report.</param>
/// <param name="Age">Its age, summed over all relays. Time on the wire is not included.</param>
internal sealed record DatedReport(HearingReport Report, TimeSpan Age);

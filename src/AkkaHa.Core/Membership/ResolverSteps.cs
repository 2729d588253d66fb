using System.Collections.Immutable;

namespace AkkaHa.Core.Membership;

/// <summary>A request from a set's first member to a voter in the set: confirm that this set stays.</summary>
/// <param name="From">The proposer.</param>
/// <param name="Round">Identifies the proposal.</param>
/// <param name="Set">The members that stay.</param>
/// <param name="Version">The configuration that the votes are counted under.</param>
internal sealed record SetProposal(Peer From, long Round, ImmutableSortedSet<Peer> Set, ConfigurationVersion Version)
{
    /// <summary>How much longer than usual the voter is to be bound, because the links are slow.</summary>
    public TimeSpan Extension { get; init; }
}

/// <summary>A voter's answer to a proposal.</summary>
/// <param name="From">The voter.</param>
/// <param name="Round">The proposal.</param>
/// <param name="Refusal">Why it does not confirm the set; null if it does.</param>
internal sealed record SetAnswer(Peer From, long Round, string? Refusal)
{
    /// <summary>How much longer than usual the voter is bound.</summary>
    public TimeSpan Extension { get; init; }
}

/// <summary>What a resolver does next.</summary>
internal abstract record ResolverStep
{
    private ResolverStep()
    {
    }

    /// <summary>Send these reports to these members.</summary>
    public sealed record Report(ImmutableSortedSet<Peer> To, ImmutableList<DatedReport> Reports) : ResolverStep;

    /// <summary>Ask these voters, maybe this member itself, to confirm a set.</summary>
    public sealed record Propose(ImmutableSortedSet<Peer> Voters, SetProposal Proposal) : ResolverStep;

    /// <summary>Read this member's power, and report if its fence devices read off.</summary>
    /// <param name="Member">The member.</param>
    /// <param name="AskedAt">Identifies the reading.</param>
    public sealed record ReadPower(Peer Member, TimeSpan AskedAt) : ResolverStep;

    /// <summary>Down these members.</summary>
    public sealed record Down(ImmutableSortedSet<Peer> Members, string Why) : ResolverStep
    {
        /// <summary>
        /// The downed members that have no power. There is no need to wait until they are unreachable.
        /// </summary>
        public ImmutableSortedSet<Peer> Off { get; init; } = [];
    }
}

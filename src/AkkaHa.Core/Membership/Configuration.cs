using System.Collections.Immutable;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Membership;

/// <summary>A voter of the log's configuration.</summary>
/// <param name="Node">Its node.</param>
/// <param name="Replica">
/// Its replica's UUID. A replica that comes back empty has another one, and must not vote.
/// </param>
/// <param name="StartCounter">
/// The replica's start counter when the configuration was written. A lower one reveals a rollback.
/// </param>
internal sealed record Voter(NodeName Node, Guid Replica, long StartCounter);

/// <summary>
/// The set of voters. It is part of the log, and in force as soon as it is appended. Every majority (downing, log,
/// leases) is counted under the newest configuration.
/// </summary>
/// <param name="Generation">
/// Starts at 1 and grows when an operator forces new expected votes. Messages of older generations are refused.
/// </param>
/// <param name="Index">The log index of the entry that set it.</param>
/// <param name="Voters">One vote each, at most seven.</param>
internal sealed record Configuration(long Generation, long Index, ImmutableSortedDictionary<NodeName, Voter> Voters)
{
    /// <summary>The maximum number of voters.</summary>
    public const int MaxVoters = 7;

    /// <summary>The id that genesis gave the cluster; empty where it is not known.</summary>
    public Guid ClusterId { get; init; }

    /// <summary>The generation and index, which order configurations.</summary>
    public ConfigurationVersion Version => new(Generation, Index);

    /// <summary>The size of a majority: more than half of the expected votes.</summary>
    public int Majority => Majorities.Of(Voters.Count);

    /// <summary>Whether these nodes hold a majority of the expected votes; nodes without a vote do not count.</summary>
    public bool IsMajority(IEnumerable<NodeName> nodes)
    {
        var voters = Voters;
        return nodes.Distinct().Count(voters.ContainsKey) >= Majority;
    }

    /// <summary>The voter on this node, or null if the node has no vote.</summary>
    public Voter? VoterOn(NodeName node) => Voters.GetValueOrDefault(node);

    /// <summary>
    /// Whether this replica holds its node's vote: the UUID matches, and the start counter is not lower.
    /// </summary>
    public bool Names(NodeName node, Guid replica, long startCounter) =>
        VoterOn(node) is { } voter && voter.Replica == replica && startCounter >= voter.StartCounter;

    /// <summary>
    /// Whether the replica belongs to another node, because a disk was copied. It cannot vote for both.
    /// </summary>
    public bool IsCopy(NodeName node, Guid replica) => Voters.Values.Any(v => v.Node != node && v.Replica == replica);

    /// <summary>A one-line description: <c>g1/0 {pve1 pve2 pve3} majority 2</c>.</summary>
    public string Describe() => FormattableString.Invariant($"{Version} {{{string.Join(' ', Voters.Keys)}}} majority {Majority}");

    /// <inheritdoc />
    public bool Equals(Configuration? other) =>
        other is not null && Version == other.Version && ClusterId == other.ClusterId
        && Voters.Values.SequenceEqual(other.Voters.Values);

    /// <inheritdoc />
    public override int GetHashCode() => HashCode.Combine(Generation, Index, ClusterId, Voters.Count);
}

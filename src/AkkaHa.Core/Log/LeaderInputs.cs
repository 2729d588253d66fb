using System.Collections.Immutable;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Log;

/// <summary>The phase of a candidate or leader.</summary>
internal enum LeaderPhase
{
    /// <summary>It collects promises.</summary>
    Preparing,

    /// <summary>It has a majority's promises and fetches the most recent log among them.</summary>
    Adopting,

    /// <summary>It has appended a no-op of its own epoch to the adopted log, and waits for the commit.</summary>
    Confirming,

    /// <summary>It accepts proposals, and commits may have effects.</summary>
    Leading,

    /// <summary>Its epoch is over.</summary>
    Deposed,
}

/// <summary>The options of a candidate.</summary>
/// <param name="Epoch">An unused epoch above all that the caller has seen. Replies go to its node.</param>
/// <param name="ConfiguredVoters">
/// The voters in the node's settings, asked until a log's configuration is known.
/// </param>
/// <param name="NewClusterId">The cluster's id if this candidate writes the genesis.</param>
/// <param name="Settings">The protocol's limits.</param>
/// <param name="Forced">The generation that this candidate forces for an operator, if any.</param>
internal sealed record CandidateOptions(
    Epoch Epoch,
    ImmutableSortedSet<NodeName> ConfiguredVoters,
    Guid NewClusterId,
    LogSettings Settings,
    ForcedGeneration? Forced = null);

/// <summary>An operator's statement that only these voters remain. All others are proven or confirmed off.</summary>
/// <param name="Generation">The new generation, above all existing ones.</param>
/// <param name="Voters">The remaining voters, all of which must respond.</param>
internal sealed record ForcedGeneration(long Generation, ImmutableSortedSet<NodeName> Voters)
{
    /// <summary>The nodes that the operator named as dead.</summary>
    public ImmutableSortedSet<NodeName> Dead { get; init; } = [];

    /// <summary>Whether the cluster begins the generation disarmed.</summary>
    public bool Disarms { get; init; }

    /// <summary>The generation that follows a configuration and excludes its dead voters.</summary>
    public static ForcedGeneration Of(Configuration current, ImmutableSortedSet<NodeName> dead, DateTimeOffset clock) =>
        new(NewGeneration.Number(current.Generation, clock), [.. current.Voters.Keys.Except(dead)]) { Dead = dead };

    /// <summary>
    /// Whether a rolled-back replica votes in this generation. It does only as the sole voter: any other voter knows
    /// the entries that it lost.
    /// </summary>
    public bool Pardons(NodeName node, LearnerReason? reason) => reason == LearnerReason.RolledBack && Voters.SetEquals([node]);
}

/// <summary>An input to a candidate or leader.</summary>
internal abstract record LeaderInput;

/// <summary>A replica answered.</summary>
internal sealed record Received(ReplicaReply Reply) : LeaderInput;

/// <summary>Proposes these commands as one batch, in this order.</summary>
internal sealed record Propose(ImmutableArray<LogCommand> Commands) : LeaderInput;

/// <summary>A timer tick, expected a few times per <see cref="LogSettings.RetryAfter"/>.</summary>
internal sealed record Tick : LeaderInput
{
    /// <summary>The only instance.</summary>
    public static Tick Instance { get; } = new();
}

/// <summary>
/// <c>cluster init</c>: write the genesis although not every configured voter has reported an empty log.
/// </summary>
internal sealed record ForceGenesis : LeaderInput;

/// <summary>Compacts the leader's own log up to this committed index.</summary>
internal sealed record Compact(long Index, IStateSnapshot State) : LeaderInput;

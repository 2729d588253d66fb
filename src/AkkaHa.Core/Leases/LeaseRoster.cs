using System.Collections.Immutable;
using AkkaHa.Core.Log;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Leases;

/// <summary>One node's lease status according to a voter's log.</summary>
/// <param name="Boot">The admitted boot. No other boot gets a lease.</param>
/// <param name="DenialIndex">The denial of that boot; null while none is in force.</param>
/// <param name="Terms">The terms of its newest admission.</param>
/// <param name="TermsIndex">The entry that set them.</param>
internal sealed record RollEntry(Boot Boot, long? DenialIndex, LeaseTerms Terms, long TermsIndex)
{
    /// <summary>
    /// The longest lease to grant. A longer TTL applies only once it is committed: after a truncation, the bound would
    /// be timed by the shorter one.
    /// </summary>
    public TimeSpan Ttl { get; init; } = Terms.NodeTtl;

    /// <summary>The restart that this TTL is for; null unless a restart's terms are known to be committed.</summary>
    public TimeSpan? RestartsAt { get; init; } = Terms.RestartsAt;

    /// <inheritdoc cref="NodeRecord.Freeze" />
    public FreezeTerms? Freeze { get; init; }

    /// <inheritdoc cref="NodeRecord.HeartbeatSlot" />
    public int HeartbeatSlot { get; init; }
}

/// <summary>
/// Everything that grants depend on, computed from a voter's current log, including the uncommitted tail. A denial
/// counts as soon as it is appended, and a truncation lifts it.
/// </summary>
/// <param name="Self">The voter.</param>
/// <param name="Configuration">The newest configuration in the log.</param>
/// <param name="Promised">The highest epoch that the voter promised.</param>
/// <param name="CommitIndex">The voter's commit index. Entries up to it are the same in every log.</param>
/// <param name="Nodes">The nodes that were ever admitted.</param>
internal sealed record LeaseRoster(
    VoterIdentity Self, Configuration Configuration, Epoch Promised, long CommitIndex,
    ImmutableSortedDictionary<NodeName, RollEntry> Nodes)
{
    /// <summary>The earlier configurations, oldest first, from the last one known to be committed.</summary>
    public ImmutableArray<Configuration> Earlier { get; init; } = [];

    /// <inheritdoc cref="ClusterState.GapEpoch" />
    public long GapEpoch { get; init; }

    private (
        ImmutableSortedDictionary<NodeName, NodeRecord> Tail,
        ImmutableSortedDictionary<NodeName, NodeRecord> Committed)? Source
    { get; init; }

    /// <summary>The roster of a replica; null while it has no vote, and so grants nothing.</summary>
    /// <param name="replica">The recovered replica.</param>
    /// <param name="log">The states that result from its log.</param>
    /// <param name="before">The previous roster, for reuse: most log entries change no node.</param>
    public static LeaseRoster? Of(Replica replica, TailState log, LeaseRoster? before = null) =>
        replica is { IsStarted: true, Learns: null, Configuration: { } configuration }
            ? new LeaseRoster(
                new VoterIdentity(replica.Node, replica.Id, replica.StartCounter),
                configuration,
                replica.PromisedEpoch,
                replica.CommitIndex,
                before?.Source is { } source
                    && ReferenceEquals(source.Tail, log.Tail.Nodes)
                    && ReferenceEquals(source.Committed, log.Committed.Nodes)
                    ? before.Nodes
                    : Entries(log))
            {
                Earlier = replica.EarlierConfigurations,
                GapEpoch = log.Tail.GapEpoch,
                Source = (log.Tail.Nodes, log.Committed.Nodes),
            }
            : null;

    /// <summary>
    /// Whether a replica's step may change its roster. Grants must use the new roster before the step's replies are
    /// sent, since the receiver assumes that an acknowledged denial or promise is in force.
    /// </summary>
    public static bool MayChange(Replica before, ReplicaStep step) =>
        !step.Persist.IsEmpty || !ReferenceEquals(before.Log, step.Next.Log) || before.CommitIndex != step.Next.CommitIndex;

    private static ImmutableSortedDictionary<NodeName, RollEntry> Entries(TailState log) =>
        (from node in log.Tail.Nodes.Values
         where node.Admitted is not null
         let known = log.Committed.Nodes.GetValueOrDefault(node.Name) is { } record && record.Admitted == node.Admitted
             ? record.Terms
             : null
         select KeyValuePair.Create(node.Name, new RollEntry(node.Admitted!.Value, DenialOf(node), TermsOf(node), node.TermsIndex)
         {
             Ttl = known?.NodeTtl < node.Terms.NodeTtl ? known.NodeTtl : node.Terms.NodeTtl,
             RestartsAt = known == node.Terms ? known.RestartsAt : null,
             Freeze = node.Freeze,
             HeartbeatSlot = node.HeartbeatSlot,
         }))
        .ToImmutableSortedDictionary();

    // A boot that may run without a lease is not dead when its lease has expired.
    private static LeaseTerms TermsOf(NodeRecord node) =>
        node.LeaseFreeSince is null ? node.Terms : node.Terms with { IsArmed = false };

    // An offline boot keeps its denial. One that left cleanly has none, but also needs a new admission to run again.
    private static long? DenialOf(NodeRecord node) =>
        node.Condition == NodeCondition.Online ? null : node.ProvableIndex ?? node.Proof?.DenialIndex ?? node.TermsIndex;
}

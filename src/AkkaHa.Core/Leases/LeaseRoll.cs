using System.Collections.Immutable;
using AkkaHa.Core.Log;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Leases;

/// <summary>What a voter's log says of one node's lease.</summary>
/// <param name="Boot">The boot that it admits: no other one gets a lease.</param>
/// <param name="DenialIndex">The denial of that boot; null while none is in force.</param>
/// <param name="Terms">The terms of its newest admission.</param>
/// <param name="TermsIndex">The entry that set them.</param>
public sealed record RollEntry(Boot Boot, long? DenialIndex, LeaseTerms Terms, long TermsIndex)
{
    /// <summary>How long a lease may be: longer ones only by what is committed. Once the rest is cut again, the bound is counted by the shorter ones.</summary>
    public TimeSpan Ttl { get; init; } = Terms.NodeTtl;

    /// <summary>The restart that such a lease is for; null for a daemon that runs, and as long as the terms of the restart are not known as committed.</summary>
    public TimeSpan? RestartsAt { get; init; } = Terms.RestartsAt;

    /// <inheritdoc cref="NodeRecord.Freeze" />
    public FreezeTerms? Freeze { get; init; }
}

/// <summary>
/// All that grants depend on, computed from a voter's present log, the uncommitted tail included: a denial counts from its append on, and a
/// truncation lifts it.
/// </summary>
/// <param name="Self">The voter.</param>
/// <param name="Configuration">The newest configuration in the log.</param>
/// <param name="Promised">The highest epoch that the voter promised.</param>
/// <param name="CommitIndex">Up to where the voter knows entries as committed: those are the same in every log.</param>
/// <param name="Nodes">The nodes that were ever admitted.</param>
internal sealed record LeaseRoll(
    VoterIdentity Self, Configuration Configuration, Epoch Promised, long CommitIndex, ImmutableSortedDictionary<NodeName, RollEntry> Nodes)
{
    /// <summary>The configurations before that one, oldest first, back to the newest that is known as committed.</summary>
    public ImmutableArray<Configuration> Earlier { get; init; } = [];

    private (ImmutableSortedDictionary<NodeName, NodeRecord> Tail, ImmutableSortedDictionary<NodeName, NodeRecord> Committed)? Source { get; init; }

    /// <summary>The roll of a replica; null while it has no vote, and so grants nothing.</summary>
    /// <param name="replica">The replica, its recovery complete.</param>
    /// <param name="log">The states that the entries of its log make.</param>
    /// <param name="before">The roll before, if there is one: most entries of the log change nothing about nodes.</param>
    public static LeaseRoll? Of(Replica replica, TailState log, LeaseRoll? before = null) =>
        replica is { IsStarted: true, Learns: null, Configuration: { } configuration }
            ? new LeaseRoll(
                new VoterIdentity(replica.Node, replica.Id, replica.StartCounter), configuration, replica.PromisedEpoch, replica.CommitIndex,
                before?.Source is { } source && ReferenceEquals(source.Tail, log.Tail.Nodes) && ReferenceEquals(source.Committed, log.Committed.Nodes)
                    ? before.Nodes
                    : Entries(log))
            {
                Earlier = replica.EarlierConfigurations,
                Source = (log.Tail.Nodes, log.Committed.Nodes),
            }
            : null;

    /// <summary>
    /// Whether a step of a replica may change its roll. The grants must follow the new one before the answers of the step go out: whoever hears of a denial or a promise
    /// takes it that it counts.
    /// </summary>
    public static bool MayChange(Replica before, ReplicaStep step) =>
        !step.Persist.IsEmpty || !ReferenceEquals(before.Log, step.Next.Log) || before.CommitIndex != step.Next.CommitIndex;

    private static ImmutableSortedDictionary<NodeName, RollEntry> Entries(TailState log) =>
        (from node in log.Tail.Nodes.Values
         where node.Admitted is not null
         let known = log.Committed.Nodes.GetValueOrDefault(node.Name) is { } record && record.Admitted == node.Admitted ? record.Terms : null
         select KeyValuePair.Create(node.Name, new RollEntry(node.Admitted!.Value, DenialOf(node), TermsOf(node), node.TermsIndex)
         {
             Ttl = known?.NodeTtl < node.Terms.NodeTtl ? known.NodeTtl : node.Terms.NodeTtl,
             RestartsAt = known == node.Terms ? known.RestartsAt : null,
             Freeze = node.Freeze,
         }))
        .ToImmutableSortedDictionary();

    // What may run without a lease is not dead when no lease can be left.
    private static LeaseTerms TermsOf(NodeRecord node) => node.LeaseFreeSince is null ? node.Terms : node.Terms with { IsArmed = false };

    // An offline boot keeps its denial; one that left cleanly has none of its own and must not run again without an admission either.
    private static long? DenialOf(NodeRecord node) => node.Condition == NodeCondition.Online ? null : node.ProvableIndex ?? node.Proof?.DenialIndex ?? node.TermsIndex;
}

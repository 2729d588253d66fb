using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Log;

/// <summary>What a leader does next about a voter that turned out to be a learner.</summary>
internal abstract record VoterRepair
{
    private VoterRepair()
    {
    }

    /// <summary>Tell the replica to begin anew, as another one: it is spoilt, and may not get its vote back as it is.</summary>
    public sealed record Reset(ResetReplica Request, NodeName Node) : VoterRepair;

    /// <summary>Propose these voters, in which the replica that came anew has its node's vote.</summary>
    public sealed record Replace(SetConfiguration Change, NodeName Node) : VoterRepair;
}

/// <summary>Gives nodes whose replica was lost their vote back, one at a time, while a majority is sound.</summary>
internal static class VoterUpkeep
{
    /// <summary>What can be done now: all spoilt replicas are reset, and one of the others gets its node's vote.</summary>
    public static IEnumerable<VoterRepair> Next(Leader leader, TimeSpan now)
    {
        if (leader is not { Phase: LeaderPhase.Leading, Configuration: { } configuration })
            return [];
        var learners = leader.Voters.Values.Select(v => v.Learner).OfType<LearnerFound>().ToLookup(l => l.Reason.NeedsReset() || configuration.IsCopy(l.Node, l.Replica));
        var replaced = from learner in learners[false]
                       let change = With(configuration, new Voter(learner.Node, learner.Replica, learner.StartCounter))
                       where leader.Refusal(change, now) is null
                       select new VoterRepair.Replace(change, learner.Node);
        return [.. learners[true].Select(l => new VoterRepair.Reset(Reset(leader, new Voter(l.Node, l.Replica, l.StartCounter)), l.Node)), .. replaced.Take(1)];
    }

    /// <summary>
    /// Tells a replica to begin anew, unless it is sound. One that was copied from another node, has forgotten something, or holds what this generation never had, refuses what its leader writes:
    /// a cluster that counts on its vote would stand still.
    /// </summary>
    public static ResetReplica Reset(Leader leader, Voter voter) =>
        new(new RequestHeader(leader.Epoch.Node, leader.Epoch, leader.Configuration!.Version, leader.Configuration.VoterOn(voter.Node) ?? voter), voter.Replica);

    /// <summary>
    /// Whether the leader shall cut its own log at the commit index: it is long, and all sound voters have it, or it is so long that one that
    /// lags behind is better served with the state.
    /// </summary>
    public static bool ShouldCompact(Leader leader, LogSettings settings)
    {
        const int Patience = 4;
        var committed = leader.CommitIndex - leader.Log.FirstIndex + 1;
        var length = committed > 0 ? committed + leader.Log.ExtraWeight : 0;
        return leader.Phase == LeaderPhase.Leading && length >= settings.SnapshotEvery
            && (length >= (long)settings.SnapshotEvery * Patience || leader.Voters.Values.All(v => v.Learner is not null || v.Match >= leader.CommitIndex));
    }

    /// <summary>The voters with this replica on its node, in the same generation.</summary>
    public static SetConfiguration With(Configuration configuration, Voter voter) =>
        new(configuration.Generation, ConfigurationChange.With(configuration, voter));

    /// <summary>The voters without a node, in the same generation.</summary>
    public static SetConfiguration Without(Configuration configuration, NodeName node) =>
        new(configuration.Generation, ConfigurationChange.Without(configuration, node));
}

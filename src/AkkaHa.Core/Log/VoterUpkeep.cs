using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Log;

/// <summary>What a leader does next about a voter that turned out to be a learner.</summary>
internal abstract record VoterRepair
{
    private VoterRepair()
    {
    }

    /// <summary>Reset the replica, which must not regain its vote with its present data.</summary>
    public sealed record Reset(ResetReplica Request, NodeName Node) : VoterRepair;

    /// <summary>Propose a configuration in which the new replica has its node's vote.</summary>
    public sealed record Replace(SetConfiguration Change, NodeName Node) : VoterRepair;
}

/// <summary>Restores the votes of nodes whose replica was lost, one at a time, while a majority is healthy.</summary>
internal static class VoterUpkeep
{
    // Stands for the UUID that a replica gets when it is reset.
    private static readonly Guid Placeholder = Guid.AllBitsSet;

    /// <summary>Resets all unusable replicas, and gives one of the other learners its node's vote.</summary>
    public static IEnumerable<VoterRepair> Next(Leader leader, TimeSpan now)
    {
        if (leader is not { Phase: LeaderPhase.Leading, Configuration: { } configuration })
            return [];
        var learners = leader.Voters.Values.Select(v => v.Learner).OfType<LearnerFound>()
            .ToLookup(l => l.Reason.NeedsReset() || configuration.IsCopy(l.Node, l.Replica));
        var replaced = from learner in learners[false]
                       let change = With(configuration, new Voter(learner.Node, learner.Replica, learner.StartCounter))
                       where leader.Refusal(change, now) is null
                       select new VoterRepair.Replace(change, learner.Node);
        var resets = learners[true].Where(l => l.Reason != LearnerReason.Damaged)
            .Concat(learners[false].Any() ? [] : NextDamaged(leader, configuration, now))
            .Select(l => new VoterRepair.Reset(Reset(leader, new Voter(l.Node, l.Replica, l.StartCounter)), l.Node));
        return [.. resets, .. replaced.Take(1)];
    }

    /// <summary>
    /// A reset request, which a healthy replica ignores. A replica that was copied from another node, was rolled back
    /// or diverges from this generation refuses the leader's entries, and would block a cluster that needs its vote.
    /// </summary>
    public static ResetReplica Reset(Leader leader, Voter voter) =>
        new(
            new RequestHeader(
                leader.Epoch.Node, leader.Epoch, leader.Configuration!.Version, leader.Configuration.VoterOn(voter.Node) ?? voter),
            voter.Replica);

    /// <summary>
    /// Whether the leader should compact its log up to the commit index: the log is long and all healthy voters have
    /// it, or it is so long that a lagging voter is better served by a snapshot.
    /// </summary>
    public static bool ShouldCompact(Leader leader, LogSettings settings)
    {
        const int LaggardFactor = 4;
        var committed = leader.CommitIndex - leader.Log.FirstIndex + 1;
        var length = committed > 0 ? committed + leader.Log.ExtraWeight : 0;
        return leader.Phase == LeaderPhase.Leading && length >= settings.SnapshotEvery
            && (length >= (long)settings.SnapshotEvery * LaggardFactor
                || leader.Voters.Values.All(v => v.Learner is not null || v.Match >= leader.CommitIndex));
    }

    // A damaged journal may hold the only copy of some entries. So it is replaced only when the other voters could
    // commit that now, and the previously replaced voter has caught up.
    private static IEnumerable<LearnerFound> NextDamaged(Leader leader, Configuration configuration, TimeSpan now)
    {
        var responsive = leader.Voters.Values.Where(v => leader.IsResponsive(v.Voter.Node, now)).ToList();
        if (responsive.Exists(v => v.Learner is null && v.Match < configuration.Index))
            return [];
        return (from voter in responsive
                where voter.Learner?.Reason == LearnerReason.Damaged
                orderby voter.Since
                let learner = voter.Learner!
                where leader.Refusal(With(configuration, new(learner.Node, Placeholder, 0)), now) is null
                select learner).Take(1);
    }

    public static SetConfiguration With(Configuration configuration, Voter voter) =>
        new(configuration.Generation, ConfigurationChange.With(configuration, voter));

    public static SetConfiguration Without(Configuration configuration, NodeName node) =>
        new(configuration.Generation, ConfigurationChange.Without(configuration, node));
}

using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Log;

/// <summary>
/// A node that an operator gives a vote. Its replica begins anew unless it is sound, says once more who it is, and only then is proposed as a voter. It says so only after
/// its disk has taken a write: one that takes nothing in would keep the others from a majority.
/// </summary>
/// <param name="AskedAt">When its replica was asked first who it is, on the monotonic clock.</param>
internal sealed record NewVoter(TimeSpan AskedAt)
{
    private static readonly TimeSpan _patience = TimeSpan.FromSeconds(3);

    private bool WasReset { get; init; }

    /// <summary>Whether the replica has had its time to answer.</summary>
    public bool IsLate(TimeSpan now) => now - AskedAt > _patience;

    /// <summary>What a second operator is told who gives the same node a vote: the answers of its replica belong to the first.</summary>
    public static string IsUnderWay(NodeName node) =>
        $"{node} is already being added as a voter; run 'akkaha quorum status' to check progress";

    /// <summary>Why a replica can get no vote here; null if it can.</summary>
    /// <param name="configuration">The configuration to be changed.</param>
    /// <param name="node">The replica's node.</param>
    /// <param name="cluster">The cluster whose log it holds; empty for none.</param>
    public static string? Refusal(Configuration configuration, NodeName node, Guid cluster) => cluster != Guid.Empty && cluster != configuration.ClusterId
        ? $"the replica of {node} holds the log of another cluster ({cluster}); remove its journal first"
        : null;

    /// <summary>The replica has said who it is.</summary>
    /// <returns>What is done next. After a reset it is asked again.</returns>
    public (NewVoter Next, VoterRepair Repair) Identified(Leader leader, Voter voter) => WasReset
        ? (this, new VoterRepair.Replace(VoterUpkeep.With(leader.Configuration!, voter), voter.Node))
        : (this with { WasReset = true }, new VoterRepair.Reset(VoterUpkeep.Reset(leader, voter), voter.Node));
}

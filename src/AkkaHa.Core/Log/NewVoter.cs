using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Log;

/// <summary>
/// A node that an operator is adding as a voter. Its replica is reset unless it is healthy, and must identify itself
/// again before it is proposed. It does so only after a disk write: a voter that cannot write could cost the others
/// their majority.
/// </summary>
/// <param name="AskedAt">When the replica was first asked to identify itself, on the monotonic clock.</param>
internal sealed record NewVoter(TimeSpan AskedAt)
{
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(3);

    private bool WasReset { get; init; }

    public bool IsLate(TimeSpan now) => now - AskedAt > _timeout;

    /// <summary>The refusal for a second request to add the node: the replica's replies belong to the first.</summary>
    public static string AlreadyInProgress(NodeName node) =>
        $"{node} is already being added as a voter; run 'akkaha quorum status' to check progress";

    /// <summary>
    /// Why a replica cannot become a voter; null if it can. <paramref name="cluster"/> is the cluster whose log it
    /// holds, or empty.
    /// </summary>
    public static string? Refusal(Configuration configuration, NodeName node, Guid cluster) =>
        cluster != Guid.Empty && cluster != configuration.ClusterId
            ? $"the replica of {node} holds the log of another cluster ({cluster}); remove its journal first"
            : null;

    /// <summary>The next step once the replica has identified itself. After a reset it is asked again.</summary>
    public (NewVoter Next, VoterRepair Repair) Identified(Leader leader, Voter voter) => WasReset
        ? (this, new VoterRepair.Replace(VoterUpkeep.With(leader.Configuration!, voter), voter.Node))
        : (this with { WasReset = true }, new VoterRepair.Reset(VoterUpkeep.Reset(leader, voter), voter.Node));
}

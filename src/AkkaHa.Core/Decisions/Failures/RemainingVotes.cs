using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Failures;

/// <summary>
/// Checks whether the cluster keeps quorum without a node that is about to be powered off or isolated.
/// </summary>
internal static class RemainingVotes
{
    /// <summary>A node that the log has as lost or offline does not count, even if it is still reachable.</summary>
    public static bool AreMajority(ClusterState state, Observations seen, params IEnumerable<NodeName> without) =>
        state.Configuration?.IsMajority(seen.Reached.Except(without).Where(
            name => state.Nodes.GetValueOrDefault(name)?.IsOnline != false)) == true;
}

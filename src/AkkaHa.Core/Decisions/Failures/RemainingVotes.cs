using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Failures;

/// <summary>Whether the cluster can do without a node that is to be switched off, or to lose its connections.</summary>
internal static class RemainingVotes
{
    /// <summary>
    /// Whether the nodes that are left have a majority of the votes. One that the log has given up goes, too, though it may still be heard.
    /// </summary>
    public static bool AreMajority(ClusterState state, Observations seen, NodeName without) =>
        state.Configuration?.IsMajority(seen.Reached.Where(name => name != without && state.Nodes.GetValueOrDefault(name)?.IsOnline != false)) == true;
}

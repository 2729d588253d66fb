using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Crm;

/// <summary>Tells a cluster in which nothing is under way: what time alone may bring about there is never urgent.</summary>
internal static class IdleCheck
{
    /// <summary>Whether every node is here and every resource stands as it is requested.</summary>
    public static bool IsIdle(ClusterState committed, Observations seen)
    {
        if (!committed.IsArmed || committed.OpenDrill is not null || !seen.Unreachable.IsEmpty || !seen.Absences.IsEmpty || !seen.Proofs.IsEmpty || !seen.PausedMoves.IsEmpty)
            return false;
        foreach (var node in committed.Nodes.Values)
        {
            if (!node.IsOnline || !seen.Members.Contains(node.Name))
                return false;
        }

        foreach (var (_, resource) in committed.Resources)
        {
            if (resource is not ({ Removed: false, Unheard.IsEmpty: true, Requested: RequestedState.Started, Actual: ActualState.Started, MayRun.Count: 1 }
                or { Removed: false, Requested: RequestedState.Stopped, Actual: ActualState.Stopped, MayRun.IsEmpty: true }))
                return false;
        }

        return true;
    }
}

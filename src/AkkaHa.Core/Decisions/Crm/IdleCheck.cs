using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Crm;

/// <summary>Detects an idle cluster, in which no time-triggered decision is urgent.</summary>
internal static class IdleCheck
{
    /// <summary>Whether every node is online and every resource is in its requested state.</summary>
    public static bool IsIdle(ClusterState committed, Observations seen)
    {
        if (!committed.IsArmed || committed.OpenDrill is not null || !seen.Unreachable.IsEmpty
            || !seen.Absences.IsEmpty || !seen.Proofs.IsEmpty || !seen.PausedMoves.IsEmpty)
            return false;
        foreach (var node in committed.Nodes.Values)
        {
            if (!node.IsOnline || !seen.Members.Contains(node.Name))
                return false;
        }

        foreach (var (_, resource) in committed.Resources)
        {
            var isSettled = resource is { Removed: false } and (
                { Requested: RequestedState.Started, Actual: ActualState.Started, Evidence.IsHeldOnce: true }
                or { Requested: RequestedState.Stopped, Actual: ActualState.Stopped, MayRun.IsEmpty: true });
            if (!isSettled)
                return false;
        }

        return true;
    }
}

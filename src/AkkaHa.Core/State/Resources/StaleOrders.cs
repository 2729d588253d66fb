using System.Collections.Immutable;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State.Drills;

namespace AkkaHa.Core.State.Resources;

/// <summary>
/// Voids orders when the log may lack entries. Its open orders may have finished long ago, and nodes may be executing
/// orders that it never had.
/// </summary>
internal static class StaleOrders
{
    /// <summary>Stops the drill, cancels fences, and raises each guest's token above all that nodes know.</summary>
    /// <param name="state">The state before.</param>
    /// <param name="entry">The first entry after the gap. Its epoch is above those of the missing entries.</param>
    /// <param name="off">The voters that were left out.</param>
    public static ClusterState Void(ClusterState state, LogEntry entry, ImmutableSortedSet<NodeName> off)
    {
        var stop = new StopDrill("the state log was restored, or 'akkaha quorum expected' was given");
        state = DrillTransitions.Apply(state, stop).State;
        // A fence restarts if its node does not join. A condemned boot is not admitted with guests, so its fence
        // continues.
        var lost = state.Nodes.Values
            .Where(node => node is { Condition: NodeCondition.Lost, Condemned: null } && !off.Contains(node.Name));
        foreach (var node in lost)
            state = state.With(node with { Fence = null });
        // Nodes refuse tokens below those of the missing orders, so a guest that one of them paused would never resume.
        var managed = state.Resources.Values.Where(resource =>
            resource is { Removed: false, Migration: null, Requested: RequestedState.Started or RequestedState.Stopped });
        foreach (var resource in managed)
            state = state.With(resource with { Token = entry.Token });
        return state;
    }
}

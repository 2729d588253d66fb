using System.Collections.Immutable;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.State;

/// <summary>What becomes of orders where the log may lack entries: those that it has open may have ended long ago, and nodes may carry out some that it never had.</summary>
internal static class StaleOrders
{
    /// <summary>Stops the drill, calls fences off, and puts each guest's token above all that nodes know.</summary>
    /// <param name="state">The state before.</param>
    /// <param name="entry">The entry from which on the log is whole again. Its epoch is above those of the entries that are missing.</param>
    /// <param name="off">The voters that were left out.</param>
    public static ClusterState Void(ClusterState state, LogEntry entry, ImmutableSortedSet<NodeName> off)
    {
        state = DrillTransitions.Apply(state, new StopDrill("the state log was restored, or 'akkaha quorum expected' was given")).State;
        // A fence begins anew if its node does not join. A condemned boot is not let in with its guests, so its fence goes on.
        foreach (var node in state.Nodes.Values.Where(node => node is { Condition: NodeCondition.Lost, Condemned: null } && !off.Contains(node.Name)))
            state = state.With(node with { Fence = null });
        // A node refuses orders below those that the log lacks: a guest that one of those has left standing still would never go on.
        foreach (var resource in state.Resources.Values.Where(resource => resource is { Removed: false, Migration: null, Requested: RequestedState.Started or RequestedState.Stopped }))
            state = state.With(resource with { Token = new Token(entry.Epoch, entry.Index) });
        return state;
    }
}

using AkkaHa.Core.Decisions.Placement;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Resources;

namespace AkkaHa.Core.Decisions.Lifecycle;

/// <summary>Finds the stops in progress whose reason an operator's command takes back.</summary>
internal static class WithdrawnStops
{
    public static IEnumerable<WithdrawStop> By(LogCommand command, ClusterState before, Observations seen)
    {
        var after = new Lazy<ClusterState>(() => WhatIf.Apply(before, command));
        return
            from guest in before.Resources.Values
            where guest is { Actual: ActualState.Stopping or ActualState.Relocating, LostStorage: null }
                && IsStillRunning(guest, before, seen) && IsWithdrawn(guest, before, after.Value)
            let withdrawal = new WithdrawStop(guest.Id)
            where ClusterStateMachine.Refusal(before, withdrawal) is null
            select withdrawal;
    }

    // A stop also cancels a start, or removes a migration's target. Those have nothing to keep running.
    private static bool IsStillRunning(ResourceRecord guest, ClusterState state, Observations seen) =>
        guest.Owner is { } owner && seen.ReportOf(state.Nodes[owner.Node])?.Of(guest.Id)
            is { State: GuestState.Running or GuestState.Stopping, KnowsNoCopy: false };

    private static bool IsWithdrawn(ResourceRecord guest, ClusterState before, ClusterState after)
    {
        if (after.Resources.GetValueOrDefault(guest.Id) is not { Removed: false, Requested: var requested })
            return false;
        if (requested != guest.Requested)
            return requested != RequestedState.Stopped;
        return requested == RequestedState.Started && MustLeave(guest, before) && !MustLeave(guest, after);
    }

    private static bool MustLeave(ResourceRecord guest, ClusterState state)
    {
        var node = state.Nodes[guest.Owner!.Value.Node];
        var isEvacuation = guest is { Actual: ActualState.Relocating, ReturnTo: not null };
        return state.Shutdown is not null || node.Leaving is not null || (node.Maintenance && isEvacuation);
    }
}

using AkkaHa.Core.Decisions.Audit;
using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Decisions.Moves;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Lifecycle;

/// <summary>
/// What moves a resource from the state it is in, where no placement is needed: one row a state.
/// </summary>
internal static class NextStep
{
    /// <summary>The next command for a resource; null where it stays as it is or waits for a node.</summary>
    public static LogCommand? Decide(ClusterState state, ResourceRecord resource, Observations seen, NodeSights nodes)
    {
        if (resource.RequestEnd is { } end && end.Until <= seen.Clock)
            return new EndRequest(resource.Id, end.Until);
        if (!resource.Unheard.IsEmpty && Unheard.Decide(resource, nodes) is { } heard)
            return heard;
        if (Copies.Released(state, resource, seen) is { } settled)
            return settled;
        var sight = resource.Owner is { } session ? nodes.Of(session) : null;
        var owner = sight?.Node;
        var guest = sight?.Report?.Of(resource.Id);
        var answered = guest is not null && guest.Token >= resource.Token;
        return resource.Actual switch
        {
            // Released without a stop order, so that the history says who shut it down.
            ActualState.Started when answered && guest!.IsShutDown && resource.Requested == RequestedState.Stopped =>
                Release(state, resource, owner!, guest!, ReleaseCause.Stopped, seen),
            ActualState.Started when resource.Requested == RequestedState.Stopped && owner is not null => new OrderStop(resource.Id),
            // A start that nobody confirmed yet is called back, whatever else is wanted now: whether it was carried out must be answered.
            ActualState.Starting when resource.Requested != RequestedState.Started && owner is not null => new OrderStop(resource.Id),
            ActualState.Starting when answered && guest!.State == GuestState.Running =>
                new ConfirmStart(resource.Id, owner!.Session!.Value, resource.Token)
                {
                    At = seen.Clock,
                    AwaitsHealth = guest.IsStartingUp && resource.Definition.Rto is not null,
                },
            // Where a copy may have been alive elsewhere, no start was ordered that could have failed.
            ActualState.Starting when answered && guest!.IsReleased =>
                Release(state, resource, owner!, guest!, resource.MayRun.Count > 1 ? ReleaseCause.Stopped : ReleaseCause.StartFailed, seen),
            ActualState.Started when answered && StaysOff(resource, guest!) =>
                new SetRequested(resource.Id, RequestedState.Stopped),
            ActualState.Started when answered && guest!.IsReleased =>
                Release(state, resource, owner!, guest!, guest!.State == GuestState.Departed ? ReleaseCause.Departed : ReleaseCause.Died, seen),
            ActualState.Stopping or ActualState.Relocating when answered && guest!.IsReleased => Release(state, resource, owner!, guest!, ReleaseCause.Stopped, seen),
            // It was stopped, and somebody has started it there since: the order that was carried out stops nothing more.
            ActualState.Stopping when answered && guest!.State == GuestState.Running => new OrderStop(resource.Id) { IsAgain = true },
            ActualState.Stopping or ActualState.Relocating when answered && guest!.State == GuestState.StopFailed && StopFailures.IsPursued(resource, owner!) => null,
            ActualState.Stopping or ActualState.Relocating when answered && guest!.State == GuestState.StopFailed =>
                new ParkResource(
                    resource.Id,
                    $"{resource.Id} could not be stopped on {owner!.Name}: "
                    + $"{guest.Reason?.TrimEnd('.') ?? "no reason given"}. Stop it manually, then clear the error."),
            ActualState.Starting or ActualState.Started when answered && guest!.State == GuestState.StopFailed =>
                new ParkResource(
                    resource.Id,
                    $"{resource.Id} failed to start on {owner!.Name} and could not be killed: "
                    + $"{guest.Reason?.TrimEnd('.') ?? "no reason given"}. Kill it manually, then clear the error."),
            ActualState.Starting or ActualState.Started when answered && Copies.WaitsInVain(resource, sight!.Report!) => new OrderStop(resource.Id),
            // A start may wait long for its hypervisor, and a person who waits for it starts the guest elsewhere.
            ActualState.Starting when owner is not null && RunsByHand(resource, nodes) => new OrderStop(resource.Id),
            ActualState.Started when answered && RecoveryPromises.HasBecomeHealthy(resource, guest!) =>
                new ConfirmHealthy(resource.Id, owner!.Session!.Value, seen.Clock),
            ActualState.Starting or ActualState.Started or ActualState.Stopping or ActualState.Relocating => null,
            ActualState.Recovery when resource is { IsWanted: true, WaitsSince: null } && MustWait(resource.Definition) => new BeginWait(resource.Id, seen.Clock),
            ActualState.Error when resource.RetryAt is { } due && IsDue(due, seen.Clock) => new RetryError(resource.Id, due),
            ActualState.Recovery or ActualState.Stopped or ActualState.Fence or ActualState.Frozen or ActualState.Error => null,
            ActualState.Migrating => MigrationSteps.Decide(state, resource, seen),
            _ => throw new InvariantViolation($"{resource.Id} is in the unknown state {resource.Actual}"),
        };
    }

    /// <summary>A disarmed cluster notes migrations by hand, too. Only the daemon of the node that the guest has left knows of one, and that may be restarted before the cluster is armed.</summary>
    public static IEnumerable<ReleaseGuest> WhileDisarmed(ClusterState state, Observations seen)
    {
        var nodes = new NodeSights(state, seen);
        return from resource in state.Resources.Values
               where resource is { Owner: { } owner, Migration: null } && nodes.Of(owner)?.Report?.Of(resource.Id) is { IsMovedByHand: true }
               let release = Decide(state, resource, seen, nodes) as ReleaseGuest
               where release is { IsMovedByHand: true }
               select release;
    }

    private static ReleaseGuest Release(ClusterState state, ResourceRecord resource, NodeRecord owner, GuestReport guest, ReleaseCause cause, Observations seen) =>
        new(resource.Id, owner.Session!.Value, guest.Token, cause, guest.Reason)
        {
            Failure = guest.Cause,
            IsEarly = cause == ReleaseCause.Died && guest.Cause == FailureCause.Guest && StartFailures.IsEarly(resource, seen.Clock),
            IsUntimed = guest.EndedEarlier,
            IsMovedByHand = guest.IsMovedByHand,
            At = seen.Clock,
            // Whatever ended it here, a stop that was ordered too: somebody may just have moved it away.
            MayLiveOn = cause is not ReleaseCause.StartFailed,
            LostLately = cause is ReleaseCause.StartFailed ? [] : seen.LostLately(state, guest.EndedEarlier),
        };

    private static bool RunsByHand(ResourceRecord resource, NodeSights nodes) => nodes.Alive(resource.Id).Any(sight =>
        sight.Node is { IsOnline: true, Admitted: { } boot } && !resource.MayRun.Contains(boot) && sight.Report!.Of(resource.Id) is { State: GuestState.Running });

    private static bool StaysOff(ResourceRecord resource, GuestReport guest) =>
        guest.IsShutDown && resource is { IsWanted: true, Definition.OnShutdown: GuestShutdownPolicy.Stop };

    private static bool MustWait(ResourceDefinition definition) => !definition.After.IsEmpty || definition.StartDelay > TimeSpan.Zero;

    /// <summary>A clock that was set back must not make a resource wait longer than the longest pause.</summary>
    private static bool IsDue(DateTimeOffset due, DateTimeOffset clock) => due <= clock || due - clock > StartFailures.LongestPause;
}

using AkkaHa.Core.Decisions.Audit;
using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Decisions.Moves;
using AkkaHa.Core.Decisions.Placement;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Resources;

namespace AkkaHa.Core.Decisions.Lifecycle;

/// <summary>The state transitions of a resource that need no placement.</summary>
internal static class NextStep
{
    /// <summary>The next command for a resource; null if it stays as it is or waits for a node.</summary>
    public static LogCommand? Decide(ClusterState state, ResourceRecord resource, Observations seen, NodeViews nodes)
    {
        // A platform's files own the requested state of its guests, so their timed requests end there.
        if (resource.RequestEnd is { } end && end.Until <= seen.Clock
            && (state.Followed is null || !FollowedHa.Covers(resource.Definition)
            || end.Then == RequestedState.Disabled))
            return new EndRequest(resource.Id, end.Until);
        if (!resource.Unheard.IsEmpty && Unheard.Decide(resource, nodes) is { } resolved)
            return resolved;
        if (Copies.Released(state, resource, seen) is { } settled)
            return settled;
        var view = resource.Owner is { } session ? nodes.Of(session) : null;
        var owner = view?.Node;
        // A report from before the newest order says nothing about it.
        var answer = view?.Report?.Of(resource.Id) is { } guest && guest.Token >= resource.Token ? guest : null;
        return resource.Actual switch
        {
            // In a cluster shutdown the nodes stop their guests without orders.
            ActualState.Started when state.Shutdown is not null && answer is { State: GuestState.Stopped } =>
                Release(ReleaseCause.Stopped),
            ActualState.Starting when state.Shutdown is not null && owner is not null => new OrderStop(resource.Id),

            // Released without a stop order, so that the history says who shut it down.
            ActualState.Started when answer is { IsShutDown: true } && resource.Requested == RequestedState.Stopped =>
                Release(ReleaseCause.Stopped),
            ActualState.Started when resource is { Requested: RequestedState.Stopped, HasStartPermit: true } =>
                new SetRequested(resource.Id, RequestedState.Started),
            ActualState.Started when resource.Requested == RequestedState.Stopped && owner is not null =>
                new OrderStop(resource.Id),
            // Any other request cancels an unconfirmed start, since the node must answer whether it happened.
            ActualState.Starting when resource.Requested != RequestedState.Started && owner is not null =>
                new OrderStop(resource.Id),
            ActualState.Starting when answer is { State: GuestState.Running } =>
                new ConfirmStart(resource.Id, owner!.Session!.Value, resource.Token)
                {
                    At = seen.Clock,
                    AwaitsHealth = answer.IsStartingUp && resource.Definition.Rto is not null,
                },
            // If a copy may have been alive elsewhere, no start was sent, so none has failed.
            ActualState.Starting when answer is { IsReleased: true } =>
                Release(resource.MayRun.Count > 1 ? ReleaseCause.Stopped : ReleaseCause.StartFailed),
            ActualState.Started when answer is { IsShutDown: true } && StaysOff(resource) =>
                new SetRequested(resource.Id, RequestedState.Stopped),
            // It has obeyed a stop that was withdrawn too late, which is no failure.
            ActualState.Started when answer is { IsReleased: true, WasAskedToStop: true } =>
                Release(ReleaseCause.Stopped),
            ActualState.Started when answer is { IsReleased: true } =>
                Release(answer.State == GuestState.Departed ? ReleaseCause.Departed : ReleaseCause.Died),
            ActualState.Stopping or ActualState.Relocating when answer is { IsReleased: true } =>
                Release(ReleaseCause.Stopped),
            // Its storage had returned when the order arrived.
            ActualState.Stopping or ActualState.Relocating when answer is { State: GuestState.Running }
                && resource.LostStorage is not null
                && ClusterStateMachine.Refusal(state, new WithdrawStop(resource.Id)) is null =>
                new WithdrawStop(resource.Id),
            // It was stopped and then started manually. The completed order does not stop it again.
            ActualState.Stopping when answer is { State: GuestState.Running } =>
                new OrderStop(resource.Id) { IsAgain = true },
            ActualState.Stopping or ActualState.Relocating when answer is { State: GuestState.StopFailed } =>
                StopFailures.AwaitsFence(resource, owner!)
                    ? null
                    : Park($"could not be stopped on {owner!.Name}", "Stop"),
            ActualState.Starting or ActualState.Started when answer is { State: GuestState.StopFailed } =>
                Park($"failed to start on {owner!.Name} and could not be killed", "Kill"),
            ActualState.Starting or ActualState.Started when answer is not null
                && Copies.IsOrphanedTarget(resource, view!.Report!) => new OrderStop(resource.Id),
            // While a start waits for a slow hypervisor, an operator may start the guest elsewhere.
            ActualState.Starting when owner is not null && WasStartedManually(resource, nodes) => new OrderStop(resource.Id),
            // The saved guest was restored or started on another node. That copy can be adopted only after the owner
            // has released the guest.
            ActualState.Started when answer is { Operation.Kind: OperationKind.Saved } && resource.IsWanted
                && RunsBesideOwner(resource, nodes) => new OrderStop(resource.Id),
            ActualState.Started when answer is { Operation.IsManagedSave: true } && resource.IsWanted
                && !resource.HasSavedMemory && state.FeatureLevel >= FeatureLevel.Release06 =>
                new NoteSavedMemory(resource.Id, IsSaved: true),
            ActualState.Started when answer is { IsSeenRunning: true, Operation: null } && resource.HasSavedMemory =>
                new NoteSavedMemory(resource.Id, IsSaved: false),
            ActualState.Started when answer is not null && RtoViolations.HasBecomeHealthy(resource, answer) =>
                new ConfirmHealthy(resource.Id, owner!.Session!.Value, seen.Clock),
            ActualState.Starting or ActualState.Started or ActualState.Stopping or ActualState.Relocating => null,
            ActualState.Recovery when resource.Suspicion is { IsHeldBack: true } =>
                Suspects.HoldBack(state, resource, seen.Clock),
            ActualState.Recovery
                when resource is { IsWanted: true, WaitsSince: null } && MustWait(resource.Definition) =>
                new BeginWait(resource.Id, seen.Clock),
            ActualState.Error when resource.RetryAt is { } due && ErrorRetries.IsDue(resource, due, seen) =>
                new RetryError(resource.Id, due),
            ActualState.Recovery or ActualState.Stopped or ActualState.Fence or ActualState.Frozen or ActualState.Error => null,
            ActualState.Migrating => MigrationSteps.Decide(state, resource, seen),
            _ => throw new InvariantViolation($"{resource.Id} is in the unknown state {resource.Actual}"),
        };

        ParkResource Park(string failure, string remedy) => new(resource.Id, $"{resource.Id} {failure}: "
            + $"{answer.Reason?.TrimEnd('.') ?? "no reason given"}. {remedy} it manually, then clear the error.");

        ReleaseGuest Release(ReleaseCause cause) =>
            new(resource.Id, owner!.Session!.Value, answer.Token, cause, answer.Reason)
            {
                Failure = answer.Cause,
                WasDoubted = cause == ReleaseCause.StartFailed && state.FeatureLevel >= FeatureLevel.Release06
                    && DriverFit.DoubtOf(resource.Definition, view!.Report!) is not null,
                IsEarly = cause == ReleaseCause.Died && answer.Cause == FailureCause.Guest
                    && (StartFailures.IsEarly(resource, seen.Clock)
                        || (!answer.IsShutDown && StartFailures.HasJustFailed(resource, seen.Clock))),
                IsUntimed = answer.EndedEarlier,
                IsMovedByHand = answer.IsMovedByHand,
                At = seen.Clock,
                // Whatever stopped it, even an order, it may just have been migrated away manually.
                MayLiveOn = cause is not ReleaseCause.StartFailed,
                AwaitsWrites = cause is ReleaseCause.Stopped or ReleaseCause.Died,
                LostLately = cause is ReleaseCause.StartFailed ? [] : seen.LostLately(state, answer.EndedEarlier),
            };
    }

    /// <summary>
    /// A disarmed cluster also logs manual migrations. Only the source's daemon knows of one, and it may restart before
    /// the cluster is armed.
    /// </summary>
    public static IEnumerable<ReleaseGuest> WhileDisarmed(ClusterState state, Observations seen)
    {
        var nodes = new NodeViews(state, seen);
        return from resource in state.Resources.Values
               where resource is { Owner: { } owner, Migration: null }
                   && nodes.Of(owner)?.Report?.Of(resource.Id) is { IsMovedByHand: true }
               let release = Decide(state, resource, seen, nodes) as ReleaseGuest
               where release is { IsMovedByHand: true }
               select release;
    }

    private static bool WasStartedManually(ResourceRecord resource, NodeViews nodes) => nodes.Alive(resource.Id).Any(view =>
        view.Node is { IsOnline: true, Admitted: { } boot } && !resource.MayRun.Contains(boot)
        && view.Report!.Of(resource.Id) is { State: GuestState.Running });

    private static bool RunsBesideOwner(ResourceRecord resource, NodeViews nodes) => nodes.Alive(resource.Id).Any(
        view => view.Node.Name != resource.Owner?.Node && view.Report!.Of(resource.Id) is { IsSeenRunning: true });

    private static bool StaysOff(ResourceRecord resource) =>
        resource is { IsWanted: true, Definition.OnShutdown: GuestShutdownPolicy.Stop };

    private static bool MustWait(ResourceDefinition definition) => !definition.After.IsEmpty || definition.StartDelay > TimeSpan.Zero;
}

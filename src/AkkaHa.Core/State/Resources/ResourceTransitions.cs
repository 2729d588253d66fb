using AkkaHa.Core.Log;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.State.Resources;

/// <summary>
/// Applies the CRM's own resource commands. The frequent ones have a separate refusal check that builds no new state,
/// because the manager checks everything that it is about to propose.
/// </summary>
internal static class ResourceTransitions
{
    public static string? Refusal(ClusterState state, PlaceStart command)
    {
        if (Find(state, command.Id, out var resource) is { } refusal)
            return refusal;
        if (resource.Requested != RequestedState.Started)
            return $"{command.Id}: it is requested {resource.Requested.Word()} and is not started.";
        if (resource.Actual is not (ActualState.Recovery or ActualState.Stopped))
            return $"{command.Id}: it is {resource.Actual.Word()} and needs no start.";
        if (!resource.MayStartOn(command.Session.Boot))
            return $"{command.Id}: a copy may be running on {string.Join(", ", resource.MayRun)}.";
        return SessionRefusal(state, command.Id, command.Session);
    }

    public static Applied Apply(ClusterState state, LogEntry entry, PlaceStart command) =>
        Refusal(state, command) is { } refusal
            ? new Applied(state, refusal)
            : Place(state, state.Resources[command.Id], command.Session, entry.Token);

    public static string? Refusal(ClusterState state, ConfirmStart command)
    {
        // This includes a removed resource, which may be arriving from another node.
        if (!state.Resources.TryGetValue(command.Id, out var resource))
            return $"{command.Id}: there is no such resource.";
        var isOrdered = resource is { Actual: ActualState.Starting, Removed: false }
            or { Migration.Phase: MigrationPhase.Arriving };
        return !isOrdered || resource.Owner != command.Session || resource.Token != command.Token
            ? $"{command.Id}: the confirmed order is not the current one."
            : null;
    }

    // FailedNodes is kept for a while, so that guests tied to this one follow it rather than pull it back.
    public static Applied Apply(ClusterState state, ConfirmStart command) =>
        Refusal(state, command) is { } refusal
            ? new Applied(state, refusal)
            : state.With(RecoveryTransitions.Started(state.Resources[command.Id], command).Evidence.Confirmed() with
            {
                StartedAt = command.At,
                Suspicion = state.Resources[command.Id].Suspicion?.AfterStart(command.At),
                FailedStarts = 0,
                Relocations = 0,
                Retries = 0,
                Reason = null,
                Migration = null,
                PreferredNode = null,
                ForcedOn = null,
                FailedMoves = 0,
                FailedTarget = null,
                ReturnTo = state.Resources[command.Id].ReturnTo == command.Session.Node
                    ? null
                    : state.Resources[command.Id].ReturnTo,
                LastNode = command.Session.Node,
            });

    public static string? Refusal(ClusterState state, OrderStop command)
    {
        // This includes a removed resource, whose start may have to be cancelled.
        if (!state.Resources.TryGetValue(command.Id, out var resource))
            return $"{command.Id}: there is no such resource.";
        var isStoppable = resource.Actual is ActualState.Started or ActualState.Starting
            || (command.IsAgain && resource.Actual == ActualState.Stopping);
        return !isStoppable || resource.Owner is null
            ? $"{command.Id}: it is {resource.Actual.Word()} and cannot be stopped."
            : null;
    }

    public static Applied Apply(ClusterState state, LogEntry entry, OrderStop command) =>
        Refusal(state, command) is { } refusal
            ? new Applied(state, refusal)
            : state.With(state.Resources[command.Id] with
            {
                Actual = ActualState.Stopping,
                Reason = command.YieldsTo is { } other
                    ? $"shut down to make room for {other}"
                    : state.Resources[command.Id].Reason,
                AwaySince = null,
                Token = entry.Token,
            });

    public static string? Refusal(ClusterState state, AdoptGuest command)
    {
        if (Find(state, command.Id, out var resource) is { } refusal)
            return refusal;
        if (!resource.IsAdoptable)
            return $"{command.Id}: it is {resource.Actual.Word()} and is not adopted.";
        if (!resource.MayStartOn(command.Session.Boot))
            return $"{command.Id}: a copy may be running on "
                + $"{string.Join(", ", resource.MayRun.Where(b => b != command.Session.Boot))}; it is not adopted.";
        return SessionRefusal(state, command.Id, command.Session);
    }

    public static Applied Apply(ClusterState state, LogEntry entry, AdoptGuest command)
    {
        if (Refusal(state, command) is { } refusal)
            return new Applied(state, refusal);
        var resource = state.Resources[command.Id];
        // After a manual start the node lacks the latest token. It gets this entry's, which voids earlier orders.
        var token = command.Token >= resource.Token ? command.Token : entry.Token;
        // Its exit on the previous node was not a failure of the guest.
        return state.With(OperatorTransitions.WithoutFailures(resource).Evidence.Adopted(command.Session, token));
    }

    public static Applied Apply(ClusterState state, ParkResource command) => Change(state, command.Id, resource =>
        state.With(
            resource with
            {
                Actual = ActualState.Error,
                Reason = command.Reason,
                RetryAt = command.RetryAt,
                Migration = null,
            }));

    public static Applied Apply(ClusterState state, RetryError command) => Change(state, command.Id, resource =>
    {
        if (resource.Actual != ActualState.Error || resource.RetryAt != command.Due)
            return new Applied(state, $"{command.Id}: it does not wait for that retry.");
        // Nodes that were not tried come first now.
        var next = OperatorTransitions.WithoutFailures(resource) with
        {
            FailedNodes = resource.FailedNodes,
            FailedAt = resource.FailedAt,
            Retries = resource.Retries,
            EarlyEnds = resource.EarlyEnds,
            Suspicion = resource.Suspicion is { IsHeldBack: true } held ? held with { Pauses = held.Pauses + 1 } : null,
            Reason = resource.Reason,
        };
        return state.With(OperatorTransitions.OutOfError(state, next));
    });

    public static Applied Apply(ClusterState state, LogEntry entry, EndRequest command) =>
        Change(state, command.Id, resource => resource.RequestEnd is { } end && end.Until == command.Until
            ? OperatorTransitions.Request(state, entry, resource, end.Then, until: null, stopWithin: null)
            : new Applied(state, $"{command.Id}: no request expires at that time."));

    public static Applied Apply(ClusterState state, BeginWait command) => Change(state, command.Id, resource =>
        resource is { Actual: ActualState.Recovery, WaitsSince: null }
            ? state.With(resource with { WaitsSince = command.At })
            : new Applied(state, $"{command.Id}: it does not begin to wait."));

    /// <summary>Applies a change to a resource, or refuses it if the resource does not exist.</summary>
    public static Applied Change(ClusterState state, ResourceId id, Func<ResourceRecord, Applied> change) =>
        Find(state, id, out var resource) is { } refusal ? new Applied(state, refusal) : change(resource);

    private static string? SessionRefusal(ClusterState state, ResourceId id, Session session) =>
        state.IsOpen(session) ? null : $"{id}: {session.Node} is not online in that session.";

    private static string? Find(ClusterState state, ResourceId id, out ResourceRecord resource) =>
        state.Resources.TryGetValue(id, out resource!) && !resource.Removed
            ? null
            : $"{id}: there is no such resource.";

    /// <summary>
    /// Records a start. If the resource's previous node is offline, that node is marked as missed. If it is in
    /// maintenance, the resource returns there later.
    /// </summary>
    private static ClusterState Place(ClusterState state, ResourceRecord resource, Session session, Token token)
    {
        var placed = resource.Evidence.Ordered(session, token);
        if (resource.LastNode is not { } home || home == session.Node || !state.Nodes.TryGetValue(home, out var node))
            return state.With(placed);
        return node switch
        {
            { Condition: NodeCondition.Offline, IsMissed: false } => state.With(node with { IsMissed = true }).With(placed),
            { IsOnline: true, Maintenance: true } => state.With(placed with { ReturnTo = resource.ReturnTo ?? home }),
            _ => state.With(placed),
        };
    }
}

using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State.Maintenance;
using AkkaHa.Core.State.MayRun;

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
        return IsOpen(state, command.Session) ? null : $"{command.Id}: {command.Session.Node} is not online in that session.";
    }

    public static Applied Apply(ClusterState state, LogEntry entry, PlaceStart command) =>
        Refusal(state, command) is { } refusal
            ? new Applied(state, refusal)
            : Place(state, state.Resources[command.Id], command.Session, new Token(entry.Epoch, entry.Index));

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
            : state.With(RecoveryTransitions.Started(state.Resources[command.Id], command) with
            {
                AwaySince = null,
                UnseenSince = null,
                AwaitsEveryAnswer = false,
                AwaitedHosts = [],
                Actual = ActualState.Started,
                StartedAt = command.At,
                FailedStarts = 0,
                Relocations = 0,
                Retries = 0,
                Reason = null,
                Migration = null,
                PreferredNode = null,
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
                AwaySince = null,
                Token = new Token(entry.Epoch, entry.Index),
            });

    public static string? Refusal(ClusterState state, ReleaseGuest command)
    {
        if (!state.Resources.TryGetValue(command.Id, out var resource))
            return $"{command.Id}: there is no such resource.";
        if (!IsOpen(state, command.Session))
            return $"{command.Id}: the answer is not of the newest session of {command.Session.Node}.";
        if (command.UpTo < resource.Token)
            return $"{command.Id}: {command.Session.Node} has not answered for the newest order.";
        return resource.MayRun.Contains(command.Session.Boot)
            ? null
            : $"{command.Id}: {command.Session.Node} is already known to have no copy.";
    }

    public static Applied Apply(ClusterState state, LogEntry entry, ReleaseGuest command)
    {
        if (Refusal(state, command) is { } refusal)
            return new Applied(state, refusal);
        var resource = command.IsUntimed ? state.Resources[command.Id].LongUnseen() : state.Resources[command.Id];
        var isMovedByHand = resource.IsMovedByHand || command.IsMovedByHand;
        if (resource.Migration is not null)
        {
            var noted = resource with { Reason = resource.Reason ?? command.Reason, IsMovedByHand = isMovedByHand };
            var released = MayRunTransitions.RemoveBoot(
                state, entry, noted, command.Session.Boot, command.Cause == ReleaseCause.Departed);
            if (command.MayLiveOn)
                released = MayRunTransitions.AskAgain(
                    state, entry, released with { StartedAs = resource.StartedAs }, command.LostLately);
            return MayRunTransitions.Store(state, released);
        }

        var wasOwner = resource.Owner?.Boot == command.Session.Boot;
        if (wasOwner && (command.Cause == ReleaseCause.Departed || command.IsMovedByHand))
            return state.With(MayRunTransitions.MigratedAway(
                state, entry, resource with { IsMovedByHand = isMovedByHand }, command.Session.Boot, command.MayLiveOn));
        var next = command.MayLiveOn && (wasOwner || resource.Owner is null)
            ? MayRunTransitions.Exited(state, entry, resource, command.Session.Boot, command.LostLately)
            : MayRunTransitions.Settle(state, MayRunTransitions.Release(resource, command.Session.Boot));
        if (wasOwner && command.Cause != ReleaseCause.Stopped)
            next = StartFailures.Count(next with { AwaySince = resource.Gone(command.At).AwaySince }, command);
        else if (wasOwner)
            next = MaintenanceTransitions.Stopped(
                state,
                StorageTransitions.Stopped(next with { UnseenSince = next.UnseenSince ?? command.At }),
                command.Session.Node);
        // Keep how it stopped until it runs again.
        if (command is { Cause: ReleaseCause.Stopped, Reason: not null } && next.Actual == ActualState.Stopped)
            next = next with { Reason = command.Reason };
        return MayRunTransitions.Store(state, next);
    }

    public static string? Refusal(ClusterState state, ReleaseUnheard command)
    {
        if (!state.Resources.TryGetValue(command.Id, out var resource))
            return $"{command.Id}: there is no such resource.";
        if (command.AsOf < resource.UnheardSince)
            return $"{command.Id}: the answers are older than the question.";
        // The manager lists the sessions in boot order, like the set, so one pass over each suffices.
        using var unheard = resource.Unheard.GetEnumerator();
        foreach (var session in command.Sessions)
        {
            if (!IsOpen(state, session))
                return $"{command.Id}: the answer is not of the newest session of {session.Node}.";
            var isAwaited = false;
            while (!isAwaited && unheard.MoveNext())
                isAwaited = unheard.Current == session.Boot;
            if (!isAwaited && !resource.Unheard.Contains(session.Boot))
                return $"{command.Id}: no report is expected from {session.Boot}.";
        }

        return command.Sessions.IsEmpty ? $"{command.Id}: nobody answered." : null;
    }

    public static Applied Apply(ClusterState state, LogEntry entry, ReleaseUnheard command)
    {
        if (Refusal(state, command) is { } refusal)
            return new Applied(state, refusal);
        var resource = state.Resources[command.Id];
        var next = command.Sessions.Aggregate(resource, (r, session) => MayRunTransitions.Release(r, session.Boot));
        next = command.MayLiveOn
            ? MayRunTransitions.AskAgain(state, entry, next)
            : MayRunTransitions.AfterRemoval(state, entry, resource, next);
        return MayRunTransitions.Store(state, next);
    }

    public static string? Refusal(ClusterState state, AdoptGuest command)
    {
        if (Find(state, command.Id, out var resource) is { } refusal)
            return refusal;
        if (!resource.IsAdoptable)
            return $"{command.Id}: it is {resource.Actual.Word()} and is not adopted.";
        if (!resource.MayStartOn(command.Session.Boot))
            return $"{command.Id}: a copy may be running on "
                + $"{string.Join(", ", resource.MayRun.Where(b => b != command.Session.Boot))}; it is not adopted.";
        return IsOpen(state, command.Session) ? null : $"{command.Id}: {command.Session.Node} is not online in that session.";
    }

    public static Applied Apply(ClusterState state, LogEntry entry, AdoptGuest command)
    {
        if (Refusal(state, command) is { } refusal)
            return new Applied(state, refusal);
        var resource = state.Resources[command.Id];
        // After a manual start the node lacks the latest token. It gets this entry's, which voids earlier orders.
        var token = command.Token >= resource.Token ? command.Token : new Token(entry.Epoch, entry.Index);
        // Its exit on the previous node was not a failure of the guest.
        return state.With(MayRunTransitions.Adopt(OperatorTransitions.WithoutFailures(resource), command.Session, token));
    }

    public static Applied Apply(ClusterState state, ParkResource command) =>
        Find(state, command.Id, out var resource) is { } refusal
            ? new Applied(state, refusal)
            : state.With(resource with { Actual = ActualState.Error, Reason = command.Reason, RetryAt = null, Migration = null });

    public static Applied Apply(ClusterState state, RetryError command)
    {
        if (Find(state, command.Id, out var resource) is { } refusal)
            return new Applied(state, refusal);
        if (resource.Actual != ActualState.Error || resource.RetryAt != command.Due)
            return new Applied(state, $"{command.Id}: it does not wait for that retry.");
        // Nodes that were not tried come first now.
        var next = OperatorTransitions.WithoutFailures(resource) with
        {
            FailedNodes = resource.FailedNodes,
            FailedAt = resource.FailedAt,
            Retries = resource.Retries,
            EarlyEnds = resource.EarlyEnds,
            Reason = resource.Reason,
        };
        return state.With(OperatorTransitions.OutOfError(state, next));
    }

    public static Applied Apply(ClusterState state, LogEntry entry, EndRequest command)
    {
        if (Find(state, command.Id, out var resource) is { } refusal)
            return new Applied(state, refusal);
        return resource.RequestEnd is { } end && end.Until == command.Until
            ? OperatorTransitions.Request(state, entry, resource, end.Then, until: null, stopWithin: null)
            : new Applied(state, $"{command.Id}: no request expires at that time.");
    }

    public static Applied Apply(ClusterState state, LogEntry entry, SeekGuest command)
    {
        if (Find(state, command.Id, out var resource) is { } refusal)
            return new Applied(state, refusal);
        var hosts = ManualStarts.Suspects(state, resource, LiveBoots.Silent(state.Nodes))
            .Union(command.AsksAwaited ? LiveBoots.Awaited(state.Nodes, resource) : []);
        return resource is { Owner: null, MayRun.IsEmpty: true } && !hosts.IsEmpty
            ? state.With(MayRunTransitions.AskBeforeLateStart(state, resource, hosts, entry.Index))
            : new Applied(state, $"{command.Id}: no unresponsive host needs to be checked for it.");
    }

    public static Applied Apply(ClusterState state, NoteDiskWriter command)
    {
        if (Find(state, command.Id, out var resource) is { } refusal)
            return new Applied(state, refusal);
        var isNew = resource is { IsWanted: true, Owner: null } && !resource.AwaitedHosts.Contains(command.Session.Boot);
        return isNew && IsOpen(state, command.Session)
            ? state.With(resource with { AwaitedHosts = resource.AwaitedHosts.Add(command.Session.Boot) })
            : new Applied(
                state, $"{command.Id}: a writer of its disks on {command.Session.Node} needs no state change.");
    }

    public static Applied Apply(ClusterState state, MarkPausedSource command)
    {
        if (Find(state, command.Id, out var resource) is { } refusal)
            return new Applied(state, refusal);
        return resource.Owner == command.Session && resource.Migration is null && resource.IsMovedByHand != command.IsPaused
            ? state.With(resource with { IsMovedByHand = command.IsPaused })
            : new Applied(state, $"{command.Id}: its copy on {command.Session.Node} needs no state change.");
    }

    public static Applied Apply(ClusterState state, LogEntry entry, NoteCopy command)
    {
        if (Find(state, command.Id, out var resource) is { } refusal)
            return new Applied(state, refusal);
        var isNew = resource.IsHeldByOwner && !resource.MayRun.Contains(command.Session.Boot);
        return (isNew || command.IsPermit) && resource.Migration is null && IsOpen(state, command.Session)
            ? GuardedHosts.Withdraw(state, command.Session.Node, resource)
                .With(MayRunTransitions.Reported(resource, command.Session.Boot, entry.Index))
            : new Applied(state, $"{command.Id}: its copy on {command.Session.Node} needs no state change.");
    }

    public static Applied Apply(ClusterState state, NoteDeparture command)
    {
        if (Find(state, command.Id, out var resource) is { } refusal)
            return new Applied(state, refusal);
        var isNew = resource is { IsMovedByHand: false, Migration: null, Actual: not ActualState.Starting }
            && resource.Owner != command.Session;
        var lastNode = resource.Owner is null ? command.Session.Node : resource.LastNode;
        return isNew && IsOpen(state, command.Session)
            ? state.With(resource with { IsMovedByHand = true, LastNode = lastNode })
            : new Applied(state, $"{command.Id}: its departure from {command.Session.Node} needs no state change.");
    }

    public static Applied Apply(ClusterState state, BeginWait command)
    {
        if (Find(state, command.Id, out var resource) is { } refusal)
            return new Applied(state, refusal);
        return resource.Actual != ActualState.Recovery || resource.WaitsSince is not null
            ? new Applied(state, $"{command.Id}: it does not begin to wait.")
            : state.With(resource with { WaitsSince = command.At });
    }

    private static bool IsOpen(ClusterState state, Session session) =>
        state.Nodes.TryGetValue(session.Node, out var node) && node.Session == session && node.IsOnline;

    private static string? Find(ClusterState state, ResourceId id, out ResourceRecord resource)
    {
        if (state.Resources.TryGetValue(id, out resource!) && !resource.Removed)
            return null;
        return $"{id}: there is no such resource.";
    }

    /// <summary>
    /// Records a start. If the resource's previous node is offline, that node is marked as missed. If it is in
    /// maintenance, the resource returns there later.
    /// </summary>
    private static ClusterState Place(ClusterState state, ResourceRecord resource, Session session, Token token)
    {
        var placed = MayRunTransitions.Order(resource, session, token);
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

using System.Globalization;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Core.State.MayRun;
using AkkaHa.Core.State.Moves;
using AkkaHa.Core.State.Rules;

namespace AkkaHa.Core.State.Resources;

/// <summary>Applies the operator's resource commands. All are idempotent.</summary>
internal static class OperatorTransitions
{
    public static Applied Apply(ClusterState state, LogEntry entry, AddResource command)
    {
        var definition = command.Definition;
        var id = definition.Id;
        if (Definitions.Refusal(state, definition) is { } refusal)
            return new Applied(state, refusal);
        if (command.Node is { } node && !state.KnowsNode(node))
            return new Applied(
                state, $"{id}: {node} is not a cluster node; expected one of {string.Join(", ", state.Nodes.Keys)}.");
        if (state.Resources.TryGetValue(id, out var known) && !known.Removed)
        {
            return Definitions.AreSame(known.Definition, definition) && known.Requested == command.Requested
                // A guest that runs nowhere may have been configured on another node meanwhile.
                ? command.Node is { } home && MoveRefusals.RunsNowhere(known)
                    ? state.With(known with { LastNode = home })
                    : state
                : new Applied(
                    state,
                    $"{id}: it already exists with different settings. Run 'akkaha set' to change it.");
        }

        if (state.Resources.Values.FirstOrDefault(r => r.Id != id && r.Definition.Uuid == definition.Uuid) is { } twin)
            return new Applied(state, $"{id}: its UUID {definition.Uuid} belongs to {twin.Id}.");
        var added = known is null
            ? new ResourceRecord(definition, command.Requested, ActualState.Stopped)
            // The tombstone keeps the may-run and the UUID of a copy that may be alive.
            : MayRunTransitions.Redefine(WithoutFailures(known), definition with { Uuid = known.Definition.Uuid })
                with
            { Requested = command.Requested, Removed = false };
        added = MayRunTransitions.Unmonitored(state, added, entry.Index, command.AsksTwice).Evidence.Wanted() with
        {
            LastNode = command.Node ?? known?.LastNode,
            Data = GuestData.Unknown,
            ChangedIndex = entry.Index,
            RequestEnd = null,
        };
        added = added.Owner is null ? added with { Actual = MayRunTransitions.UnorderedState(state, added) } : added;
        var next = state.With(added) with { OptedOut = state.OptedOut.Remove(definition.Uuid) };
        return RuleTransitions.Checked(state, next, [id], id.ToString());
    }

    public static Applied Apply(ClusterState state, RemoveResource command)
    {
        if (Find(state, command.Id, out var resource) is { } refusal)
            return new Applied(state, refusal);
        var rules = state.Affinity.Of(command.Id);
        var dependents = state.Resources.Values.Where(r => !r.Removed && r.Definition.After.Contains(command.Id)).ToList();
        if (!command.Purge && rules.Length > 0)
            return new Applied(
                state,
                $"{command.Id}: the affinity rule {rules[0].Name} refers to it; "
                + "remove the rule first, or use --purge.");
        if (!command.Purge && dependents.Count > 0)
            return new Applied(
                state, $"{command.Id}: {dependents[0].Id} is started after it; change that first, or use --purge.");
        foreach (var rule in rules)
        {
            var rest = rule with { Resources = rule.Resources.Remove(command.Id) };
            var affinity = rest.Resources.Count < 2 ? state.Affinity.Without(rule.Name) : state.Affinity.With(rest);
            state = state with { Affinity = affinity };
        }

        foreach (var dependent in dependents)
            state = state.With(dependent with
            {
                Definition = dependent.Definition with { After = dependent.Definition.After.Remove(command.Id) },
            });
        if (command.OptsOut)
            state = state with { OptedOut = state.OptedOut.Add(resource.Definition.Uuid) };
        var removed = resource with { Removed = true, Requested = RequestedState.Ignored, RequestEnd = null };
        // A removed resource's error cannot be cleared, so the tombstone goes back to waiting for its last answer.
        return MayRunTransitions.Store(state, removed.Actual == ActualState.Error ? OutOfError(state, removed) : removed);
    }

    public static Applied Apply(ClusterState state, LogEntry entry, SetRequested command)
    {
        if ((Find(state, command.Id, out var resource) ?? DigestRefusal(resource, command.Digest)) is { } refusal)
            return new Applied(state, refusal);
        return Request(state, entry, resource, command.Requested, command.Until, command.StopWithin);
    }

    public static Applied Apply(ClusterState state, LogEntry entry, SetResource command)
    {
        var id = command.Definition.Id;
        if ((Find(state, id, out var resource) ?? DigestRefusal(resource, command.Digest)) is { } refusal)
            return new Applied(state, refusal);
        var definition = command.Definition with { Uuid = resource.Definition.Uuid };
        if (Definitions.Refusal(state, definition) is { } wrong)
            return new Applied(state, wrong);
        var isSame = Definitions.AreSame(definition, resource.Definition);
        var next = isSame ? resource : MayRunTransitions.Redefine(resource, definition) with { ChangedIndex = entry.Index };
        var defined = RuleTransitions.Checked(state, state.With(next), [id], id.ToString());
        if (defined.Refusal is not null || command.Requested is not { } requested)
            return defined;
        var applied = Request(defined.State, entry, next, requested, command.Until, command.StopWithin);
        return applied.Refusal is null ? applied : new Applied(state, applied.Refusal);
    }

    public static Applied Apply(ClusterState state, LogEntry entry, ClearError command)
    {
        if (Find(state, command.Id, out var resource) is { } refusal)
            return new Applied(state, refusal);
        if (resource.HasRunTwice || resource.Suspicion is not null)
        {
            resource = resource with { HasRunTwice = false, Suspicion = null };
            state = state.With(resource);
        }

        if (resource.Actual == ActualState.Error)
            return state.With(OutOfError(state, WithoutFailures(resource), entry).Evidence.Cleared());
        return resource.IsElsewhere || resource.LastAway is not null
            ? state.With(resource.Evidence.Cleared() with { LastAway = null })
            : state;
    }

    /// <summary>Changes the requested state, for an operator or because the previous request has expired.</summary>
    public static Applied Request(
        ClusterState state,
        LogEntry entry,
        ResourceRecord resource,
        RequestedState requested,
        DateTimeOffset? until,
        TimeSpan? stopWithin)
    {
        if (until is not null && requested != RequestedState.Ignored)
            return new Applied(state, $"{resource.Id}: --for applies only to 'ignored', not to '{requested.Word()}'.");
        if (stopWithin is not null && requested != RequestedState.Stopped)
            return new Applied(state, $"{resource.Id}: a shutdown timeout applies only to 'stopped'.");
        if (stopWithin < TimeSpan.Zero)
            return new Applied(state, $"{resource.Id}: the shutdown timeout is negative; expected 0 or more.");
        var before = resource.Requested;
        var wasManaged = before is RequestedState.Started or RequestedState.Stopped;
        var afterwards = before == RequestedState.Ignored ? resource.RequestEnd?.Then ?? RequestedState.Started : before;
        var next = WithoutFailures(resource) with
        {
            Requested = requested,
            AwaySince = requested == RequestedState.Started ? resource.AwaySince : null,
            UnhealthySince = requested == RequestedState.Started ? resource.UnhealthySince : null,
            StopWithin = stopWithin,
            HasStartPermit = false,
            ChangedIndex = entry.Index,
            RequestEnd = until is { } end ? new RequestEnd(end, afterwards) : null,
        };
        // An ignored guest may be restored or run anywhere, so this is how an operator accepts other data.
        if (next is { Requested: RequestedState.Ignored, Owner: null })
            next = next with { Data = GuestData.Unknown };
        if (before != RequestedState.Started && requested == RequestedState.Started)
            next = next.Evidence.Wanted();
        if (!wasManaged && requested is RequestedState.Started or RequestedState.Stopped)
            // Nodes of earlier versions do not report whether they accept manual migrations, and were asked once.
            next = MayRunTransitions.Unmonitored(state, next, entry.Index)
                .Evidence.ManagedAgain(asksTwice: state.Nodes.Values.Any(node => node.TakesMovedGuests));
        else if (before == RequestedState.Stopped && requested == RequestedState.Started)
            next = MayRunTransitions.WantedAgain(state, next, resource.Token.Index, entry.Index);
        return state.With(next.Actual switch
        {
            ActualState.Error => OutOfError(state, next, entry),
            ActualState.Stopped or ActualState.Recovery or ActualState.Fence when next.Owner is null =>
                next with { Actual = MayRunTransitions.UnorderedState(state, next) },
            _ => next,
        });
    }

    /// <summary>
    /// Takes a resource out of error: to started if its owner is online, otherwise to waiting. The token of
    /// <paramref name="entry"/> makes the owner check again, since its old answer would cause the same error. Without
    /// an entry, its answer is only awaited.
    /// </summary>
    public static ResourceRecord OutOfError(ClusterState state, ResourceRecord resource, LogEntry? entry = null) =>
        resource.Owner is not { } owner || !state.Nodes[owner.Node].IsOnline
            ? resource.Evidence.Unparked() with { Actual = MayRunTransitions.UnorderedState(state, resource) }
            : resource with
            {
                AwaySince = null,
                Actual = ActualState.Started,
                Token = entry is null || !resource.IsWanted ? resource.Token : entry.Token,
            };

    public static ResourceRecord WithoutFailures(ResourceRecord resource) => resource with
    {
        FailedStarts = 0,
        EarlyEnds = 0,
        Suspicion = null,
        ForcedOn = null,
        Relocations = 0,
        FailedNodes = [],
        FailedAt = null,
        Retries = 0,
        RetryAt = null,
        WaitsSince = null,
        LastAway = null,
        Reason = null,
    };

    public static string? Find(ClusterState state, ResourceId id, out ResourceRecord resource) =>
        state.Resources.TryGetValue(id, out resource!) && !resource.Removed
            ? null
            : $"{id}: there is no such resource. See 'akkaha resource list'.";

    private static string? DigestRefusal(ResourceRecord resource, long? digest) =>
        digest is null || digest == resource.ChangedIndex
            ? null
            : string.Create(
                CultureInfo.InvariantCulture,
                $"{resource.Id}: it was changed in the meantime (its digest is {resource.ChangedIndex}, "
                + $"not {digest}). Review it and try again.");
}

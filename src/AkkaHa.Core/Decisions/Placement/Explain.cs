using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Placement;

/// <summary>Why a resource runs where it does, or nowhere.</summary>
/// <param name="Resource">The resource.</param>
/// <param name="Standing">Its status, as a sentence.</param>
/// <param name="Rules">Its constraints: group, affinity rules and start dependencies.</param>
/// <param name="Decision">Every node with its reason, as if it were placed now.</param>
internal sealed record Explanation(
    ResourceRecord Resource, string Standing, ImmutableList<string> Rules, PlacementDecision Decision)
{
    /// <summary>Why it is not started.</summary>
    public ImmutableArray<StartBlocker> Blockers { get; init; } = [];
}

/// <summary>Explains placements.</summary>
internal static class Explain
{
    public static Explanation? Of(ClusterState state, Observations seen, PlacementSettings settings, ResourceId id)
    {
        if (!state.Resources.TryGetValue(id, out var resource) || resource.Removed)
            return null;
        // A waiting guest is placed under the load of those before it.
        var verdict = Plan.Check(state, seen, settings).FirstOrDefault(v => v.Guest.Id == id);
        var blockers = verdict?.Blockers ?? [];
        var mustMigrate = resource.Owner is { } home && state.Nodes.GetValueOrDefault(home.Node) is { Maintenance: true };
        PlacementRound Round() => new(state, seen, settings) { IsForLiveMoves = mustMigrate };
        var decision = (verdict?.Placement ?? Round().Choose(resource)) with
        {
            WaitsFor = blockers.FirstOrDefault(blocker => blocker.IsQueued)?.Text,
        };
        ImmutableList<string> rules = [.. Rules(state, resource), .. Away(state, resource, decision)];
        return new Explanation(resource, Status(resource), rules, decision) { Blockers = blockers };
    }

    private static string Status(ResourceRecord resource)
    {
        var id = resource.Id;
        var requested = resource.Requested.Word();
        var reason = resource.Reason is { } text ? $": {text}" : "";
        return resource.Actual switch
        {
            ActualState.Started or ActualState.Starting or ActualState.Stopping or ActualState.Migrating or ActualState.Relocating =>
                $"{id} is {resource.Actual.Word()} on {resource.Owner?.Node.Value ?? "no node"}, requested {requested}",
            ActualState.Recovery => $"{id} waits for a node",
            ActualState.Fence => $"{id} waits for fencing",
            ActualState.Error => $"{id} is in error{reason}",
            ActualState.Stopped or ActualState.Frozen => $"{id} is {resource.Actual.Word()}, requested {requested}{reason}",
            _ => throw new InvariantViolation($"{id} is in the unknown state {resource.Actual}"),
        };
    }

    /// <summary>Why it stays where it is though its group prefers another node.</summary>
    private static IEnumerable<string> Away(ClusterState state, ResourceRecord resource, PlacementDecision decision)
    {
        if (resource is { Actual: ActualState.Started, Owner.Node: var here } && !state.FailsBack(resource)
            && decision.Chosen is { } best && decision.Candidates.Find(c => c.Node == here) is { } current
            && best.Rank.Priority < current.Rank.Priority)
            yield return $"it stays on {here} although its group prefers {best.Node}; to enable failback, "
                + $"run 'akkaha set {resource.Id} --failback on'";
    }

    private static IEnumerable<string> Rules(ClusterState state, ResourceRecord resource)
    {
        var definition = resource.Definition;
        if (state.GroupOf(definition) is { } group)
            yield return $"group {group.Name}: {group.Describe()}";
        foreach (var rule in state.Affinity.Of(resource.Id))
            yield return $"affinity {rule.Name}: {rule.Describe()}";
        if (!definition.After.IsEmpty)
            yield return $"started after {string.Join(", ", definition.After)}";
        if (PlatformStartup.OrderOf(definition) is { } order)
            yield return FormattableString.Invariant($"boot order {order}");
        if (definition.Priority != 0)
            yield return FormattableString.Invariant($"priority {definition.Priority}");
        if (definition.IsExemptFromBalancing)
            yield return "load balancing does not move it";
        if (definition.IsExpendable)
            yield return "expendable: it yields its room to other guests in a recovery";
        if (!resource.FailedNodes.IsEmpty)
            yield return $"its start failed on {string.Join(", ", resource.FailedNodes)}";
    }
}

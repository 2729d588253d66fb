using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Tests.Decisions.Crm;

/// <summary>
/// An independent statement of S6: the placements that HA must never make. It shares no code with the planner, and
/// prefers clarity to speed.
/// </summary>
internal static class Constraints
{
    /// <summary>The constraint that a start on a node would violate, or null.</summary>
    /// <param name="state">The state before the start.</param>
    /// <param name="id">The resource to start.</param>
    /// <param name="node">The target node.</param>
    /// <param name="isUsable">Whether a node can currently take guests.</param>
    public static string? BrokenBy(ClusterState state, ResourceId id, NodeName node, Func<NodeName, bool> isUsable)
    {
        var resource = state.Resources[id];
        if (BrokenAlone(state, resource, node) is { } broken)
            return broken;
        foreach (var partner in Tied(state, id))
        {
            // A guest that is moving to the node counts as being there.
            if (state.Resources[partner].PreferredNode is not null && state.Resources[partner].Actual is not ActualState.Started)
                continue;
            foreach (var elsewhere in NodesOf(state.Resources[partner]).Where(n => n != node))
            {
                // A resource is separated from its affinity partners only if it cannot join them.
                var isShut = !isUsable(elsewhere) || resource.FailedNodes.Contains(elsewhere) || BrokenAlone(state, resource, elsewhere) is not null
                    || MayBeTaken(state, resource, elsewhere);
                var joinsAnother = Tied(state, id).Select(p => state.Resources[p]).Any(p =>
                    NodesOf(p).Contains(node) || (p.Actual == ActualState.Relocating && p.PreferredNode == node));
                if (!isShut && !joinsAnother)
                    return $"it belongs together with {partner} on {elsewhere}";
            }
        }

        return null;
    }

    /// <summary>Whether a waiting resource could run on a node without violating a constraint.</summary>
    public static bool CouldRun(ClusterState state, ResourceRecord resource, NodeName node) =>
        state.Nodes.ContainsKey(node) && resource.MayRun.All(b => b.Node == node) && BrokenAlone(state, resource, node) is null
        && Tied(state, resource.Id).SelectMany(p => NodesOf(state.Resources[p])).All(n => n == node);

    private static string? BrokenAlone(ClusterState state, ResourceRecord resource, NodeName node)
    {
        if (resource.Definition.Group is { } name && state.Groups.GetValueOrDefault(name) is { Restricted: true } group && !group.Nodes.ContainsKey(node))
            return $"it is restricted to {name}";
        foreach (var rule in state.Affinity.Where(r => r is { Kind: AffinityKind.Apart, Strict: true } && r.Resources.Contains(resource.Id)))
        {
            if (rule.Resources.FirstOrDefault(o => o != resource.Id && NodesOf(state.Resources[o]).Contains(node)) is { Number: > 0 } other)
                return $"{rule.Name} keeps it apart from {other}";
        }

        // Without admission control, a guest starts in place as it would without AkkaHa.
        if (!state.Options.AdmissionControl && resource.LastNode == node && !resource.Definition.IsExpendable)
            return null;
        var taken = state.Resources.Values.Where(r => r.Id != resource.Id && NodesOf(r).Contains(node)).Sum(r => r.Definition.MemoryMib);
        return taken + resource.Definition.MemoryMib > state.Nodes[node].MemoryMib ? "there is not memory enough" : null;
    }

    /// <summary>
    /// Whether other waiting resources may have reserved the node first, although they have not started yet.
    /// </summary>
    private static bool MayBeTaken(ClusterState state, ResourceRecord resource, NodeName node)
    {
        var waiting = state.Resources.Values.Where(r => r.Id != resource.Id && r.Actual == ActualState.Recovery && r.IsWanted).ToList();
        var taken = state.Resources.Values.Where(r => r.Id != resource.Id && NodesOf(r).Contains(node)).Sum(r => r.Definition.MemoryMib);
        return taken + waiting.Sum(r => r.Definition.MemoryMib) + resource.Definition.MemoryMib > state.Nodes[node].MemoryMib
            || state.Affinity.Any(r => r is { Kind: AffinityKind.Apart, Strict: true } && r.Resources.Contains(resource.Id) && waiting.Any(w => r.Resources.Contains(w.Id)));
    }

    private static IEnumerable<NodeName> NodesOf(ResourceRecord resource)
    {
        var boots = resource.MayRun.Where(b => !resource.Unheard.Contains(b)).Select(b => b.Node);
        return (resource.Owner is { } owner ? boots.Append(owner.Node) : boots).Distinct();
    }

    private static HashSet<ResourceId> Tied(ClusterState state, ResourceId id)
    {
        HashSet<ResourceId> tied = [id];
        for (var count = 0; count != tied.Count;)
        {
            count = tied.Count;
            foreach (var rule in state.Affinity.Where(r => r is { Kind: AffinityKind.Together, Strict: true } && r.Resources.Overlaps(tied)))
                tied.UnionWith(rule.Resources);
        }

        tied.Remove(id);
        return tied;
    }
}

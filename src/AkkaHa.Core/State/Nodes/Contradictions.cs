using System.Collections.Immutable;
using System.Globalization;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.State.Nodes;

/// <summary>
/// Finds strict rules and restricted groups that no placement can satisfy. Nodes that are down count as available,
/// since they come back.
/// </summary>
internal static class Contradictions
{
    /// <summary>All contradictions, as sentences without a period, in a fixed order.</summary>
    public static ImmutableSortedSet<string> Of(ClusterState state) =>
        Of(state, state.Affinity.SelectMany(r => r.Resources).Distinct());

    /// <summary>The contradictions that involve these resources, directly or through their units.</summary>
    public static ImmutableSortedSet<string> Of(ClusterState state, IEnumerable<ResourceId> touched)
    {
        var found = ImmutableSortedSet.CreateBuilder<string>(StringComparer.Ordinal);
        var nodes = state.Nodes.Keys.Union(state.Configuration?.Voters.Keys ?? []).ToImmutableSortedSet();
        var seen = new HashSet<RuleName>();
        var units = new HashSet<ResourceId>();
        foreach (var id in touched)
        {
            var unit = state.Affinity.UnitOf(id);
            if (unit.Length > 0 && units.Add(unit[0]) && Allowed(state, unit, nodes).IsEmpty)
                found.Add(
                    $"{string.Join(", ", unit)} must run together, but their restricted groups "
                    + "have no node in common");
            foreach (var rule in (unit.Length > 0 ? unit : [id]).SelectMany(member => state.Affinity.Of(member)))
            {
                var isNewApartRule = rule is { Kind: AffinityKind.Apart, Strict: true } && seen.Add(rule.Name);
                if (isNewApartRule && WhyNot(state, rule, nodes) is { } why)
                    found.Add(why);
            }
        }

        return found.ToImmutable();
    }

    private static string? WhyNot(ClusterState state, AffinityRule rule, ImmutableSortedSet<NodeName> nodes)
    {
        var tied = rule.Resources
            .Where(id => state.Affinity.UnitOf(id).Length > 0)
            .GroupBy(id => state.Affinity.UnitOf(id)[0])
            .FirstOrDefault(unit => unit.Count() > 1);
        if (tied is not null)
            return $"{rule.Name} keeps {string.Join(" and ", tied)} apart, but other rules keep them together";
        return HaveNodesOfTheirOwn(state, rule, nodes)
            ? null
            : string.Create(
                CultureInfo.InvariantCulture,
                $"{rule.Name} keeps {rule.Resources.Count} resources apart, but the cluster and its restricted groups "
                + $"have too few {(rule.ByZone ? "zones" : "nodes")}");
    }

    private static ImmutableSortedSet<NodeName> Allowed(
        ClusterState state, IEnumerable<ResourceId> unit, ImmutableSortedSet<NodeName> nodes)
    {
        foreach (var id in unit)
        {
            if (state.Resources.TryGetValue(id, out var resource)
                && state.GroupOf(resource.Definition) is { Restricted: true } group)
                nodes = group.Avoids ? nodes.Except(group.Nodes.Keys) : nodes.Intersect(group.Nodes.Keys);
        }

        return nodes;
    }

    /// <summary>Whether each resource of the rule can have its own node or zone, found by bipartite matching.</summary>
    private static bool HaveNodesOfTheirOwn(ClusterState state, AffinityRule rule, ImmutableSortedSet<NodeName> nodes)
    {
        // The zone of an arbiter takes no guest.
        if (rule.ByZone)
            nodes = nodes.Intersect(state.Nodes.Keys);
        if (rule.Resources.Count > nodes.Count)
            return false;
        var takenBy = new Dictionary<NodeName, ResourceId>();
        return rule.Resources.All(id => Take(id, []));

        bool Take(ResourceId id, HashSet<NodeName> tried)
        {
            var unit = state.Affinity.UnitOf(id);
            foreach (var allowed in Allowed(state, unit.Length > 0 ? unit : [id], nodes))
            {
                var node = rule.ByZone ? state.Zones.Around(allowed)[0] : allowed;
                if (!tried.Add(node))
                    continue;
                if (takenBy.TryGetValue(node, out var other) && !Take(other, tried))
                    continue;
                takenBy[node] = id;
                return true;
            }

            return false;
        }
    }
}

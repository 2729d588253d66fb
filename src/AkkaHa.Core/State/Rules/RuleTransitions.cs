using AkkaHa.Core.Model;
using AkkaHa.Core.State.Nodes;

namespace AkkaHa.Core.State.Rules;

/// <summary>Applies the group and rule commands, and refuses contradictions with a reason.</summary>
internal static class RuleTransitions
{
    public static Applied Apply(ClusterState state, PutGroup command)
    {
        var group = command.Group;
        if (state.Groups.TryGetValue(group.Name, out var known))
        {
            if (known.IsSameAs(group))
                return state;
            if (command.MustBeNew)
                return new Applied(
                    state,
                    $"{group.Name}: the group already exists ({known.Describe()}). "
                    + "Run 'akkaha group set' to change it.");
        }

        if (group.Nodes.IsEmpty)
            return new Applied(state, $"{group.Name}: a group needs at least one node.");
        foreach (var node in group.Nodes.Keys)
        {
            if (!state.KnowsNode(node))
                return new Applied(
                    state, $"{group.Name}: {node} is not a cluster node; expected one or more of {NodesOf(state)}.");
        }

        if (group.Avoids && group.Nodes.Values.Distinct().Count() > 1)
            return new Applied(state, $"{group.Name}: nodes to avoid have no priorities. Name them without numbers.");
        if (!command.AllowOffline && !HasOnlineNode(state, group))
        {
            var nodes = string.Join(", ", group.Nodes.Keys);
            var which = group.Avoids ? $"no node except {nodes}" : $"none of its nodes ({nodes})";
            return new Applied(state, $"{group.Name}: {which} is online. Use --force to save the group anyway.");
        }

        var members = state.Resources.Values.Where(r => r.Definition.Group == group.Name).Select(r => r.Id);
        return Checked(state, state with { Groups = state.Groups.SetItem(group.Name, group) }, members, group.Name.Value);
    }

    public static Applied Apply(ClusterState state, RemoveGroup command)
    {
        if (!state.Groups.ContainsKey(command.Name))
            return new Applied(state, Unknown(state, command.Name));
        var members = state.Resources.Values.Where(r => !r.Removed && r.Definition.Group == command.Name)
            .Select(r => r.Id).ToList();
        return members.Count > 0
            ? new Applied(
                state,
                $"{command.Name}: it is in use by {Few(members)}. "
                + "Remove them from the group first with 'akkaha set ID --group none'.")
            : state with { Groups = state.Groups.Remove(command.Name) };
    }

    public static Applied Apply(ClusterState state, PutAffinity command)
    {
        var rule = command.Rule;
        if (state.Affinity.Find(rule.Name) is { } known)
        {
            return known.IsSameAs(rule)
                ? state
                : new Applied(state, $"{rule.Name}: the rule already exists ({known.Describe()}); remove it first.");
        }

        if (rule is { ByZone: true, Kind: AffinityKind.Together })
            return new Applied(state, $"{rule.Name}: only an apart rule can apply to zones.");
        if (rule.ByZone && state.Zones.IsEmpty)
            return new Applied(state, $"{rule.Name}: no node has a zone. Set akkaha.nodes.NODE.zone first.");
        if (rule.Resources.Count < 2)
            return new Applied(state, $"{rule.Name}: a rule needs at least two resources.");
        foreach (var id in rule.Resources)
        {
            if (!state.Resources.TryGetValue(id, out var resource) || resource.Removed)
                return new Applied(state, $"{rule.Name}: there is no resource {id}. See 'akkaha resource list'.");
        }

        return Checked(state, state with { Affinity = state.Affinity.With(rule) }, rule.Resources, rule.Name.Value);
    }

    public static Applied Apply(ClusterState state, RemoveAffinity command) =>
        state.Affinity.Find(command.Name) is null
            ? new Applied(state, $"{command.Name}: there is no such affinity rule; {AnyOf(state.Affinity.Select(r => r.Name))}.")
            : state with { Affinity = state.Affinity.Without(command.Name) };

    public static bool HasOnlineNode(ClusterState state, ResourceGroup group) =>
        state.Nodes.Values.Any(node => node.IsOnline && group.Favors(node.Name));

    public static string? GroupRefusal(ClusterState state, ResourceDefinition definition) =>
        definition.Group is { } group && !state.Groups.ContainsKey(group)
            ? $"{definition.Id}: {Unknown(state, group)} To create it, run: akkaha group add {group} NODE"
            : null;

    /// <summary>The new state, or a refusal if it adds a contradiction between rules.</summary>
    public static Applied Checked(ClusterState before, ClusterState after, IEnumerable<ResourceId> touched, string subject)
    {
        if (after.Affinity.Count == 0)
            return after;
        var ids = touched.ToList();
        var old = Contradictions.Of(before, ids);
        var added = Contradictions.Of(after, ids).Where(c => !old.Contains(c)).ToList();
        return added.Count > 0 ? new Applied(before, $"{subject}: {string.Join("; ", added)}.") : after;
    }

    private static string Unknown(ClusterState state, GroupName name) =>
        $"there is no group {name}; {AnyOf(state.Groups.Keys)}.";

    private static string NodesOf(ClusterState state) =>
        string.Join(", ", state.Nodes.Keys.Union(state.Configuration?.Voters.Keys ?? []).Order());

    private static string AnyOf<T>(IEnumerable<T> names)
    {
        var text = string.Join(", ", names);
        return text.Length > 0 ? $"expected one of {text}" : "none are defined";
    }

    private static string Few(List<ResourceId> ids) =>
        string.Join(", ", ids.Take(5)) + (ids.Count > 5 ? FormattableString.Invariant($" and {ids.Count - 5} more") : "");
}

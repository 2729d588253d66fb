using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Nodes;
using AkkaHa.Core.State.Rules;

namespace AkkaHa.Core.Decisions.Rules;

/// <summary>Warnings about violated rules and ignored guests.</summary>
internal static class RuleProblems
{
    /// <summary>A message for each problem, rules first.</summary>
    public static IEnumerable<Problem> Of(ClusterState state)
    {
        foreach (var contradiction in Contradictions.Of(state))
            yield return new(ProblemKinds.RuleViolated, Problem.WholeCluster,
                $"{contradiction}: no placement can satisfy these rules");
        foreach (var rule in state.Affinity)
        {
            var places = rule.Resources.Select(id => state.Resources.GetValueOrDefault(id)).OfType<ResourceRecord>()
                .Where(r => r.Owner is not null)
                .GroupBy(r => rule.ByZone ? state.Zones.Around(r.Owner!.Value.Node)[0] : r.Owner!.Value.Node)
                .ToList();
            if (rule.Kind == AffinityKind.Apart && places.FirstOrDefault(p => p.Count() > 1) is { } shared)
                yield return new(ProblemKinds.RuleViolated, rule.Name.Value,
                    $"affinity {rule.Name} ({Strictness(rule)} apart) is violated: "
                    + $"{string.Join(" and ", shared.Select(r => r.Id))} are both "
                    + (rule.ByZone && state.Zones.Of(shared.Key) is { } zone ? $"in zone {zone}" : $"on {shared.Key}"));
            else if (rule.Kind == AffinityKind.Together && places.Count > 1)
                yield return new(ProblemKinds.RuleViolated, rule.Name.Value,
                    $"affinity {rule.Name} ({Strictness(rule)} together) is violated: "
                    + $"its resources are on {string.Join(" and ", places.Select(p => p.Key).Order())}");
        }

        var used = new HashSet<GroupName>();
        foreach (var (_, resource) in state.Resources)
        {
            if (resource.Removed)
                continue;
            if (state.GroupOf(resource.Definition) is { } group)
            {
                if (used.Add(group.Name) && !RuleTransitions.HasOnlineNode(state, group))
                    yield return new(ProblemKinds.RuleViolated, group.Name.Value, WithoutOnlineNode(group));
                if (resource.Owner is { } owner && group.Forbids(owner.Node))
                    yield return new(ProblemKinds.RuleViolated, group.Name.Value,
                        $"{resource.Id} is on {owner.Node}, which is {(group.Avoids ? "avoided by" : "not in")} "
                        + $"its restricted group {group.Name}");
            }

            if (resource.Requested == RequestedState.Ignored)
            {
                yield return new(ProblemKinds.GuestIgnored, $"{resource.Id}",
                    $"{resource.Id} is ignored" + (resource.RequestEnd is { } end
                    ? FormattableString.Invariant($" until {end.Until:yyyy-MM-dd HH:mm:ss} UTC")
                    : " indefinitely") + ": HA does not keep it running");
            }
        }
    }

    private static string WithoutOnlineNode(ResourceGroup group) => group.Avoids
        ? $"group {group.Name} avoids every online node" + (group.Restricted ? ", so its resources cannot run" : "")
        : $"group {group.Name} has no online node ({string.Join(", ", group.Nodes.Keys)})"
            + (group.Restricted ? ", and its resources cannot run elsewhere" : "");

    private static string Strictness(AffinityRule rule) => rule.Strict ? "strict" : "soft";
}

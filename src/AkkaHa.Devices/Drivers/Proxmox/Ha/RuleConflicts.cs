using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Drivers.Proxmox.Ha;

/// <summary>
/// Finds the rules that Proxmox's HA ignores because they cannot hold. Its tools refuse to write such a rule, but one
/// remains when a node is removed. Following it would leave guests down.
/// </summary>
/// <param name="rules">The enabled rules.</param>
/// <param name="nodes">All nodes of the cluster.</param>
internal sealed class RuleConflicts(IReadOnlyList<ProxmoxSection> rules, IReadOnlyList<string> nodes)
{
    private readonly List<ProxmoxSection> _ofNodes = [.. rules.Where(rule => rule.Type == HaParser.NodeRule)];
    private readonly List<ProxmoxSection> _ofGuests = [.. rules.Where(rule => rule.Type == HaParser.ResourceRule)];

    private readonly Dictionary<ProxmoxSection, HashSet<ResourceId>> _guests =
        rules.Distinct().ToDictionary(rule => rule, rule => HaParser.Members(rule).ToHashSet());

    /// <summary>Rules that are ignored together, and why.</summary>
    private sealed record Conflict(IEnumerable<ProxmoxSection> Rules, string Cause);

    /// <summary>The first cause for each ignored rule, by its name.</summary>
    public Dictionary<string, string> Find() => (
        from conflict in OfNodeRules().Concat(OfGuestRules()).Concat(OfTogetherRules())
        from rule in conflict.Rules
        select KeyValuePair.Create(rule.Name, conflict.Cause)).DistinctBy(each => each.Key).ToDictionary();

    private IEnumerable<Conflict> OfNodeRules()
    {
        foreach (var rule in _ofNodes)
        {
            if (NodeRulesOf(Guests(rule)).Count > 1)
                yield return new([rule], "one of its guests is in another node rule too");
            if (IsNegative(rule) && nodes.Count > 0 && !Allowed(rule).Any())
                yield return new([rule], "it avoids all nodes");
            if (IsNegative(rule) && Priorities(rule).Any(priority => priority != "0"))
                yield return new([rule], "it gives priorities to nodes that it avoids");
        }
    }

    private IEnumerable<Conflict> OfGuestRules()
    {
        foreach (var rule in _ofGuests)
        {
            var guests = Guests(rule);
            var located = NodeRulesOf(guests);
            if (located.Exists(each => Priorities(each).Count > 1))
                yield return new([rule, .. located], $"the guests of {rule.Name} have a node rule with priorities");
            if (!IsNegative(rule) || nodes.Count == 0)
                continue;
            if (guests.Count > nodes.Count)
                yield return new([rule], "it keeps more guests apart than there are nodes");
            if (located.SelectMany(Allowed).Distinct().Count() < guests.Intersect(located.SelectMany(Guests)).Count())
                yield return new([rule, .. located], $"node rules leave too few nodes for the guests of {rule.Name}");
        }
    }

    private IEnumerable<Conflict> OfTogetherRules()
    {
        foreach (var linked in Linked())
        {
            var guests = linked.SelectMany(Guests).ToHashSet();
            if (NodeRulesOf(guests) is { Count: > 1 } located)
                yield return new([.. linked, .. located], "guests that are kept together have different node rules");
            foreach (var apart in _ofGuests.Where(rule => IsNegative(rule) && Guests(rule).Count(guests.Contains) > 1))
                yield return new([.. linked, apart], "the same guests are kept both together and apart");
        }
    }

    /// <summary>The rules that keep guests together, in sets that share no guest.</summary>
    private List<List<ProxmoxSection>> Linked()
    {
        List<List<ProxmoxSection>> sets = [];
        foreach (var rule in _ofGuests.Where(rule => !IsNegative(rule)))
        {
            var touched = sets.FindAll(set => Guests(rule).Overlaps(set.SelectMany(Guests)));
            sets = [.. sets.Except(touched), [.. touched.SelectMany(set => set), rule]];
        }

        return sets;
    }

    private List<ProxmoxSection> NodeRulesOf(HashSet<ResourceId> guests) =>
        _ofNodes.FindAll(rule => guests.Overlaps(Guests(rule)));

    private IEnumerable<string> Allowed(ProxmoxSection rule)
    {
        var named = rule.List("nodes").Select(node => node.Split(':')[0]);
        return IsNegative(rule) ? nodes.Except(named) : named;
    }

    private static HashSet<string> Priorities(ProxmoxSection rule) =>
        [.. rule.List("nodes").Select(node => node.Split(':').ElementAtOrDefault(1) ?? "0")];

    private HashSet<ResourceId> Guests(ProxmoxSection rule) => _guests[rule];

    private static bool IsNegative(ProxmoxSection rule) => rule.Property("affinity") == "negative";
}

using AkkaHa.Core.Decisions.Following;
using AkkaHa.Core.Model;

namespace AkkaHa.Cli.Assess.Managers;

/// <summary>Chooses nodes as the basic scheduler of Proxmox's HA does: by rules, then guest count, then name.</summary>
/// <param name="config">The rules.</param>
/// <param name="online">The nodes that take guests.</param>
/// <param name="places">The node of each guest that counts.</param>
internal sealed class StockScheduler(
    HaConfig config, IReadOnlyList<NodeName> online, Dictionary<ResourceId, NodeName> places)
{
    /// <summary>The nodes that it would try, the first choice first.</summary>
    public List<NodeName> Choices(ListedGuest guest)
    {
        // Only the best priority is considered, even if an affinity rule then excludes all of those nodes.
        var group = GroupOf(guest);
        var best = online.Where(node => group?.Forbids(node) != true)
            .GroupBy(node => group?.PriorityOf(node) ?? int.MaxValue).MinBy(same => same.Key);
        var allowed = (best?.AsEnumerable() ?? []).Except(PlacesOf(guest, AffinityKind.Apart)).ToList();
        var partners = PlacesOf(guest, AffinityKind.Together).Where(allowed.Contains).GroupBy(node => node)
            .OrderByDescending(same => same.Count()).ThenBy(same => same.Key).FirstOrDefault();
        return partners is not null
            ? [partners.Key]
            : [.. allowed.OrderBy(node => places.Values.Count(place => place == node)).ThenBy(node => node)];
    }

    public void Place(ResourceId guest, NodeName node) => places[guest] = node;

    /// <summary>Why it has no choice.</summary>
    public string Refusal(ListedGuest guest) =>
        online.Count == 0 ? "No other node is online and out of maintenance (see: ha-manager status)"
        : GroupOf(guest) is { } group && online.All(group.Forbids)
            ? $"The HA rule or group {group.Name} allows no other node. Add one to it, or make it non-strict"
        : $"The negative affinity rule {string.Join(", ", RulesOf(guest, AffinityKind.Apart).Select(r => r.Name))} "
            + "leaves it no node. Take a guest out of the rule (ha-manager rules set), or add a node";

    private ResourceGroup? GroupOf(ListedGuest guest) =>
        guest.Group is { } name ? config.Groups.GetValueOrDefault(name) : null;

    private IEnumerable<AffinityRule> RulesOf(ListedGuest guest, AffinityKind kind) =>
        config.Rules.Values.Where(rule => rule.Kind == kind && rule.Resources.Contains(guest.Id));

    private IEnumerable<NodeName> PlacesOf(ListedGuest guest, AffinityKind kind) =>
        from id in RulesOf(guest, kind).SelectMany(rule => rule.Resources).Distinct()
        where id != guest.Id && places.ContainsKey(id)
        select places[id];
}

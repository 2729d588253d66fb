using System.Globalization;
using AkkaHa.Core.Model;

namespace AkkaHa.Cli.Import;

/// <summary>
/// The ha-manager commands that recreate guests, groups and rules in Proxmox. All guests start out ignored.
/// </summary>
/// <param name="present">ha-manager's current configuration.</param>
/// <param name="hasRules">Whether it has the rules of Proxmox VE 9 instead of groups.</param>
/// <param name="guests">The guests to hand over.</param>
internal sealed class ProxmoxHaExport(ProxmoxHa present, bool hasRules, IReadOnlyList<ResourceDefinition> guests)
{
    public IEnumerable<string[]> Commands(IEnumerable<ResourceGroup> groups, IEnumerable<AffinityRule> rules)
    {
        var used = Used(groups);
        var resources = guests.Select(guest => Resource(guest, used.Find(group => group.Name == guest.Group)));
        return hasRules
            ? resources.Concat(used.Select(NodeRule)).Concat(Sort(used, rules).Taken.Select(ResourceRule))
            : used.Select(Group).Concat(resources);
    }

    public IEnumerable<string> Losses(IEnumerable<ResourceGroup> groups, IEnumerable<AffinityRule> rules) =>
        Sort(Used(groups), rules).Lost
            .Concat(guests.Where(guest => guest.Health is not null).Select(guest => $"the health check of {guest.Id}"))
            .Concat(guests.Where(guest => guest.BootOrder is not null || !guest.After.IsEmpty)
                .Select(guest => $"the start order of {guest.Id}"));

    private string[] Resource(ResourceDefinition guest, ResourceGroup? group)
    {
        string[] placement = group is null ? []
            : hasRules ? ["--failback", Flag(guest.Failback ?? group.Failback)]
            : ["--group", Name(group.Name.Value)];
        return
        [
            present.Has(guest.Id) ? "set" : "add", guest.Id.ToString(), "--state", "ignored",
            "--max_restart", Text(guest.MaxRestart), "--max_relocate", Text(guest.MaxRelocate), .. placement,
        ];
    }

    private string[] Group(ResourceGroup group) =>
    [
        present.Groups.Any(each => each.Name.Value == Name(group.Name.Value)) ? "groupset" : "groupadd",
        Name(group.Name.Value), "--nodes", Nodes(group),
        "--restricted", Flag(group.Restricted), "--nofailback", Flag(!group.Failback),
    ];

    private string[] NodeRule(ResourceGroup group) =>
    [
        .. Rule("node-affinity", group.Name.Value, guests.Where(guest => guest.Group == group.Name).Select(g => g.Id)),
        "--nodes", Nodes(group), "--strict", Flag(group.Restricted),
        .. present.AvoidsNodes(Name(group.Name.Value)) ? ["--affinity", "positive"] : Array.Empty<string>(),
    ];

    private string[] ResourceRule(AffinityRule rule) =>
    [
        .. Rule("resource-affinity", rule.Name.Value, Members(rule)),
        "--affinity", rule.Kind == AffinityKind.Apart ? "negative" : "positive",
    ];

    private string[] Rule(string type, string name, IEnumerable<ResourceId> members)
    {
        var known = present.MembersOfRule(Name(name));
        var all = string.Join(',', members.Select(id => id.ToString()).Union(known ?? []));
        return ["rules", known is null ? "add" : "set", type, Name(name), "--resources", all];
    }

    private List<ResourceGroup> Used(IEnumerable<ResourceGroup> groups) =>
        [.. groups.Where(group => guests.Any(guest => guest.Group == group.Name))];

    private (List<AffinityRule> Taken, List<string> Lost) Sort(
        List<ResourceGroup> groups, IEnumerable<AffinityRule> rules)
    {
        (List<AffinityRule> taken, List<string> lost) = ([], []);
        foreach (var rule in rules.Where(rule => Members(rule).Count > 0))
        {
            if (Rejection(rule, groups, taken) is { } reason)
                lost.Add($"the rule {rule.Name}, because {reason}");
            else
                taken.Add(rule);
        }

        return (taken, lost);
    }

    // Mirrors the checks of ha-manager 5.2, which are stricter than AkkaHa's.
    private string? Rejection(AffinityRule rule, List<ResourceGroup> groups, List<AffinityRule> taken)
    {
        var members = Members(rule);
        var isApart = rule.Kind == AffinityKind.Apart;
        var located = (isApart ? members : Unit(members, taken))
            .Select(id => groups.Find(group => group.Name == guests.First(guest => guest.Id == id).Group))
            .OfType<ResourceGroup>().ToList();
        if (!hasRules)
            return "Proxmox 8 has no rules";
        if (!rule.Strict)
            return "Proxmox has only strict rules between guests";
        if (members.Count < 2)
            return "it has fewer than two Proxmox guests";
        if (located.Find(group => group.Nodes.Values.Distinct().Count() > 1) is { } ranked)
            return $"Proxmox rejects it for guests of a group with several priorities ({ranked.Name})";
        if (!isApart && located.DistinctBy(group => group.Name).Count() > 1)
            return "Proxmox does not keep guests of different groups together";
        var hasTooFewNodes = members.Count > present.Nodes.Count
            || located.Count > located.SelectMany(group => group.Nodes.Keys).Distinct().Count();
        return isApart && hasTooFewNodes ? "Proxmox needs a node for each of its guests, within their groups" : null;
    }

    // Proxmox merges the positive rules that share a guest.
    private List<ResourceId> Unit(List<ResourceId> members, List<AffinityRule> taken)
    {
        var joined = taken.Where(rule => rule.Kind == AffinityKind.Together && members.Exists(rule.Resources.Contains));
        var unit = members.Union(joined.SelectMany(Members)).ToList();
        return unit.Count == members.Count ? members : Unit(unit, taken);
    }

    private List<ResourceId> Members(AffinityRule rule) => [.. guests.Select(g => g.Id).Where(rule.Resources.Contains)];

    // Proxmox prefers the highest priority, and accepts none above 1000.
    private static string Nodes(ResourceGroup group) => string.Join(',', group.Nodes.Select(node =>
        $"{node.Key}:{Text(group.Nodes.Values.Distinct().Count(other => other >= node.Value))}"));

    // Proxmox's names have at least two characters, begin with a letter, and contain no dots.
    private static string Name(string name) =>
        (name.Length > 1 && char.IsAsciiLetter(name[0]) ? name : "ha-" + name).Replace('.', '_');

    private static string Flag(bool isOn) => isOn ? "1" : "0";

    private static string Text(int number) => number.ToString(CultureInfo.InvariantCulture);
}

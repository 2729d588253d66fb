using System.Globalization;
using AkkaHa.Core.Model;

namespace AkkaHa.Cli.Import;

/// <summary>The ha-manager commands that recreate guests, groups and rules there. All guests start out ignored.</summary>
/// <param name="present">What ha-manager has now.</param>
/// <param name="hasRules">Whether it has the rules of Proxmox VE 9 instead of groups.</param>
/// <param name="guests">The guests to hand over.</param>
internal sealed class ProxmoxHaExport(ProxmoxHa present, bool hasRules, IReadOnlyList<ResourceDefinition> guests)
{
    public IEnumerable<string[]> Commands(IEnumerable<ResourceGroup> groups, IEnumerable<AffinityRule> rules)
    {
        var used = groups.Where(group => guests.Any(guest => guest.Group == group.Name)).ToList();
        var resources = guests.Select(guest => Resource(guest, used.Find(group => group.Name == guest.Group)));
        return hasRules
            ? resources.Concat(used.Select(NodeRule)).Concat(rules.Where(IsExported).Select(ResourceRule))
            : used.Select(Group).Concat(resources);
    }

    public IEnumerable<string> Losses(IEnumerable<AffinityRule> rules) =>
        rules.Where(rule => Members(rule).Count > 0 && !IsExported(rule)).Select(rule => $"the rule {rule.Name}")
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

    private bool IsExported(AffinityRule rule) => hasRules && rule.Strict && Members(rule).Count > 1;

    private List<ResourceId> Members(AffinityRule rule) => [.. guests.Select(g => g.Id).Where(rule.Resources.Contains)];

    // Proxmox prefers the highest priority, and takes none above 1000.
    private static string Nodes(ResourceGroup group) => string.Join(',', group.Nodes.Select(node =>
        $"{node.Key}:{Text(group.Nodes.Values.Distinct().Count(other => other >= node.Value))}"));

    // Its names have two characters at least, begin with a letter, and have no dots.
    private static string Name(string name) =>
        (name.Length > 1 && char.IsAsciiLetter(name[0]) ? name : "ha-" + name).Replace('.', '_');

    private static string Flag(bool isOn) => isOn ? "1" : "0";

    private static string Text(int number) => number.ToString(CultureInfo.InvariantCulture);
}

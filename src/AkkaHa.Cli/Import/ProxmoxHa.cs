using System.Collections.Immutable;
using System.Globalization;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Drivers.Proxmox;

namespace AkkaHa.Cli.Import;

/// <summary>One guest's Proxmox HA settings, translated for AkkaHa.</summary>
internal sealed record HaSettings
{
    public static HaSettings None { get; } = new();

    /// <summary>The nodes that it prefers or is restricted to; null if there are none.</summary>
    public ResourceGroup? Group { get; init; }

    /// <summary>Whether it moves back to a preferred node automatically; null to use the group's setting.</summary>
    public bool? Failback { get; init; }

    /// <summary>How many times a failed start is retried on the same node.</summary>
    public int MaxRestart { get; init; } = 1;

    /// <summary>How many times another node is tried after that.</summary>
    public int MaxRelocate { get; init; } = 1;

    /// <summary>The rules that name it, with all their resources.</summary>
    public ImmutableList<AffinityRule> Rules { get; init; } = [];
}

/// <summary>
/// Proxmox's HA configuration in <c>/etc/pve/ha</c>: <c>resources.cfg</c>, with <c>groups.cfg</c> up to Proxmox 8 and
/// <c>rules.cfg</c> since Proxmox 9.
/// </summary>
internal sealed class ProxmoxHa(
    ImmutableList<ProxmoxSection> resources, ImmutableList<ProxmoxSection> groups, ImmutableList<ProxmoxSection> rules)
{
    private const string IgnoredState = "ignored";

    /// <summary>The nodes that can run guests. A rule that avoids some becomes a group of the others.</summary>
    public IReadOnlyList<NodeName> Nodes { get; init; } = [];

    /// <summary>A message for each setting that has no counterpart in AkkaHa.</summary>
    public IEnumerable<string> Losses => resources
        .Where(resource => !ProxmoxFile.IsOn(resource.Property("auto-rebalance") ?? "1"))
        .Select(resource => $"the exemption of {resource.Type}:{resource.Name} from rebalancing");

    /// <summary>Reads the directory. A missing file counts as empty.</summary>
    /// <param name="directory">The directory.</param>
    /// <param name="nodes">The <see cref="Nodes"/>; null for those of the Proxmox cluster.</param>
    /// <exception cref="FormatException">A file has an entry that is not understood.</exception>
    public static ProxmoxHa Read(string directory, IEnumerable<NodeName>? nodes = null)
    {
        List<string> unknown = [];
        var known = new DirectoryInfo(Path.Combine(directory, "..", "nodes"));
        nodes ??= known.Exists ? known.GetDirectories().Select(node => new NodeName(node.Name)) : [];
        var ha = new ProxmoxHa(Sections("resources.cfg"), Sections("groups.cfg"), Sections("rules.cfg"))
        {
            Nodes = [.. nodes],
        };
        return unknown.Count == 0
            ? ha
            : throw new FormatException(string.Join(
                "\n  ", ["Nothing was changed.", .. unknown, "Remove that with ha-manager, or upgrade AkkaHa."]));

        ImmutableList<ProxmoxSection> Sections(string name)
        {
            var file = Path.Combine(directory, name);
            var sections = File.Exists(file) ? ProxmoxFile.Sections(ImportFile.Lines(file)) : [];
            unknown.AddRange(ProxmoxHaSchema.Unknown(name, sections));
            return sections;
        }
    }

    /// <summary>Why a guest cannot be imported yet; null if Proxmox HA does not manage it.</summary>
    public string? Obstacle(ResourceId id) => ResourceOf(id) is { } managed && managed.Property("state") != IgnoredState
        ? $"{id} is still managed by Proxmox HA (ha/resources.cfg), so both managers would start it after a failure. "
            + $"Run 'ha-manager set {id} --state ignored', shut the guest down, and repeat the import, "
            + $"which includes its group and rules. Once it runs under AkkaHa, run 'ha-manager remove {id}'."
        : null;

    public HaSettings Of(ResourceId id)
    {
        var own = ResourceOf(id);
        var group = own?.Property("group") is { } name ? groups.Find(g => g.Name == name) : null;
        var rule = group is null ? RulesFor(id, "node-affinity").FirstOrDefault() : null;
        return new HaSettings
        {
            Group = group is not null ? Group(group)
                : rule is not null ? NodeRule(rule)
                : null,
            Failback = own?.Property("failback") is { } failback ? ProxmoxFile.IsOn(failback) : null,
            MaxRestart = Number(own?.Property("max_restart")),
            MaxRelocate = Number(own?.Property("max_relocate")),
            Rules = [.. RulesFor(id, "resource-affinity").Select(Rule)],
        };
    }

    public IEnumerable<ResourceGroup> Groups => groups.Select(Group);

    public bool Has(ResourceId id) => ResourceOf(id) is not null;

    public IEnumerable<string>? MembersOfRule(string name) => rules.Find(rule => rule.Name == name)?.List("resources");

    public bool AvoidsNodes(string name) =>
        rules.Exists(
            rule => rule.Name == name && rule.Type == "node-affinity" && rule.Property("affinity") == "negative");

    private ResourceGroup NodeRule(ProxmoxSection rule)
    {
        var group = Group(rule, rule.Property("strict"), failback: true);
        if (rule.Property("affinity") != "negative")
            return group;
        var others = Nodes.Except(group.Nodes.Keys).ToImmutableSortedDictionary(node => node, _ => 0);
        return others.IsEmpty
            ? throw new FormatException($"The rule {rule.Name} avoids {string.Join(", ", group.Nodes.Keys)}, and no "
                + "other node is known. Change it with ha-manager, or copy /etc/pve/nodes beside the directory ha.")
            : group with { Nodes = others };
    }

    private static ResourceGroup Group(ProxmoxSection group) =>
        Group(group, group.Property("restricted"), !ProxmoxFile.IsOn(group.Property("nofailback")));

    // Proxmox prefers the highest priority and defaults to 0. AkkaHa prefers the lowest.
    private static ResourceGroup Group(ProxmoxSection section, string? isStrict, bool failback)
    {
        var nodes = section.List("nodes").Select(node => node.Split(':', 2))
            .Select(node => (Name: new NodeName(node[0]), Priority: node.Length > 1 ? Number(node[1]) : 0)).ToList();
        var highest = nodes.Select(node => node.Priority).DefaultIfEmpty().Max();
        return new ResourceGroup(
            new GroupName(section.Name),
            nodes.ToImmutableSortedDictionary(node => node.Name, node => highest - node.Priority))
        {
            Restricted = ProxmoxFile.IsOn(isStrict),
            Failback = failback,
        };
    }

    private static AffinityRule Rule(ProxmoxSection section) => new(
        new RuleName(section.Name),
        section.Property("affinity") == "negative" ? AffinityKind.Apart : AffinityKind.Together, Strict: true,
        [.. section.List("resources").Select(ResourceId.Parse)]);

    private static int Number(string? text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : 1;

    private ProxmoxSection? ResourceOf(ResourceId id) => resources.Find(r => $"{r.Type}:{r.Name}" == id.ToString());

    private IEnumerable<ProxmoxSection> RulesFor(ResourceId id, string type) =>
        rules.Where(r => r.Type == type && !ProxmoxFile.IsOn(r.Property("disable")) && r.List("resources").Contains(id.ToString()));
}

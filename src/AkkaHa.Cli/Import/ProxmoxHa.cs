using System.Collections.Immutable;
using System.Globalization;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Hypervisors.Proxmox;

namespace AkkaHa.Cli.Import;

/// <summary>What Proxmox's HA says of one guest, in the words of this cluster.</summary>
internal sealed record HaSettings
{
    /// <summary>Nothing.</summary>
    public static HaSettings None { get; } = new();

    /// <summary>The nodes that it prefers or is restricted to; null where it has no such.</summary>
    public ResourceGroup? Group { get; init; }

    /// <summary>Whether it moves back to a better node by itself; null where the group says it.</summary>
    public bool? Failback { get; init; }

    /// <summary>How often a failed start is tried again on the node.</summary>
    public int MaxRestart { get; init; } = 1;

    /// <summary>How often another node is tried after that.</summary>
    public int MaxRelocate { get; init; } = 1;

    /// <summary>The rules that name it, with all their resources.</summary>
    public ImmutableList<AffinityRule> Rules { get; init; } = [];
}

/// <summary>The settings of Proxmox's own HA: the folder <c>/etc/pve/ha</c>, with groups up to Proxmox 8 and rules from 9 on.</summary>
/// <param name="resources">The sections of <c>resources.cfg</c>.</param>
/// <param name="groups">Those of <c>groups.cfg</c>.</param>
/// <param name="rules">Those of <c>rules.cfg</c>.</param>
internal sealed class ProxmoxHa(ImmutableList<ProxmoxSection> resources, ImmutableList<ProxmoxSection> groups, ImmutableList<ProxmoxSection> rules)
{
    private const string LeftAlone = "ignored";

    /// <summary>The nodes that can run guests. A rule that avoids some becomes a group of the others.</summary>
    public IReadOnlyList<NodeName> Nodes { get; init; } = [];

    /// <summary>What has no counterpart here, a message each.</summary>
    public IEnumerable<string> Losses => resources
        .Where(resource => !ProxmoxFile.IsOn(resource.Property("auto-rebalance") ?? "1"))
        .Select(resource => $"the exemption of {resource.Type}:{resource.Name} from rebalancing");

    /// <summary>Reads the directory; a file that is not there says nothing.</summary>
    /// <param name="folder">The directory.</param>
    /// <param name="nodes">The <see cref="Nodes"/>; null for those of the Proxmox cluster.</param>
    /// <exception cref="FormatException">A file has an entry that is not understood.</exception>
    public static ProxmoxHa Read(string folder, IEnumerable<NodeName>? nodes = null)
    {
        List<string> unknown = [];
        var known = new DirectoryInfo(Path.Combine(folder, "..", "nodes"));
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
            var file = Path.Combine(folder, name);
            var sections = File.Exists(file) ? ProxmoxFile.Sections(ImportFile.Lines(file)) : [];
            unknown.AddRange(ProxmoxHaSchema.Unknown(name, sections));
            return sections;
        }
    }

    /// <summary>Why a guest is not to be taken yet; null where Proxmox's HA leaves it alone.</summary>
    public string? Obstacle(ResourceId id) => ResourceOf(id) is { } managed && managed.Property("state") != LeftAlone
        ? $"{id} is still managed by Proxmox HA (ha/resources.cfg), so both managers would start it after a failure. "
            + $"Run 'ha-manager set {id} --state ignored', shut the guest down, and repeat the import, "
            + $"which includes its group and rules. Once it runs under AkkaHa, run 'ha-manager remove {id}'."
        : null;

    /// <summary>What is said of a guest.</summary>
    public HaSettings Of(ResourceId id)
    {
        var own = ResourceOf(id);
        var group = own?.Property("group") is { } name ? groups.Find(g => g.Name == name) : null;
        var rule = group is null ? Naming(id, "node-affinity").FirstOrDefault() : null;
        return new HaSettings
        {
            Group = group is not null ? Group(group)
                : rule is not null ? NodeRule(rule)
                : null,
            Failback = own?.Property("failback") is { } failback ? ProxmoxFile.IsOn(failback) : null,
            MaxRestart = Number(own?.Property("max_restart")),
            MaxRelocate = Number(own?.Property("max_relocate")),
            Rules = [.. Naming(id, "resource-affinity").Select(Rule)],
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

    // There the highest priority wins and a node without one has 0; here the lowest wins.
    private static ResourceGroup Group(ProxmoxSection section, string? isStrict, bool failback)
    {
        var nodes = section.List("nodes").Select(node => node.Split(':', 2)).Select(node => (Name: new NodeName(node[0]), Priority: node.Length > 1 ? Number(node[1]) : 0)).ToList();
        var highest = nodes.Select(node => node.Priority).DefaultIfEmpty().Max();
        return new ResourceGroup(new GroupName(section.Name), nodes.ToImmutableSortedDictionary(node => node.Name, node => highest - node.Priority))
        {
            Restricted = ProxmoxFile.IsOn(isStrict),
            Failback = failback,
        };
    }

    private static AffinityRule Rule(ProxmoxSection section) => new(
        new RuleName(section.Name), section.Property("affinity") == "negative" ? AffinityKind.Apart : AffinityKind.Together, Strict: true,
        [.. section.List("resources").Select(ResourceId.Parse)]);

    private static int Number(string? text) => int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : 1;

    private ProxmoxSection? ResourceOf(ResourceId id) => resources.Find(r => $"{r.Type}:{r.Name}" == id.ToString());

    private IEnumerable<ProxmoxSection> Naming(ResourceId id, string type) =>
        rules.Where(r => r.Type == type && !ProxmoxFile.IsOn(r.Property("disable")) && r.List("resources").Contains(id.ToString()));
}

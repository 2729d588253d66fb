using System.Collections.Immutable;
using System.Globalization;
using AkkaHa.Core.Decisions.Following;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Devices.Drivers.Proxmox.Ha;

/// <summary>The text of Proxmox's HA files. A missing file is empty.</summary>
internal sealed record HaTexts(
    string Resources = "", string Groups = "", string Rules = "", string Datacenter = "", string Queue = "");

/// <summary>What the installed ha-manager can express.</summary>
internal sealed record HaFeatures(bool HasRules, bool HasAvoidance = false, bool HasExemption = false);

/// <summary>Parses Proxmox's HA files. It never fails: what it does not understand is listed as unknown.</summary>
internal sealed class HaParser
{
    public const string NodeRule = "node-affinity";
    public const string ResourceRule = "resource-affinity";

    private static readonly TimeSpan Round = TimeSpan.FromSeconds(10);

    private static readonly Dictionary<string, string[]> _keys = new()
    {
        ["vm"] = ["state", "group", "comment", "failback", "max_restart", "max_relocate", "auto-rebalance"],
        ["group"] = ["nodes", "comment", "nofailback", "restricted"],
        [NodeRule] = ["resources", "comment", "disable", "affinity", "nodes", "strict"],
        [ResourceRule] = ["resources", "comment", "disable", "affinity"],
    };

    private static readonly string[] _schedulerKeys =
    [
        "ha", "ha-rebalance-on-start", "ha-auto-rebalance", "ha-auto-rebalance-threshold", "ha-auto-rebalance-method",
        "ha-auto-rebalance-hold-duration", "ha-auto-rebalance-margin",
    ];

    private readonly List<string> _unknown = [];
    private readonly List<string> _infeasible = [];
    private readonly HashSet<string> _unread = [];

    private HaParser()
    {
    }

    /// <param name="texts">The files.</param>
    /// <param name="features">What the installed version can express.</param>
    /// <param name="nodes">All nodes; empty if they are not known. Some rules hold only on enough of them.</param>
    public static HaConfig Parse(HaTexts texts, HaFeatures features, params IReadOnlyList<string> nodes) =>
        new HaParser().Read(texts, features, nodes);

    public static ImmutableList<ProxmoxSection> Sections(string text) => ProxmoxFile.Sections(text.Split('\n'));

    public static IEnumerable<ResourceId> Members(ProxmoxSection rule) =>
        rule.List("resources").Where(text => ResourceId.TryParse(text, out _)).Select(ResourceId.Parse);

    public static HaRequest Request(string line) => ProxmoxFile.List(line) switch
    {
        [['{', ..], ..] => (HaRequest?)JsonRequest.Read(line) ?? new HaRequest.Unknown(line),
        [("migrate" or "relocate") and var verb, var guest, var node]
            when ResourceId.TryParse(guest, out var id) && NodeName.IsValid(node) =>
            new HaRequest.Move(line, id, new(node), verb == "migrate" ? MoveKind.Migrate : MoveKind.Relocate),
        ["stop", var guest, var timeout] when ResourceId.TryParse(guest, out var id)
            && Number(timeout) is { } seconds =>
            new HaRequest.Stop(line, id, TimeSpan.FromSeconds(seconds)),
        ["enable-node-maintenance", var node] when NodeName.IsValid(node) =>
            new HaRequest.Maintenance(line, new(node), true),
        ["disable-node-maintenance", var node] when NodeName.IsValid(node) =>
            new HaRequest.Maintenance(line, new(node), false),
        ["disarm-ha", ("freeze" or "ignore") and var mode] => new HaRequest.Disarm(line, mode == "freeze"),
        ["arm-ha"] => new HaRequest.Arm(line),
        _ => new HaRequest.Unknown(line),
    };

    private HaConfig Read(HaTexts texts, HaFeatures features, IReadOnlyList<string> nodes)
    {
        var oldGroups = Understood("groups.cfg", Sections(texts.Groups), "group");
        var enabled = Sections(texts.Rules).RemoveAll(rule => ProxmoxFile.IsOn(rule.Property("disable")));
        var rules = Feasible(Understood("rules.cfg", enabled, NodeRule, ResourceRule), nodes)
            .ToLookup(rule => rule.Type);
        var groups = rules[NodeRule].Concat(oldGroups).Select(Group).DistinctBy(group => group.Name)
            .ToImmutableSortedDictionary(group => group.Name, group => group);
        var nodeRules = rules[NodeRule].SelectMany(rule => Members(rule).Select(id => (id, rule.Name)))
            .ToLookup(member => member.id, member => member.Name);
        var guests = Sections(texts.Resources).Select(section => Guest(section, features, groups, nodeRules))
            .OfType<ListedGuest>().DistinctBy(guest => guest.Id).ToImmutableSortedDictionary(g => g.Id, g => g);
        var options = ProxmoxFile.Guest(texts.Datacenter.Split('\n'));
        var hasGroups = !Sections(texts.Groups).IsEmpty;
        return new()
        {
            Guests = guests,
            Groups = groups,
            Rules = rules[ResourceRule].Select(Rule).DistinctBy(rule => rule.Name)
                .ToImmutableSortedDictionary(rule => rule.Name, rule => rule),
            UsesRules = features.HasRules && !hasGroups,
            HasOldGroups = features.HasRules && hasGroups,
            KnowsAvoidance = features.HasAvoidance,
            KnowsExemption = features.HasExemption,
            ShutdownPolicy = Policy(Option(options, "ha", "shutdown_policy")),
            Scheduling = Scheduling(Option(options, "crs", _schedulerKeys), options.GetValueOrDefault("max_workers")),
            Queue = [.. texts.Queue.Split('\n').Where(line => line.Trim().Length > 0).Select(Request)],
            Unread = [.. _unread],
            Unknown = [.. _unknown],
            Infeasible = [.. _infeasible],
        };
    }

    private List<ProxmoxSection> Understood(string file, IEnumerable<ProxmoxSection> sections, params string[] types)
    {
        var byResult = sections.ToLookup(section => IsUnderstood(file, section, types.Contains(section.Type)));
        _unread.UnionWith(byResult[false].Where(s => s.Name.Length > 0).Select(s => HaConfig.NameOf(s.Name)));
        return [.. byResult[true]];
    }

    private List<ProxmoxSection> Feasible(List<ProxmoxSection> rules, IReadOnlyList<string> nodes)
    {
        var conflicts = new RuleConflicts(rules, nodes).Find();
        _infeasible.AddRange(conflicts.Select(conflict =>
            $"The HA rule {conflict.Key} is ignored, as Proxmox's HA does, because {conflict.Value}. "
            + "Change or remove it: ha-manager rules"));
        return rules.FindAll(rule => !conflicts.ContainsKey(rule.Name));
    }

    private bool IsUnderstood(string file, ProxmoxSection section, bool isKnownType)
    {
        var keys = isKnownType && IsName(section.Name) ? _keys[section.Type == "ct" ? "vm" : section.Type] : null;
        List<string> unknown = keys is null
            ? [$"entry '{section.Type}: {section.Name}'"]
            : [.. from each in section.Properties
                  where !keys.Contains(each.Key) || !IsKnownValue(each.Key, each.Value)
                  select $"setting '{each.Key} {each.Value}' of {section.Name}"];
        unknown.ForEach(what => NoteUnknown($"ha/{file}", what));
        return unknown.Count == 0;
    }

    private void NoteUnknown(string file, string what) =>
        _unknown.Add($"{file} has the unknown {what}. Remove it, or upgrade AkkaHa.");

    private ListedGuest? Guest(
        ProxmoxSection section, HaFeatures features, ImmutableSortedDictionary<GroupName, ResourceGroup> groups,
        ILookup<ResourceId, string> nodeRules)
    {
        var isGuest = ResourceId.TryParse($"{section.Type}:{section.Name}", out var id);
        IsUnderstood("resources.cfg", section, isGuest);
        if (!isGuest)
            return null;
        var own = section.Property("group");
        var group = nodeRules[id].Prepend(own).Where(IsName).Select(name => new GroupName(HaConfig.NameOf(name!)))
            .Where(groups.ContainsKey).Cast<GroupName?>().FirstOrDefault();
        bool? Flag(string key, bool isKnown) =>
            section.Property(key) is { } text ? ProxmoxFile.IsOn(text) : isKnown ? true : null;
        return new(id, State(section.Property("state") ?? "started"))
        {
            MaxRestart = Number(section.Property("max_restart")) ?? 1,
            MaxRelocate = Number(section.Property("max_relocate")) ?? 1,
            Group = group,
            // A group has its own.
            Failback = own is not null && group is not null ? null : Flag("failback", features.HasRules),
            IsExemptFromBalancing = !Flag("auto-rebalance", features.HasExemption),
        };
    }

    private ProxmoxValue Option(ImmutableSortedDictionary<string, string> options, string name, params string[] keys)
    {
        var value = ProxmoxValue.Parse(options.GetValueOrDefault(name, ""));
        foreach (var key in value.Options.Keys.Except(keys))
            NoteUnknown("datacenter.cfg", $"setting '{key}' of {name}");
        return value;
    }

    private ShutdownPolicy? Policy(ProxmoxValue value)
    {
        var word = value.Option("shutdown_policy") ?? "conditional";
        var policy = Enum.GetValues<ShutdownPolicy>().Cast<ShutdownPolicy?>()
            .FirstOrDefault(p => p!.Value.Word() == word);
        if (policy is null)
            NoteUnknown("datacenter.cfg", $"shutdown policy '{word}'");
        return policy;
    }

    private HaScheduling Scheduling(ProxmoxValue crs, string? maxWorkers)
    {
        var mode = crs.Option("ha") ?? "basic";
        if (mode is not ("basic" or "static" or "dynamic"))
            NoteUnknown("datacenter.cfg", $"scheduler mode '{mode}'");
        var hasThreshold = double.TryParse(
            crs.Option("ha-auto-rebalance-threshold"), NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture,
            out var percent);
        return new()
        {
            WeighsLoad = mode is "static" or "dynamic",
            RebalancesOnStart = crs.Has("ha-rebalance-on-start"),
            Balances = crs.Has("ha-auto-rebalance"),
            BalanceThreshold = hasThreshold && double.IsFinite(percent) ? percent / 100 : null,
            BalanceDelay = Number(crs.Option("ha-auto-rebalance-hold-duration")) * Round,
            MaxWorkers = Number(maxWorkers) is > 0 and var workers ? workers : null,
        };
    }

    // Proxmox prefers the highest priority and defaults to 0. AkkaHa prefers the lowest.
    private static ResourceGroup Group(ProxmoxSection section)
    {
        var avoids = section.Property("affinity") == "negative";
        var nodes = section.List("nodes").Select(node => node.Split(':', 2)).Where(node => NodeName.IsValid(node[0]))
            .Select(
                node => (Name: new NodeName(node[0]), Priority: avoids ? 0 : Number(node.ElementAtOrDefault(1)) ?? 0))
            .DistinctBy(node => node.Name).ToList();
        var highest = nodes.Select(node => node.Priority).DefaultIfEmpty().Max();
        return new(
            new(HaConfig.NameOf(section.Name)),
            nodes.ToImmutableSortedDictionary(node => node.Name, node => highest - node.Priority))
        {
            Restricted = ProxmoxFile.IsOn(section.Property("strict") ?? section.Property("restricted")),
            Failback = !ProxmoxFile.IsOn(section.Property("nofailback")),
            Avoids = avoids,
        };
    }

    private static AffinityRule Rule(ProxmoxSection section) => new(
        new(HaConfig.NameOf(section.Name)),
        section.Property("affinity") == "negative" ? AffinityKind.Apart : AffinityKind.Together, Strict: true,
        [.. Members(section)]);

    private static ListedState State(string word) => word switch
    {
        "started" or "enabled" => ListedState.Started,
        "stopped" => ListedState.Stopped,
        "disabled" => ListedState.Disabled,
        "ignored" => ListedState.Ignored,
        _ => ListedState.Unknown,
    };

    private static bool IsKnownValue(string key, string value) => key switch
    {
        "affinity" => value is "positive" or "negative",
        "state" => State(value) != ListedState.Unknown,
        "max_restart" or "max_relocate" => Number(value) is not null,
        _ => true,
    };

    private static bool IsName(string? name) =>
        name is { Length: > 0 } && name.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '_' or '.');

    private static int? Number(string? text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;
}

using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Following;

/// <summary>
/// Translates a change of the cluster's state into the platform's configuration. What the platform cannot express is
/// left out, and stays AkkaHa's own.
/// </summary>
internal static class HaExport
{
    /// <summary>
    /// Whether the change may concern the platform's files. If not, it needs no quorum of the platform.
    /// </summary>
    public static bool MayConcern(ClusterState before, ClusterState after) =>
        before.ShutdownPolicy != after.ShutdownPolicy || !ReferenceEquals(before.Groups, after.Groups)
        || !ReferenceEquals(before.Affinity, after.Affinity) || ChangedGuests(before, after).Any();

    /// <summary>Why the platform's HA rules out a change; null if it does not.</summary>
    public static string? Refusal(HaConfig? config, ClusterState before, ClusterState after)
    {
        var stayingOff = Guests(after).FirstOrDefault(guest => guest.Definition.OnShutdown == GuestShutdownPolicy.Stop
            && Find(before, guest.Id)?.Definition.OnShutdown == GuestShutdownPolicy.Restart);
        if (stayingOff is not null)
            return $"{stayingOff.Id}: Proxmox's HA restarts a guest that shuts down. Leave out --on-shutdown.";
        var avoiding = after.Groups.Values.FirstOrDefault(
            group => config?.Groups.ContainsKey(NameOf(group.Name)) == true && !CanExpress(config, group));
        return avoiding is null
            ? null
            : $"{avoiding.Name}: Proxmox has this group, and its version cannot avoid nodes. Use a new name.";
    }

    /// <summary>The configuration with the change.</summary>
    public static HaConfig Of(HaConfig config, ClusterState before, ClusterState after)
    {
        if (before.ShutdownPolicy != after.ShutdownPolicy)
            config = config with { ShutdownPolicy = after.ShutdownPolicy };
        var (guests, groups, rules) = (config.Guests.ToBuilder(), config.Groups.ToBuilder(), config.Rules.ToBuilder());
        foreach (var id in ChangedGuests(before, after))
        {
            if (Find(after, id) is not { } guest)
                guests.Remove(id);
            else
                guests[id] = Listed(config, after, guest);
        }

        var joined = guests.Values.Where(guest => guest.Group != config.Guests.GetValueOrDefault(guest.Id)?.Group)
            .Select(guest => guest.Group).ToHashSet();
        foreach (var name in before.Groups.Keys.Union(after.Groups.Keys))
        {
            var (group, listed) = (after.Groups.GetValueOrDefault(name), NameOf(name));
            if (ReferenceEquals(group, before.Groups.GetValueOrDefault(name)) && !joined.Contains(listed))
                continue;
            if (group is null || !CanExpress(config, group))
                groups.Remove(listed);
            else
                groups[listed] = group with { Name = listed };
        }

        config = config with { Guests = guests.ToImmutable(), Groups = groups.ToImmutable() };
        foreach (var name in before.Affinity.Concat(after.Affinity).Select(rule => rule.Name).Distinct())
        {
            var (rule, listed) = (after.Affinity.Find(name), new RuleName(HaConfig.NameOf(name.Value)));
            if (ReferenceEquals(rule, before.Affinity.Find(name)))
                continue;
            rules.Remove(listed);
            if (rule is not null && Rejection(config with { Rules = rules.ToImmutable() }, rule) is null)
                rules[listed] = rule with { Name = listed };
        }

        return config with { Rules = rules.ToImmutable() };
    }

    /// <summary>
    /// The configuration that also lists these guests, as ignored, with their groups and rules; and a phrase for each
    /// setting that it cannot express.
    /// </summary>
    public static (HaConfig Config, List<string> Lost) OfIgnored(
        HaConfig config, IEnumerable<ResourceRecord> guests, IEnumerable<ResourceGroup> groups,
        IEnumerable<AffinityRule> rules)
    {
        var ignored = guests.ToImmutableSortedDictionary(g => g.Id, g => g with { Requested = RequestedState.Ignored });
        var used = ignored.Values.Select(guest => guest.Definition.Group).ToHashSet();
        var state = ClusterState.Empty with
        {
            Resources = ignored,
            Groups = groups.Where(group => used.Contains(group.Name)).ToImmutableSortedDictionary(g => g.Name, g => g),
            Affinity = RuleBook.Of(
                from rule in rules
                where rule.Resources.Overlaps(ignored.Keys)
                let listed = config.Rules.GetValueOrDefault(new(HaConfig.NameOf(rule.Name.Value)))
                select rule with { Resources = rule.Resources.Union(listed?.Resources ?? []) }),
        };
        var wanted = Of(config, ClusterState.Empty, state);
        List<string> lost =
        [
            .. from rule in state.Affinity
               where !wanted.Rules.ContainsKey(new(HaConfig.NameOf(rule.Name.Value)))
               select $"the rule {rule.Name}, because {Rejection(wanted, rule)}",
            .. from each in state.Groups.Values
               where !CanExpress(config, each)
               select $"the group {each.Name}, because this Proxmox cannot avoid nodes",
            .. from guest in ignored.Values
               where guest.Definition.Health is not null
               select $"the health check of {guest.Id}",
            .. from guest in ignored.Values
               where guest.Definition.BootOrder is not null || !guest.Definition.After.IsEmpty
               select $"the start order of {guest.Id}",
        ];
        return (wanted, lost);
    }

    /// <summary>Why the platform cannot have an affinity rule. These are the checks of ha-manager 5.2.</summary>
    private static string? Rejection(HaConfig config, AffinityRule rule)
    {
        if (!config.UsesRules)
            return "Proxmox has groups here, and no rules";
        if (!rule.Strict)
            return "Proxmox has only strict rules between guests";
        if (!rule.Resources.All(config.Guests.ContainsKey))
            return "it names a guest outside Proxmox";
        var isApart = rule.Kind == AffinityKind.Apart;
        var located = (isApart ? rule.Resources : Unit(config, rule.Resources))
            .Select(id =>
                config.Guests.GetValueOrDefault(id)?.Group is { } name ? config.Groups.GetValueOrDefault(name) : null)
            .OfType<ResourceGroup>().ToList();
        if (located.Find(group => group.Nodes.Values.Distinct().Count() > 1) is { } ranked)
            return $"Proxmox rejects it for guests of a group with several priorities ({ranked.Name})";
        if (!isApart && located.DistinctBy(group => group.Name).Count() > 1)
            return "Proxmox does not keep guests of different groups together";
        var usable =
            located.SelectMany(group => group.Avoids ? config.Nodes.Except(group.Nodes.Keys) : group.Nodes.Keys);
        var hasTooFewNodes = rule.Resources.Count > config.Nodes.Count || located.Count > usable.Distinct().Count();
        return isApart && hasTooFewNodes ? "Proxmox needs a node for each of its guests, within their groups" : null;
    }

    // Proxmox merges the positive rules that share a guest.
    private static ImmutableSortedSet<ResourceId> Unit(HaConfig config, ImmutableSortedSet<ResourceId> members)
    {
        var joined =
            config.Rules.Values.Where(rule => rule.Kind == AffinityKind.Together && rule.Resources.Overlaps(members));
        var unit = members.Union(joined.SelectMany(rule => rule.Resources));
        return unit.Count == members.Count ? members : Unit(config, unit);
    }

    private static ListedGuest Listed(HaConfig config, ClusterState state, ResourceRecord guest)
    {
        var (definition, present) = (guest.Definition, config.Guests.GetValueOrDefault(guest.Id));
        var group = state.GroupOf(definition);
        var keepsState = present is { State: not ListedState.Unknown } && present.Agrees(guest.Requested);
        return new(guest.Id, keepsState ? present!.State : ListedGuest.StateOf(guest.Requested))
        {
            MaxRestart = definition.MaxRestart,
            MaxRelocate = definition.MaxRelocate,
            Group = group is not null && CanExpress(config, group) ? NameOf(group.Name) : null,
            Failback = config.UsesRules ? Failback(state, definition) : present?.Failback,
            IsExemptFromBalancing = config.KnowsExemption || present?.IsExemptFromBalancing is not null
                ? definition.IsExemptFromBalancing
                : null,
        };
    }

    private static bool CanExpress(HaConfig config, ResourceGroup group) =>
        !group.Avoids || (config.UsesRules && config.KnowsAvoidance)
        || config.Groups.GetValueOrDefault(NameOf(group.Name)) is { Avoids: true };

    private static IEnumerable<ResourceId> ChangedGuests(ClusterState before, ClusterState after) =>
        from id in Guests(before).Concat(Guests(after)).Select(guest => guest.Id).Distinct()
        where !Equals(Shared(before, id), Shared(after, id))
        select id;

    private static object? Shared(ClusterState state, ResourceId id) =>
        Find(state, id) is { Definition: var guest } record
            ? (ListedGuest.StateOf(record.Requested), guest.MaxRestart, guest.MaxRelocate, guest.Group,
                state.GroupOf(guest)?.Avoids, Failback(state, guest), guest.IsExemptFromBalancing)
            : null;

    private static bool Failback(ClusterState state, ResourceDefinition guest) =>
        guest.Failback ?? state.GroupOf(guest)?.Failback ?? true;

    private static IEnumerable<ResourceRecord> Guests(ClusterState state) =>
        state.Resources.Values.Where(guest => !guest.Removed && FollowedHa.Covers(guest.Definition));

    private static ResourceRecord? Find(ClusterState state, ResourceId id) =>
        state.Resources.GetValueOrDefault(id) is { Removed: false } guest && FollowedHa.Covers(guest.Definition)
            ? guest
            : null;

    private static GroupName NameOf(GroupName name) => new(HaConfig.NameOf(name.Value));
}

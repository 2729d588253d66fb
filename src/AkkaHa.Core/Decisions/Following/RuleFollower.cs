using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Following;

/// <summary>Follows a platform's groups and rules. Those that exist only in AkkaHa are kept.</summary>
internal sealed class RuleFollower(Proposals proposals, HaConfig config, FollowedHa before, List<Problem> problems)
{
    private readonly HashSet<GroupName?> _usedBefore =
        [.. proposals.State.Resources.Values.Where(guest => !guest.Removed).Select(guest => guest.Definition.Group)];

    private readonly Dictionary<GroupName, GroupName> _groups = [];

    public ImmutableSortedSet<GroupName> OwnedGroups =>
        [.. _groups.Values.Concat(before.Groups.Where(IsUsed)).Where(State.Groups.ContainsKey)];

    public ImmutableSortedSet<RuleName> OwnedRules =>
    [
        .. from rule in State.Affinity
           where Listed(rule.Name) is not null || (IsUnread(rule.Name.Value) && before.Rules.Contains(rule.Name))
           select rule.Name,
    ];

    private ClusterState State => proposals.State;

    /// <summary>The group that a listed guest belongs in, given the one that it is in.</summary>
    public GroupName? GroupOf(ListedGuest guest, GroupName? present) =>
        guest.Group is { } listed && _groups.TryGetValue(listed, out var group) ? group
        : present is { } own && (!before.Groups.Contains(own) || IsUnread(own.Value)) ? own
        : null;

    public bool IsOwn(AffinityRule rule) => !before.Rules.Contains(rule.Name) && Listed(rule.Name) is null;

    public bool IsKeptTogether(ResourceId id) =>
        config.Rules.Values.Any(rule => rule.Kind == AffinityKind.Together && rule.Resources.Contains(id));

    public void RemoveStaleRules()
    {
        foreach (var rule in State.Affinity.Where(rule => !IsOwn(rule) && !IsUnread(rule.Name.Value)))
        {
            if (Listed(rule.Name) is not { } listed || !Managed(listed, rule.Name).IsSameAs(rule))
                proposals.Record(new RemoveAffinity(rule.Name));
        }
    }

    public void PutRules()
    {
        foreach (var listed in config.Rules.Values)
        {
            var known = State.Affinity.FirstOrDefault(rule => HaConfig.NameOf(rule.Name.Value) == listed.Name.Value);
            var rule = Managed(listed, known?.Name ?? listed.Name);
            if (rule.Resources.Count < 2 || known?.IsSameAs(rule) == true)
                continue;
            if (known is not null)
                proposals.Record(new RemoveAffinity(known.Name));
            Report(listed.Name.Value, proposals.Record(new PutAffinity(rule)));
        }
    }

    public void PutGroups()
    {
        var named = config.Guests.Values
            .Where(guest => guest.State != ListedState.Ignored || IsManaged(guest.Id))
            .Select(guest => guest.Group).ToHashSet();
        foreach (var listed in config.Groups.Values.Where(group => !config.UsesRules || named.Contains(group.Name)))
        {
            var known = State.Groups.Values.FirstOrDefault(g => HaConfig.NameOf(g.Name.Value) == listed.Name.Value);
            var group = listed with
            {
                Name = known?.Name ?? listed.Name,
                Nodes = listed.Nodes.RemoveRange(listed.Nodes.Keys.Where(node => !State.KnowsNode(node))),
                // The platform's rules have no failback setting, because there it is set for each guest.
                Failback = config.UsesRules ? known?.Failback ?? true : listed.Failback,
            };
            if (group.Nodes.IsEmpty && !group.Avoids)
                Report(listed.Name.Value, "AkkaHa runs on none of its nodes.");
            var isSame = known is not null && HaConfig.HaveSameNodes(known, group) && known.Failback == group.Failback;
            if (!isSame && !group.Nodes.IsEmpty)
                Report(listed.Name.Value, proposals.Record(new PutGroup(group) { AllowOffline = true }));
            if (State.Groups.ContainsKey(group.Name))
                _groups[listed.Name] = group.Name;
        }
    }

    // A rule ends with its last guest. If an operator took that guest out through AkkaHa, the group is still wanted.
    public void RemoveStaleGroups()
    {
        foreach (var name in before.Groups.Except(_groups.Values).Where(State.Groups.ContainsKey))
        {
            if (!IsUnread(name.Value) && !IsUsed(name) && (!config.UsesRules || _usedBefore.Contains(name)))
                proposals.Record(new RemoveGroup(name));
        }
    }

    private AffinityRule? Listed(RuleName name) => config.Rules.GetValueOrDefault(new(HaConfig.NameOf(name.Value)));

    private AffinityRule Managed(AffinityRule listed, RuleName name) =>
        listed with { Name = name, Resources = [.. listed.Resources.Where(IsManaged)] };

    private bool IsManaged(ResourceId id) => State.Resources.GetValueOrDefault(id) is { Removed: false };

    private bool IsUnread(string name) => config.Unread.Contains(HaConfig.NameOf(name));

    private bool IsUsed(GroupName name) =>
        State.Resources.Values.Any(guest => !guest.Removed && guest.Definition.Group == name);

    private void Report(string name, string? refusal)
    {
        if (refusal is not null)
            problems.Add(
                Follower.NotFollowed(Problem.WholeCluster, $"Proxmox's HA rule {name} is not followed: {refusal}"));
    }
}

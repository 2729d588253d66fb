using System.Globalization;
using AkkaHa.Core.Decisions.Following;
using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Drivers.Proxmox.Ha;

/// <summary>The arguments of the ha-manager calls that turn one configuration into another.</summary>
internal sealed class HaManagerCalls(HaConfig present, HaConfig wanted)
{
    /// <summary>Proxmox checks each call by itself, so a guest leaves its old rule before it joins a new one.</summary>
    public IEnumerable<string[]> All => present.UsesRules
        ? [
            .. RemovedRules, .. NodeRules(isLeaving: true), .. Guests, .. NodeRules(isLeaving: false), .. PutRules,
            .. Removed,
        ]
        : [.. RemovedRules, .. PutGroups, .. Guests, .. Removed, .. RemovedGroups];

    private IEnumerable<string[]> Guests =>
        from guest in wanted.Guests.Values
        let old = present.Guests.GetValueOrDefault(guest.Id)
        let options = Options(old ?? new(guest.Id, ListedState.Unknown), guest).ToArray()
        where options.Length > 0
        select (string[])[old is null ? "add" : "set", $"{guest.Id}", .. options];

    // This also takes the guest out of its rules.
    private IEnumerable<string[]> Removed =>
        present.Guests.Keys.Except(wanted.Guests.Keys).Select(id => (string[])["remove", $"{id}"]);

    private IEnumerable<string[]> RemovedRules =>
        present.Rules.Keys.Except(wanted.Rules.Keys).Select(name => (string[])["rules", "remove", name.Value]);

    private IEnumerable<string[]> PutRules =>
        from rule in wanted.Rules.Values
        let old = present.Rules.GetValueOrDefault(rule.Name)
        where old?.IsSameAs(rule) != true
        select (string[])
        [
            "rules", old is null ? "add" : "set", HaParser.ResourceRule, rule.Name.Value,
            "--resources", string.Join(',', rule.Resources),
            "--affinity", rule.Kind == AffinityKind.Apart ? "negative" : "positive",
        ];

    private IEnumerable<string[]> PutGroups =>
        from each in wanted.Groups.Values
        let old = present.Groups.GetValueOrDefault(each.Name)
        where old is null || !HaConfig.HaveSameNodes(old, each) || old.Failback != each.Failback
        select (string[])
        [
            old is null ? "groupadd" : "groupset", each.Name.Value, "--nodes", Nodes(each),
            "--restricted", Flag(each.Restricted), "--nofailback", Flag(!each.Failback),
        ];

    private IEnumerable<string[]> RemovedGroups =>
        present.Groups.Keys.Except(wanted.Groups.Keys).Select(name => (string[])["groupremove", name.Value]);

    private IEnumerable<string[]> NodeRules(bool isLeaving)
    {
        foreach (var name in present.Groups.Keys.Union(wanted.Groups.Keys))
        {
            var (old, group) = (present.Groups.GetValueOrDefault(name), wanted.Groups.GetValueOrDefault(name));
            var had = present.MembersOf(name).ToList();
            List<ResourceId> members = group is null ? [] : [.. wanted.MembersOf(name)];
            var kept = had.FindAll(id => members.Contains(id) || !wanted.Guests.ContainsKey(id));
            var exists = old is not null && (kept.Count > 0 || had.Count == 0);
            if (isLeaving && kept.Count < had.Count)
            {
                yield return exists
                    ? ["rules", "set", HaParser.NodeRule, name.Value, "--resources", string.Join(',', kept)]
                    : ["rules", "remove", name.Value];
            }

            var isSame = exists && members.TrueForAll(kept.Contains) && group is not null
                && HaConfig.HaveSameNodes(old!, group);
            if (isLeaving || members.Count == 0 || isSame)
                continue;
            string[] affinity =
                group!.Avoids ? ["--affinity", "negative"] : old is { Avoids: true } ? ["--affinity", "positive"] : [];
            yield return
            [
                "rules", exists ? "set" : "add", HaParser.NodeRule, name.Value,
                "--resources", string.Join(',', members), "--nodes", Nodes(group), "--strict", Flag(group.Restricted),
                .. affinity,
            ];
        }
    }

    private IEnumerable<string> Options(ListedGuest old, ListedGuest guest)
    {
        (string Option, string? Old, string? New)[] settings =
        [
            ("--state", old.State.Word(), guest.State.Word()),
            ("--max_restart", Text(old.MaxRestart), Text(guest.MaxRestart)),
            ("--max_relocate", Text(old.MaxRelocate), Text(guest.MaxRelocate)),
            ("--failback", Flag(old.Failback != false), Flag(guest.Failback != false)),
            ("--auto-rebalance", Flag(old.IsExemptFromBalancing != true), Flag(guest.IsExemptFromBalancing != true)),
            ("--group", old.Group?.Value, (present.UsesRules ? old : guest).Group?.Value),
        ];
        return settings.Where(each => each.New != each.Old)
            .SelectMany(each => each.New is null ? (string[])["--delete", each.Option[2..]] : [each.Option, each.New]);
    }

    // Proxmox prefers the highest priority, and accepts none above 1000.
    private static string Nodes(ResourceGroup group) => group.Avoids
        ? string.Join(',', group.Nodes.Keys)
        : string.Join(',', HaConfig.Ranks(group).Select(node => $"{node.Node}:{Text(node.Rank)}"));

    private static string Flag(bool isOn) => isOn ? "1" : "0";

    private static string Text(int number) => number.ToString(CultureInfo.InvariantCulture);
}

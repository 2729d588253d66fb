using System.Text;
using AkkaHa.Core.Decisions.Following;
using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Drivers.Proxmox.Ha;

/// <summary>The changes that Proxmox's own manager makes to its files. All other lines stay as they are.</summary>
internal static class HaEditor
{
    /// <summary>Null if a request has left the queue meanwhile, which means that another CRM has taken it.</summary>
    public static HaTexts? After(HaTexts texts, QueueStep step)
    {
        var queue = texts.Queue.Split('\n', StringSplitOptions.RemoveEmptyEntries).ToList();
        if (!step.Taken.TrueForAll(request => queue.Remove(request.Line)))
            return null;
        return texts with
        {
            Queue = string.Concat(queue.Select(line => line + "\n")),
            Resources = step.States.Aggregate(
                texts.Resources, (text, state) => Set(text, $"{state.Key}", "state", state.Value.Word())),
        };
    }

    /// <summary>Turns each group with guests into the rule <c>ha-group-NAME</c>. It can be repeated.</summary>
    public static HaTexts WithoutGroups(HaTexts texts)
    {
        var (resources, rules) = (texts.Resources, new StringBuilder(texts.Rules));
        var members = HaParser.Sections(resources).Where(guest => guest.Property("group") is not null)
            .ToLookup(guest => guest.Property("group")!, guest => $"{guest.Type}:{guest.Name}");
        foreach (var group in HaParser.Sections(texts.Groups).Where(group => members.Contains(group.Name)))
        {
            var name = $"ha-group-{group.Name}";
            if (!HaParser.Sections(texts.Rules).Exists(rule => rule.Name == name))
                rules.Append(Rule(name, group, members[group.Name]));
            if (ProxmoxFile.IsOn(group.Property("nofailback")))
                resources = members[group.Name].Aggregate(resources, (text, id) => Set(text, id, "failback", "0"));
        }

        return texts with
        {
            Rules = rules.ToString().TrimStart('\n'),
            Resources = members.SelectMany(ids => ids).Aggregate(resources, (text, id) => Set(text, id, "group", null)),
            Groups = "",
        };
    }

    private static string Rule(string name, ProxmoxSection group, IEnumerable<string> members) =>
        $"\n\n{HaParser.NodeRule}: {name}\n"
        + $"\tcomment {group.Property("comment") ?? $"Converted from the group {group.Name}"}\n"
        + $"\tnodes {group.Property("nodes")}\n"
        + $"\tresources {string.Join(',', members)}\n"
        + $"\tstrict {(ProxmoxFile.IsOn(group.Property("restricted")) ? 1 : 0)}\n";

    /// <summary>Sets or removes one property of a guest's section.</summary>
    private static string Set(string text, string id, string key, string? value)
    {
        var (lines, isInside) = (new List<string>(), false);
        foreach (var line in text.Split('\n'))
        {
            var isHeader = line is [not (' ' or '\t' or '#'), ..];
            if (isHeader)
                isInside = string.Concat(ProxmoxFile.List(line)).Equals(id, StringComparison.OrdinalIgnoreCase);
            if (isHeader || !isInside || ProxmoxFile.List(line).FirstOrDefault() != key)
                lines.Add(line);
            if (isHeader && isInside && value is not null)
                lines.Add($"\t{key} {value}");
        }

        return string.Join('\n', lines);
    }
}

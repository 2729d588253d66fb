using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using AkkaHa.Core.State;
using AkkaHa.Node.Hocon;
using AkkaHa.Node.Settings;

namespace AkkaHa.Node.Reload;

/// <summary>Compares settings, and knows which of them can change while a node runs.</summary>
internal static class SettingsDiff
{
    // A node compares its settings with its files every few seconds.
    private static readonly ConditionalWeakTable<NodeSettings, SortedDictionary<string, HoconValue>> _values = [];

    // Each key or section that a reload applies, and how. Any key without a row is reported as needing a restart.
    private static readonly (string Key, Func<NodeSettings, NodeSettings, NodeSettings> Apply)[] _live =
    [
        ("akkaha.nodes", (now, next) => now with
        {
            // A member's address and roles are fixed when its actor system starts.
            Nodes = next.Nodes.SetItems(
                from node in now.Nodes
                where next.Nodes.ContainsKey(node.Key)
                select KeyValuePair.Create(node.Key, node.Value with { Zone = next.Nodes[node.Key].Zone })),
            SwitchedOnAgain = next.SwitchedOnAgain,
        }),
        ("akkaha.storage", (now, next) => now with { Storages = next.Storages }),
        ("akkaha.fencing.devices", (now, next) => now with { FenceDevices = next.FenceDevices }),
        ("akkaha.fencing.nodes", (now, next) => now with { FenceLevels = next.FenceLevels }),
        ("akkaha.fencing.storm-limit", (now, next) => now with { FenceStormLimit = next.FenceStormLimit }),
        ("akkaha.fencing.isolated-node", (now, next) => now with { FencesIsolatedNodes = next.FencesIsolatedNodes }),
        ("akkaha.fencing.wait-for-crash-dump", (now, next) => now with { WaitsForCrashDump = next.WaitsForCrashDump }),
        ("akkaha.fencing.heartbeat-disk", (now, next) => now with { HeartbeatDisk = next.HeartbeatDisk }),
        ("akkaha.fencing.after-fence", (now, next) => now with { SwitchedOnAgain = next.SwitchedOnAgain }),
        ("akkaha.alerts", (now, next) => now with { Alerts = next.Alerts }),
        ("akkaha.placement", (now, next) => now with { Placement = next.Placement }),
        ("akkaha.maintenance", (now, next) => now with { Maintenance = next.Maintenance }),
        ("akkaha.rehearsal", (now, next) => now with { Rehearsal = next.Rehearsal }),
        ("akkaha.flap-limit", (now, next) => now with { FlapLimit = next.FlapLimit }),
        ("akkaha.settings-may-differ", (now, next) => now with { SettingsMayDiffer = next.SettingsMayDiffer }),
    ];

    /// <summary>The running settings with those parts of the next ones that need no restart.</summary>
    public static NodeSettings Merge(NodeSettings running, NodeSettings next) =>
        _live.Aggregate(running with { Source = next.Source }, (merged, live) => live.Apply(merged, next));

    public static ImmutableList<string> NeedRestart(NodeSettings started, NodeSettings running, NodeSettings next)
    {
        var changed = ChangedKeys(started, next);
        var keys = changed.FindAll(key => !_live.Any(live => key == live.Key || IsBelow(key, live.Key + ".")));
        keys.AddRange(Merge(running, next).Nodes.Except(next.Nodes).Select(node => $"akkaha.nodes.{node.Key}"));
        var (before, after) = (OwnMailboxes(started), OwnMailboxes(next));
        keys.AddRange(before.Union(after).Where(device =>
            before.Contains(device) != after.Contains(device) || changed.Exists(key => IsBelow(key, device + "."))));
        if (started.Quorum.Resolver == "static-quorum" && started.Voters.Count != next.Voters.Count)
            keys.Add("the size of the static quorum");
        return [.. keys];
    }

    public static ConfigChange Change(NodeSettings running, NodeSettings next) => new(
        [.. next.Nodes.RemoveRange(running.Nodes.Keys).Values.Select(node => new AddNode(node.Name, node.Votes > 0))],
        [.. running.Nodes.Keys.Except(next.Nodes.Keys)],
        [
            .. from old in running.Storages
               where next.Storages.GetValueOrDefault(old.Key)?.Definition.Path != old.Value.Definition.Path
               select old.Key,
        ])
    {
        Disruptions = [.. DisruptiveChanges.Of(running, next)],
    };

    /// <summary>A line for each removed and each added value.</summary>
    public static IEnumerable<string> Lines(NodeSettings before, NodeSettings after)
    {
        (char Sign, SortedDictionary<string, HoconValue> Values)[] sides = [('-', Values(before)), ('+', Values(after))];
        return from key in ChangedKeys(before, after)
               from side in sides
               where side.Values.ContainsKey(key)
               select $"{side.Sign} {key} = {(SharedText.IsSecret(key) ? SharedText.Hidden : Render(side.Values[key]))}";
    }

    public static List<string> ChangedKeys(NodeSettings before, NodeSettings after)
    {
        var (old, now) = (Values(before), Values(after));
        var changed = old.Keys.Union(now.Keys)
            .Where(key => Render(old.GetValueOrDefault(key)) != Render(now.GetValueOrDefault(key)));
        return [.. changed.Order(StringComparer.Ordinal)];
    }

    /// <summary>A section's values in a form that does not depend on how the file is laid out.</summary>
    public static string Section(NodeSettings settings, string name) => string.Join(
        '\n', Values(settings).Where(v => IsBelow(v.Key, name + ".")).Select(v => $"{v.Key}={Render(v.Value)}"));

    public static bool IsBelow(string key, string prefix) => key.StartsWith(prefix, StringComparison.Ordinal);

    /// <summary>What the files set, by full key. Other top-level keys only serve substitutions.</summary>
    public static SortedDictionary<string, HoconValue> Values(NodeSettings settings) => _values.GetValue(settings, Flatten);

    private static SortedDictionary<string, HoconValue> Flatten(NodeSettings settings)
    {
        var values = new SortedDictionary<string, HoconValue>(StringComparer.Ordinal);
        foreach (var (key, value) in settings.Source?.Value.Fields.Where(f => f.Key is "akkaha" or "akka") ?? [])
            Add(key, value);
        return values;

        void Add(string path, HoconValue value)
        {
            if (value is not HoconObject section)
            {
                values[path] = value;
                return;
            }

            foreach (var (key, child) in section.Fields)
                Add($"{path}.{key}", child);
        }
    }

    public static string Render(HoconValue? value) => value switch
    {
        HoconList list => $"[{string.Join(", ", list.Items.Select(Render))}]",
        HoconObject fields => $"{{{string.Join(", ", fields.Fields.Select(f => $"{f.Key} = {Render(f.Value)}"))}}}",
        HoconText { Text: { } text } => Conversions.Quoted(text),
        _ => "null",
    };

    private static List<string> OwnMailboxes(NodeSettings settings) =>
    [
        .. from device in settings.OwnFenceDevices
           where device.Settings is { IsWatchedByTarget: true }
           select $"akkaha.fencing.devices.{device.Name}",
    ];
}

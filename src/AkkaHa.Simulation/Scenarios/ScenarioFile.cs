using System.Collections.Immutable;
using System.Globalization;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Node.Hocon;

namespace AkkaHa.Simulation.Scenarios;

/// <summary>
/// Reads scenario files in HOCON, which includes JSON. Unknown keys and commands are rejected, because a scenario that
/// skipped them would prove nothing.
/// </summary>
internal static class ScenarioFile
{
    private static readonly string[] _states =
        ["frozen", "ignored", "unknown", .. Enum.GetValues<ActualState>().Select(ScenarioSyntax.Of)];

    /// <summary>Parses a scenario. <paramref name="source"/> is its name in errors.</summary>
    /// <exception cref="FormatException">The text is not a valid scenario.</exception>
    public static Scenario Read(string text, string source)
    {
        try
        {
            return Read(HoconParser.Parse(text).Value.GetObject());
        }
        catch (Exception e) when (e is HoconException or HoconParserException or FormatException or ArgumentException)
        {
            throw new FormatException($"{source} is not a valid scenario: {e.Message.TrimEnd('.')}.", e);
        }
    }

    private static Scenario Read(HoconObject file)
    {
        var root = new ScenarioFields(
            file, "", "name", "nodes", "resources", "groups", "affinity", "shutdown-policy", "node-memory-mib", "steps",
            "expect");
        var nodes = root.Objects("nodes").Select(Node).ToImmutableList();
        var names = nodes.Select(n => n.Name).ToImmutableSortedSet();
        if (names.IsEmpty)
            throw new FormatException("it has no 'nodes'");
        if (names.Count < nodes.Count)
            throw new FormatException("two nodes have the same name");
        var expect = new ScenarioFields(
            root.Object("expect") ?? throw new FormatException("'expect' is missing"),
            "expect", "resources", "nodes", "fenced");
        var resources = root.Objects("resources").Select(r => Resource(r, names)).ToImmutableList();
        if (resources.GroupBy(r => r.Id).FirstOrDefault(g => g.Count() > 1) is { } twice)
            throw new FormatException($"{twice.Key} is listed twice");
        return new Scenario(root.Text("name") ?? "scenario")
        {
            Nodes = nodes,
            Resources = resources,
            Groups = [.. root.Objects("groups").Select(g => Group(g, names))],
            Affinity = [.. root.Objects("affinity").Select(Affinity)],
            NodeMemoryMib = root.Number("node-memory-mib") ?? 64 * 1024,
            ShutdownPolicy = root.Choice<ShutdownPolicy>("shutdown-policy") ?? ShutdownPolicy.Conditional,
            Steps = [.. root.List("steps").Select((list, number) => Commands(list, number + 1, names))],
            ExpectedResources = Keyed(expect, "resources").ToImmutableSortedDictionary(
                f => ResourceId.Parse(f.Key), f => Expected(f.Key, f.Value.GetObject(), names)),
            ExpectedNodes = Keyed(expect, "nodes").ToImmutableSortedDictionary(
                f => expect.NodeOf(f.Key, names), f => Condition(f.Key, f.Value.GetString())),
            ExpectedFenced = expect.Has("fenced") ? [.. expect.Texts("fenced").Select(n => expect.NodeOf(n, names))] : null,
        };
    }

    private static ScenarioNode Node(HoconObject value)
    {
        var node = new ScenarioFields(value, "a node", "name", "power", "network");
        return new ScenarioNode(
            new NodeName(node.Required("name")),
            node.OneOf("power", "on", "off") == "on",
            node.OneOf("network", "on", "off") == "on");
    }

    private static ScenarioResource Resource(HoconObject value, ImmutableSortedSet<NodeName> nodes)
    {
        var id = ResourceId.Parse(new ScenarioFields(value, "a resource", null).Required("id"));
        var resource = new ScenarioFields(
            value, id.ToString(), "id", "node", "state", "failback", "max-restart", "max-relocate", "group", "behaviour", "actual",
            "boot-order", "after", "readiness-timeout-seconds", "on-stop-failure", "priority", "expendable");
        resource.Required("state");
        var behaviour = new ScenarioFields(
            resource.Object("behaviour"), $"{id}, behaviour",
            "start-failures", "migrate-failures", "stop-fails", "only-on");
        return new ScenarioResource(id, resource.NodeOf(resource.Required("node"), nodes), resource.Choice<RequestedState>("state")!.Value)
        {
            Failback = resource.Flag("failback"),
            MaxRestart = resource.Number("max-restart"),
            MaxRelocate = resource.Number("max-relocate"),
            Group = resource.Text("group"),
            IsInError = resource.OneOf("actual", "error") is not null,
            Priority = resource.Number("priority") ?? 0,
            IsExpendable = resource.Flag("expendable") ?? false,
            BootOrder = resource.Number("boot-order"),
            After = [.. resource.Texts("after").Select(ResourceId.Parse)],
            ReadinessTimeout = resource.Number("readiness-timeout-seconds") is { } seconds ? TimeSpan.FromSeconds(seconds) : null,
            OnStopFailure = resource.Choice<StopFailurePolicy>("on-stop-failure") ?? StopFailurePolicy.Error,
            StartFailures = behaviour.Number("start-failures") ?? 0,
            MigrationFailures = behaviour.Number("migrate-failures") ?? 0,
            StopFails = behaviour.Flag("stop-fails") ?? false,
            OnlyOn = behaviour.Node("only-on", nodes),
        };
    }

    private static ScenarioGroup Group(HoconObject value, ImmutableSortedSet<NodeName> nodes)
    {
        var name = new ScenarioFields(value, "a group", null).Required("name");
        var group = new ScenarioFields(value, $"group {name}", "name", "nodes", "restricted", "failback", "members");
        var priorities = new ScenarioFields(
            group.Object("nodes") ?? throw new FormatException($"group {name}: 'nodes' is missing"),
            $"group {name}", null);
        return new ScenarioGroup(
            name,
            priorities.Keys.ToImmutableSortedDictionary(n => priorities.NodeOf(n, nodes), n => priorities.Number(n) ?? 0),
            group.Flag("restricted") ?? false,
            group.Flag("failback") ?? false,
            [.. group.Texts("members").Select(ResourceId.Parse)]);
    }

    private static ScenarioAffinity Affinity(HoconObject value)
    {
        var rule = new ScenarioFields(value, "an affinity rule", "kind", "strict", "resources");
        rule.Required("kind");
        return new ScenarioAffinity(
            rule.Choice<AffinityKind>("kind")!.Value,
            rule.Flag("strict") ?? true,
            [.. rule.Texts("resources").Select(ResourceId.Parse)]);
    }

    private static ImmutableList<string> Commands(HoconValue list, int number, ImmutableSortedSet<NodeName> nodes)
    {
        var commands = ImmutableList.CreateBuilder<string>();
        foreach (var value in list.GetArray())
        {
            var line = string.Join(' ', (value.GetString() ?? "").Split(' ', StringSplitOptions.RemoveEmptyEntries));
            if (ScenarioSyntax.Problem(line, n => nodes.Any(known => known.Value == n)) is { } problem)
                throw new FormatException(
                    string.Create(CultureInfo.InvariantCulture, $"step {number} has the command '{line}': {problem}"));
            commands.Add(line);
        }

        return commands.ToImmutable();
    }

    private static ExpectedResource Expected(string id, HoconObject value, ImmutableSortedSet<NodeName> nodes)
    {
        var expected = new ScenarioFields(value, $"expect, {id}", "actual", "node");
        return new ExpectedResource(expected.OneOf("actual", _states), expected.Node("node", nodes), expected.Has("node"));
    }

    private static string Condition(string node, string? condition) =>
        condition is "online" or "offline" or "maintenance" or "quarantined"
            ? condition
            : throw new FormatException(
                $"expect, {node}: '{condition}' is not a node state; expected online, offline, "
                + "maintenance or quarantined");

    private static IEnumerable<KeyValuePair<string, HoconField>> Keyed(ScenarioFields from, string key) =>
        from.Object(key) is { } fields ? fields : [];
}

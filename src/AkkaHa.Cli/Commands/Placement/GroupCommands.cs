using System.Collections.Immutable;
using System.CommandLine;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Node.Answers;
using AkkaHa.Operator;
using Spectre.Console;

namespace AkkaHa.Cli.Commands.Placement;

/// <summary><c>akkaha group add | set | remove | list</c>: nodes that resources prefer or are restricted to.</summary>
internal static class GroupCommands
{
    private static readonly Option<bool> _json = JsonOption.Create();

    public static Command Create() => new(
        "group",
        "Manage node groups. Guests prefer their group's nodes, are restricted to them, or avoid them. "
        + "Each node has a priority number; the lowest is preferred.")
    {
        Add(), Set(), Remove(), List(),
    };

    private static Command Add()
    {
        var (name, nodes, avoid, restricted, failback, force) = Parts();
        const string Description = "Create a node group. Assign guests with 'akkaha set vm:100 --group NAME'. "
            + "Running guests move to it only with --failback on.";
        return OperatorCommand.Create("add", Description, [name, nodes], [avoid, restricted, failback, force], parsed =>
        {
            var group = Group(parsed, name, nodes, avoid, restricted, failback);
            var command = new PutGroup(group) { MustBeNew = true, AllowOffline = parsed.GetValue(force) };
            return (client, endpoint, _) => Put(client, endpoint, command, downtime: false);
        });
    }

    /// <summary>The nodes in order of preference. Numbers would mislead, since Proxmox prefers the highest.</summary>
    public static string Order(ResourceGroup group) => string.Join(", then ", group.Nodes
        .GroupBy(node => node.Value, node => node.Key).OrderBy(level => level.Key).Select(level => string.Join(" or ", level)));

    private static async Task<int> Put(OperatorClient client, NodeEndpoint endpoint, PutGroup command, bool downtime)
    {
        await OperatorCommand.Commit(client, endpoint, command, downtime: downtime).ConfigureAwait(false);
        if (command.Group.Nodes.Values.Distinct().Count() > 1)
            Console.WriteLine($"{command.Group.Name} prefers {Order(command.Group)}.");
        return ExitCodes.Ok;
    }

    private static Command Set()
    {
        var (name, nodes, avoid, restricted, failback, force) = Parts();
        const string Description = "Change a group. Omitted settings are kept.";
        Option[] options = [avoid, restricted, failback, force, OperatorCommand.DowntimeOption()];
        return OperatorCommand.Create("set", Description, [name, nodes], options, parsed =>
        {
            var given = Group(parsed, name, nodes, avoid, restricted, failback);
            return async (client, endpoint, _) =>
            {
                var reply = await client.Resources(endpoint, null).ConfigureAwait(false);
                var known = reply.Groups.FirstOrDefault(g => g.Name == given.Name)
                    ?? throw new FormatException(
                        $"{given.Name}: there is no such group; expected one of {Names(reply.Groups.Select(g => g.Name.Value))}.");
                var group = new ResourceGroup(given.Name, given.Nodes.IsEmpty ? known.Nodes : given.Nodes)
                {
                    Avoids = parsed.GetValue(avoid) is null ? known.Avoids : given.Avoids,
                    Restricted = parsed.GetValue(restricted) is null ? known.Restricted : given.Restricted,
                    Failback = parsed.GetValue(failback) is null ? known.Failback : given.Failback,
                };
                var command = new PutGroup(group) { AllowOffline = parsed.GetValue(force) };
                return await Put(client, endpoint, command, parsed.AllowsDowntime()).ConfigureAwait(false);
            };
        });
    }

    private static Command Remove()
    {
        var name = new Argument<string>("name") { Description = "The group." };
        const string Description = "Remove an unused group.";
        return OperatorCommand.Submitting(
            "remove", Description, [name], [], parsed => new RemoveGroup(new GroupName(parsed.GetValue(name)!)));
    }

    private static Command List() => OperatorCommand.Create(
        "list", "List the groups. The node with the lowest number is preferred.", [], [_json],
        parsed => async (client, endpoint, _) =>
        {
            var reply = await client.Resources(endpoint, null).ConfigureAwait(false);
            if (parsed.GetValue(_json))
            {
                await JsonOption.Write(StatusAnswers.Groups(reply)).ConfigureAwait(false);
                return ExitCodes.Ok;
            }

            var table = CommandRunner.Table(
                "group", "nodes (lowest is preferred)", "restricted", "failback", "resources");
            foreach (var group in reply.Groups)
            {
                var members = reply.Resources.Where(r => r.Definition.Group == group.Name)
                    .Select(r => r.Id.ToString()).ToList();
                table.AddText(
                    group.Name.Value,
                    group.DescribeNodes(),
                    group.Restricted ? "yes" : "no", group.Failback ? "on" : "off", string.Join(' ', members));
            }

            AnsiConsole.Write(table);
            return ExitCodes.Ok;
        });

    private static (
        Argument<string> Name, Argument<string[]> Nodes, Option<string?> Avoid, Option<string?> Restricted,
        Option<string?> Failback, Option<bool> Force) Parts() => (
        new Argument<string>("name") { Description = "The group's name." },
        new Argument<string[]>("nodes")
        {
            Description = "Its nodes, NODE or NODE=PRIORITY, such as pve1=1 pve2=2; the lowest number is preferred.",
            Arity = ArgumentArity.ZeroOrMore,
        },
        new Option<string?>("--avoid") { Description = "on or off: its guests prefer all nodes except these." },
        new Option<string?>("--restricted")
        {
            Description = "on or off: allow its guests to run only on the nodes that they prefer.",
        },
        new Option<string?>("--failback")
        {
            Description = "on or off: move its guests back to a preferred node automatically.",
        },
        new Option<bool>("--force") { Description = "Accept the group even if none of its nodes is online." });

    private static ResourceGroup Group(
        ParseResult parsed, Argument<string> name, Argument<string[]> nodes, Option<string?> avoid,
        Option<string?> restricted, Option<string?> failback)
    {
        var members = ImmutableSortedDictionary<NodeName, int>.Empty;
        var typed = (parsed.GetValue(nodes) ?? []).SelectMany(n => n.Split(',', StringSplitOptions.RemoveEmptyEntries));
        foreach (var member in typed.Select(Input.Member))
        {
            if (members.ContainsKey(member.Key))
                throw new FormatException($"{member.Key} is named twice: expected each node once.");
            members = members.Add(member.Key, member.Value);
        }

        return new ResourceGroup(new GroupName(parsed.GetValue(name)!), members)
        {
            Avoids = parsed.GetValue(avoid) is { } a && Input.OnOff(a, avoid.Name),
            Restricted = parsed.GetValue(restricted) is { } r && Input.OnOff(r, restricted.Name),
            Failback = parsed.GetValue(failback) is { } f && Input.OnOff(f, failback.Name),
        };
    }

    private static string Names(IEnumerable<string> names) =>
        string.Join(", ", names) is { Length: > 0 } text ? text : "(no groups exist)";
}

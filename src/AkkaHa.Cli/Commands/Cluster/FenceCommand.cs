using System.CommandLine;
using System.Globalization;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Node.Answers;
using AkkaHa.Operator;
using AkkaHa.Protocol.Operator;
using Spectre.Console;

namespace AkkaHa.Cli.Commands.Cluster;

/// <summary><c>akkaha fence status | test | off | on | confirm | approve | history</c>.</summary>
internal static class FenceCommand
{
    public static Command Create() => new("fence", "Test fence devices, control power, confirm a node is off.")
    {
        Status(), Test(), Off(), On(), Confirm(), Approve(), History(),
    };

    private static Command Status() => OperatorCommand.Create(
        "status", "Show the fencing status of each node.", [], [], _ => async (client, endpoint, _) =>
        {
            var status = await client.Ask(endpoint, StatusRequest.Instance).ConfigureAwait(false);
            var table = CommandRunner.Table("node", "condition", "fence", "reason");
            foreach (var n in status.Nodes)
                table.AddText(n.Name.Value, n.Condition, n.Fence.Length == 0 ? "-" : n.Fence, n.Reason);
            AnsiConsole.Console.Write(table);
            return ExitCodes.Ok;
        });

    private static Command Test()
    {
        var target = new Argument<string?>("target")
        {
            Description = "Test only this node's devices.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var device = new Argument<string?>("device")
        {
            Description = "Test only this device.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var json = JsonOption.Create();
        const string Description =
            "Test the fence devices by reading the power status. Changes nothing; exit code 1 if a device fails.";
        return OperatorCommand.Create("test", Description, [target, device], [json], parsed =>
        {
            var request = new FenceTestRequest(
                parsed.GetValue(target) is { } name ? Input.Node(name) : null, parsed.GetValue(device));
            return async (client, endpoint, _) =>
            {
                // Fails fast if the node is unreachable. The test itself has a long timeout.
                await client.Ask(endpoint, StatusRequest.Instance).ConfigureAwait(false);
                var report = await client.Ask(endpoint, request).ConfigureAwait(false);
                if (report.Results.IsEmpty)
                {
                    throw new FormatException(request is { Node: null, Device: null }
                        ? "No node has a fence device: akkaha.fencing.nodes is empty."
                        : $"No fence device matches: {request.Node} {request.Device} is not in akkaha.fencing.nodes "
                            + $"on {report.TestedBy}.");
                }

                if (parsed.GetValue(json))
                    await JsonOption.Write(StatusAnswers.Of(report)).ConfigureAwait(false);
                foreach (var r in parsed.GetValue(json) ? [] : report.Results)
                {
                    var (verdict, proof) = (r.Works ? "ok  " : "FAIL", r.ProvesOff ? "" : ", no proof");
                    Console.WriteLine(string.Create(CultureInfo.InvariantCulture,
                        $"{r.Node,-8} level {r.Level} {verdict} {r.Device} ({r.Kind}{proof}): {r.Detail}"));
                }

                return report.Results.All(r => r.Works) ? ExitCodes.Ok : ExitCodes.Failed;
            };
        });
    }

    private static Command Approve()
    {
        var target = Target();
        return OperatorCommand.Submitting(
            "approve", "Approve fencing a lost node after many nodes were lost at once.", [target], [],
            parsed => new ApproveFencing(Input.Node(parsed.GetValue(target)!)));
    }

    private static Command Off() => Switch(
        "off",
        "Power off a node through its fence devices. The node is denied first, and its guests fail over once "
        + "it is proven off.",
        on: false);

    private static Command On() =>
        Switch("on", "Power on a node through its fence devices. Refused while it is being fenced.", on: true);

    private static Command Switch(string name, string description, bool on)
    {
        var target = Target();
        var why = new Option<string>("--why")
        {
            Description = "The reason, shown to other operators.",
            DefaultValueFactory = _ => "an operator asked for it",
        };
        return OperatorCommand.Create(name, description, [target], [why], parsed =>
        {
            var order = new SwitchPower(Input.Node(parsed.GetValue(target)!), on, parsed.GetValue(why)!);
            return async (client, endpoint, _) =>
            {
                await OperatorCommand.Commit(client, endpoint, order).ConfigureAwait(false);
                Console.WriteLine("Run 'akkaha fence status' to see the progress.");
                return ExitCodes.Ok;
            };
        });
    }

    private static Command Confirm()
    {
        var target = Target();
        var sure = new Option<bool>("--i-know-it-is-off")
        {
            Description = "Confirm that the machine is powered off. If it is not, its guests will run twice.",
        };
        var boot = new Option<string?>("--boot")
        {
            Description = "The ID of the lost boot. The confirmation does not apply to a later boot.",
        };
        var force = new Option<bool>("--force")
        {
            Description = "Confirm even if a fence device reports the node as on, or its address responds. "
                + "Use only if you know that no guest runs there.",
        };
        const string Description = "Confirm that a lost node is powered off, so that its guests fail over.";
        return OperatorCommand.Create("confirm", Description, [target], [sure, boot, force], parsed =>
        {
            var name = Input.Node(parsed.GetValue(target)!);
            if (!parsed.GetValue(sure))
            {
                throw new FormatException(
                    $"Verify that {name} is powered off. If it is still running, its guests will run twice and "
                    + $"corrupt their disks. Then run: akkaha fence confirm {name} --i-know-it-is-off");
            }

            return async (client, endpoint, _) =>
            {
                var status = await client.Ask(endpoint, StatusRequest.Instance).ConfigureAwait(false);
                var node = status.Nodes.FirstOrDefault(n => n.Name == name)
                    ?? throw new FormatException(
                        $"{name} is not a node of this cluster; "
                        + $"expected one of {string.Join(", ", status.Nodes.Select(n => n.Name))}.");
                if (node.Boot.Length == 0)
                    throw new FormatException($"{name} was never admitted, so there is nothing to confirm.");
                var bootId = parsed.GetValue(boot) ?? node.Boot;
                var confirmation = new ConfirmOff(name, new BootId(bootId)) { IsForced = parsed.GetValue(force) };
                var accepted = await client.Ask(endpoint, confirmation).ConfigureAwait(false);
                Console.WriteLine(FormattableString.Invariant(
                    $"boot {bootId} of {name} is proven off by confirmation, committed by entry {accepted.Index}"));
                return ExitCodes.Ok;
            };
        });
    }

    private static Command History() => OperatorCommand.Create(
        "history", "Show one node's log of lost nodes, fencing and fence tests, oldest first.", [], [],
        _ => async (client, endpoint, _) =>
        {
            var reply = await client.Ask(endpoint, new HistoryRequest(DateTimeOffset.UnixEpoch, EventsRequest.MaxLimit))
                .ConfigureAwait(false);
            foreach (var e in reply.Events.Where(
                e => e.Kind == EventKinds.NodeLost || e.Kind.StartsWith("fence-", StringComparison.Ordinal)))
                Console.WriteLine(EventText.Line(e));
            return ExitCodes.Ok;
        });

    private static Argument<string> Target() => new("target") { Description = "The node." };
}

using System.CommandLine;
using System.Globalization;
using AkkaHa.Cli.Commands.Drills;
using AkkaHa.Cli.Commands.Guests;
using AkkaHa.Node.Answers;
using AkkaHa.Operator;
using AkkaHa.Protocol.Operator;
using Spectre.Console;

namespace AkkaHa.Cli.Commands.Placement;

/// <summary>
/// <c>akkaha explain ID</c> and <c>akkaha plan --fail NODE[,NODE]</c>: why a guest is placed where it is, and where
/// guests would go after a failure.
/// </summary>
internal static class PlacementCommands
{
    private static readonly Option<bool> _json = JsonOption.Create();

    public static Command ExplainCommand()
    {
        var id = ResourceCommands.Id();
        const string Description =
            "Explain a guest's placement, or why it does not start. Shows a reason for each node.";
        return OperatorCommand.Create("explain", Description, [id], [_json], parsed =>
        {
            var resource = Input.Resource(parsed.GetValue(id)!);
            return async (client, endpoint, _) =>
            {
                var reply = await client.Ask(endpoint, new ExplainRequest(resource)).ConfigureAwait(false);
                if (parsed.GetValue(_json))
                    await JsonOption.Write(StatusAnswers.Of(reply)).ConfigureAwait(false);
                else
                    Write(reply);
                return ExitCodes.Ok;
            };
        });
    }

    public static Command PlanCommand()
    {
        var fail = new Option<string>("--fail")
        {
            Description = "The nodes assumed to fail, comma-separated.",
            Required = true,
        };
        const string Description =
            "Preview where guests would move if nodes failed. Also shows which would not fit. Changes nothing.";
        return OperatorCommand.Create("plan", Description, [], [fail, _json], parsed =>
        {
            var nodes = parsed.GetValue(fail)!.Split(',', StringSplitOptions.RemoveEmptyEntries).Select(Input.Node).ToList();
            return async (client, endpoint, _) =>
            {
                var reply = await client.Ask(endpoint, new PlanRequest([.. nodes])).ConfigureAwait(false);
                if (parsed.GetValue(_json))
                    await JsonOption.Write(StatusAnswers.Of(reply)).ConfigureAwait(false);
                else
                    Write(reply, await new RehearsalReports(client, endpoint).TimesAsync().ConfigureAwait(false));
                return reply.KeepsQuorum
                    && reply.Resources.All(r => r.To is not null) ? ExitCodes.Ok : ExitCodes.Failed;
            };
        });
    }

    private static void Write(ExplainReply reply)
    {
        Console.Out.WriteLine(reply.Standing);
        foreach (var rule in reply.Rules)
            Console.Out.WriteLine($"  {rule}");
        Console.Out.WriteLine($"Placed now: {reply.Why}");
        var table = CommandRunner.Table("node", "", "priority", "guests", "memory free", "reason against it");
        foreach (var node in reply.Nodes)
        {
            var mark = (node.IsCurrent, node.IsChosen) switch
            {
                (true, true) => "here, best",
                (true, false) => "here",
                (false, true) => "best",
                (false, false) => "",
            };
            table.AddText(
                node.Node.Value, mark, node.Priority?.ToString(CultureInfo.InvariantCulture) ?? "not in group",
                node.Running.ToString(CultureInfo.InvariantCulture),
                FormattableString.Invariant($"{node.FreeMemoryMib} MiB"), node.Refusal);
        }

        AnsiConsole.Write(table);
    }

    private static void Write(PlanReply reply, IEnumerable<Client.GuestRehearsal> rehearsals)
    {
        var times = rehearsals.ToDictionary(guest => guest.Id, RehearsalText.Brief);
        var table = CommandRunner.Table("resource", "from", "to", "reason", "recovery time");
        foreach (var r in reply.Resources)
        {
            var time = r.To is null ? "-" : times.GetValueOrDefault($"{r.Id}", "-");
            table.AddText(r.Id.ToString(), r.From?.Value ?? "-", r.To?.Value ?? "NOWHERE", r.Why, time);
        }

        AnsiConsole.Write(table);
        if (reply is { KeepsQuorum: true, Displaced.IsEmpty: false })
            Console.Out.WriteLine($"These expendable guests would be shut down: {string.Join(", ", reply.Displaced)}.");
        var stuck = reply.Resources.Count(r => r.To is null);
        Console.Out.WriteLine(!reply.KeepsQuorum
            ? "The remaining nodes would have no majority: nothing would be started, moved or recovered."
            : stuck > 0
                ? FormattableString.Invariant($"{stuck} of {reply.Resources.Count} resources would not fit.")
                : FormattableString.Invariant($"All {reply.Resources.Count} resources would run."));
    }
}

using System.CommandLine;
using System.Globalization;
using AkkaHa.Cli.Commands.Drills;
using AkkaHa.Cli.Commands.Guests;
using AkkaHa.Core.Model.Protection;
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
            Description = "The nodes or zones assumed to fail, comma-separated.",
            Required = true,
        };
        const string Description =
            "Preview where guests would move if nodes failed. Also shows which would stay down. Changes nothing.";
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
                return reply.IsSurvived ? ExitCodes.Ok : ExitCodes.Failed;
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
        if (reply.Verdict is { } verdict)
            VerdictText.Write(AnsiConsole.Console, verdict);
    }

    private static void Write(PlanReply reply, IEnumerable<Client.GuestRehearsal> rehearsals)
    {
        var times = rehearsals.ToDictionary(guest => guest.Id, RehearsalText.Brief);
        var table = CommandRunner.Table("resource", "from", "to", "reason", "recovery time");
        foreach (var (r, why) in reply.Resources)
        {
            var time = r.Target is null ? "-" : times.GetValueOrDefault($"{r.Id}", "-");
            var to = r.State == ProtectionState.Unknown ? "UNKNOWN" : r.Target?.Value ?? "NOWHERE";
            table.AddText(r.Id.ToString(), r.Host?.Value ?? "-", to, why, time);
        }

        AnsiConsole.Write(table);
        if (reply is { KeepsQuorum: true, Displaced.IsEmpty: false })
            Console.Out.WriteLine($"These expendable guests would be shut down: {string.Join(", ", reply.Displaced)}.");
        Console.Out.WriteLine(Outcome(reply));
        foreach (var gap in VerdictText.Gaps(reply.Resources.ConvertAll(r => r.Verdict)))
            Console.Out.WriteLine(gap);
    }

    private static string Outcome(PlanReply reply)
    {
        if (!reply.KeepsQuorum)
            return "The remaining nodes would have no majority: nothing would be started, moved or recovered.";
        var (all, byState) = (reply.Resources.Count, reply.Resources.ToLookup(r => r.Verdict.State));
        var (down, unknown) = (byState[ProtectionState.Unprotected].Count(), byState[ProtectionState.Unknown].Count());
        return down > 0 ? FormattableString.Invariant($"{down} of {all} resources would stay down.")
            : unknown > 0 ? FormattableString.Invariant($"{unknown} of {all} resources are not known to come back.")
            : FormattableString.Invariant($"All {all} resources would run.");
    }
}

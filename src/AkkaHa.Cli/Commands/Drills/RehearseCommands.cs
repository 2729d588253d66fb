using System.CommandLine;
using AkkaHa.Cli.Commands.Guests;
using AkkaHa.Core.State.Drills;
using AkkaHa.Node.Answers;
using AkkaHa.Operator;
using AkkaHa.Protocol.Operator;
using Spectre.Console;

namespace AkkaHa.Cli.Commands.Drills;

/// <summary><c>akkaha drill rehearse</c> and <c>akkaha drill times</c>.</summary>
internal static class RehearseCommands
{
    private static readonly Option<bool> _json = JsonOption.Create();

    public static Command Rehearse()
    {
        var id = ResourceCommands.Id();
        id.Arity = ArgumentArity.ZeroOrOne;
        var all = new Option<bool>("--all") { Description = "Rehearse all running guests, one at a time." };
        var rto = new Option<string?>("--rto")
        {
            Description = "The maximum allowed recovery time. Default: the guest's own.",
        };
        var options = new RehearsalOptions();
        const string Description = "Start a throwaway copy of a guest on its failover target. "
            + "The guest keeps running, and the rehearsal continues if this command exits.";
        return OperatorCommand.Create("rehearse", Description, [id], [all, .. options.All, rto, _json], parsed =>
        {
            if (parsed.GetValue(all) == parsed.GetValue(id) is not null)
                throw new FormatException("Specify either a guest or --all: akkaha drill rehearse GUEST");
            var begin = new BeginRehearsal(options.Read(parsed, parsed.GetValue(id), parsed.GetValue(rto)));
            return async (client, endpoint, stop) =>
            {
                var begun = await client.Ask(endpoint, new Submit(begin)).ConfigureAwait(false);
                var watch = new DrillWatch(client, endpoint, parsed.GetValue(_json) ? _ => { } : Console.Out.WriteLine);
                var report = await watch.WaitForRehearsal(begun.Index, stop).ConfigureAwait(false);
                await RehearsalReports.WriteAsync(report, parsed.GetValue(_json)).ConfigureAwait(false);
                return report.Result == "PASS" ? ExitCodes.Ok : ExitCodes.Failed;
            };
        });
    }

    public static Command Times() => OperatorCommand.Create(
        "times", "List each guest's predicted recovery time.", [], [_json], parsed => async (client, endpoint, _) =>
        {
            var guests = RehearsalAnswers.Of(await client.Ask(endpoint, new RecoveryQuery()).ConfigureAwait(false));
            if (parsed.GetValue(_json))
            {
                await JsonOption.Write(guests).ConfigureAwait(false);
                return ExitCodes.Ok;
            }

            var table = CommandRunner.Table(RehearsalText.Columns);
            foreach (var guest in guests)
                table.AddText(RehearsalText.Row(guest));
            AnsiConsole.Write(table);
            foreach (var hint in RehearsalText.Hints(guests))
                Console.WriteLine(hint);
            return ExitCodes.Ok;
        });
}

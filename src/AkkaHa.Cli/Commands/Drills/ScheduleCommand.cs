using System.CommandLine;
using AkkaHa.Core.Decisions.Drills;
using AkkaHa.Core.Log;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Drills;
using AkkaHa.Node.Answers;
using AkkaHa.Operator;
using AkkaHa.Protocol.Operator;
using Spectre.Console;

namespace AkkaHa.Cli.Commands.Drills;

/// <summary><c>akkaha drill schedule</c>.</summary>
internal sealed class ScheduleCommand
{
    private const string Rehearse = "rehearse";

    private readonly Argument<string?> _kind =
        Optional("kind", $"The kind of drill, or {Rehearse}. If omitted, list the schedules.");

    private readonly Argument<string?> _name = Optional("name", $"The node. For {Rehearse}: a guest, or all.");

    private readonly Argument<string?> _cron =
        Optional("time", "A cron expression in UTC, such as '0 3 1 * *', or off to remove the schedule.");

    private readonly Option<string> _window = new("--window")
    {
        Description = "How long to wait for a healthy cluster before skipping the drill.",
        DefaultValueFactory = _ => "2h",
    };

    private readonly Option<string> _rto = new("--rto")
    {
        Description = "The maximum allowed recovery time. A rehearsal defaults to each guest's own.",
        DefaultValueFactory = _ => "90s",
    };

    private readonly Option<string> _guests = DrillCommand.Guests();
    private readonly Option<bool> _downtime = OperatorCommand.DowntimeOption();
    private readonly Option<bool> _json = JsonOption.Create();
    private readonly RehearsalOptions _rehearsal = new();

    public Command Create() => OperatorCommand.Create(
        "schedule",
        "Schedule a recurring drill or rehearsal, or list the schedules.",
        [_kind, _name, _cron],
        [_window, _rto, _guests, _downtime, .. _rehearsal.All, _json],
        parsed =>
        {
            var change = parsed.GetValue(_kind) is { } kind ? Change(parsed, kind) : null;
            return async (client, endpoint, _) =>
            {
                await (parsed.GetValue(_json) ? AsJson(client, endpoint, change) : AsTable(client, endpoint, change))
                    .ConfigureAwait(false);
                return ExitCodes.Ok;
            };
        });

    private static Argument<string?> Optional(string name, string description) =>
        new(name) { Description = description, Arity = ArgumentArity.ZeroOrOne };

    private static async Task AsJson(OperatorClient client, NodeEndpoint endpoint, LogCommand? change)
    {
        if (change is not null)
            await client.Ask(endpoint, new Submit(change)).ConfigureAwait(false);
        if (change is RehearsalCommand)
        {
            var rehearsals = await client.Ask(endpoint, new RehearsalQuery()).ConfigureAwait(false);
            await JsonOption.Write(RehearsalAnswers.Schedules(rehearsals)).ConfigureAwait(false);
            return;
        }

        var drills = await client.Ask(endpoint, DrillQuery.Instance).ConfigureAwait(false);
        await JsonOption.Write(DrillAnswers.ToApi(drills.Schedules)).ConfigureAwait(false);
    }

    private static async Task AsTable(OperatorClient client, NodeEndpoint endpoint, LogCommand? change)
    {
        if (change is not null)
            await OperatorCommand.Commit(client, endpoint, change).ConfigureAwait(false);
        var table = CommandRunner.Table("drill", "node", "time (UTC)", "next", "reason");
        foreach (var s in (await client.Ask(endpoint, DrillQuery.Instance).ConfigureAwait(false)).Schedules)
        {
            var title = DrillTexts.Name(s.Kind) + (s.RisksAll ? ", all guests" : "");
            Add(title, s.Node.Value, s.Cron, DrillCalendar.Next(s), s.Skipped);
        }

        foreach (var s in await new RehearsalReports(client, endpoint).SchedulesAsync().ConfigureAwait(false))
            Add(RehearsalText.Title(s.Times.Rehearsal), s.Times.Rehearsal.On ?? "-", s.Times.Cron, s.Next, s.Skipped);
        AnsiConsole.Write(table);

        void Add(string title, string node, string cron, DateTimeOffset? next, string? skipped) => table.AddText(
            title, node, cron, RehearsalText.Date(next), skipped is null ? "" : $"last run skipped: {skipped}");
    }

    private LogCommand Change(ParseResult parsed, string kind)
    {
        bool IsGiven(Option option) => parsed.GetResult(option) is { Implicit: false };

        if (parsed.GetValue(_name) is not { } name || parsed.GetValue(_cron) is not { } time)
        {
            var (subject, example) = kind == Rehearse ? ("guest", "all") : ("node", "NODE");
            throw new FormatException(
                $"Specify a {subject} and a time: akkaha drill schedule {kind} {example} '0 3 1 * *'");
        }

        if ((kind == Rehearse ? [_guests, _downtime] : _rehearsal.All).FirstOrDefault(IsGiven) is { } unused)
            throw new FormatException($"{unused.Name} does not apply to {kind}. Leave it out.");
        var window = Input.Duration(parsed.GetValue(_window)!, _window.Name);
        if (kind == Rehearse)
        {
            var request =
                _rehearsal.Read(parsed, name == "all" ? null : name, IsGiven(_rto) ? parsed.GetValue(_rto) : null);
            return time == "off"
                ? new UnscheduleRehearsal(request.Guest)
                : new ScheduleRehearsal(new RehearsalSchedule(request, time, window));
        }

        return time == "off"
            ? new UnscheduleDrill(DrillTexts.Kind(kind), Input.Node(name))
            : new ScheduleDrill(new DrillSchedule(DrillTexts.Kind(kind), Input.Node(name), time)
            {
                Window = window,
                Rto = Input.Duration(parsed.GetValue(_rto)!, _rto.Name),
                RisksAll = parsed.GetValue(_guests) == "all",
                AllowsDowntime = parsed.GetValue(_downtime),
            });
    }
}

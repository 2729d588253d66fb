using System.CommandLine;
using System.Globalization;
using AkkaHa.Cli.Commands.Guests;
using AkkaHa.Client;
using AkkaHa.Core.Decisions.Drills;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Node.Answers;
using AkkaHa.Operator;
using AkkaHa.Protocol.Operator;
using Spectre.Console;
using DrillKind = AkkaHa.Core.State.DrillKind;

namespace AkkaHa.Cli.Commands.Drills;

/// <summary><c>akkaha drill</c>: injects a fault, and records how the cluster handled it.</summary>
internal static class DrillCommand
{
    private static readonly Option<bool> _json = JsonOption.Create();

    public static Command Create() => new("drill", "Test failover with an injected fault, or with a copy of a guest.")
    {
        Run(), RehearseCommands.Rehearse(), RehearseCommands.Times(), new ScheduleCommand().Create(),
        Stop(), List(), Show(), Export(), Canary(),
    };

    private static Command Run()
    {
        var kind = new Argument<string>("kind")
        {
            Description = $"{string.Join(", ", Enum.GetValues<DrillKind>().Select(DrillTexts.Name))}.",
        };
        var name = new Argument<string?>("name")
        {
            Description = "The target node, or a zone. A crm drill uses the CRM's node.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var rto = new Option<string>("--rto")
        {
            Description = "The maximum allowed recovery time.",
            DefaultValueFactory = _ => "90s",
        };
        var guests = Guests();
        var force = new Option<bool>("--force")
        {
            Description = "Run even if the cluster cannot tolerate losing the node. Prompts for the node's name.",
        };
        var canary = new Option<bool>("--canary") { Description = "First add a canary, unless the cluster has one." };
        var watchdog = new Option<bool>("--watchdog")
        {
            Description = "For power-off: have the watchdog reset a node that has a fence device, and measure that.",
        };
        Option[] options = [rto, guests, OperatorCommand.DowntimeOption(), force, canary, watchdog, _json];
        const string Description = "Run a drill and show its progress. The drill continues if this command exits.";
        return OperatorCommand.Create("run", Description, [kind, name], options, parsed =>
        {
            var what = DrillTexts.Kind(parsed.GetValue(kind)!);
            var node = parsed.GetValue(name) is { } given ? Input.Node(given) : (NodeName?)null;
            if (node is null && what != DrillKind.Crm)
                throw new FormatException($"Specify a node: akkaha drill run {DrillTexts.Name(what)} NODE");
            if (parsed.GetValue(watchdog) && what != DrillKind.PowerOff)
                throw new FormatException("--watchdog is for the drill power-off.");
            var limit = Input.Duration(parsed.GetValue(rto)!, rto.Name);
            if (parsed.GetValue(canary) && parsed.GetValue(_json))
                throw new FormatException("--canary prints its progress. With --json, first run: akkaha drill canary");
            return async (client, endpoint, stop) =>
            {
                var target = node ?? (await client.Ask(endpoint, StatusRequest.Instance).ConfigureAwait(false)).CrmNode
                    ?? throw new OperatorException("No CRM is active. Try again in a moment.");
                if (parsed.GetValue(force))
                    await ConfirmAsync(target, stop).ConfigureAwait(false);
                if (parsed.GetValue(canary) && await new NewCanary(client, endpoint, parsed.GetValue<FileInfo?>("--config"))
                    .EnsureAsync(target, stop).ConfigureAwait(false) != ExitCodes.Ok)
                    return ExitCodes.Failed;
                var drill = new BeginDrill(what, target)
                {
                    Rto = limit,
                    RisksAll = parsed.GetValue(guests) == "all",
                    AllowsDowntime = parsed.AllowsDowntime(),
                    IsForced = parsed.GetValue(force),
                    UsesWatchdog = parsed.GetValue(watchdog),
                };
                var begun = await client.Ask(endpoint, new Submit(drill)).ConfigureAwait(false);
                var watch = new DrillWatch(client, endpoint, parsed.GetValue(_json) ? _ => { } : Console.Out.WriteLine);
                var report = await watch.WaitForReport(begun.Index, stop).ConfigureAwait(false);
                await Write(report, parsed.GetValue(_json)).ConfigureAwait(false);
                return report.Result == "PASS" ? ExitCodes.Ok : ExitCodes.Failed;
            };
        });
    }

    public static Option<string> Guests()
    {
        var guests = new Option<string>("--guests")
        {
            Description = "The guests exposed to the fault: canaries or all. "
                + "With canaries, other guests migrate away first, and back afterwards.",
            DefaultValueFactory = _ => "canaries",
        };
        guests.AcceptOnlyFromAmong("canaries", "all");
        return guests;
    }

    private static Command Stop()
    {
        var why = new Option<string>("--why")
        {
            Description = "The reason, shown in the report.",
            DefaultValueFactory = _ => "stopped by an operator",
        };
        const string Description = "Stop the running drill and undo its fault, or stop the rehearsal.";
        return OperatorCommand.Submitting("stop", Description, [], [why], parsed => new StopDrill(parsed.GetValue(why)!));
    }

    private static Command List() => OperatorCommand.Create(
        "list", "List the stored drills, newest first.", [], [_json], parsed => async (client, endpoint, _) =>
        {
            var reports = await Reports(client, endpoint).ConfigureAwait(false);
            if (parsed.GetValue(_json))
            {
                await JsonOption.Write(reports).ConfigureAwait(false);
                return ExitCodes.Ok;
            }

            var table = CommandRunner.Table("id", "date", "drill", "node", "result", "failover", "rto", "reason");
            var rehearsals = await new RehearsalReports(client, endpoint).AllAsync().ConfigureAwait(false);
            var rows = reports.Select(r => (Id: r.Id ?? 0, Cells: Row(r)))
                .Concat(rehearsals.Select(r => (r.Id, Cells: RehearsalText.Row(r)))).ToList();
            foreach (var row in rows.OrderByDescending(row => row.Id))
                table.AddText(row.Cells);

            if (rows.Count == 0)
                Console.WriteLine("No drills yet. Run: akkaha drill run maintenance NODE");
            else
                AnsiConsole.Write(table);
            return ExitCodes.Ok;
        });

    private static string[] Row(DrillReport r) =>
    [
        Text(r.Id), RehearsalText.Date(r.Date), r.Drill, r.Node ?? "", r.Result, Text(r.FailoverSeconds),
        Text(r.RtoSeconds), string.Join("; ", r.Issues),
    ];

    private static Command Show()
    {
        var id = new Argument<long?>("id")
        {
            Description = "An ID from 'drill list'. Default: the latest drill.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        const string Description = "Print a drill report as Markdown.";
        return OperatorCommand.Create("show", Description, [id], [_json], parsed => async (client, endpoint, _) =>
        {
            var wanted = parsed.GetValue(id);
            var reports = await Reports(client, endpoint).ConfigureAwait(false);
            var drill = reports.FirstOrDefault(r => wanted is null || r.Id == wanted);
            // Without an ID, programs expect the JSON of a drill.
            var mayBeRehearsal = wanted is null ? !parsed.GetValue(_json) : drill is null;
            var rehearsals = mayBeRehearsal
                ? await new RehearsalReports(client, endpoint).AllAsync().ConfigureAwait(false)
                : [];
            if (rehearsals.FirstOrDefault(r => wanted is null ? r.Id > (drill?.Id ?? 0) : r.Id == wanted) is { } rehearsal)
            {
                await RehearsalReports.WriteAsync(rehearsal, parsed.GetValue(_json)).ConfigureAwait(false);
                return ExitCodes.Ok;
            }

            var report = drill
                ?? throw new FormatException(wanted is null
                    ? "No drills have run yet. See 'akkaha drill run --help'."
                    : FormattableString.Invariant($"There is no drill {wanted}. See 'akkaha drill list'."));
            await Write(report, parsed.GetValue(_json)).ConfigureAwait(false);
            return ExitCodes.Ok;
        });
    }

    private static Command Export()
    {
        var directory = new Argument<DirectoryInfo>("folder")
        {
            Description = "The output directory. Created if missing.",
        };
        const string Description = "Export all reports as Markdown and JSON files, with screenshots.";
        return OperatorCommand.Create("export", Description, [directory], [], parsed => async (client, endpoint, stop) =>
        {
            var to = parsed.GetValue(directory)!.FullName;
            var reports = (await Reports(client, endpoint).ConfigureAwait(false)).Where(r => r.Result != "OPEN").ToList();
            Directory.CreateDirectory(to);
            foreach (var report in reports)
            {
                var file = Path.Combine(to, string.Create(
                    CultureInfo.InvariantCulture,
                    $"drill-{report.Drill}-{report.Node}-{report.Date.UtcDateTime:yyyyMMdd-HHmmss}"));
                await File.WriteAllTextAsync(file + ".md", DrillText.Markdown(report), stop).ConfigureAwait(false);
                await File.WriteAllTextAsync(file + ".json", JsonOption.Text(report) + "\n", stop).ConfigureAwait(false);
            }

            var count =
                reports.Count + await new RehearsalReports(client, endpoint).ExportAsync(to).ConfigureAwait(false);
            Console.WriteLine(FormattableString.Invariant($"{count} reports are in {to}"));
            return ExitCodes.Ok;
        });
    }

    private static Command Canary()
    {
        var id = ResourceCommands.Id();
        var disk = new Option<string>("--disk")
        {
            Description = "Where to create its 1 MiB disk: STORAGE:PATH on shared storage as mounted on this host, "
                + "STORAGE:IMAGE on Ceph, or STORAGE:auto on Proxmox, where ZFS will do.",
            Required = true,
        };
        var on = new Option<string?>("--on")
        {
            Description = "The guest's home node, preferred unless a rule selects another.",
        };
        var wait = new WaitOption();
        const string Description = "Add a canary: a tiny guest that writes a counter to its disk, "
            + "so that drills can verify that it never runs twice.";
        var command = OperatorCommand.Create("canary", Description, [id], [disk, on], parsed =>
        {
            var (resource, canaryDisk) = (Input.Resource(parsed.GetValue(id)!), Input.Disk(parsed.GetValue(disk)!));
            NodeName? node = parsed.GetValue(on) is { } name ? Input.Node(name) : null;
            var waiting = wait.Read(parsed);
            return async (client, endpoint, stop) =>
            {
                await new NewCanary(client, endpoint, parsed.GetValue<FileInfo?>("--config"))
                    .AddAsync(resource, canaryDisk, node).ConfigureAwait(false);
                return await WaitOption
                    .Until(waiting, client, endpoint, resource, Core.Model.RequestedState.Started, stop)
                    .ConfigureAwait(false);
            };
        });
        wait.AddTo(command);
        return command;
    }

    private static async Task ConfirmAsync(NodeName node, CancellationToken stop)
    {
        Console.Error.Write("This drill may stop guests that cannot fail over. Type the node's name to continue: ");
        if (await new Questions(stop).ReadLineAsync().ConfigureAwait(false) != node.Value)
            throw new FormatException($"The input does not match '{node}'. The drill was not started.");
    }

    private static async Task<IReadOnlyList<DrillReport>> Reports(OperatorClient client, NodeEndpoint endpoint) =>
        DrillAnswers.Reports(await client.Ask(endpoint, DrillQuery.Instance).ConfigureAwait(false));

    private static Task Write(DrillReport report, bool json) =>
        json ? JsonOption.Write(report) : Console.Out.WriteLineAsync(DrillText.Markdown(report));

    private static string Text<T>(T? value)
        where T : struct, IFormattable => value?.ToString(null, CultureInfo.InvariantCulture) ?? "-";
}

using System.CommandLine;
using System.Globalization;
using System.Security.Cryptography;
using AkkaHa.Client;
using AkkaHa.Core.Decisions.Drills;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Node.Answers;
using AkkaHa.Operator;
using Spectre.Console;
using DrillKind = AkkaHa.Core.State.DrillKind;

namespace AkkaHa.Cli.Commands;

/// <summary><c>akkaha drill</c>: break something on purpose, and keep what the cluster made of it.</summary>
internal static class DrillCommand
{
    private const int CanaryMemoryMib = 16;

    private static readonly Option<bool> _json = JsonOption.Create();

    public static Command Create() => new("drill", "Break something on purpose, watch what the cluster does about it, and mend it.") { Run(), Schedule(), Stop(), List(), Show(), Export(), Canary() };

    private static Command Run()
    {
        var kind = new Argument<string>("kind") { Description = $"{string.Join(", ", Enum.GetValues<DrillKind>().Select(DrillWords.Name))}." };
        var name = new Argument<string?>("name") { Description = "The node to be broken; for crm the one that the CRM runs on.", Arity = ArgumentArity.ZeroOrOne };
        var rto = new Option<string>("--rto") { Description = "How long the recovery may take.", DefaultValueFactory = _ => "60s" };
        var guests = Guests();
        var force = new Option<bool>("--force") { Description = "Begin though the cluster could not do without the node. Asks for the node's name." };
        return OperatorCommand.Asking("run", "Begin a drill, and tell how it goes. It goes on without this command.", [kind, name], [rto, guests, force, _json], parsed =>
        {
            var what = DrillWords.Kind(parsed.GetValue(kind)!);
            var node = parsed.GetValue(name) is { } given ? Words.Node(given) : (NodeName?)null;
            if (node is null && what != DrillKind.Crm)
                throw new FormatException($"Which node? Expected: akkaha drill run {DrillWords.Name(what)} NODE");
            var limit = Words.Duration(parsed.GetValue(rto)!, rto.Name);
            return async (client, endpoint, stop) =>
            {
                var struck = node ?? (await client.Status(endpoint, StatusCommand.Timeout).ConfigureAwait(false)).CrmNode
                    ?? throw new OperatorException("No CRM leads now; try again in a moment.");
                if (parsed.GetValue(force))
                    Confirm(struck);
                var begun = await client.Submit(
                    endpoint, new BeginDrill(what, struck) { Rto = limit, RisksAll = parsed.GetValue(guests) == "all", IsForced = parsed.GetValue(force) }, StatusCommand.Timeout).ConfigureAwait(false);
                var report = await new DrillWatch(client, endpoint, parsed.GetValue(_json) ? _ => { } : Console.Out.WriteLine).UntilOver(begun.Index, stop).ConfigureAwait(false);
                await Write(report, parsed.GetValue(_json)).ConfigureAwait(false);
                return report.Result == "PASS" ? ExitCodes.Ok : ExitCodes.Failed;
            };
        });
    }

    private static Command Schedule()
    {
        var kind = new Argument<string?>("kind") { Description = "The kind of drill; without anything, what is scheduled is listed.", Arity = ArgumentArity.ZeroOrOne };
        var name = new Argument<string?>("name") { Description = "The node.", Arity = ArgumentArity.ZeroOrOne };
        var cron = new Argument<string?>("time") { Description = "When, as minute, hour, day, month and day of the week in UTC: '0 3 1 * *'; off to end it.", Arity = ArgumentArity.ZeroOrOne };
        var window = new Option<string>("--window") { Description = "How long it may wait until the cluster is well; then it is left out.", DefaultValueFactory = _ => "2h" };
        var rto = new Option<string>("--rto") { Description = "How long the recovery may take.", DefaultValueFactory = _ => "60s" };
        var guests = Guests();
        return OperatorCommand.Asking("schedule", "Have a drill done again and again.", [kind, name, cron], [window, rto, guests, _json], parsed =>
        {
            LogCommand? made = null;
            if (parsed.GetValue(kind) is { } what)
            {
                if (parsed.GetValue(name) is not { } node || parsed.GetValue(cron) is not { } time)
                    throw new FormatException($"When, and which node? Expected: akkaha drill schedule {what} NODE '0 3 1 * *'");
                made = time == "off"
                    ? new UnscheduleDrill(DrillWords.Kind(what), Words.Node(node))
                    : new ScheduleDrill(new DrillSchedule(DrillWords.Kind(what), Words.Node(node), time)
                    {
                        Window = Words.Duration(parsed.GetValue(window)!, window.Name),
                        Rto = Words.Duration(parsed.GetValue(rto)!, rto.Name),
                        RisksAll = parsed.GetValue(guests) == "all",
                    });
            }

            return async (client, endpoint, _) =>
            {
                if (made is not null && parsed.GetValue(_json))
                    await client.Submit(endpoint, made, StatusCommand.Timeout).ConfigureAwait(false);
                else if (made is not null)
                    await OperatorCommand.Give(client, endpoint, made).ConfigureAwait(false);
                var schedules = (await client.Drills(endpoint, StatusCommand.Timeout).ConfigureAwait(false)).Schedules;
                if (parsed.GetValue(_json))
                {
                    await JsonOption.Write(Drills.Shown(schedules)).ConfigureAwait(false);
                    return ExitCodes.Ok;
                }

                var table = CommandRunner.Table("drill", "node", "time (UTC)", "next", "reason");
                foreach (var s in schedules)
                {
                    table.AddText(
                        DrillWords.Name(s.Kind) + (s.RisksAll ? ", all guests" : ""), s.Node.Value, s.Cron, string.Create(CultureInfo.InvariantCulture, $"{DrillCalendar.Next(s):yyyy-MM-dd HH:mm}"),
                        s.Skipped is { } why ? $"the last one was left out: {why}" : "");
                }

                AnsiConsole.Write(table);
                return ExitCodes.Ok;
            };
        });
    }

    private static Option<string> Guests()
    {
        var guests = new Option<string>("--guests") { Description = "Which guests are at stake: canaries; or all. The others are moved away live before, and back after.", DefaultValueFactory = _ => "canaries" };
        guests.AcceptOnlyFromAmong("canaries", "all");
        return guests;
    }

    private static Command Stop()
    {
        var why = new Option<string>("--why") { Description = "Why, for the report.", DefaultValueFactory = _ => "an operator ended it" };
        return OperatorCommand.Giving("stop", "End the open drill: what it has broken is mended at once.", [], [why], parsed => new StopDrill(parsed.GetValue(why)!));
    }

    private static Command List() => OperatorCommand.Asking("list", "All drills that the cluster remembers, newest first.", [], [_json], parsed => async (client, endpoint, _) =>
    {
        var reports = await Reports(client, endpoint).ConfigureAwait(false);
        if (parsed.GetValue(_json))
        {
            await JsonOption.Write(reports).ConfigureAwait(false);
            return ExitCodes.Ok;
        }

        var table = CommandRunner.Table("id", "date", "drill", "node", "result", "failover", "rto", "reason");
        foreach (var r in reports)
        {
            table.AddText(
                Text(r.Id), string.Create(CultureInfo.InvariantCulture, $"{r.Date.UtcDateTime:yyyy-MM-dd HH:mm}"), r.Drill, r.Node ?? "", r.Result, Text(r.FailoverSeconds), Text(r.RtoSeconds),
                string.Join("; ", r.Issues));
        }

        if (reports.Count == 0)
            await Console.Out.WriteLineAsync("No drill was done yet. Begin with: akkaha drill run maintenance NODE").ConfigureAwait(false);
        else
            AnsiConsole.Write(table);
        return ExitCodes.Ok;
    });

    private static Command Show()
    {
        var id = new Argument<long?>("id") { Description = "The drill, as 'drill list' names it; without it the newest.", Arity = ArgumentArity.ZeroOrOne };
        return OperatorCommand.Asking("show", "The report of a drill, as Markdown.", [id], [_json], parsed => async (client, endpoint, _) =>
        {
            var wanted = parsed.GetValue(id);
            var reports = await Reports(client, endpoint).ConfigureAwait(false);
            var report = reports.FirstOrDefault(r => wanted is null || r.Id == wanted)
                ?? throw new FormatException(FormattableString.Invariant($"{(wanted is null ? "No drill was done yet" : $"There is no drill {wanted}")}; 'akkaha drill list' shows those that the cluster remembers."));
            await Write(report, parsed.GetValue(_json)).ConfigureAwait(false);
            return ExitCodes.Ok;
        });
    }

    private static Command Export()
    {
        var folder = new Argument<DirectoryInfo>("folder") { Description = "Where the files go; it is made if it is not there." };
        return OperatorCommand.Asking("export", "Write the reports of all drills to files, as Markdown and as JSON.", [folder], [], parsed => async (client, endpoint, stop) =>
        {
            var to = parsed.GetValue(folder)!.FullName;
            var reports = (await Reports(client, endpoint).ConfigureAwait(false)).Where(r => r.Result != "OPEN").ToList();
            Directory.CreateDirectory(to);
            foreach (var report in reports)
            {
                var file = Path.Combine(to, string.Create(CultureInfo.InvariantCulture, $"drill-{report.Drill}-{report.Node}-{report.Date.UtcDateTime:yyyyMMdd-HHmmss}"));
                await File.WriteAllTextAsync(file + ".md", DrillText.Markdown(report), stop).ConfigureAwait(false);
                await File.WriteAllTextAsync(file + ".json", JsonOption.Text(report) + "\n", stop).ConfigureAwait(false);
            }

            await Console.Out.WriteLineAsync(FormattableString.Invariant($"{reports.Count} reports are in {to}")).ConfigureAwait(false);
            return ExitCodes.Ok;
        });
    }

    private static Command Canary()
    {
        var id = ResourceCommands.Id();
        var disk = new Option<string>("--disk") { Description = "Where its disk of 1 MiB goes: STORAGE:PATH on a shared storage, as this host sees it, or STORAGE:IMAGE on Ceph. Proxmox names the disk itself: STORAGE:auto.", Required = true };
        var on = new Option<string?>("--on") { Description = "The node it is configured on: preferred where no rule speaks for another." };
        var wait = new WaitOption();
        var command = OperatorCommand.Asking("canary", "Add a tiny guest that does nothing but count on its disk: drills show with it that nothing runs twice.", [id], [disk, on], parsed =>
        {
            var (resource, place) = (Words.Resource(parsed.GetValue(id)!), Words.Disk(parsed.GetValue(disk)!));
            NodeName? node = parsed.GetValue(on) is { } name ? Words.Node(name) : null;
            var waiting = wait.Read(parsed);
            return async (client, endpoint, stop) =>
            {
                if (ProxmoxCanary.For(parsed.GetValue<FileInfo?>("--config")) is { } proxmox)
                {
                    await proxmox.Add(client, endpoint, resource, place.Storage, node).ConfigureAwait(false);
                    return await WaitOption.Until(waiting, client, endpoint, resource, Core.Model.RequestedState.Started, stop).ConfigureAwait(false);
                }

                place = CanaryPlace.Create(place, parsed.GetValue<FileInfo?>("--config"));
                var definition = new ResourceDefinition(resource, new Guid(RandomNumberGenerator.GetBytes(16)), "canary", CanaryMemoryMib, 1, [place]) { IsCanary = true };
                await OperatorCommand.Give(client, endpoint, new AddResource(definition, Core.Model.RequestedState.Started) { Node = node }).ConfigureAwait(false);
                return await WaitOption.Until(waiting, client, endpoint, resource, Core.Model.RequestedState.Started, stop).ConfigureAwait(false);
            };
        });
        wait.AddTo(command);
        return command;
    }

    private static void Confirm(NodeName node)
    {
        Console.Error.Write($"This drill may stop guests that nothing takes over. Type the node's name to begin it all the same: ");
        if (Console.In.ReadLine()?.Trim() != node.Value)
            throw new FormatException($"That is not '{node}'; the drill is not begun.");
    }

    private static async Task<IReadOnlyList<DrillReport>> Reports(OperatorClient client, NodeEndpoint endpoint) =>
        Drills.Shown((await client.Drills(endpoint, StatusCommand.Timeout).ConfigureAwait(false)).Drills);

    private static Task Write(DrillReport report, bool json) => json ? JsonOption.Write(report) : Console.Out.WriteLineAsync(DrillText.Markdown(report));

    private static string Text<T>(T? value)
        where T : struct, IFormattable => value?.ToString(null, CultureInfo.InvariantCulture) ?? "-";
}

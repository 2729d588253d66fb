using System.CommandLine;
using System.Security.Cryptography;
using AkkaHa.Cli.Commands.Proxmox;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Protection;
using AkkaHa.Core.State;
using AkkaHa.Node.Answers;
using AkkaHa.Operator;
using AkkaHa.Protocol.Operator;
using Spectre.Console;

namespace AkkaHa.Cli.Commands.Guests;

/// <summary><c>akkaha add</c>: adds an existing guest or a new one. Without a guest it lists the candidates.</summary>
internal sealed class AddCommand
{
    private readonly Argument<string?> _guest = new("guest")
    {
        Description = "vm:N, ct:N or the name of an existing guest. If omitted, list the unmanaged guests.",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private readonly Option<string?> _state = new("--state")
    {
        Description = "started, stopped, disabled or ignored. Default: started, or stopped for a domain that is off.",
    };

    private readonly Option<string?> _on = new("--on")
    {
        Description = "The guest's home node, preferred unless a rule selects another.",
    };

    private readonly Option<string?> _id = new("--id")
    {
        Description = "The ID for an existing guest that is added by name. Default: the next free number.",
    };

    private readonly Option<string?> _driver = new("--driver")
    {
        Description = "The driver of a new guest. Default: the node's akkaha.hypervisor.type.",
    };

    private readonly Option<bool> _all = new("--all") { Description = "Add every domain that can fail over." };
    private readonly Option<bool> _dryRun = new("--dry-run") { Description = "Show the checks and change nothing." };
    private readonly Option<bool> _replicated = ProxmoxCommand.ReplicatedOption();
    private readonly Option<bool> _force = OperatorCommand.ForceOption();
    private readonly Option<bool> _json = JsonOption.Create();
    private readonly ResourceOptions _options = new();
    private readonly WaitOption _wait = new();

    public static Command Create()
    {
        var add = new AddCommand();
        var command = OperatorCommand.Create(
            "add", "Make a guest highly available. Name an existing guest, or define a new one with --disk.",
            [add._guest],
            [add._state, add._on, add._id, add._driver, add._all, add._dryRun, add._replicated, add._force, add._json],
            add.Read);
        add._options.AddTo(command);
        add._wait.AddTo(command);
        return command;
    }

    private Func<OperatorClient, NodeEndpoint, CancellationToken, Task<int>> Read(ParseResult parsed)
    {
        var (wanted, isAll, driver) = (parsed.GetValue(_guest), parsed.GetValue(_all), parsed.GetValue(_driver));
        if (wanted is null && !isAll)
        {
            return _options.AreGiven(parsed) || driver is not null
                ? throw new FormatException("Specify a guest ID: akkaha add vm:100 --disk STORAGE:PATH.")
                : (client, endpoint, _) => List(client, endpoint, parsed.GetValue(_json));
        }

        var isDescribed = _options.ChangesDisks(parsed) || driver is not null;
        var isId = wanted is not null
            && (isDescribed || wanted.Contains(':', StringComparison.Ordinal) || wanted.All(char.IsAsciiDigit));
        ResourceId? id = (parsed.GetValue(_id) ?? (isId ? wanted : null)) is { } text ? Input.Resource(text) : null;
        var request = new AddRequest(wanted, id, _options.Read(parsed))
        {
            State = parsed.GetValue(_state) is { } state ? Input.Requested(state) : null,
            Node = parsed.GetValue(_on) is { } node ? Input.Node(node) : null,
            IsForced = parsed.GetValue(_force),
            IsDryRun = parsed.GetValue(_dryRun),
            AcceptsDataLoss = parsed.GetValue(_replicated),
        };

        // Built here, so that a bad option is reported before any node is asked.
        var uuid = new Guid(RandomNumberGenerator.GetBytes(16));
        var definition =
            request.Change(new(id ?? ResourceId.Vm(1), uuid, "", ResourceCommands.DefaultMemoryMib, 1, []));
        if (isAll && (wanted is not null || id is not null || isDescribed || definition.Name.Length > 0))
            throw new FormatException(
                "--all cannot be combined with a guest, --id, --name, --disk, --from or --driver.");
        if (driver is not null)
            definition = definition with { Driver = new DriverDefinition(driver) };
        var waiting = _wait.Read(parsed);
        return async (client, endpoint, stop) =>
        {
            var (added, code) = definition.Disks.IsEmpty && driver is null
                ? await new ExistingGuests(client, endpoint, request).AddAsync().ConfigureAwait(false)
                : (await AddNew(client, endpoint, request, definition).ConfigureAwait(false), ExitCodes.Ok);
            foreach (var (guest, requested) in added)
            {
                var until = WaitOption.Until(waiting, client, endpoint, guest.Id, requested, stop);
                code = Math.Max(code, await until.ConfigureAwait(false));
            }

            await WriteVerdicts(client, endpoint, [.. added.Select(add => add.Definition.Id)]).ConfigureAwait(false);
            return code;
        };
    }

    private static async Task WriteVerdicts(OperatorClient client, NodeEndpoint endpoint, HashSet<ResourceId> added)
    {
        if (added.Count == 0)
            return;
        var status = await client.Ask(endpoint, StatusRequest.Instance).ConfigureAwait(false);
        var verdicts = status.Resources.Where(r => added.Contains(r.Id)).Select(r => r.ShownVerdict)
            .OfType<GuestVerdict>().ToLookup(verdict => verdict.Objection?.Reason == Reasons.NotRunning);
        foreach (var line in VerdictText.Summary([.. verdicts[false]]))
            Console.WriteLine(line);
        if (verdicts.Contains(true))
            Console.WriteLine("A guest is protected only once it runs under HA. See: akkaha status");
    }

    private static async Task<List<AddResource>> AddNew(
        OperatorClient client, NodeEndpoint endpoint, AddRequest request, ResourceDefinition definition)
    {
        if (request.IsDryRun)
        {
            foreach (var (key, value) in ResourceText.Hardware(definition))
                await Console.Out.WriteLineAsync($"{key + ":",-20}{value}").ConfigureAwait(false);
            await Console.Out.WriteLineAsync("Dry run: only the options were checked. Nothing was changed.")
                .ConfigureAwait(false);
            return [];
        }

        var command = new AddResource(definition, request.State ?? RequestedState.Started) { Node = request.Node };
        await OperatorCommand.Commit(client, endpoint, command, request.IsForced).ConfigureAwait(false);
        await MissingDisks.Warn(client, endpoint, definition.Id).ConfigureAwait(false);
        return [command];
    }

    private static string CommandFor(FoundGuest guest) =>
        $"akkaha add {(guest.HasId ? guest.Definition.Id.ToString() : guest.Name)}"
        + (guest.Definition.Driver is { AcceptsDataLoss: true } ? " --replicated" : "");

    private static async Task<int> List(OperatorClient client, NodeEndpoint endpoint, bool isJson)
    {
        var report = await client.Ask(endpoint, FoundGuestsRequest.Instance).ConfigureAwait(false);
        if (isJson)
        {
            await JsonOption.Write(GuestAnswers.ToApi(report)).ConfigureAwait(false);
            return ExitCodes.Ok;
        }

        if (report.Nodes.All(node => node.Guests.IsEmpty))
        {
            await Console.Out.WriteLineAsync(
                "No unmanaged guests were found. To define a new one: akkaha add vm:100 --disk STORAGE:PATH "
                + "--memory-mib 2048").ConfigureAwait(false);
        }
        else
        {
            var table =
                CommandRunner.Table("unmanaged guest", "node", "memory", "reason why not, or how to add it", "state");
            foreach (var (node, guest) in report.Nodes.SelectMany(node =>
                node.Guests.Select(guest => (node.Node, guest))))
            {
                table.AddText(
                    guest.Name, node.Value, FormattableString.Invariant($"{guest.Definition.MemoryMib} MiB"),
                    guest.Obstacle ?? CommandFor(guest),
                    guest.IsOff ? "shut off" : "running");
            }

            AnsiConsole.Write(table);
        }

        foreach (var silent in report.Silent)
            await Console.Out.WriteLineAsync($"{silent} did not answer.").ConfigureAwait(false);
        return ExitCodes.Ok;
    }
}

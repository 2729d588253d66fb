using System.CommandLine;
using AkkaHa.Cli.Commands.Drills;
using AkkaHa.Core.Model;
using AkkaHa.Node.Answers;
using AkkaHa.Operator;
using Spectre.Console;

namespace AkkaHa.Cli.Commands.Guests;

/// <summary><c>akkaha resource list | show</c>.</summary>
internal static class ResourceQueries
{
    private static readonly Option<bool> _json = JsonOption.Create();

    public static Command List() => OperatorCommand.Create(
        "list", "List the managed guests.", [], [_json], parsed => async (client, endpoint, _) =>
        {
            var reply = await client.Resources(endpoint, null).ConfigureAwait(false);
            if (parsed.GetValue(_json))
            {
                await JsonOption.Write<IReadOnlyList<Client.Resource>>([.. reply.Resources.Select(GuestAnswers.ToApi)])
                    .ConfigureAwait(false);
                return ExitCodes.Ok;
            }

            var table = CommandRunner.Table(
                "resource", "name", "requested", reply.IsStale ? "was" : "actual", "node", "memory", "cpus", "group");
            foreach (var r in reply.Resources)
            {
                table.AddText(r.Id.ToString(), r.Definition.Name, ResourceText.Requested(r), r.Actual.Word(),
                    r.Owner?.Node.Value ?? "-", FormattableString.Invariant($"{r.Definition.MemoryMib} MiB"),
                    FormattableString.Invariant($"{r.Definition.Cpus}"), r.Definition.Group?.Value ?? "-");
            }

            AnsiConsole.Write(table);
            return ExitCodes.Ok;
        });

    public static Command Show()
    {
        var id = ResourceCommands.Id();
        return OperatorCommand.Create("show", "Show a guest's configuration and digest.", [id], [_json], parsed =>
        {
            var resource = Input.Resource(parsed.GetValue(id)!);
            return async (client, endpoint, _) =>
            {
                var reply = await client.Resources(endpoint, resource).ConfigureAwait(false);
                if (parsed.GetValue(_json))
                {
                    await JsonOption.Write(GuestAnswers.ToApi(reply.Resources[0])).ConfigureAwait(false);
                    return ExitCodes.Ok;
                }

                var times = reply.IsStale
                    ? []
                    : await new RehearsalReports(client, endpoint).TimesAsync(resource).ConfigureAwait(false);
                var recovery = times.Select(time => ("recovery time", RehearsalText.Full(time)));
                foreach (var (key, value) in ResourceText.Of(reply.Resources[0], reply.Rules).Concat(recovery))
                    Console.WriteLine($"{key + ":",-20}{value}");
                return ExitCodes.Ok;
            };
        });
    }
}

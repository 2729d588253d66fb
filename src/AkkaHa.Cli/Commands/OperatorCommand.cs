using System.CommandLine;
using AkkaHa.Cli.Commands.Guests;
using AkkaHa.Core.Log;
using AkkaHa.Operator;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cli.Commands;

/// <summary>Builds commands that connect to a node, and that turn errors into a message and an exit code.</summary>
internal static class OperatorCommand
{
    private const string DowntimeFlag = "--allow-downtime";

    /// <summary>
    /// A command that also takes the options that select the node. <paramref name="read"/> validates the input before
    /// connecting, and returns the action to run.
    /// </summary>
    public static Command Create(
        string name, string description, Argument[] arguments, Option[] options,
        Func<ParseResult, Func<OperatorClient, NodeEndpoint, CancellationToken, Task<int>>> read)
    {
        var node = new NodeOption();
        var command = new Command(name, description);
        foreach (var argument in arguments)
            command.Arguments.Add(argument);
        foreach (var option in options)
            command.Options.Add(option);
        node.AddTo(command);
        command.SetAction((parsed, stop) => CommandRunner.Run(async () =>
        {
            GuestNames.Use(() => node.Endpoint(parsed));
            var act = read(parsed);
            var endpoint = node.Endpoint(parsed);
            await using var client = OperatorClient.Start(endpoint);
            return await act(client, endpoint, stop).ConfigureAwait(false);
        }));
        return command;
    }

    /// <summary>A command that submits one log command, and returns when it is committed.</summary>
    public static Command Submitting(
        string name, string description, Argument[] arguments, Option[] options, Func<ParseResult, LogCommand> build) =>
        Create(name, description, arguments, options, parsed =>
        {
            var command = build(parsed);
            return async (client, endpoint, _) =>
            {
                await Commit(client, endpoint, command, downtime: parsed.AllowsDowntime()).ConfigureAwait(false);
                return ExitCodes.Ok;
            };
        });

    /// <summary>Submits a log command, and prints what has changed.</summary>
    public static Task Commit(
        OperatorClient client, NodeEndpoint endpoint, LogCommand command, bool force = false, bool downtime = false) =>
        PrintCommit(client.Ask(endpoint, new Submit(command) { SkipsAdmission = force, AllowsDowntime = downtime }));

    public static Option<bool> ForceOption() => new("--force") { Description = "Override admission control." };

    public static Option<bool> DowntimeOption() =>
        new(DowntimeFlag) { Description = "Restart guests that must move and cannot migrate live." };

    /// <summary>False for a command without <see cref="DowntimeOption"/>.</summary>
    public static bool AllowsDowntime(this ParseResult parsed) =>
        parsed.CommandResult.Command.Options.FirstOrDefault(each => each.Name == DowntimeFlag) is Option<bool> option
        && parsed.GetValue(option);

    public static async Task PrintCommit(Task<CommandAccepted> order)
    {
        var entry = await order.ConfigureAwait(false);
        var summary = entry.Summary.Length > 0 ? $": {entry.Summary}" : "";
        Console.WriteLine(FormattableString.Invariant($"committed as entry {entry.Index}{summary}"));
    }
}

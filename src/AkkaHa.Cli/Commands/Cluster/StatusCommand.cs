using System.CommandLine;
using AkkaHa.Node.Answers;
using AkkaHa.Operator;
using AkkaHa.Protocol.Operator;
using Spectre.Console;

namespace AkkaHa.Cli.Commands.Cluster;

/// <summary><c>akkaha status [--json | --check | --watch]</c>.</summary>
internal static class StatusCommand
{
    private static readonly TimeSpan WatchInterval = TimeSpan.FromSeconds(2);

    public static Command Create()
    {
        var node = new NodeOption();
        var json = JsonOption.Create();
        var check = new Option<bool>("--check")
        {
            Description =
                "Print one line for monitoring. Exit code: 0 OK, 1 warning, 2 guests down or no quorum, 3 unknown.",
        };
        var watch = new Option<bool>("--watch") { Description = "Refresh every two seconds until interrupted." };
        const string Description = "Show nodes, guests, problems and suggested next steps.";
        var command = new Command("status", Description) { json, check, watch };
        node.AddTo(command);
        command.SetAction((parsed, stop) => CommandRunner.Run(async () =>
        {
            var endpoint = node.Endpoint(parsed);
            await using var client = OperatorClient.Start(endpoint);
            if (parsed.GetValue(watch))
                return await Watch(client, endpoint, stop).ConfigureAwait(false);
            var status = await client.Ask(endpoint, StatusRequest.Instance).ConfigureAwait(false);
            if (parsed.GetValue(check))
                return await Check(status).ConfigureAwait(false);
            if (parsed.GetValue(json))
                await JsonOption.Write(StatusAnswers.Of(status)).ConfigureAwait(false);
            else
                StatusText.Write(Terminal.Page, status);
            return ExitCodes.Ok;
        }, ifFailed: parsed.GetValue(check) ? HealthVerdict.Unknown : null));
        return command;
    }

    private static async Task<int> Check(StatusReply status)
    {
        var verdict = HealthVerdict.Of(status);
        await Console.Out.WriteLineAsync(verdict.Line).ConfigureAwait(false);
        return verdict.ExitCode;
    }

    /// <summary>Refreshes until interrupted. If the node does not answer, prints the error and retries.</summary>
    private static async Task<int> Watch(OperatorClient client, NodeEndpoint endpoint, CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            try
            {
                var status = await client.Ask(endpoint, StatusRequest.Instance).ConfigureAwait(false);
                AnsiConsole.Clear();
                StatusText.Write(Terminal.Page, status);
            }
            catch (OperatorException e)
            {
                Console.Error.WriteLine(e.Message);
            }

            await Task.Delay(WatchInterval, SystemClock.Instance, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return ExitCodes.Ok;
    }
}

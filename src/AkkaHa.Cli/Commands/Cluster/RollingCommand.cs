using System.CommandLine;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Node.Answers;
using AkkaHa.Operator;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cli.Commands.Cluster;

/// <summary><c>akkaha rolling start | status | stop</c>.</summary>
internal static class RollingCommand
{
    public static Command Create() => new("rolling", "Drain, patch and reboot the nodes one at a time.")
    {
        Start(),
        Status(),
        OperatorCommand.Submitting(
            "stop", "Stop rolling maintenance. The current node stays in maintenance.", [], [], _ => StopRolling.ByOperator),
    };

    private static Command Start()
    {
        var nodes = new Argument<string[]>("nodes")
        {
            Description = "The nodes, in order. Default: all that are not in maintenance.",
        };
        var run = new Option<string>("--run")
        {
            Description = "The command to run on each node: a name in akkaha.maintenance.commands.",
        };
        var reboot = new Option<bool>("--reboot") { Description = "Reboot each node, after the command if there is one." };
        var timeout = new Option<string?>("--timeout") { Description = "The timeout for each step. Default: 1h." };
        var detach = new Option<bool>("--detach") { Description = "Return at once instead of showing progress." };
        var downtime = new Option<bool>("--allow-downtime")
        {
            Description = "Restart guests that cannot migrate live, and reboot hosts that run unmanaged guests.",
        };
        const string Description = "Start rolling maintenance. The cluster runs it, and stops at the first problem.";
        return OperatorCommand.Create("start", Description, [nodes], [run, reboot, timeout, downtime, detach], parsed =>
        {
            var names = (parsed.GetValue(nodes) ?? []).SelectMany(list => list.Split(',')).Select(Input.Node);
            var request = new BeginRolling([.. names], parsed.GetValue(run) ?? "", parsed.GetValue(reboot));
            request = request with
            {
                Timeout = Input.Duration(parsed, timeout) ?? request.Timeout,
                AllowsDowntime = parsed.GetValue(downtime),
            };
            return async (client, endpoint, stop) =>
            {
                await client.Ask(endpoint, new Submit(request)).ConfigureAwait(false);
                Console.WriteLine("Started. It continues without this terminal; see 'akkaha rolling status --wait'.");
                return parsed.GetValue(detach)
                    ? ExitCodes.Ok
                    : Summarize(await Follow(client, endpoint, Console.Out, stop).ConfigureAwait(false));
            };
        });
    }

    private static Command Status()
    {
        var wait = new Option<bool>("--wait") { Description = "Show progress until it ends." };
        var json = JsonOption.Create();
        const string Description = "Show the current or last rolling maintenance. Exit code 1 if it stopped early.";
        return OperatorCommand.Create("status", Description, [], [wait, json], parsed => async (client, endpoint, stop) =>
        {
            var reply = await client.Ask(endpoint, new RollingQuery()).ConfigureAwait(false);
            var progress = parsed.GetValue(json) ? Console.Error : Console.Out;
            if (parsed.GetValue(wait))
                reply = await Follow(client, endpoint, progress, stop).ConfigureAwait(false);
            if (!parsed.GetValue(json))
                return Summarize(reply);
            await JsonOption.Write(RollingAnswers.Of(reply)).ConfigureAwait(false);
            return reply.Run?.Problem is null ? ExitCodes.Ok : ExitCodes.Failed;
        });
    }

    private static Task<RollingReply> Follow(
        OperatorClient client, NodeEndpoint endpoint, TextWriter output, CancellationToken stop) =>
        ProgressWatch.Follow(() => client.Ask(endpoint, new RollingQuery()), Progress, output, stop);

    private static string? Progress(RollingReply reply) => reply.Run is { IsActive: true } run
        ? FormattableString.Invariant($"[{run.Done + 1}/{run.Request.Nodes.Count}] {run.Node} {run.Phase.Word()}")
            + (reply.WaitsFor.Length > 0 ? $": waiting for {reply.WaitsFor}" : "")
        : null;

    private static int Summarize(RollingReply reply)
    {
        if (reply.Run is not { Problem: { } problem } run)
        {
            Console.WriteLine(reply.Run is null
                ? "No rolling maintenance has been run."
                : Progress(reply) ?? $"Rolling maintenance finished: {string.Join(", ", reply.Run.Request.Nodes)}.");
            return ExitCodes.Ok;
        }

        var request = run.Request;
        Console.WriteLine($"Rolling maintenance stopped at {run.Node} ({run.Phase.Word()}): {problem}");
        if (run.HoldsNode)
            Console.WriteLine($"{run.Node} was left in maintenance. To end that: akkaha maintenance {run.Node} --disable");
        Console.WriteLine($"To continue: akkaha rolling start {string.Join(' ', request.Nodes.Skip(run.Done))}"
            + (request.Command.Length > 0 ? $" --run {request.Command}" : "")
            + (request.Reboots ? " --reboot" : "")
            + (request.AllowsDowntime ? " --allow-downtime" : ""));
        return ExitCodes.Failed;
    }
}

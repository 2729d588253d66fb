using System.CommandLine;
using AkkaHa.Cli.Setup;
using AkkaHa.Core.Log;
using AkkaHa.Devices.Host;
using AkkaHa.Devices.Processes;
using AkkaHa.Operator;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cli.Commands;

/// <summary>What a switch between managers does on the nodes, and asks of the daemons.</summary>
internal abstract class ClusterSteps(
    IToolRunner tools, Func<IOperatorRequest, Task<object>> send, Action<string> print, CancellationToken stop)
    : ToolSteps(tools, print)
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(2);

    /// <summary>Longer than a pass of the daemon over Proxmox's files, so that a wait outlasts one in flight.</summary>
    public TimeSpan PollInterval { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>The nodes that the other manager has.</summary>
    public abstract IReadOnlyList<string> Hosts { get; }

    /// <summary>A command that prints its plan and asks. Its action gets the local daemon, and the question.</summary>
    public static Command Command(
        string name, string description, Option[] options,
        Func<ParseResult, NodeEndpoint, Func<Task<bool>>, CancellationToken, Task> run)
    {
        var dryRun = new Option<bool>("--dry-run") { Description = "Show the steps and change nothing." };
        var yes = new Option<bool>("--yes") { Description = "Do not ask for confirmation." };
        Option[] all = [dryRun, yes, .. options];
        return OperatorCommand.Create(name, description, [], all, parsed => async (_, endpoint, stop) =>
        {
            var questions = Terminal.CanAsk && !parsed.GetValue(yes) ? new Questions(stop) : null;
            await run(parsed, endpoint, async () =>
            {
                if (!parsed.GetValue(dryRun))
                {
                    return await questions.ConfirmOrDefaultAsync("Go ahead?", byDefault: true).ConfigureAwait(false)
                        ? true
                        : throw new OperatorException("Nothing was changed.");
                }

                Console.WriteLine("Dry run: nothing was changed.");
                return false;
            }, stop).ConfigureAwait(false);
            return ExitCodes.Ok;
        });
    }

    public static Func<IOperatorRequest, Task<object>> Sender(NodeEndpoint endpoint)
    {
        var local = endpoint.Socket is { } socket && File.Exists(socket) ? NodeEndpoint.Of(socket) : endpoint;
        // A switch restarts the daemon, so no connection lasts.
        return async request =>
        {
            await using var client = OperatorClient.Start(local);
            return await client.Send(local, request).ConfigureAwait(false);
        };
    }

    public static InvalidOperationException Refusal(string reason) => new($"Nothing was changed: {reason}");

    /// <summary>Runs the steps after the question. Each of them can be repeated.</summary>
    public static async Task Continuable(Func<Task> steps, string advice)
    {
        try
        {
            await steps().ConfigureAwait(false);
        }
        catch (Exception e) when (e is InvalidOperationException or OperatorException or IOException
            or UnauthorizedAccessException or ToolMissingException or OperationCanceledException)
        {
            var cause = e is OperationCanceledException ? "Interrupted." : e.Message;
            throw new InvalidOperationException($"{cause}\n{advice}", e);
        }
    }

    public async Task<T> Ask<T>(IOperatorRequest<T> request) => await send(request).ConfigureAwait(false) switch
    {
        T reply => reply,
        CommandRefused refused => throw new OperatorException(refused.Reason),
        _ => throw new OperatorException("The daemon is of another version."),
    };

    public Task Submit(string what, LogCommand command, bool takesOver = false)
    {
        stop.ThrowIfCancellationRequested();
        Print(what);
        // A switch carries over the other manager's drains and rules, which restart the same guests there.
        return Ask(new Submit(command) { SkipsAdmission = true, AllowsDowntime = true, TakesOver = takesOver });
    }

    /// <summary>Runs a script on a node, and returns its output.</summary>
    public abstract Task<string> On(string node, string script);

    public async Task OnAll(string script, bool isUndo = false)
    {
        if (!isUndo)
            stop.ThrowIfCancellationRequested();
        Print($"Running '{script}' on all nodes");
        var nodes = Hosts;
        var outputs = await Task.WhenAll(nodes.Select(async node => await On(node, script).ConfigureAwait(false)))
            .ConfigureAwait(false);
        foreach (var (node, output) in nodes.Zip(outputs))
            PrintResult(node, output);
    }

    /// <summary>Runs a script that may restart the daemon on all nodes. One at a time keeps the quorum.</summary>
    public async Task Restarting(string script, bool isAtOnce = false)
    {
        if (isAtOnce)
        {
            await Rejoining("a node", () => OnAll(script)).ConfigureAwait(false);
            return;
        }

        foreach (var node in Hosts)
            await RestartingOn(node, script).ConfigureAwait(false);
    }

    /// <summary>Runs a script that may restart the daemon, and waits for that to rejoin.</summary>
    public Task RestartingOn(string node, string script) => Rejoining(node, async () =>
    {
        Print($"Running '{script}' on {node}");
        PrintResult(node, await On(node, script).ConfigureAwait(false));
    });

    /// <summary>Polls until nothing is missing any more. The daemon may be restarting meanwhile.</summary>
    public async Task Until(Func<Task<string?>> missing)
    {
        var time = SystemClock.Instance;
        for (var began = time.GetTimestamp(); ;)
        {
            await Task.Delay(PollInterval, time, stop).ConfigureAwait(false);
            string? text;
            try
            {
                text = await missing().ConfigureAwait(false);
            }
            catch (OperatorException e)
            {
                text = e.Message;
            }

            if (text is null)
                return;
            if (time.GetElapsedTime(began) >= WaitTimeout)
                throw new InvalidOperationException($"{text.TrimEnd('.')}. See: akkaha status");
        }
    }

    private async Task Rejoining(string who, Func<Task> restart)
    {
        stop.ThrowIfCancellationRequested();
        var members = await Members().ConfigureAwait(false);
        try
        {
            await restart().ConfigureAwait(false);
        }
        finally
        {
            await Until(async () => await Members().ConfigureAwait(false) >= members ? null : $"{who} has not rejoined")
                .ConfigureAwait(false);
        }
    }

    private async Task<int> Members() =>
        await Ask(StatusRequest.Instance).ConfigureAwait(false) is { IsStale: false } status
            ? status.Nodes.Count(n => n is { IsMember: true, IsReachable: true, Condition: "online" or "arbiter" })
            : throw new OperatorException("No CRM answers.");

    // The command on the node prints its own steps first.
    private void PrintResult(string node, string output)
    {
        if (output.Split('\n', StringSplitOptions.RemoveEmptyEntries) is [.., var result])
            Print($"  {node}: {result}");
    }
}

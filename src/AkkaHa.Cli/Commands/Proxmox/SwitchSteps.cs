using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Drivers.Proxmox;
using AkkaHa.Devices.Inventory.Proxmox;
using AkkaHa.Devices.Processes;
using AkkaHa.Operator;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cli.Commands.Proxmox;

/// <summary>What both switches do on the nodes, and ask of the daemons through <paramref name="send"/>.</summary>
internal sealed class SwitchSteps(
    ProxmoxHost host, IToolRunner tools, Func<IOperatorRequest, Task<object>> send, Action<string> print,
    CancellationToken stop) : ProxmoxSteps(tools, print)
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(2);

    public ProxmoxHost Host => host;

    public HaLocks Locks { get; } = new(host);

    /// <summary>Longer than a pass of the daemon over the HA files, so that a wait outlasts one in flight.</summary>
    public TimeSpan PollInterval { get; init; } = TimeSpan.FromSeconds(1);

    public static ProxmoxHost ThisHost() => new ProxmoxHost() is { IsPresent: true } found
        ? found
        : throw new InvalidOperationException("This host is no Proxmox node. Run the command as root on one.");

    public static SwitchSteps Of(NodeEndpoint endpoint, CancellationToken stop)
    {
        var local = endpoint.Socket is { } socket && File.Exists(socket) ? NodeEndpoint.Of(socket) : endpoint;
        return new(ThisHost(), new ToolRunner(SystemClock.Instance), SendAsync, Console.WriteLine, stop);

        // A switch restarts the daemon, so no connection lasts.
        async Task<object> SendAsync(IOperatorRequest request)
        {
            await using var client = OperatorClient.Start(local);
            return await client.Send(local, request).ConfigureAwait(false);
        }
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

    /// <summary>A switch changes every node, and a missing one would return with the other manager.</summary>
    public ProxmoxView ReadComplete()
    {
        var view = ProxmoxView.Read(host);
        return !view.IsQuorate ? throw Refusal("corosync has no quorum. See: pvecm status")
            : view.Members.FirstOrDefault(node => !view.Online.ContainsKey(node)) is { } missing
                ? throw Refusal($"{missing} is offline. Bring it back, or run: pvecm delnode {missing}")
            : view;
    }

    public async Task<T> Ask<T>(IOperatorRequest<T> request) => await send(request).ConfigureAwait(false) switch
    {
        T reply => reply,
        CommandRefused refused => throw new OperatorException(refused.Reason),
        _ => throw new OperatorException("The daemon is of another version."),
    };

    public Task Submit(string what, LogCommand command)
    {
        stop.ThrowIfCancellationRequested();
        Print(what);
        return Ask(new Submit(command) { SkipsAdmission = true });
    }

    /// <summary>The committed Proxmox guests, with all groups and rules.</summary>
    public async Task<ResourceReply> Guests()
    {
        var known = await Ask(new ResourceQuery(null)).ConfigureAwait(false);
        return known.IsStale ? throw new OperatorException("No CRM answers. See: akkaha status") : known with
        {
            Resources = known.Resources.FindAll(
                guest => guest is { Removed: false, Definition.Driver.Name: DriverDefinition.Proxmox }),
        };
    }

    /// <summary>Runs a script on a node, and returns its output.</summary>
    public Task<string> On(string node, string script) =>
        ProxmoxView.Read(host) is var view && view.Online.ContainsKey(node)
            ? Run(ProxmoxSsh.Command(host, view, node, script, Timeout), $"On {node}, '{script}'")
            : throw new InvalidOperationException($"{node} is offline.");

    public async Task OnAll(string script, bool isUndo = false)
    {
        if (!isUndo)
            stop.ThrowIfCancellationRequested();
        Print($"on all nodes: {script}");
        var nodes = ProxmoxView.Read(host).Members;
        var outputs = await Task.WhenAll(nodes.Select(async node => await On(node, script).ConfigureAwait(false)))
            .ConfigureAwait(false);
        foreach (var (node, output) in nodes.Zip(outputs))
            PrintResult(node, output);
    }

    /// <summary>Runs a script that may restart the daemon. One node at a time keeps the quorum.</summary>
    public async Task RestartingOn(string node, string script)
    {
        stop.ThrowIfCancellationRequested();
        var members = await Members().ConfigureAwait(false);
        Print($"on {node}: {script}");
        try
        {
            PrintResult(node, await On(node, script).ConfigureAwait(false));
        }
        finally
        {
            await Until(async () =>
                    await Members().ConfigureAwait(false) >= members ? null : $"{node} has not rejoined")
                .ConfigureAwait(false);
        }
    }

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

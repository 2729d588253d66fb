using AkkaHa.Core.Model;
using AkkaHa.Devices.Drivers.Proxmox;
using AkkaHa.Devices.Processes;
using AkkaHa.Operator;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cli.Commands.Proxmox;

/// <summary>Prints the steps of a command on a Proxmox node, and carries them out unless it is a dry run.</summary>
internal sealed class ProxmoxSteps(bool isDryRun)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(5);

    private readonly ToolRunner _tools = new(SystemClock.Instance);

    public ProxmoxHost Host { get; } = new ProxmoxHost() is { IsPresent: true } host
        ? host
        : throw new InvalidOperationException("This host is no Proxmox node. Run the command as root on one.");

    public ProxmoxView ReadQuorate() => ProxmoxView.Read(Host) is { IsQuorate: true } view
        ? view
        : throw new InvalidOperationException("Nothing was changed: corosync has no quorum. See: pvecm status");

    /// <summary>The nodes that can run guests.</summary>
    public static async Task<IEnumerable<NodeName>> Nodes(OperatorClient client, NodeEndpoint endpoint) =>
        (await client.Ask(endpoint, StatusRequest.Instance).ConfigureAwait(false)).Nodes
            .Where(node => node.Condition != "arbiter").Select(node => node.Name);

    public Task Do(string what, Func<Task> step)
    {
        Console.WriteLine(what);
        return isDryRun ? Task.CompletedTask : step();
    }

    public Task Run(params string[] words) => Do(string.Join(' ', words), () => Run(new ToolCommand(words[0], words[1..], Timeout)));

    /// <summary>The last step of a switch: runs a script on each node in turn, and prints the result.</summary>
    public async Task<int> Finish(OperatorClient client, NodeEndpoint endpoint, string script, string result)
    {
        var (view, code) = (ProxmoxView.Read(Host), ExitCodes.Ok);
        foreach (var node in (await Nodes(client, endpoint).ConfigureAwait(false)).Select(node => node.Value))
        {
            try
            {
                await Do($"on {node}: {script}", async () =>
                {
                    if (!view.Online.ContainsKey(node))
                        throw new InvalidOperationException("It is offline.");
                    Console.Write(await Run(ProxmoxSsh.Command(Host, view, node, script, Timeout)).ConfigureAwait(false));
                }).ConfigureAwait(false);
            }
            catch (InvalidOperationException e)
            {
                Console.Error.WriteLine($"{node}: {e.Message} Run there: {script}");
                code = ExitCodes.Failed;
            }
        }

        Console.WriteLine(isDryRun ? "Dry run: nothing was changed." : result);
        return code;
    }

    private async Task<string> Run(ToolCommand command)
    {
        var result = await _tools.RunAsync(command).ConfigureAwait(false);
        return result.Succeeded
            ? result.Output
            : throw new InvalidOperationException($"{command.Program} failed: {(result.Output + result.Error).Trim()}");
    }
}

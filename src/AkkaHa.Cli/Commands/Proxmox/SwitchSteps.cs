using AkkaHa.Core.Model;
using AkkaHa.Devices.Drivers.Proxmox;
using AkkaHa.Devices.Processes;
using AkkaHa.Operator;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cli.Commands.Proxmox;

/// <summary>The steps of a switch between ha-manager and AkkaHa, which ends on every node.</summary>
internal sealed class SwitchSteps(bool isDryRun)
    : ProxmoxSteps(isDryRun, new ToolRunner(SystemClock.Instance), Console.WriteLine)
{
    /// <summary>The nodes that can run guests.</summary>
    public static async Task<IEnumerable<NodeName>> Nodes(OperatorClient client, NodeEndpoint endpoint) =>
        (await client.Ask(endpoint, StatusRequest.Instance).ConfigureAwait(false)).Nodes
            .Where(node => node.Condition != "arbiter").Select(node => node.Name);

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

        Console.WriteLine(IsDryRun ? "Dry run: nothing was changed." : result);
        return code;
    }
}

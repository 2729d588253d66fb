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
    CancellationToken stop) : ClusterSteps(tools, send, print, stop)
{
    public ProxmoxHost Host => host;

    public HaLocks Locks { get; } = new(host);

    public override IReadOnlyList<string> Hosts => [.. ProxmoxView.Read(host).Members];

    public static ProxmoxHost ThisHost() => new ProxmoxHost() is { IsPresent: true } found
        ? found
        : throw new InvalidOperationException("This host is no Proxmox node. Run the command as root on one.");

    public static SwitchSteps Of(NodeEndpoint endpoint, CancellationToken stop) =>
        new(ThisHost(), new ToolRunner(SystemClock.Instance), Sender(endpoint), Console.WriteLine, stop);

    /// <summary>A switch changes every node, and a missing one would return with the other manager.</summary>
    public ProxmoxView ReadComplete()
    {
        var view = ProxmoxView.Read(host);
        return !view.IsQuorate ? throw Refusal("corosync has no quorum. See: pvecm status")
            : view.Members.FirstOrDefault(node => !view.Online.ContainsKey(node)) is { } missing
                ? throw Refusal($"{missing} is offline. Bring it back, or run: pvecm delnode {missing}")
            : view;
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

    public override Task<string> On(string node, string script) =>
        ProxmoxView.Read(host) is var view && view.Online.ContainsKey(node)
            ? Run(ProxmoxSsh.Command(host, view, node, script, Timeout), $"On {node}, '{script}'")
            : throw new InvalidOperationException($"{node} is offline.");
}

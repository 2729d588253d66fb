using AkkaHa.Cli.Commands.Guests;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Drivers.Proxmox;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Devices.Processes;
using AkkaHa.Node.Guard;
using AkkaHa.Node.Settings;
using AkkaHa.Operator;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cli.Commands.Proxmox;

/// <summary>The part of <c>akkaha doctor</c> for Proxmox. It covers all nodes.</summary>
internal static class ProxmoxCheck
{
    public static async Task<IReadOnlyList<Finding>> Run(NodeSettings settings)
    {
        var host = new ProxmoxHost();
        if (!NodeGuard.IsProxmox(settings) || !host.IsPresent)
            return [];
        ProxmoxView view;
        try
        {
            view = ProxmoxView.Read(host);
        }
        catch (IOException e)
        {
            return [new(true, e.Message)];
        }

        var firewall = new ProxmoxFirewall(host, view, new ToolRunner(SystemClock.Instance));
        var firewalls = Task.WhenAll(
            settings.Nodes.Values.Where(node => !node.IsArbiter)
                .Select(node => firewall.Check(node, settings.Nodes.Values)));
        var endpoint = NodeEndpoint.Of(settings);
        await using var client = OperatorClient.Start(endpoint);
        List<Finding> findings = [await GuardCommand.Check(settings).ConfigureAwait(false)];
        HashSet<ResourceId> known = [];
        try
        {
            var guests = (await client.Resources(endpoint, null).ConfigureAwait(false)).Resources
                .ConvertAll(guest => guest.Definition).FindAll(guest => guest.Driver?.Name == DriverDefinition.Proxmox);
            known.UnionWith(guests.Select(guest => guest.Id));
            findings.AddRange(Guests(await client.Ask(endpoint, new ReadinessRequest(guests)).ConfigureAwait(false)));
        }
        catch (OperatorException e)
        {
            findings.Add(new(false, $"The guests were not checked: {e.Message}") { IsOpen = true });
        }

        findings.AddRange(ProxmoxProblems.Of(settings.Node, host, view, known).Select(p => new Finding(true, p.Text)));
        return [.. findings, .. await firewalls.ConfigureAwait(false)];
    }

    private static IEnumerable<Finding> Guests(ReadinessReport report) => report.Nodes
        .SelectMany(node => node.CannotRun, (node, guest) =>
            new Finding(true, $"{node.Node} cannot run {guest.Key}: {guest.Value}."))
        .Concat(
            report.Silent.Select(node => new Finding(false, $"{node} has not checked the guests.") { IsOpen = true }))
        .DefaultIfEmpty(new(false, "Every node has the bridges, storages and hookscripts of every Proxmox guest."));
}

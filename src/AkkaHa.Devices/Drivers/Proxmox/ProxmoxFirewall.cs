using System.Globalization;
using System.Net;
using System.Net.Sockets;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Inventory.Proxmox;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Drivers.Proxmox;

/// <summary>
/// Asks Proxmox's firewall whether it lets the cluster's traffic in. Established connections outlive a rule that
/// blocks them, so a working cluster proves nothing until its next restart.
/// </summary>
internal sealed class ProxmoxFirewall(ProxmoxHost host, ProxmoxView view, IToolRunner tools)
{
    private const string Action = "ACTION: ";

    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(2);
    private static readonly string[] Protocols = ["tcp", "udp"];

    public async Task<Finding> Check(SetupPeer node, IEnumerable<SetupPeer> all)
    {
        if (!view.Online.ContainsKey(node.Name.Value))
            return Open(node, "it is not in corosync");
        var port = node.Port.ToString(CultureInfo.InvariantCulture);
        var packets = (
            from peer in all
            where peer.Name != node.Name
            let second = (From: $"{peer.SecondAddress}", To: $"{node.SecondAddress}")
            from link in new[] { (From: peer.Host, To: node.Host), second }
            where IsIPv4(link.From) && IsIPv4(link.To)
            from protocol in Protocols
            select (link.From, link.To, Protocol: protocol)).ToList();
        var script = string.Join("; ", packets
            .Select(p => $"--source {p.From} --dest {p.To} --protocol {p.Protocol} --dport {port}")
            .Select(packet => $"pve-firewall simulate {packet} | grep ^ACTION")
            .Prepend("pve-firewall status | grep 'Status: disabled' && exit"));
        var result = await tools.RunAsync(ProxmoxSsh.Command(host, view, node.Name.Value, script, Timeout))
            .ConfigureAwait(false);
        if (result.Output.Contains("Status: disabled", StringComparison.Ordinal))
            return new(false, $"Proxmox's firewall is off on {node.Name}.");
        if (packets.Count == 0)
            return Open(node, "pve-firewall simulates only IPv4 addresses");
        var actions = result.Output.Split('\n').Where(line => line.StartsWith(Action, StringComparison.Ordinal))
            .ToList();
        if (actions.Count != packets.Count)
            return Open(node, result.TimedOut ? "it did not answer" : result.LastWords);
        var blocked = packets.Where((_, at) => actions[at] != Action + "ACCEPT")
            .GroupBy(packet => packet.Protocol, packet => packet.From)
            .Select(sources => $"{sources.Key} {port} from {string.Join(", ", sources)}").ToList();
        return blocked.Count == 0
            ? new(false, $"Proxmox's firewall on {node.Name} accepts the other nodes on port {port}.")
            : new(true, $"Proxmox's firewall on {node.Name} blocks {string.Join(" and ", blocked)}. "
                + "Add rules that accept it under Datacenter > Firewall.");
    }

    private static bool IsIPv4(string text) =>
        IPAddress.TryParse(text, out var address) && address.AddressFamily == AddressFamily.InterNetwork;

    private static Finding Open(SetupPeer node, string reason) =>
        new(false, $"Proxmox's firewall on {node.Name} was not checked: {reason}") { IsOpen = true };
}

using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Inventory.Proxmox;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Drivers.Proxmox;

/// <summary>
/// AkkaHa's rules in the datacenter's firewall. They are there even while it is off: established connections outlive
/// the moment at which someone switches it on, so the cluster would work until a daemon restarts.
/// </summary>
internal sealed class ProxmoxFirewall(ProxmoxHost host, IToolRunner tools)
{
    private const string Rules = "/cluster/firewall/rules";
    private const string Comment = "AkkaHa between its nodes";

    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(2);
    private static readonly string[] Protocols = ["tcp", "udp"];

    private sealed record Rule(string Protocol, string Ports, string Sources);

    /// <summary>Makes the rules admit exactly these nodes; with none, removes them. Returns what failed.</summary>
    public async Task<string?> OpenAsync(IReadOnlyList<SetupPeer> nodes)
    {
        try
        {
            var wanted = await RulesForAsync(nodes).ConfigureAwait(false);
            var present = await OwnAsync().ConfigureAwait(false);
            // The new rules come first, so that no node is shut out in between. Each shifts the old ones down.
            var added = wanted.Except(present.Values).ToList();
            foreach (var rule in added)
            {
                await PveshAsync(
                    "create", Rules, "--type", "in", "--action", "ACCEPT", "--enable", "1", "--comment", Comment,
                    "--proto", rule.Protocol, "--dport", rule.Ports, "--source", rule.Sources).ConfigureAwait(false);
            }

            var obsolete = present.Where(each => !wanted.Contains(each.Value)).Select(each => each.Key + added.Count);
            foreach (var position in obsolete.OrderDescending())
                await PveshAsync("delete", FormattableString.Invariant($"{Rules}/{position}")).ConfigureAwait(false);
            return null;
        }
        catch (Exception e) when (IsFailure(e))
        {
            return e.Message;
        }
    }

    public async Task<Finding> CheckAsync(IReadOnlyList<SetupPeer> nodes)
    {
        try
        {
            var wanted = await RulesForAsync(nodes).ConfigureAwait(false);
            var isOpen = !wanted.Except((await OwnAsync().ConfigureAwait(false)).Values).Any();
            return isOpen
                ? new(false, "Proxmox's firewall has rules that admit the nodes to each other.")
                : Open("lacks AkkaHa's rules, which it needs when it is on. To add them: akkaha proxmox switch-over");
        }
        catch (Exception e) when (IsFailure(e))
        {
            return Open($"was not checked: {e.Message}");
        }

        static Finding Open(string text) => new(false, $"Proxmox's firewall {text}") { IsOpen = true };
    }

    private static bool IsFailure(Exception e) =>
        e is IOException or SocketException or JsonException or ToolMissingException;

    // One rule cannot have addresses of both IP versions.
    private static async Task<List<Rule>> RulesForAsync(IReadOnlyList<SetupPeer> nodes)
    {
        var first = await Task.WhenAll(nodes.Select(node => NodeAddresses.ResolveAsync(node.Host, default)))
            .ConfigureAwait(false);
        var ports = string.Join(',', nodes.Select(node => node.Port).Distinct().Order());
        return
        [
            .. from address in first.Union(nodes.Select(node => node.SecondAddress).OfType<IPAddress>())
               group $"{address}" by address.AddressFamily into family
               from protocol in Protocols
               select new Rule(protocol, ports, string.Join(',', family.Order(StringComparer.Ordinal))),
        ];
    }

    /// <summary>AkkaHa's rules by their position. One that someone has disabled counts too.</summary>
    private async Task<Dictionary<int, Rule>> OwnAsync()
    {
        static string Text(JsonElement rule, string key) => rule.TryGetProperty(key, out var value) ? $"{value}" : "";
        var all = JsonElement.Parse(await PveshAsync("get", Rules, "--output-format", "json").ConfigureAwait(false));
        return all.EnumerateArray().Index().Where(each => Text(each.Item, "comment") == Comment).ToDictionary(
            each => each.Index,
            each => new Rule(Text(each.Item, "proto"), Text(each.Item, "dport"), Text(each.Item, "source")));
    }

    private async Task<string> PveshAsync(params string[] arguments)
    {
        var result = await tools.RunAsync(new(host.Pvesh, arguments, Timeout)).ConfigureAwait(false);
        // Its last line is the usage.
        return result.Succeeded
            ? result.Output
            : throw new IOException($"'pvesh {arguments[0]}' failed: {result.Error.ReplaceLineEndings(" ").Trim()}");
    }
}

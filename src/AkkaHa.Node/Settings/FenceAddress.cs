using System.Collections.Immutable;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing.Agents;

namespace AkkaHa.Node.Settings;

/// <summary>
/// The address at which a fence device controls a node's power. Two nodes must not share one: powering off one of them
/// would count as proof that the other is dead.
/// </summary>
/// <param name="Node">The node.</param>
/// <param name="Device">The device's name.</param>
/// <param name="Host">The normalized address or host name.</param>
/// <param name="Port">The port; null for the standard port of any management protocol.</param>
/// <param name="Plug">The outlet or slot at that address; empty if there is none.</param>
internal sealed record FenceAddress(NodeName Node, string Device, string Host, int? Port, string Plug)
{
    private static readonly TimeSpan DnsTimeout = TimeSpan.FromSeconds(1);

    // ssh, telnet, http, snmp, https, ipmi: one BMC answers on several of them.
    private static readonly int[] _usualPorts = [22, 23, 80, 161, 443, 623];

    private static readonly string[] _hostKeys = ["ip", "ipaddr", "hostname"];
    private static readonly string[] _portKeys = ["ipport", "udpport"];
    private static readonly string[] _plugKeys = ["plug", "port"];
    private static readonly string[] _plugAsHostKeys = ["port_as_ip", "port-as-ip"];

    /// <summary>The addresses of each node's devices, for those that have one.</summary>
    public static ImmutableList<FenceAddress> Of(
        IReadOnlyDictionary<NodeName, ImmutableList<ImmutableList<string>>> levels,
        IReadOnlyDictionary<string, FenceDeviceSettings> devices) =>
        [.. from node in levels
            from device in node.Value.SelectMany(level => level).Distinct()
            let target = Of(node.Key, devices[device])
            where target is not null
            select target];

    /// <summary>An error if two nodes have the same address; otherwise null.</summary>
    public static string? Clash(IReadOnlyCollection<FenceAddress> targets)
    {
        foreach (var same in targets.GroupBy(p => (p.Host, p.Port, p.Plug)))
        {
            if (same.FirstOrDefault(p => p.Node != same.First().Node) is { } second)
                return Clash(same.First(), second);
        }

        return null;
    }

    /// <summary>
    /// The same check after a DNS lookup. A name that does not resolve quickly is compared as written.
    /// </summary>
    public static async Task<string?> ClashByNameAsync(IReadOnlyCollection<FenceAddress> targets, CancellationToken stop = default)
    {
        var names = targets.Select(p => p.Host).Where(host => !IPAddress.TryParse(host, out _)).Distinct().ToList();
        if (names.Count == 0)
            return null;
        var found = await Task.WhenAll(names.Select(name => AddressesAsync(name, stop))).ConfigureAwait(false);
        var addresses = names.Zip(found, KeyValuePair.Create).ToDictionary();
        return Clash([.. targets.SelectMany(p =>
            addresses.TryGetValue(p.Host, out var own)
                ? own.Select(a => p with { Host = a })
                : Enumerable.Repeat(p, 1))]);
    }

    /// <summary>Splits HOST, HOST:PORT or [IPV6]:PORT, and normalizes the host.</summary>
    public static (string Host, int? Port) Split(string text)
    {
        var host = text.Trim();
        var colon = host.LastIndexOf(':');
        int? port = null;
        // An IPv6 address contains colons, so it can have a port only if it is in brackets.
        if (colon > 0 && (host[colon - 1] == ']' || host.IndexOf(':', StringComparison.Ordinal) == colon)
            && int.TryParse(host.AsSpan(colon + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var number))
            (host, port) = (host[..colon], number);
        host = host.Trim('[', ']').TrimEnd('.').ToLowerInvariant();
        if (!IPAddress.TryParse(host, out var address))
            return (host, port);
        return ((address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address).ToString(), port);
    }

    /// <summary>Describes how a device addresses a node; null if that is unknown.</summary>
    public static string? Describe(NodeName node, FenceDeviceSettings device) =>
        device is FenceDeviceSettings.Exec { Settings.Command: var command } ? $"'{string.Join(' ', command)}'"
        : Of(node, device) is { } target ? string.Create(
            CultureInfo.InvariantCulture,
            $"{target.Host}{(target.Port is { } port ? $" port {port}" : "")}{(target.Plug.Length > 0 ? $" plug {target.Plug}" : "")}")
        : null;

    private static FenceAddress? Of(NodeName node, FenceDeviceSettings device) => device switch
    {
        FenceDeviceSettings.Ipmi { Settings: var ipmi } => At(node, device.Name, ipmi.Host, ipmi.Port, ""),
        FenceDeviceSettings.Ssh { Settings: var ssh } =>
            ssh.Hosts.TryGetValue(node, out var host) ? At(node, device.Name, host, ssh.Port, "") : null,
        FenceDeviceSettings.Agent { Settings: var agent } => Of(node, agent),
        _ => null,
    };

    // With port_as_ip, the fence agents use the plug as the address. Without it, a BMC agent ignores the plug.
    private static FenceAddress Of(NodeName node, AgentSettings agent)
    {
        var plug = agent.Plugs.TryGetValue(node, out var own) ? own : Of(agent, _plugKeys) ?? "";
        int? port = int.TryParse(Of(agent, _portKeys), CultureInfo.InvariantCulture, out var number) ? number : null;
        return plug.Length > 0 && Of(agent, _plugAsHostKeys)?.ToLowerInvariant() is "1" or "yes" or "on" or "true"
            ? At(node, agent.Name, plug, port, "")
            : At(
                node, agent.Name, Of(agent, _hostKeys) ?? $"({agent.Agent} {string.Join(' ', agent.Parameters)})", port,
                agent.IsOfBmc ? "" : plug);
    }

    private static FenceAddress At(NodeName node, string device, string text, int? port, string plug)
    {
        var (host, ownPort) = Split(text);
        port = ownPort ?? port;
        var isUsualPort = port is { } number && _usualPorts.Contains(number);
        return new FenceAddress(
            node, device, host, isUsualPort ? null : port, plug.Trim().TrimStart('0').ToLowerInvariant());
    }

    private static string? Of(AgentSettings agent, string[] keys) =>
        keys.Select(key => agent.Parameters.GetValueOrDefault(key))
            .FirstOrDefault(value => !string.IsNullOrWhiteSpace(value));

    private static string Clash(FenceAddress first, FenceAddress second) =>
        $"{first.Node} (device {first.Device}) and {second.Node} (device {second.Device}) have the same fence "
        + $"address, {second.Host}{(second.Plug.Length > 0 ? $" plug {second.Plug}" : "")}: "
        + "fencing one would power off the other and give a false proof. Give each node its own address";

    private static async Task<IReadOnlyList<string>> AddressesAsync(string name, CancellationToken stop)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(stop);
        timeout.CancelAfter(DnsTimeout);
        try
        {
            return [.. (await Dns.GetHostAddressesAsync(name, timeout.Token).ConfigureAwait(false))
                .Select(address => Split(address.ToString()).Host)];
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException or ArgumentException)
        {
            return [name];
        }
    }
}

using System.Globalization;
using System.Net;
using System.Net.Sockets;
using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Fencing;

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

    private string PlugText => Plug.Length > 0 ? $" plug {Plug}" : "";

    public static FenceAddress At(NodeName node, string device, string text, int? port, string plug = "")
    {
        var (host, ownPort) = Split(text);
        port = ownPort ?? port;
        var isUsualPort = port is { } number && _usualPorts.Contains(number);
        return new FenceAddress(
            node, device, host, isUsualPort ? null : port, plug.Trim().TrimStart('0').ToLowerInvariant());
    }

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
    public static async Task<string?> ClashByNameAsync(
        IReadOnlyCollection<FenceAddress> targets, CancellationToken stop = default)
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

    public string Describe() =>
        string.Create(CultureInfo.InvariantCulture, $"{Host}{(Port is { } port ? $" port {port}" : "")}{PlugText}");

    private static string Clash(FenceAddress first, FenceAddress second) =>
        $"{first.Node} (device {first.Device}) and {second.Node} (device {second.Device}) have the same fence "
        + $"address, {second.Host}{second.PlugText}: "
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

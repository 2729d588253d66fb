using System.Net;
using System.Net.Sockets;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Linux.Network;

/// <summary>
/// The daemon's routes over the second link. They are in a table of their own, and rules send only the connections of
/// the cluster port there: storage or migration traffic would fill a link that others, such as corosync, need as
/// their last. Routes and rules have their own protocol number, so that an earlier daemon's can be found.
/// </summary>
/// <param name="tools">Runs <c>ip</c>.</param>
/// <param name="port">The cluster port.</param>
internal sealed class HostRoutes(IToolRunner tools, int port)
{
    private const string Protocol = "176";
    private const string Table = "4400";

    // Ahead of the rules that 'ip' numbers by itself, and of those for VRFs.
    private const string Priority = "176";

    private const string OwnRules = $"table {Table} protocol {Protocol}";

    // In every table, because 0.6.0 kept its routes in the main one.
    private const string OwnRoutes = $"table all proto {Protocol}";

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    // A rule for the connections that this node has dialed, and one for those that it has accepted.
    private static readonly string[] Directions = ["dport", "sport"];

    /// <summary>
    /// Adds this node's first address to the loopback, so that packets for it are accepted over the second link while
    /// its interface is down. A host that has neither of the node's addresses pins nothing, because its configuration
    /// file may be another node's.
    /// </summary>
    public Task<string?> PinAsync(LinkPair self, CancellationToken cancellationToken) =>
        (Interfaces.With(self.First) ?? Interfaces.With(self.Second)) is not null
            ? IpAsync(self.First, [Pin(self)], cancellationToken)
            : Task.FromResult<string?>(null);

    /// <summary>
    /// Removes other nodes' addresses that a misconfigured daemon has pinned. Packets for them would never leave this
    /// host.
    /// </summary>
    public async Task<string?> UnpinAsync(IEnumerable<LinkPair> peers, CancellationToken cancellationToken)
    {
        static bool IsPinned(IPAddress ip) => !IPAddress.IsLoopback(ip) && Interfaces.With(ip) == "lo";
        foreach (var address in peers.Select(peer => peer.First).Where(IsPinned))
        {
            if (await IpAsync(address, [$"addr flush dev lo to {Host(address)}"], cancellationToken)
                    .ConfigureAwait(false) is { } problem)
                return problem;
        }

        return null;
    }

    /// <summary>
    /// Routes the connections to a node's first address over the second link. This node's address is pinned first,
    /// because the network may have come up or been reloaded since the start.
    /// </summary>
    public Task<string?> RouteOverSecondAsync(LinkPair self, LinkPair peer, CancellationToken cancellationToken)
    {
        if (Interfaces.With(self.Second) is not { } device)
            return Task.FromResult<string?>($"no interface of this host has the address {self.Second}");
        var to = Host(peer.First);
        string Rule(string direction) => FormattableString.Invariant(
            $"rule add to {to} ipproto tcp {direction} {port} priority {Priority} {OwnRules}");
        // The rules come last: a route in another table does not make an open IPv6 connection look up its own again.
        string[] commands =
        [
            Pin(self),
            $"route replace {to} via {peer.Second} dev {device} src {self.First} table {Table} proto {Protocol}",
            $"rule flush to {to} {OwnRules}",
            .. Directions.Select(Rule),
        ];
        return IpAsync(peer.First, commands, cancellationToken);
    }

    /// <summary>The destinations that have their route and both rules; empty if that cannot be read.</summary>
    public async Task<IReadOnlyCollection<IPAddress>> ListDestinationsAsync(IPAddress family, CancellationToken cancellationToken)
    {
        string[] commands = [$"route show {OwnRoutes}", $"rule show {OwnRules}"];
        var (output, _) = await RunAsync(family, commands, cancellationToken).ConfigureAwait(false);
        return [.. output.Split('\n').Select(DestinationOf).OfType<IPAddress>().CountBy(address => address)
            .Where(entries => entries.Value > Directions.Length).Select(entries => entries.Key)];
    }

    /// <summary>Removes the route to a node over the second link.</summary>
    public Task<string?> RouteOverFirstAsync(LinkPair peer, CancellationToken cancellationToken) =>
        FlushAsync(peer.First, $"to {Host(peer.First)}", cancellationToken);

    /// <summary>Removes all these routes, including those of an earlier daemon.</summary>
    public Task<string?> ClearAsync(IPAddress family, CancellationToken cancellationToken) =>
        FlushAsync(family, "", cancellationToken);

    private Task<string?> FlushAsync(IPAddress family, string which, CancellationToken cancellationToken) =>
        IpAsync(family, [$"route flush {which} {OwnRoutes}", $"rule flush {which} {OwnRules}"], cancellationToken);

    // A route begins with its destination, and a rule has it after "to".
    private static IPAddress? DestinationOf(string line)
    {
        var words = line.Split(' ');
        return IPAddress.TryParse(words[Array.IndexOf(words, "to") + 1], out var address) ? address : null;
    }

    private static string Pin(LinkPair self) => $"addr replace {Host(self.First)} dev lo scope host";

    private static string Host(IPAddress address) =>
        $"{address}/{(address.AddressFamily == AddressFamily.InterNetworkV6 ? 128 : 32)}";

    private async Task<string?> IpAsync(IPAddress family, string[] commands, CancellationToken cancellationToken) =>
        (await RunAsync(family, commands, cancellationToken).ConfigureAwait(false)).Problem;

    private async Task<(string Output, string? Problem)> RunAsync(
        IPAddress family, string[] commands, CancellationToken cancellationToken)
    {
        try
        {
            string[] arguments = [family.AddressFamily == AddressFamily.InterNetworkV6 ? "-6" : "-4", "-batch", "-"];
            var batch = new ToolCommand("ip", arguments, Timeout) { Input = string.Join('\n', commands) + '\n' };
            var result = await tools.RunAsync(batch, cancellationToken).ConfigureAwait(false);
            return result.Succeeded
                ? (result.Output, null)
                : ("", $"'ip {string.Join("; ip ", commands)}' failed: {result.Error.Trim().ReplaceLineEndings(" ")}");
        }
        catch (ToolMissingException e)
        {
            return ("", e.Message);
        }
    }
}

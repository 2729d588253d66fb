using System.Net;
using System.Net.Sockets;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Linux.Network;

/// <summary>
/// The daemon's host routes. They have their own protocol number, so that an earlier daemon's routes can be found.
/// </summary>
internal sealed class HostRoutes(IToolRunner tools)
{
    /// <summary>Marks the routes in the kernel's table (<c>ip route show proto 176</c>).</summary>
    public const string Protocol = "176";

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Adds this node's first address to the loopback, so that packets for it are accepted over the second link while
    /// its interface is down. A host that has neither of the node's addresses pins nothing, because its configuration
    /// file may be another node's.
    /// </summary>
    public Task<string?> PinAsync(LinkPair self, CancellationToken cancellationToken) =>
        (Interfaces.With(self.First) ?? Interfaces.With(self.Second)) is not null
            ? IpAsync(self.First, ["addr", "replace", Host(self.First), "dev", "lo", "scope", "host"], cancellationToken)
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
            if (await IpAsync(address, ["addr", "flush", "dev", "lo", "to", Host(address)], cancellationToken)
                    .ConfigureAwait(false) is { } problem)
                return problem;
        }

        return null;
    }

    /// <summary>
    /// Routes traffic for a node's first address over the second link. This node's address is pinned first, because the
    /// network may have come up or been reloaded since the start.
    /// </summary>
    public async Task<string?> RouteOverSecondAsync(LinkPair self, LinkPair peer, CancellationToken cancellationToken) =>
        Interfaces.With(self.Second) is not { } device
            ? $"no interface of this host has the address {self.Second}"
            : await PinAsync(self, cancellationToken).ConfigureAwait(false) ?? await IpAsync(peer.First,
                [
                    "route", "replace", Host(peer.First), "via", peer.Second.ToString(), "dev", device,
                    "src", self.First.ToString(), "proto", Protocol,
                ],
                cancellationToken).ConfigureAwait(false);

    /// <summary>The destinations of these routes in the kernel's table; empty if it cannot be read.</summary>
    public async Task<IReadOnlyCollection<IPAddress>> ListDestinationsAsync(IPAddress family, CancellationToken cancellationToken)
    {
        var (output, _) =
            await RunAsync(family, ["route", "show", "proto", Protocol], cancellationToken).ConfigureAwait(false);
        return [.. output.Split('\n')
            .Select(line => IPAddress.TryParse(line.Split(' ')[0], out var address) ? address : null)
            .OfType<IPAddress>()];
    }

    /// <summary>Removes the route to a node over the second link.</summary>
    public Task<string?> RouteOverFirstAsync(LinkPair peer, CancellationToken cancellationToken) =>
        FlushAsync(peer.First, [Host(peer.First)], cancellationToken);

    /// <summary>Removes all these routes, including those of an earlier daemon.</summary>
    public Task<string?> ClearAsync(IPAddress family, CancellationToken cancellationToken) =>
        FlushAsync(family, [], cancellationToken);

    private Task<string?> FlushAsync(IPAddress family, IReadOnlyList<string> which, CancellationToken cancellationToken) =>
        IpAsync(family, ["route", "flush", .. which, "proto", Protocol], cancellationToken);

    private static string Host(IPAddress address) =>
        $"{address}/{(address.AddressFamily == AddressFamily.InterNetworkV6 ? 128 : 32)}";

    private async Task<string?> IpAsync(IPAddress family, IReadOnlyList<string> arguments, CancellationToken cancellationToken) =>
        (await RunAsync(family, arguments, cancellationToken).ConfigureAwait(false)).Problem;

    private async Task<(string Output, string? Problem)> RunAsync(
        IPAddress family, IReadOnlyList<string> arguments, CancellationToken cancellationToken)
    {
        try
        {
            IReadOnlyList<string> all = [family.AddressFamily == AddressFamily.InterNetworkV6 ? "-6" : "-4", .. arguments];
            var result = await tools.RunAsync(new ToolCommand("ip", all, Timeout), cancellationToken).ConfigureAwait(false);
            return result.Succeeded ? (result.Output, null) : ("", $"'ip {string.Join(' ', all)}' failed: {result.LastWords}");
        }
        catch (ToolMissingException e)
        {
            return ("", e.Message);
        }
    }
}

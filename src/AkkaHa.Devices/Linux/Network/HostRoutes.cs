using System.Net;
using System.Net.Sockets;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Network;

/// <summary>
/// The host routes of this node's daemon. They bear a protocol number of their own, so that those an earlier daemon left are found.
/// </summary>
internal sealed class HostRoutes(IToolRunner tools)
{
    /// <summary>Marks the routes in the kernel's table (<c>ip route show proto 176</c>).</summary>
    public const string Protocol = "176";

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Keeps the own address this host's even while its interface is down: packets for it then come in over the second link. A host that has neither address of
    /// the node pins nothing, since its file may be another node's.
    /// </summary>
    public Task<string?> PinAsync(LinkPair self, CancellationToken cancellationToken) => (Interfaces.With(self.First) ?? Interfaces.With(self.Second)) is not null
        ? IpAsync(self.First, ["addr", "replace", Host(self.First), "dev", "lo", "scope", "host"], cancellationToken)
        : Task.FromResult<string?>(null);

    /// <summary>Takes back the addresses of other nodes that a daemon with a wrong file has pinned: what is sent to them would never leave this host.</summary>
    public async Task<string?> UnpinAsync(IEnumerable<LinkPair> peers, CancellationToken cancellationToken)
    {
        foreach (var address in peers.Select(peer => peer.First).Where(address => !IPAddress.IsLoopback(address) && Interfaces.With(address) == "lo"))
        {
            if (await IpAsync(address, ["addr", "flush", "dev", "lo", "to", Host(address)], cancellationToken).ConfigureAwait(false) is { } problem)
                return problem;
        }

        return null;
    }

    /// <summary>Leads what is sent to a node's first address over the second link. The own address is pinned first: the network may have come up, or been reloaded, since the start.</summary>
    public async Task<string?> LeadOverSecondAsync(LinkPair self, LinkPair peer, CancellationToken cancellationToken) =>
        Interfaces.With(self.Second) is not { } device
            ? $"no interface of this host has the address {self.Second}"
            : await PinAsync(self, cancellationToken).ConfigureAwait(false) ?? await IpAsync(peer.First,
                ["route", "replace", Host(peer.First), "via", peer.Second.ToString(), "dev", device, "src", self.First.ToString(), "proto", Protocol], cancellationToken).ConfigureAwait(false);

    /// <summary>The addresses to which the kernel has such a route now; none where it cannot be asked.</summary>
    public async Task<IReadOnlyCollection<IPAddress>> LedAsync(IPAddress family, CancellationToken cancellationToken)
    {
        var (output, _) = await RunAsync(family, ["route", "show", "proto", Protocol], cancellationToken).ConfigureAwait(false);
        return [.. output.Split('\n').Select(line => IPAddress.TryParse(line.Split(' ')[0], out var address) ? address : null).OfType<IPAddress>()];
    }

    /// <summary>Takes that back.</summary>
    public Task<string?> LeadOverFirstAsync(LinkPair peer, CancellationToken cancellationToken) => FlushAsync(peer.First, [Host(peer.First)], cancellationToken);

    /// <summary>Takes all of them back, those of an earlier daemon too.</summary>
    public Task<string?> ClearAsync(IPAddress family, CancellationToken cancellationToken) => FlushAsync(family, [], cancellationToken);

    private Task<string?> FlushAsync(IPAddress family, IReadOnlyList<string> which, CancellationToken cancellationToken) =>
        IpAsync(family, ["route", "flush", .. which, "proto", Protocol], cancellationToken);

    private static string Host(IPAddress address) => $"{address}/{(address.AddressFamily == AddressFamily.InterNetworkV6 ? 128 : 32)}";

    private async Task<string?> IpAsync(IPAddress family, IReadOnlyList<string> arguments, CancellationToken cancellationToken) =>
        (await RunAsync(family, arguments, cancellationToken).ConfigureAwait(false)).Problem;

    private async Task<(string Output, string? Problem)> RunAsync(IPAddress family, IReadOnlyList<string> arguments, CancellationToken cancellationToken)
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

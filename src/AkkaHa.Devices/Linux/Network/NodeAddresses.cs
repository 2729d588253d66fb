using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;

namespace AkkaHa.Devices.Linux.Network;

/// <summary>
/// Resolves the names of nodes, and falls back to their last known addresses: the DNS server may be one of the guests.
/// The addresses are shared by the process, like its resolver, because Akka.NET creates the transport from text.
/// </summary>
internal static class NodeAddresses
{
    // A resolver that does not answer takes longer to give up than a connection may take.
    private static readonly TimeSpan FallBackAfter = TimeSpan.FromMilliseconds(500);

    private static readonly ConcurrentDictionary<string, IPAddress> _known = new(StringComparer.OrdinalIgnoreCase);

    public static void Remember(string host, IPAddress address) => _known[host] = address;

    /// <summary>The address, preferably IPv4.</summary>
    /// <exception cref="SocketException">The name does not resolve, and never has.</exception>
    public static async Task<IPAddress> ResolveAsync(string host, CancellationToken stop = default)
    {
        if (!_known.TryGetValue(host, out var last))
            return await LookUpAsync(host, stop).ConfigureAwait(false);
        using var limit = new CancellationTokenSource(FallBackAfter);
        try
        {
            return await LookUpAsync(host, limit.Token).ConfigureAwait(false);
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException)
        {
            return last;
        }
    }

    /// <summary>The same without the fallback.</summary>
    public static async Task<IPAddress> LookUpAsync(string host, CancellationToken stop)
    {
        if (IPAddress.TryParse(host, out var literal))
            return literal;
        var found = await Dns.GetHostAddressesAsync(host, stop).WaitAsync(stop).ConfigureAwait(false);
        return found.MinBy(address => address.AddressFamily != AddressFamily.InterNetwork)
            ?? throw new SocketException((int)SocketError.NoData);
    }
}

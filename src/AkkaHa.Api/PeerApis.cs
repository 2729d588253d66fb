using AkkaHa.Devices.Linux.Network;
using AkkaHa.Node.Settings;
using Microsoft.AspNetCore.Http;

namespace AkkaHa.Api;

/// <summary>
/// The APIs of the other nodes, which the web page fails over to when its own node dies. They are assumed to listen on
/// the same port as this one.
/// </summary>
/// <param name="nodes">All nodes of the cluster, including this one.</param>
internal sealed class PeerApis(IReadOnlyCollection<PeerSettings> nodes)
{
    /// <summary>
    /// Their URLs, by node name or by host address, whichever the request used. A browser validates a certificate
    /// against the name that it asked for.
    /// </summary>
    public IReadOnlyList<string> UrlsFor(HttpRequest request)
    {
        var (host, port) = (request.Host.Host, request.Host.Port ?? 443);
        if (request.IsHttps && DomainOf(host) is { } domain)
            return [.. nodes.Select(n => n.Name + domain).Where(n => !IsSameHost(n, host))
                .Select(n => Address(n, port))];
        var byName = nodes.Any(n => IsSameHost(n.Name.Value, host));
        var others = nodes.Where(n => !n.Names.Any(name => IsSameHost(name, host)));
        return !request.IsHttps ? [] : [.. others.Select(n => Address(byName ? n.Name.Value : n.Host, port))];
    }

    /// <summary>Whether the request comes from the web page of another node.</summary>
    public bool IsPeerOrigin(HttpRequest request)
    {
        var origin = request.Headers.Origin.ToString();
        var qualified = DomainOf(request.Host.Host) is { } domain ? nodes.Select(n => n.Name + domain) : [];
        return origin.Length > 0 && request.IsHttps
            && nodes.SelectMany(n => n.Names).Concat(qualified)
                .Any(name => Address(name, request.Host.Port ?? 443) == origin);
    }

    /// <summary>
    /// The <c>.example.org</c> of <c>pve1.example.org</c>, as a site's own certificate names a node; null for a
    /// configured name or any other.
    /// </summary>
    private string? DomainOf(string host) =>
        host.IndexOf('.', StringComparison.Ordinal) is > 0 and var dot
        && nodes.Any(n => IsSameHost(n.Name.Value, host[..dot]))
        && !nodes.SelectMany(n => n.Names).Any(name => IsSameHost(name, host))
            ? host[dot..]
            : null;

    private static bool IsSameHost(string name, string host) => HostText.Canonical(name) == HostText.Canonical(host);

    private static string Address(string host, int port) =>
        "https://" + (port == 443 ? HostText.Canonical(host) : HostText.WithPort(HostText.Canonical(host), port));
}

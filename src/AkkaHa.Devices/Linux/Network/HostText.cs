using System.Globalization;
using System.Net;
using System.Net.Sockets;

namespace AkkaHa.Devices.Linux.Network;

/// <summary>
/// Hosts as text. An IPv6 address needs brackets in a URL, in an actor path and before a port, while <c>ssh</c> and
/// libvirt's XML take it without. Each method accepts both forms, and leaves names and IPv4 addresses alone.
/// </summary>
internal static class HostText
{
    public static string Bracketed(string host) => !host.StartsWith('[') && IsIPv6(host) ? $"[{host}]" : host;

    public static string Bare(string host) => host is ['[', .. var address, ']'] ? address : host;

    public static string WithPort(string host, int port) => FormattableString.Invariant($"{Bracketed(host)}:{port}");

    /// <summary>The spelling that browsers use, in which equal hosts are equal strings.</summary>
    public static string Canonical(string host) =>
        IsIPv6(host) ? $"[{IPAddress.Parse(host)}]" : host.ToLowerInvariant();

    /// <summary>Splits <c>HOST:PORT</c> into a bracketed host and a port; null if the text has another form.</summary>
    public static (string Host, int Port)? Split(string text)
    {
        var colon = text.LastIndexOf(':');
        if (colon <= 0
            || !ushort.TryParse(text.AsSpan(colon + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var port))
            return null;
        var host = text[..colon];
        var isHost = host.AsSpan().IndexOfAny(":[]") < 0 || IsIPv6(host);
        return isHost && port > 0 ? (Bracketed(host), port) : null;
    }

    // IPAddress also parses an address in brackets that a port follows.
    private static bool IsIPv6(string host) =>
        Bare(host) is var bare && !bare.StartsWith('[') && IPAddress.TryParse(bare, out var address)
        && address.AddressFamily == AddressFamily.InterNetworkV6;
}

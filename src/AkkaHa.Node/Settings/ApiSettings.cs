using System.Net;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Devices.Linux.Security;

namespace AkkaHa.Node.Settings;

/// <summary>Where the node's API listens, and who may use it (<c>akkaha.api</c>).</summary>
/// <param name="Socket">Its Unix socket; null for none.</param>
internal sealed record ApiSettings(string? Socket)
{
    /// <summary>The group that may connect to the socket; null for the daemon's group.</summary>
    public string? Group { get; init; }

    /// <summary>The role of that group's members: <c>viewer</c>, <c>operator</c> or <c>admin</c>.</summary>
    public string GroupRole { get; init; } = "operator";

    /// <summary>The network endpoint, which uses TLS; null for none.</summary>
    public IPEndPoint? Listen { get; init; }

    /// <summary>The file of users who sign in with a password; null for none.</summary>
    public string? Users { get; init; }

    /// <summary>The site's own certificate for browsers; null for the node's.</summary>
    internal PemCertificate? Certificate { get; init; }

    /// <summary>The URL of the web page of a node with that cluster address; null if it serves none.</summary>
    internal string? PageOf(string host) => Listen is null ? null
        : Listen.Address.Equals(IPAddress.Any) || Listen.Address.Equals(IPAddress.IPv6Any)
            ? $"https://{HostText.WithPort(host, Listen.Port)}/"
            : $"https://{Listen}/";

    internal static ApiSettings Read(Section section, TlsSettings? tls)
    {
        var socket = section.TextOrNone("socket");
        if (socket is not null && !Path.IsPathFullyQualified(socket))
            throw section.Wrong(
                "socket", $"is '{socket}'; expected an absolute path, or an empty string to disable the socket");
        var listen = section.TextOrNone("listen") is { } address ? Endpoint(section, address) : null;
        // Only a warning: guests need the node, but the node does not need its API.
        if (listen is not null && tls is null)
            section.Warn(
                "listen",
                "is set, but akkaha.tls has no certificate: the API requires TLS on the network, "
                + "so it does not listen there");
        var users = section.TextOrNone("users");
        if (users is not null && SecretFile.Problem(users) is { } problem)
            section.Warn("users", $"cannot be used, so password sign-in is disabled: {problem}");
        var (certificate, key) = (section.TextOrNone("certificate"), section.TextOrNone("key"));
        if (certificate is null && key is not null)
            throw section.Wrong("certificate", "is not set, but a key is; expected the path of a PEM file");
        return new ApiSettings(socket)
        {
            Group = section.TextOrNone("group"),
            GroupRole = section.Choice("group-role", "viewer", "operator", "admin"),
            Listen = tls is null ? null : listen,
            Users = users,
            Certificate = certificate is null ? null : new(certificate, key ?? certificate),
        };
    }

    private static IPEndPoint Endpoint(Section section, string text) =>
        IPEndPoint.TryParse(text, out var endpoint) && endpoint.Port > 0
            ? endpoint
            : throw section.Wrong(
                "listen",
                $"is '{text}'; expected ADDRESS:PORT of this host, such as 10.0.0.1:4480, or 0.0.0.0:4480 for all of its addresses");
}

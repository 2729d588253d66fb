using System.Net;

namespace AkkaHa.Node.Settings;

/// <summary>Whoever reaches a cluster port without TLS controls the cluster, so that is never the default.</summary>
internal static class TlsRequirement
{
    /// <summary>Why the node must not listen; null if it may.</summary>
    public static string? Problem(NodeSettings settings) =>
        settings.Tls is null && !settings.GoesWithoutTls && !IsLoopback(settings.Self.Host)
            ? FormattableString.Invariant(
                $"akkaha.tls is not set, so anyone who reaches port {settings.Self.Port} of {settings.Self.Host} ")
                + "would control the cluster. Create certificates with 'akkaha setup' or 'akkaha certificate', or set "
                + "akkaha.tls.certificate = none if the network is trusted."
            : null;

    /// <summary>Other names do not count: they may resolve to another address at any time.</summary>
    public static bool IsLoopback(string host) =>
        IPAddress.TryParse(host, out var address)
            ? IPAddress.IsLoopback(address)
            : host.Equals("localhost", StringComparison.OrdinalIgnoreCase);
}

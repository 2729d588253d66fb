using System.Net;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Devices.Linux.Host;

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

    /// <summary>The problem of a node that lets outsiders control the cluster.</summary>
    public static IEnumerable<Problem> ProblemsOf(NodeSettings settings)
    {
        // A lab's machine has a boot id of its own, and an address that only its host reaches.
        if (IsLoopback(settings.Self.Host) || settings.BootIdFile != HostFacts.KernelBootIdFile)
            return [];
        var text = settings.Tls switch
        {
            null => $"{settings.Node} has no TLS, so anyone who reaches its port controls the cluster. Create "
                + "certificates with 'akkaha certificate'",
            { Authority: null } => $"{settings.Node} has akkaha.tls.authority = system, so any certificate that this "
                + "host trusts controls the cluster. Set it to the file of the cluster's own authority",
            _ => null,
        };
        return text is null
            ? []
            : [new(ProblemKinds.OpenToOutsiders, settings.Node.Value, text) { Node = settings.Node }];
    }
}

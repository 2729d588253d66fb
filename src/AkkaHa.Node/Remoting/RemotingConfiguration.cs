using Akka.Configuration;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Node.Settings;
using static AkkaHa.Node.Hocon.Conversions;

namespace AkkaHa.Node.Remoting;

/// <summary>The Akka.Remote configuration of nodes and operator clients.</summary>
internal static class RemotingConfiguration
{
    /// <summary>Builds the configuration of one endpoint.</summary>
    /// <param name="host">The host name or address that others connect to.</param>
    /// <param name="port">Its port; 0 for any free port.</param>
    /// <param name="tls">Its certificate; null if the cluster does not use TLS.</param>
    /// <param name="nodes">The known names and addresses of the cluster's nodes.</param>
    public static Config Of(string host, int port, TlsSettings? tls, params IEnumerable<string> nodes) => ConfigurationFactory.ParseString($$"""
        # A port in use fails at once. This timeout only limits a slow start, as on a booting host.
        akka.remote.startup-timeout = 2m
        akka.remote.dot-netty.tcp {
          transport-class = "{{typeof(NodeTransport).FullName}}, AkkaHa.Node"
          # One message may hold a batch of log entries, a state snapshot or a full status.
          maximum-frame-size = 64MiB
          # For the TCP connect only. Akka.Remote's connection-timeout also limits its handshake, which is slow on a busy host.
          dial-timeout = 15s
          hostname = {{Quoted(HostText.Bracketed(host))}}
          port = {{FormattableString.Invariant($"{port}")}}
          tls { certificate = {{Quoted(tls?.Certificate)}}, password-file = {{Quoted(tls?.PasswordFile)}}, authority = {{Quoted(tls?.Authority)}}, nodes = [{{string.Join(", ", nodes.Select(Quoted))}}] }
        }
        """);
}

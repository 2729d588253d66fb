using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Node.Settings;

namespace AkkaHa.Operator;

/// <summary>The node that a command connects to.</summary>
/// <param name="Host">Its host name or address; empty if only its socket is known.</param>
/// <param name="Port">Its remoting port.</param>
internal sealed record NodeEndpoint(string Host, int Port)
{
    /// <summary>The operator's credentials; null if the cluster does not use TLS.</summary>
    public TlsSettings? Tls { get; init; }

    /// <summary>The Unix socket of its API, if it is on this host. It is much faster than remoting.</summary>
    public string? Socket { get; init; }

    /// <summary>Its data directory, if its own settings were read.</summary>
    public string? DataDirectory { get; init; }

    /// <summary>Whether those settings are the ones that the systemd unit runs.</summary>
    public bool IsInstalled { get; init; }

    /// <summary>Names and addresses of the cluster's nodes, as far as they are known.</summary>
    public ImmutableList<string> Nodes { get; init; } = [Host];

    /// <summary>Whether the node runs on this host, and so sees the same files.</summary>
    public bool IsThisHost
    {
        get
        {
            if (Socket is { } file && File.Exists(file))
                return true;
            try
            {
                // Nothing is sent: connecting a UDP socket only selects the source address.
                using var probe = new System.Net.Sockets.Socket(SocketType.Dgram, ProtocolType.Udp);
                probe.Connect(Host, Port);
                var from = ((IPEndPoint)probe.LocalEndPoint!).Address.MapToIPv6();
                var to = ((IPEndPoint)probe.RemoteEndPoint!).Address;
                return from.Equals(to.MapToIPv6()) || IPAddress.IsLoopback(to.IsIPv4MappedToIPv6 ? to.MapToIPv4() : to);
            }
            catch (SocketException)
            {
                return false;
            }
        }
    }

    public static NodeEndpoint Of(NodeSettings settings) => Of(ConnectionSettings.Of(settings));

    /// <inheritdoc cref="Of(NodeSettings)" />
    public static NodeEndpoint Of(ConnectionSettings settings) => Of(settings, settings.Nodes[settings.Node]);

    /// <summary>Any node that the settings list, using the certificate in those settings.</summary>
    public static NodeEndpoint Of(ConnectionSettings settings, PeerSettings node) => new(node.Host, node.Port)
    {
        Tls = settings.Tls,
        Nodes = [.. settings.Nodes.Values.SelectMany(n => n.Names)],
        Socket = node.Name == settings.Node ? settings.Socket : null,
        DataDirectory = node.Name == settings.Node ? settings.DataDirectory : null,
        IsInstalled = settings.File == NodeOption.DefaultFile,
    };

    public static NodeEndpoint Of(string socket) => new("", 0) { Socket = socket };

    public static NodeEndpoint Parse(string text) => HostText.Split(text) is var (host, port)
        ? new NodeEndpoint(host, port)
        : throw new FormatException(
            $"Invalid node address '{text}': expected HOST:PORT, for example 10.0.0.1:4400 or [fd00::1]:4400.");

    public override string ToString() =>
        Host.Length == 0 ? $"the daemon at {Socket}" : HostText.WithPort(Host, Port);
}

using System.CommandLine;
using System.Net.Sockets;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Node.Settings;

namespace AkkaHa.Operator;

/// <summary>The options that select the node to connect to. The default is the local daemon.</summary>
internal sealed class NodeOption
{
    public const string DefaultSocket = "/run/akkaha/api.sock";
    public const string DefaultFile = "/etc/akkaha/node.conf";
    private const string Variable = "AKKAHA_NODE";

    private readonly Option<string?> _node = new("--node")
    {
        Description = $"The node to connect to: HOST:PORT, or a name from {DefaultFile}. "
            + $"Default: {Variable}, or the local daemon.",
    };

    private readonly Option<FileInfo?> _config = new("--config")
    {
        Description = "Connect to the node that this configuration file describes.",
    };

    private readonly Option<FileInfo?> _tls = new("--tls")
    {
        Description = "With --node: a HOCON file with your akkaha.tls { certificate, password-file, authority }.",
    };

    public void AddTo(Command command)
    {
        command.Options.Add(_node);
        command.Options.Add(_config);
        command.Options.Add(_tls);
    }

    public NodeEndpoint Endpoint(ParseResult parsed)
    {
        var file = parsed.GetValue(_config)?.FullName;
        if (parsed.GetValue(_node) is { } node)
            return Named(node, file, parsed.GetValue(_tls)?.FullName);
        if (file is not null)
            return NodeEndpoint.Of(ConnectionSettings.ReadFile(file));
        if (Environment.GetEnvironmentVariable(Variable) is { Length: > 0 } fromEnvironment)
            return Named(fromEnvironment, null, parsed.GetValue(_tls)?.FullName);
        // A daemon that was killed leaves its socket behind.
        var isListening = File.Exists(DefaultSocket)
            && LocalSocket.Refusal(DefaultSocket) is not { SocketErrorCode: SocketError.ConnectionRefused };
        if (isListening)
            return NodeEndpoint.Of(DefaultSocket);
        return File.Exists(DefaultFile)
            ? NodeEndpoint.Of(ConnectionSettings.ReadFile(DefaultFile))
            : throw new FormatException(
                $"No daemon listens on this host ({DefaultSocket}). "
                + "Start it, or connect to another node with --node HOST:PORT or --config FILE.");
    }

    private static NodeEndpoint Named(string node, string? file, string? tls)
    {
        if (node.Contains(':', StringComparison.Ordinal))
            return NodeEndpoint.Parse(node) with { Tls = tls is null ? null : TlsSettingsReader.ReadFile(tls) };
        file ??= DefaultFile;
        if (!File.Exists(file))
        {
            throw new FormatException(
                $"Cannot look up node '{node}' because {file} does not exist: expected HOST:PORT.");
        }
        var settings = ConnectionSettings.ReadFile(file);
        var peer = settings.Nodes.Values
            .FirstOrDefault(n => n.Name.Value.Equals(node, StringComparison.OrdinalIgnoreCase));
        return peer is not null
            ? NodeEndpoint.Of(settings, peer)
            : throw new FormatException(
                $"{file} has no node '{node}': expected {string.Join(", ", settings.Nodes.Keys)}, or HOST:PORT.");
    }
}

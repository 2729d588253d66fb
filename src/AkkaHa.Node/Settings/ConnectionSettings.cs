using System.Collections.Immutable;
using AkkaHa.Core.Model;

namespace AkkaHa.Node.Settings;

/// <summary>The part of a node's configuration that a command needs to connect to the cluster.</summary>
/// <param name="Node">The node that the file describes.</param>
/// <param name="Nodes">All nodes.</param>
/// <param name="Tls">The node's certificate; null without TLS.</param>
/// <param name="Socket">The node's API socket; null for none.</param>
internal sealed record ConnectionSettings(
    NodeName Node, ImmutableSortedDictionary<NodeName, PeerSettings> Nodes, TlsSettings? Tls, string? Socket)
{
    /// <summary>The file that they were read from.</summary>
    public string? File { get; init; }

    /// <summary>Null in a file that only serves commands.</summary>
    public string? DataDirectory { get; init; }

    public static ConnectionSettings Of(NodeSettings settings) =>
        new(settings.Node, settings.Nodes, settings.Tls, settings.Api.Socket)
        {
            File = settings.File,
            DataDirectory = settings.DataDirectory,
        };

    /// <summary>Ignores all other sections. They may name types that only an embedding program knows.</summary>
    /// <exception cref="SettingsException">The file cannot be read, or these settings are invalid.</exception>
    public static ConnectionSettings ReadFile(string path)
    {
        var file = new SettingsFile(path, SettingsReader.Parse(path));
        file.RefuseMistypedRoot();
        var root = file.Root.Child("akkaha");
        var (node, nodes) = SettingsReader.Members(root);
        var (tlsSection, apiSection) = (root.Child("tls"), root.Child("api"));
        var tls = TlsSettingsReader.Read(tlsSection);
        var socket = ApiSettings.Read(apiSection, tls).Socket;
        // A misspelled key would silently fall back to its default, such as the socket of another daemon.
        tlsSection.RefuseUnknown();
        apiSection.RefuseUnknown();
        var data = root.Has("data-directory") ? root.TextOrNone("data-directory") : null;
        return new ConnectionSettings(node, nodes, tls, socket) { File = path, DataDirectory = data };
    }
}

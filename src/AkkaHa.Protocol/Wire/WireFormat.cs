using System.Collections.Frozen;

namespace AkkaHa.Protocol.Wire;

/// <summary>
/// Messages as nodes and their operators write them: protobuf, under a manifest from a fixed list. No type named by a peer is ever looked up.
/// </summary>
internal static class WireFormat
{
    private static readonly FrozenDictionary<Type, Codec> _byType = Codecs.All.ToFrozenDictionary(c => c.Type);
    private static readonly FrozenDictionary<string, Codec> _byManifest = Codecs.All.ToFrozenDictionary(c => c.Manifest);

    /// <summary>The manifest of a message.</summary>
    /// <exception cref="ArgumentException">It is no message.</exception>
    public static string ManifestOf(object message) => Find(message).Manifest;

    /// <summary>The body of a message.</summary>
    /// <exception cref="ArgumentException">It is no message.</exception>
    public static byte[] Write(object message) => Find(message).Write(message);

    /// <summary>Reads a message.</summary>
    /// <param name="manifest">Which one it is.</param>
    /// <param name="body">What <see cref="Write"/> gave. A malformed one is an error of whatever kind.</param>
    /// <exception cref="FormatException">This version does not know it.</exception>
    public static object Read(string manifest, byte[] body) =>
        _byManifest.TryGetValue(manifest, out var codec)
            ? codec.Read(body)
            : throw new FormatException($"'{manifest}' is no AkkaHa message of this version");

    private static Codec Find(object message)
    {
        ArgumentNullException.ThrowIfNull(message);
        return _byType.TryGetValue(message.GetType(), out var codec)
            ? codec
            : throw new ArgumentException($"{message.GetType().FullName} is no AkkaHa message", nameof(message));
    }
}

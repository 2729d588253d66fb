using System.Collections.Frozen;
using Google.Protobuf;

namespace AkkaHa.Protocol.Wire;

/// <summary>
/// The message format of nodes and operator tools: protobuf, with a manifest from a fixed list. A type named by a peer
/// is never looked up.
/// </summary>
internal static class WireFormat
{
    private static readonly FrozenDictionary<Type, Codec> _byType = Codecs.All.ToFrozenDictionary(c => c.Type);
    private static readonly FrozenDictionary<string, Codec> _byManifest = Codecs.All.ToFrozenDictionary(c => c.Manifest);

    /// <exception cref="ArgumentException">The type has no codec.</exception>
    public static string ManifestOf(object message) => Find(message).Manifest;

    /// <exception cref="ArgumentException">The type has no codec.</exception>
    public static byte[] Write(object message) => Find(message).Write(message);

    /// <summary>Reads what <see cref="Write"/> produced. A malformed body can throw any exception.</summary>
    /// <exception cref="FormatException">This version does not know the manifest.</exception>
    public static object Read(string manifest, byte[] body) =>
        _byManifest.TryGetValue(manifest, out var codec)
            ? codec.Read(body)
            : throw new FormatException($"'{manifest}' is no AkkaHa message of this version");

    /// <inheritdoc cref="Codec.Edit" />
    /// <exception cref="ArgumentException">The type has no codec.</exception>
    public static object Edit(object message, Func<IMessage, bool> edit) => Find(message).Edit(message, edit);

    private static Codec Find(object message)
    {
        ArgumentNullException.ThrowIfNull(message);
        return _byType.TryGetValue(message.GetType(), out var codec)
            ? codec
            : throw new ArgumentException($"{message.GetType().FullName} is no AkkaHa message", nameof(message));
    }
}

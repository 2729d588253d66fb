using Akka.Actor;
using Akka.Serialization;
using AkkaHa.Protocol.Wire;

namespace AkkaHa.Protocol;

/// <summary>
/// Writes and reads every AkkaHa message and journal event as protobuf. What is read is chosen by manifest from a fixed list;
/// an unknown manifest or a malformed body is an error, and no type named by a peer is ever looked up.
/// </summary>
internal sealed class AkkaHaSerializer : SerializerWithStringManifest
{
    /// <summary>The serializer's number on the wire and in journals.</summary>
    public const int Id = 7300;

    /// <summary>Made by the actor system.</summary>
    public AkkaHaSerializer(ExtendedActorSystem system)
        : base(system)
    {
    }

    /// <summary>The HOCON that registers this serializer, binds all its types, and guards the serializers that go by names of types.</summary>
    public static string Configuration { get; } = string.Join('\n',
    [
        "akka.actor {",
        "  serializers.akkaha = \"AkkaHa.Protocol.AkkaHaSerializer, AkkaHa.Protocol\"",
        "  serialization-bindings {",
        .. Codecs.All.Select(c => $"    \"{c.Type.FullName}, {c.Type.Assembly.GetName().Name}\" = akkaha"),
        "  }",
        "}",
        GuardedSerializer.Configuration,
    ]);

    /// <inheritdoc />
    public override int Identifier => Id;

    /// <inheritdoc />
    public override string Manifest(object o) => WireFormat.ManifestOf(o);

    /// <inheritdoc />
    public override byte[] ToBinary(object obj) => WireFormat.Write(obj);

    /// <inheritdoc />
    public override object FromBinary(byte[] bytes, string manifest) => WireFormat.Read(manifest, bytes);
}

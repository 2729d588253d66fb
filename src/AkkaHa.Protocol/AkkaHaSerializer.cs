using Akka.Actor;
using Akka.Serialization;
using AkkaHa.Protocol.Wire;

namespace AkkaHa.Protocol;

/// <summary>
/// Serializes every AkkaHa message and journal event as protobuf. The manifest selects the type from a fixed list, so a
/// peer cannot make a node look up a type. An unknown manifest or a malformed body is an error.
/// </summary>
internal sealed class AkkaHaSerializer : SerializerWithStringManifest
{
    /// <summary>The serializer id on the wire and in journals.</summary>
    public const int Id = 7300;

    public AkkaHaSerializer(ExtendedActorSystem system)
        : base(system)
    {
    }

    /// <summary>
    /// The HOCON that registers this serializer, binds its types, and guards the serializers that look up types by
    /// name.
    /// </summary>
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

    public override int Identifier => Id;

    public override string Manifest(object o) => WireFormat.ManifestOf(o);

    public override byte[] ToBinary(object obj) => WireFormat.Write(obj);

    public override object FromBinary(byte[] bytes, string manifest) => WireFormat.Read(manifest, bytes);
}

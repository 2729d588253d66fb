using System.Collections.Frozen;
using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Configuration;
using Akka.Serialization;

namespace AkkaHa.Protocol;

/// <summary>
/// Replaces an Akka.NET serializer that would instantiate or look up any type that a peer names. It allows only the
/// manifests that nodes need, and refuses all others in both directions.
/// </summary>
internal sealed class GuardedSerializer : SerializerWithStringManifest
{
    private const string Remote = "Akka.Remote.Serialization.{0}, Akka.Remote";
    private const string Persistence = "Akka.Persistence.Serialization.{0}, Akka.Persistence";

    // Name is the key in Akka.NET's configuration. An entry that wraps no serializer refuses everything.
    private static readonly (string Name, int Id, string Guarded, string[] Manifests)[] _replacements =
    [
        // These accept arbitrary types: JSON, protobuf, actor classes and generic messages.
        ("json", 1, "", []),
        ("proto", 2, "", []),
        ("daemon-create", 3, "", []),
        ("reliable-delivery", 36, "", []),
        // These use no manifest, but would look up the type if a peer sent one.
        ("\"null\"", 0, "Akka.Serialization.NullSerializer, Akka", [""]),
        ("bytes", 4, "Akka.Serialization.ByteArraySerializer, Akka", [""]),
        ("akka-containers", 6, string.Format(null, Remote, "MessageContainerSerializer"), [""]),
        // Excludes failures, which can carry any exception, and messages that only remote deployment needs.
        ("akka-misc", 16, string.Format(null, Remote, "MiscMessageSerializer"),
            ["ID", "AID", "AR", "PP", "K", "RWHB", "RWHR", "STS"]),
        ("akka-system-msg", 22, string.Format(null, Remote, "SystemMessageSerializer"),
            [.. new[] { "Watch", "Unwatch", "DeathWatchNotification", "Terminate" }
                .Select(name => $"Akka.Dispatch.SysMsg.{name}, Akka")]),
        // Excludes FSM snapshots, which are generic over any type.
        ("akka-persistence-message", 7, string.Format(null, Persistence, "PersistenceMessageSerializer"),
            [.. new[] { "Persistent", "AtomicWrite", "AtLeastOnceDeliverySnapshot", "Fsm.PersistentFSM+StateChangeEvent" }
                .Select(name => $"Akka.Persistence.{name}, Akka.Persistence")]),
        ("akka-persistence-snapshot", 8, string.Format(null, Persistence, "PersistenceSnapshotSerializer"),
            ["Akka.Persistence.Serialization.Snapshot, Akka.Persistence"]),
    ];

    private readonly Serializer? _guarded;
    private readonly FrozenSet<string> _manifests;

    /// <summary>Called by the actor system with the settings of the replaced serializer.</summary>
    public GuardedSerializer(ExtendedActorSystem system, Config settings)
        : base(system)
    {
        var replacement = _replacements.Single(p => p.Id == settings.GetInt("identifier"));
        Identifier = replacement.Id;
        _manifests = replacement.Manifests.ToFrozenSet(StringComparer.Ordinal);
        // A program without that assembly has none of its messages either.
        _guarded = Type.GetType(replacement.Guarded) is { } type ? (Serializer?)Activator.CreateInstance(type, system) : null;
    }

    /// <summary>The HOCON that substitutes this class for Akka.NET's own serializers.</summary>
    public static string Configuration { get; } = string.Join('\n',
    [
        // Akka.NET would warn about the override at each start.
        "akka.log-serializer-override-on-start = off",
        .. _replacements.Select(p => FormattableString.Invariant($$"""
            akka.actor.serializers.{{p.Name}} = "{{typeof(GuardedSerializer).FullName}}, AkkaHa.Protocol"
            akka.actor.serialization-settings.{{p.Name}}.identifier = {{p.Id}}
            """)),
    ]);

    public override int Identifier { get; }

    public override string Manifest(object o) =>
        Allowed(o, out var manifest) is null ? throw Refused(o.GetType().FullName) : manifest;

    public override byte[] ToBinary(object obj) => (Allowed(obj, out _) ?? throw Refused(obj.GetType().FullName)).ToBinary(obj);

    public override object FromBinary(byte[] bytes, string? manifest)
    {
        manifest ??= "";
        if (_guarded is null || !_manifests.Contains(manifest))
            throw Refused(manifest);
        return _guarded is SerializerWithStringManifest named
            ? named.FromBinary(bytes, manifest)
            : _guarded.FromBinary(bytes, manifest.Length == 0 ? null : Type.GetType(manifest, throwOnError: true));
    }

    private Serializer? Allowed(object message, out string manifest)
    {
        manifest = _guarded is null ? "" : Akka.Serialization.Serialization.ManifestFor(_guarded, message);
        return _manifests.Contains(manifest) ? _guarded : null;
    }

    private static SerializationException Refused(string? what) => new($"'{what}' is nothing that nodes send each other.");
}

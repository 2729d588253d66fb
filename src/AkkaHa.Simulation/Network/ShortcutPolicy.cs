using System.Runtime.InteropServices;
using Akka.Actor;
using AkkaHa.Protocol;

namespace AkkaHa.Simulation.Network;

/// <summary>
/// Decides which messages between nodes skip serialization: those that are plain, immutable data. A sample of each type
/// still goes through Akka.Remote, so that serialization bugs show up.
/// </summary>
internal sealed class ShortcutPolicy
{
    private const int SerializeEvery = 17;

    // Frequent types, such as heartbeats, are sampled less often.
    private const int FrequentFrom = 1_000;
    private const int FrequentSerializeEvery = 100 * SerializeEvery;

    // Akka.Cluster's periodic messages. Its other messages handle joining and leaving.
    private static readonly string[] _periodicClusterMessages = ["Heartbeat", "HeartbeatRsp", "GossipStatus", "GossipEnvelope"];

    private readonly Dictionary<Type, Kind> _kinds = [];

    /// <summary>Whether the message skips serialization this time.</summary>
    public bool Allows(ActorSystem sender, object message)
    {
        var content = message is ActorSelectionMessage selection ? selection.Message : message;
        ref var kind = ref CollectionsMarshal.GetValueRefOrAddDefault(_kinds, content.GetType(), out var isKnown);
        if (!isKnown)
            kind.IsData = IsData(sender, content);
        return kind.IsData && ++kind.Count % (kind.Count < FrequentFrom ? SerializeEvery : FrequentSerializeEvery) != 0;
    }

    private static bool IsData(ActorSystem sender, object message) =>
        message.GetType() is { Namespace: "Akka.Cluster" } type
            ? _periodicClusterMessages.Contains(type.Name)
            : sender.Serialization.FindSerializerFor(message) is AkkaHaSerializer;

    private struct Kind
    {
        public bool IsData;
        public int Count;
    }
}

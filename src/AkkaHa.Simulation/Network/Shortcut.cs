using System.Buffers.Binary;
using Akka.Actor;
using Akka.Event;
using Akka.Serialization;

namespace AkkaHa.Simulation.Network;

/// <summary>An unserialized message. Both actor references belong to the sender's actor system.</summary>
internal sealed record Parcel(object Message, ShortcutRef Recipient, IActorRef? Sender);

/// <summary>
/// A path between two actor systems that bypasses Akka.Remote, whose five actors per message took half of a run's time.
/// It is open while Akka.Remote's current connection is known, and preserves message order.
/// </summary>
internal sealed class Shortcut(SimulatedTransport from, Address to)
{
    private static readonly TimeSpan SignpostEvery = TimeSpan.FromSeconds(1);

    private SimulatedConnection.End? _connection;
    private RemoteSignpostRef? _there;
    private TimeSpan _lastRemoteSend = TimeSpan.MinValue;
    private TimeSpan _lastSignpost = -SignpostEvery;

    private bool IsOpen => _connection is { IsClosed: false };

    /// <summary>Sends a message directly. Returns false if it has to go through Akka.Remote.</summary>
    public bool TrySend(ShortcutRef recipient, object message, IActorRef? sender)
    {
        // To keep the order: Akka.Remote has written its earlier messages only once time has advanced.
        if (IsOpen && from.Process.HasDone(_lastRemoteSend) && from.Network.ShortcutPolicy.Allows(from.System, message))
        {
            _connection!.HandOver(new Parcel(message, recipient, sender));
            return true;
        }

        NoteRemoteSend();
        return false;
    }

    public void NoteRemoteSend() => _lastRemoteSend = from.Process.Loop.Elapsed;

    /// <summary>If the connection is unknown, sends a signpost behind the messages passed to Akka.Remote.</summary>
    public void Probe()
    {
        var now = from.Process.Loop.Elapsed;
        if (IsOpen || now - _lastSignpost < SignpostEvery)
            return;
        _lastSignpost = now;
        _there ??= new RemoteSignpostRef(from, to);
        _there.Tell(new Signpost(this), ActorRefs.NoSender);
    }

    /// <summary>
    /// Closes the shortcut when Akka.Remote switches to another connection. Nobody may be reading that one, and then
    /// the peer must miss the heartbeats.
    /// </summary>
    public void RemoteUses(SimulatedConnection.End connection)
    {
        if (_connection != connection)
            _connection = null;
    }

    /// <summary>Called when the peer has read a signpost from this connection.</summary>
    private void Opens(SimulatedConnection.End connection) => _connection = connection;

    /// <summary>A probe message that goes through Akka.Remote to find out which connection it uses.</summary>
    internal sealed class Signpost(Shortcut shortcut) : IDeadLetterSuppression
    {
        public SimulatedConnection.End? Connection { get; set; }

        /// <summary>Called just before Akka.Remote writes it to a connection.</summary>
        public void OnSending() => shortcut.From.OutgoingSignpost = this;

        public void OnReceived()
        {
            if (Connection is not null)
                shortcut.Opens(Connection);
        }
    }

    private SimulatedTransport From => from;

    /// <summary>Refers to no existing actor, because a signpost only has to be deserialized.</summary>
    private sealed class RemoteSignpostRef(SimulatedTransport from, Address to) : Akka.Remote.RemoteActorRef(
        from.ActorRefs.Transport, from.ActorRefs.DefaultAddress, new RootActorPath(to) / "signpost",
        Akka.Actor.ActorRefs.Nobody, Props.None, Deploy.None);
}

/// <summary>Serializes a signpost as a number, because the receiver needs the original object.</summary>
internal sealed class SignpostSerializer(ExtendedActorSystem system) : Serializer(system)
{
    private readonly Dictionary<long, Shortcut.Signpost> _signposts = system.Settings.Setup.Get<NetworkSetup>().Value.Network.Signposts;

    public override int Identifier => 4401;

    public override bool IncludeManifest => false;

    public override byte[] ToBinary(object obj)
    {
        var signpost = (Shortcut.Signpost)obj;
        signpost.OnSending();
        var number = _signposts.Count + 1L;
        _signposts.Add(number, signpost);
        var bytes = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(bytes, number);
        return bytes;
    }

    public override object FromBinary(byte[] bytes, Type? type)
    {
        var signpost = _signposts[BinaryPrimitives.ReadInt64LittleEndian(bytes)];
        signpost.OnReceived();
        return signpost;
    }
}

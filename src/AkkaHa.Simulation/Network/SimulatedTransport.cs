using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Configuration;
using Akka.Remote;
using Akka.Remote.Transport;
using AkkaHa.Node.Remoting;
using AkkaHa.Simulation.Engine;

namespace AkkaHa.Simulation.Network;

/// <summary>
/// Replaces the TCP transport (<c>akka.remote.dot-netty.tcp.transport-class</c>). It uses the same settings, and closes
/// connections as <see cref="NodeTransport"/> does.
/// </summary>
internal sealed class SimulatedTransport : Transport, IPeerConnections
{
    private const int MaxCachedRefs = 1000;

    private readonly Dictionary<Address, Shortcut> _shortcuts = [];
    private readonly Dictionary<IActorRef, IInternalActorRef> _refCache = new(ReferenceEqualityComparer.Instance);
    private readonly TaskCompletionSource<IAssociationEventListener> _listener = new();

    public SimulatedTransport(ActorSystem system, Config config)
    {
        System = system;
        Config = config;
        SchemeIdentifier = "tcp";
        MaximumPayloadBytes = config.GetByteSize("maximum-frame-size", null)
            ?? throw new ConfigurationException("maximum-frame-size is missing.");
        Address = new Address("tcp", system.Name, config.GetString("hostname"), config.GetInt("port"));
        DialTimeout = config.GetTimeSpan("dial-timeout");
        Process = ProcessSetup.Of(system.Settings);
        Network = system.Settings.Setup.Get<NetworkSetup>().Value.Network;
        ActorRefs = (RemoteActorRefProvider)((ExtendedActorSystem)system).Provider;
        if (ActorRefs is SimulatedActorRefProvider provider)
            provider.Network = this;
    }

    public SimulatedNetwork Network { get; }

    public RemoteActorRefProvider ActorRefs { get; }

    public Address Address { get; }

    public string Host => Address.Host;

    public TimeSpan DialTimeout { get; }

    public SimulatedProcess Process { get; }

    /// <summary>The signpost that Akka.Remote is writing to a connection.</summary>
    public Shortcut.Signpost? OutgoingSignpost { get; set; }

    public Callers Callers { get; } = new();

    public bool IsListening => _listener.Task.IsCompletedSuccessfully;

    public override Task<(Address, TaskCompletionSource<IAssociationEventListener>)> Listen()
    {
        Network.Listen(this);
        ((ExtendedActorSystem)System).SystemActorOf(Props.Create(() => new ConnectionKeeper(this)), "connections");
        return Task.FromResult((Address, _listener));
    }

    public override bool IsResponsibleFor(Address remote) => true;

    public override Task<AssociationHandle> Associate(Address remoteAddress)
    {
        Callers.Dial(FormattableString.Invariant($"{remoteAddress.Host}:{remoteAddress.Port}"));
        return Network.Dial(this, remoteAddress);
    }

    public bool IsFlowing(Address peer)
    {
        var ends = Network.EndsOf(this).Where(e => e.There.Host == peer.Host).ToList();
        return ends.Exists(e => Process.Loop.Elapsed - e.ReceivedAt < NodeTransport.FlowPause) && !ends.Exists(e => e.Out.IsBlocked);
    }

    // Simulated connections have no window that a slow link could shrink.
    public TimeSpan DelayOf(Address peer) => TimeSpan.Zero;

    public void Reconnect(Address peer)
    {
        foreach (var end in Network.EndsOf(this).Where(e => e.There.Host == peer.Host).ToList())
            end.Abort();
    }

    public override Task<bool> Shutdown()
    {
        Network.Forget(this);
        return Task.FromResult(true);
    }

    public void Accept(AssociationHandle connection) => _listener.Task.Result.Notify(new InboundAssociation(connection));

    public Shortcut ShortcutTo(Address address)
    {
        if (!_shortcuts.TryGetValue(address, out var shortcut))
            _shortcuts[address] = shortcut = new Shortcut(this, address);
        return shortcut;
    }

    /// <summary>Delivers a message to its recipient, as Akka.Remote does after deserializing one.</summary>
    public void Deliver(Parcel parcel)
    {
        var home = parcel.Recipient.LocalAddressToUse;
        var recipient = parcel.Recipient.Path is RootActorPath ? ActorRefs.RootGuardian : LocalRef(parcel.Recipient, home);
        var sender = parcel.Sender is null ? System.DeadLetters : LocalRef(parcel.Sender, home);
        if (parcel.Message is ActorSelectionMessage selection)
            DeliverSelection(null, recipient, sender, selection);
        else
            recipient.Tell(parcel.Message, sender);
    }

    /// <summary>Translates another actor system's reference into one of this system.</summary>
    private IInternalActorRef LocalRef(IActorRef there, Address home)
    {
        if (_refCache.TryGetValue(there, out var name))
            return name;
        var path = there.Path;
        var serialized = string.IsNullOrEmpty(path.Address.Host)
            ? path.ToSerializationFormatWithAddress(home)
            : path.ToSerializationFormat();
        name = ActorRefs.ResolveActorRefWithLocalAddress(serialized, ActorRefs.DefaultAddress);
        // Not cached: a missing actor may appear later, and a path without a UID may mean another actor next time.
        if (path.Uid == ActorCell.UndefinedUid || name is MinimalActorRef)
            return name;
        if (_refCache.Count >= MaxCachedRefs)
            _refCache.Clear();
        return _refCache[there] = name;
    }

    [UnsafeAccessor(UnsafeAccessorKind.StaticMethod, Name = "DeliverSelection")]
    private static extern void DeliverSelection(
        ActorSelection? type, IInternalActorRef anchor, IActorRef? sender, ActorSelectionMessage selection);
}

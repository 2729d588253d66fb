using Akka.Actor;
using Akka.Cluster;
using Akka.Dispatch.SysMsg;
using Akka.Event;
using Akka.Remote;

namespace AkkaHa.Simulation.Network;

/// <summary>Creates remote actor references that can bypass Akka.Remote (<c>akka.actor.provider</c>).</summary>
internal sealed class SimulatedActorRefProvider(string systemName, Settings settings, EventStream eventStream)
    : ClusterActorRefProvider(systemName, settings, eventStream)
{
    /// <summary>Null until the actor system has created its transport.</summary>
    public SimulatedTransport? Network { get; set; }

    /// <inheritdoc/>
    protected override IInternalActorRef CreateRemoteRef(ActorPath actorPath, Address localAddress) =>
        new ShortWayRef(this, localAddress, actorPath);
}

/// <summary>An actor on another node.</summary>
internal sealed class ShortWayRef(SimulatedActorRefProvider provider, Address local, ActorPath path)
    : RemoteActorRef(provider.Transport, local, path, ActorRefs.Nobody, Props.None, Deploy.None)
{
    private ShortWay? _way;

    private ShortWay? Way => _way ??= provider.Network?.WayTo(Path.Address);

    /// <inheritdoc/>
    public override void SendSystemMessage(ISystemMessage message)
    {
        Way?.RemoteTakes();
        base.SendSystemMessage(message);
    }

    /// <inheritdoc/>
    protected override void TellInternal(object message, IActorRef sender)
    {
        if (Way?.Takes(this, message, sender) == true)
            return;
        base.TellInternal(message, sender);
        Way?.Explore();
    }
}

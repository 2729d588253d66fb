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

    protected override IInternalActorRef CreateRemoteRef(ActorPath actorPath, Address localAddress) =>
        new ShortcutRef(this, localAddress, actorPath);
}

/// <summary>An actor on another node.</summary>
internal sealed class ShortcutRef(SimulatedActorRefProvider provider, Address local, ActorPath path)
    : RemoteActorRef(provider.Transport, local, path, ActorRefs.Nobody, Props.None, Deploy.None)
{
    private Shortcut? _shortcut;

    private Shortcut? Shortcut => _shortcut ??= provider.Network?.ShortcutTo(Path.Address);

    public override void SendSystemMessage(ISystemMessage message)
    {
        Shortcut?.NoteRemoteSend();
        base.SendSystemMessage(message);
    }

    protected override void TellInternal(object message, IActorRef sender)
    {
        if (Shortcut?.TrySend(this, message, sender) == true)
            return;
        base.TellInternal(message, sender);
        Shortcut?.Probe();
    }
}

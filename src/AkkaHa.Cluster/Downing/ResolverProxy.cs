using Akka.Actor;

namespace AkkaHa.Cluster.Downing;

/// <summary>
/// Gives this node's resolver a fixed path for other members to use. Akka.Cluster starts and restarts the resolver
/// under a path that is not part of its API.
/// </summary>
internal sealed class ResolverProxy : ReceiveActor
{
    private IActorRef? _resolver;

    public ResolverProxy()
    {
        Receive<RegisterResolver>(here =>
        {
            if (_resolver is { } before && !before.Equals(here.Resolver))
                Context.Unwatch(before);
            _resolver = Context.Watch(here.Resolver);
        });
        Receive<Terminated>(gone => _resolver = gone.ActorRef.Equals(_resolver) ? null : _resolver);
        ReceiveAny(message =>
        {
            if (_resolver is { } resolver)
                resolver.Forward(message);
            else if (message is ResolverStatusRequest)
                Sender.Tell(new ResolverStatus("members are downed by a strategy of the actor runtime"));
        });
    }
}

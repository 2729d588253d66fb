using Akka.Actor;

namespace AkkaHa.Cluster.Downing;

/// <summary>
/// Where the resolvers of other members find this node's. The cluster itself starts the resolver, and starts it anew if it fails, under a
/// path that is no part of its API; this actor has a fixed one.
/// </summary>
internal sealed class ResolverProxy : ReceiveActor
{
    private IActorRef? _resolver;

    /// <summary>A proxy for a resolver that has not started yet.</summary>
    public ResolverProxy()
    {
        Receive<ResolverHere>(here =>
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

using Akka.Actor;

namespace AkkaHa.Cluster.StateLog;

/// <summary>
/// Chooses the replica's actor at each of its starts. A persistent actor would open even a damaged journal, and
/// Akka.NET's plugin does not recover from that.
/// </summary>
internal sealed class ReplicaProducer(Func<ActorBase> create) : IIndirectActorProducer
{
    public Type ActorType => typeof(ReplicaActor);

    public ActorBase Produce() => create();

    public void Release(ActorBase actor)
    {
    }
}

using Akka.Actor.Setup;

namespace AkkaHa.Cluster;

/// <summary>Passes the node's context to the split-brain resolver, which the actor system creates itself.</summary>
internal sealed class NodeSetup(NodeContext node) : Setup
{
    public NodeContext Node { get; } = node;
}

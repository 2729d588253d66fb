using Akka.Actor;
using Akka.Cluster;
using Akka.Configuration;

namespace AkkaHa.Cluster.Downing;

/// <summary>
/// Downs members by <see cref="Core.Membership.VoteMajority"/>. To enable it, set
/// <c>akka.cluster.downing-provider-class</c> to <see cref="ClassName"/>, and create the actor system with a
/// <see cref="NodeSetup"/>.
/// </summary>
internal sealed class VoteMajorityProvider : IDowningProvider
{
    public const string ClassName = "AkkaHa.Cluster.Downing.VoteMajorityProvider, AkkaHa.Cluster";

    private readonly Akka.Cluster.Cluster _cluster;
    private readonly NodeContext _node;

    /// <summary>Called by Akka.Cluster.</summary>
    public VoteMajorityProvider(ActorSystem system, Akka.Cluster.Cluster cluster)
    {
        _cluster = cluster;
        var setup = system.Settings.Setup.Get<NodeSetup>();
        _node = setup.HasValue
            ? setup.Value.Node
            : throw new ConfigurationException(
                $"{ClassName} needs an actor system created with a {nameof(NodeSetup)}, "
                + "because it counts the cluster's votes.");
    }

    /// <inheritdoc />
    public TimeSpan DownRemovalMargin => _node.Resolver.StableAfter;

    /// <inheritdoc />
    public Props DowningActorProps =>
        new NodeProps(_node).Resolver().WithDispatcher(_cluster.Settings.UseDispatcher).WithDeploy(Deploy.Local);
}

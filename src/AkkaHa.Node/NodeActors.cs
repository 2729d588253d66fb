using Akka.Actor;
using Akka.Cluster.Tools.Client;
using Akka.Cluster.Tools.Singleton;
using Akka.Pattern;
using AkkaHa.Cluster;
using AkkaHa.Cluster.Bootstrap;
using AkkaHa.Cluster.ConfigSync;
using AkkaHa.Cluster.Crm;
using AkkaHa.Cluster.Downing;
using AkkaHa.Cluster.Events;
using AkkaHa.Cluster.Fencing;
using AkkaHa.Cluster.Gateway;
using AkkaHa.Cluster.Leases;
using AkkaHa.Cluster.Lrm;
using AkkaHa.Cluster.Membership;
using AkkaHa.Cluster.Quorum;
using AkkaHa.Cluster.StateLog;
using AkkaHa.Cluster.Storage;

namespace AkkaHa.Node;

/// <summary>Starts the top-level actors of a node in an actor system.</summary>
public static class NodeActors
{
    /// <summary>
    /// Epochs exclude a second CRM, so the singleton needs no removal margin. Zero would fall back to the resolver's
    /// stable-after.
    /// </summary>
    internal static readonly TimeSpan RemovalMargin = TimeSpan.FromMilliseconds(1);

    /// <summary>The name of the LRM actor below its backoff supervisor.</summary>
    internal const string LrmManager = "manager";

    /// <summary>Starts all of a node's actors. They begin to form or join a cluster at once.</summary>
    public static void Start(ActorSystem system, NodeContext node)
    {
        var events = system.ActorOf(Props.Create(() => new EventLog(node.Self, node.Events, node.Alert)), ActorNames.Events);
        var membership = system.ActorOf(Props.Create(() => new MembershipObserver(node, events)), ActorNames.Membership);
        system.ActorOf(Props.Create(() => new ResolverProxy()), ActorNames.Resolver);
        var grants = system.ActorOf(Props.Create(() => new GrantActor(node)), ActorNames.Grants);
        var replica = system.ActorOf(Restarting(Props.Create(() => new ReplicaActor(node, grants)), "replica"), ActorNames.Replica);
        var bootstrap = system.ActorOf(Props.Create(() => new BootstrapActor(node, membership)), ActorNames.Bootstrap);
        if (node.Voters.Contains(node.Self) && !node.IsArbiter)
        {
            system.ActorOf(
                ClusterSingletonManager.Props(
                    Props.Create(() => new CrmActor(node, replica, membership, events)),
                    PoisonPill.Instance,
                    ClusterSingletonManagerSettings.Create(system)
                        .WithSingletonName(ActorNames.CrmSingleton)
                        .WithRole(ResolverActor.CrmRole)
                        .WithRemovalMargin(RemovalMargin)),
                ActorNames.CrmManager);
        }

        var settings = ClusterSingletonProxySettings.Create(system)
            .WithSingletonName(ActorNames.CrmSingleton)
            .WithRole(ResolverActor.CrmRole)
            .WithSingletonIdentificationInterval(TimeSpan.FromMilliseconds(200));
        var crm = system.ActorOf(ClusterSingletonProxy.Props($"/user/{ActorNames.CrmManager}", settings), "crm-proxy");
        // No buffering: a command that has timed out for its operator must not run after a later one.
        var commands = system.ActorOf(
            ClusterSingletonProxy.Props($"/user/{ActorNames.CrmManager}", settings.WithBufferSize(0)), "crm-commands");
        if (!node.IsArbiter)
        {
            Action start = () =>
            {
                var lease = system.ActorOf(Props.Create(() => new LeaseActor(node)), ActorNames.Lease);
                system.ActorOf(Restarting(Props.Create(() => new LrmActor(node, crm, lease)), LrmManager), ActorNames.Lrm);
            };
            system.ActorOf(Props.Create(() => new RestartLeaseActor(node, start)), "take-over");
        }

        system.ActorOf(Props.Create(() => new StorageActor(node, membership, events)), ActorNames.Storage);
        if (!node.IsArbiter && node.LeaseGuard.Freeze is { } freeze)
            system.ActorOf(Props.Create(() => new FreezeActor(node, freeze, events)), "freeze");
        if (node.Concerns is not null)
            system.ActorOf(Props.Create(() => new ConcernActor(node, events)), "concerns");
        if (node.Sentry is not null)
            system.ActorOf(Props.Create(() => new SentryActor(node, events)), "sentry");
        var fenceTest = system.ActorOf(Props.Create(() => new FenceTestActor(node, events)), ActorNames.FenceTest);
        system.ActorOf(Props.Create(() => new FenceRelayActor(node)), ActorNames.FenceRelay);
        if (node.StorageFence is { } storageFence)
            system.ActorOf(Props.Create(() => new StorageClientActor(storageFence, events)), ActorNames.StorageClients);
        var gateway = system.ActorOf(
            Props.Create(() => new GatewayActor(node, commands, replica, bootstrap, membership, events, fenceTest)),
            ActorNames.Gateway);
        system.ActorOf(Props.Create(() => new QuorumActor(node, commands, membership)), ActorNames.Quorum);
        system.ActorOf(Props.Create(() => new DepartureActor(node, replica)), ActorNames.Departure);
        if (node.ConfigStore is not null)
            system.ActorOf(Props.Create(() => new ConfigActor(node, commands, replica, membership, events)), ActorNames.Config);
        ClusterClientReceptionist.Get(system).RegisterService(gateway);
    }

    /// <summary>Restarts a failed actor with backoff, for example on a full disk or a hung hypervisor.</summary>
    private static Props Restarting(Props child, string name) => BackoffSupervisor.Props(
        Backoff.OnStop(child, name, TimeSpan.FromMilliseconds(200), TimeSpan.FromSeconds(10), 0.1, -1)
            .WithDefaultStoppingStrategy());
}

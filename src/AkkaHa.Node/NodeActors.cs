using Akka.Actor;
using Akka.Cluster.Tools.Client;
using Akka.Cluster.Tools.Singleton;
using Akka.Pattern;
using AkkaHa.Cluster;
using AkkaHa.Cluster.Downing;
using AkkaHa.Cluster.Events;
using AkkaHa.Cluster.Fencing;
using AkkaHa.Cluster.Gateway;
using AkkaHa.Cluster.Lrm;
using AkkaHa.Cluster.Membership;

namespace AkkaHa.Node;

/// <summary>Starts the top-level actors of a node in an actor system.</summary>
internal static class NodeActors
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
        var props = new NodeProps(node);
        var events = system.ActorOf(props.Events(), ActorNames.Events);
        var membership = system.ActorOf(props.Membership(events), ActorNames.Membership);
        membership.Tell(WatchMembership.Instance, events);
        system.ActorOf(Props.Create(() => new ResolverProxy()), ActorNames.Resolver);
        var grants = system.ActorOf(props.Grants(), ActorNames.Grants);
        var replica = system.ActorOf(Restarting(props.Replica(grants), "replica"), ActorNames.Replica);
        system.ActorOf(props.Storage(membership, events), ActorNames.Storage);
        var marks = node.Marks is null ? null : system.ActorOf(props.Marks(membership), ActorNames.Marks);
        var bootstrap = system.ActorOf(props.Bootstrap(membership, marks), ActorNames.Bootstrap);
        if (node.Voters.Contains(node.Self) && !node.IsArbiter)
        {
            var manager = system.ActorOf(
                ClusterSingletonManager.Props(
                    props.Crm(replica, membership, events),
                    PoisonPill.Instance,
                    ClusterSingletonManagerSettings.Create(system)
                        .WithSingletonName(ActorNames.CrmSingleton)
                        .WithRole(ResolverActor.CrmRole)
                        .WithRemovalMargin(RemovalMargin)),
                ActorNames.CrmManager);
            manager.Tell(new FSMBase.SubscribeTransitionCallBack(bootstrap));
        }

        var settings = ClusterSingletonProxySettings.Create(system)
            .WithSingletonName(ActorNames.CrmSingleton)
            .WithRole(ResolverActor.CrmRole)
            .WithSingletonIdentificationInterval(TimeSpan.FromMilliseconds(200));
        var crm = system.ActorOf(ClusterSingletonProxy.Props($"/user/{ActorNames.CrmManager}", settings), "crm-proxy");
        // No buffering: a command that has timed out for its operator must not run after a later one.
        var commands = system.ActorOf(
            ClusterSingletonProxy.Props($"/user/{ActorNames.CrmManager}", settings.WithBufferSize(0)),
            ActorNames.CrmCommands);
        if (!node.IsArbiter)
        {
            Action start = () =>
            {
                var lease = system.ActorOf(props.Lease(), ActorNames.Lease);
                system.ActorOf(Restarting(props.Lrm(crm, lease), LrmManager), ActorNames.Lrm);
            };
            system.ActorOf(props.RestartLease(start), "take-over");
        }

        if (!node.IsArbiter && node.LeaseGuard.Freeze is { } freeze)
            system.ActorOf(props.Freeze(freeze, events), "freeze");
        if (node.Concerns is { HasPeriodicChecks: true } concerns)
            system.ActorOf(Props.Create(() => new ConcernActor(node.Self, concerns, events)), "concerns");
        if (node.Sentry is { } sentry)
            system.ActorOf(Props.Create(() => new SentryActor(node.Self, sentry, events)), "sentry");
        var fenceTest = system.ActorOf(props.FenceTest(events), ActorNames.FenceTest);
        system.ActorOf(props.FenceRelay(), ActorNames.FenceRelay);
        if (node.StorageFence is { } storageFence)
            system.ActorOf(Props.Create(() => new StorageClientActor(storageFence, events)), ActorNames.StorageClients);
        if (node.Ceph is { } ceph)
            system.ActorOf(Props.Create(() => new CephMonitorActor(ceph)), ActorNames.CephMonitor);
        var gateway = system.ActorOf(
            props.Gateway(commands, replica, bootstrap, membership, events, fenceTest), ActorNames.Gateway);
        system.ActorOf(props.Quorum(commands, membership), ActorNames.Quorum);
        system.ActorOf(props.Departure(replica), ActorNames.Departure);
        system.ActorOf(props.DrillPower(commands), ActorNames.DrillPower);
        if (node.Rehearsals is { } rehearsals)
            system.ActorOf(Props.Create(() => new RehearsalActor(rehearsals)), ActorNames.Rehearsal);
        if (node.ShutdownHost is { } host)
            system.ActorOf(props.Shutdown(host, commands, events), ActorNames.Shutdown);
        if (node.ConfigStore is not null)
            system.ActorOf(props.Config(commands, replica, membership, events), ActorNames.Config);
        if (node.Credentials is { } credentials)
            system.ActorOf(props.Credentials(credentials, commands, membership, events), ActorNames.Credentials);
        if (node.AnswerHostRequest is { } answer)
            system.ActorOf(Props.Create(() => new HostRequestActor(node.Self, answer)), ActorNames.Host);
        ClusterClientReceptionist.Get(system).RegisterService(gateway);
    }

    /// <summary>Restarts a failed actor with backoff, for example on a full disk or a hung hypervisor.</summary>
    private static Props Restarting(Props child, string name) => BackoffSupervisor.Props(
        Backoff.OnStop(child, name, TimeSpan.FromMilliseconds(200), TimeSpan.FromSeconds(10), 0.1, -1)
            .WithDefaultStoppingStrategy());
}

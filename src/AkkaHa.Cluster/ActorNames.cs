using Akka.Actor;

namespace AkkaHa.Cluster;

/// <summary>The names of a node's top-level actors. They are part of the protocol between nodes.</summary>
internal static class ActorNames
{
    /// <summary>Finds or forms a cluster.</summary>
    public const string Bootstrap = "bootstrap";

    /// <summary>Tracks the cluster's membership.</summary>
    public const string Membership = "membership";

    /// <summary>The proxy of the split-brain resolver.</summary>
    public const string Resolver = "resolver";

    /// <summary>Handles operators' quorum requests.</summary>
    public const string Quorum = "quorum";

    /// <summary>Delays the daemon's shutdown while its vote is needed.</summary>
    public const string Departure = "departure";

    /// <summary>The event log.</summary>
    public const string Events = "events";

    /// <summary>The replica of the state log.</summary>
    public const string Replica = "statelog";

    /// <summary>Grants leases on behalf of this voter.</summary>
    public const string Grants = "grants";

    /// <summary>Renews this boot's lease.</summary>
    public const string Lease = "lease";

    public const string Lrm = "lrm";

    /// <summary>The manager of the CRM singleton.</summary>
    public const string CrmManager = "crm";

    /// <summary>The CRM singleton itself, below its manager.</summary>
    public const string CrmSingleton = "acting";

    /// <summary>Probes the storages.</summary>
    public const string Storage = "storage";

    /// <summary>Tests the fence devices.</summary>
    public const string FenceTest = "fence-test";

    /// <summary>Operates this node's fence devices on behalf of the CRM.</summary>
    public const string FenceRelay = "fence-relay";

    /// <summary>Registers the storage clients of the node's guests.</summary>
    public const string StorageClients = "storage-clients";

    /// <summary>Checks that the node's services still process messages.</summary>
    public const string Services = "services";

    /// <summary>Synchronizes the configuration files with the other nodes.</summary>
    public const string Config = "config";

    /// <summary>Answers operators.</summary>
    public const string Gateway = "gateway";

    /// <summary>Selects a top-level actor of this node by its name.</summary>
    public static ActorSelection Local(this IActorContext context, string actor) =>
        context.ActorSelection($"/user/{actor}");
}

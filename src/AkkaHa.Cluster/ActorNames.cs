using Akka.Actor;

namespace AkkaHa.Cluster;

/// <summary>The names of a node's top-level actors. They are part of the protocol between nodes.</summary>
internal static class ActorNames
{
    /// <summary>Finds or forms a cluster.</summary>
    public const string Bootstrap = "bootstrap";

    public const string Membership = "membership";

    public const string Resolver = "resolver";

    public const string Quorum = "quorum";

    /// <summary>Delays the daemon's shutdown while its vote is needed.</summary>
    public const string Departure = "departure";

    public const string Events = "events";

    public const string Replica = "statelog";

    /// <summary>Grants leases on behalf of this voter.</summary>
    public const string Grants = "grants";

    /// <summary>Renews this boot's lease.</summary>
    public const string Lease = "lease";

    public const string Lrm = "lrm";

    /// <summary>Carries out this host's part in a cluster shutdown.</summary>
    public const string Shutdown = "shutdown";

    /// <summary>The manager of the CRM singleton.</summary>
    public const string CrmManager = "crm";

    /// <summary>Forwards to the CRM, and drops what it cannot deliver.</summary>
    public const string CrmCommands = "crm-commands";

    /// <summary>The CRM singleton itself, below its manager.</summary>
    public const string CrmSingleton = "acting";

    /// <summary>Cuts another node's power for a drill.</summary>
    public const string DrillPower = "drill-power";

    /// <summary>Carries out this host's part in a rehearsal.</summary>
    public const string Rehearsal = "rehearsal";

    public const string Storage = "storage";

    internal const string Marks = "marks";

    public const string FenceTest = "fence-test";

    /// <summary>Operates this node's fence devices on behalf of the CRM.</summary>
    public const string FenceRelay = "fence-relay";

    /// <summary>Registers the storage clients of the node's guests.</summary>
    public const string StorageClients = "storage-clients";

    /// <summary>Calls elections through this host's Ceph monitor.</summary>
    internal const string CephMonitor = "ceph-monitor";

    /// <summary>Checks that the node's services still process messages.</summary>
    public const string Services = "services";

    /// <summary>Synchronizes the configuration files with the other nodes.</summary>
    public const string Config = "config";

    /// <summary>Keeps this node's copy of the revocations and tokens current.</summary>
    public const string Credentials = "credentials";

    /// <summary>Passes requests to this node's daemon, such as those for a renewal or a bug report.</summary>
    public const string Host = "host";

    /// <summary>Answers operators.</summary>
    public const string Gateway = "gateway";

    public static ActorSelection Local(this IActorContext context, string actor) =>
        context.ActorSelection($"/user/{actor}");
}

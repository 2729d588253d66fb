namespace AkkaHa.Core.Decisions.Placement;

/// <summary>What keeps a resource from running on a node.</summary>
internal enum Obstacle
{
    /// <summary>Nothing: it is feasible.</summary>
    None,

    /// <summary>The node is lost and not yet proven dead.</summary>
    Lost,

    /// <summary>The node is offline.</summary>
    Offline,

    /// <summary>The node is not a cluster member.</summary>
    NotMember,

    /// <summary>The failure detector cannot reach the node.</summary>
    Unreachable,

    /// <summary>The node's LRM has not reported in this session.</summary>
    Silent,

    /// <summary>The node is in maintenance.</summary>
    Maintenance,

    /// <summary>The node is about to shut down or reboot.</summary>
    Leaving,

    /// <summary>The node is about to be fenced, since a guest cannot be stopped there.</summary>
    Condemned,

    /// <summary>A drill targets the node, and must not risk this resource.</summary>
    Drill,

    /// <summary>A copy may be alive on another node.</summary>
    Copy,

    /// <summary>The resource is restricted to a group that the node is not in.</summary>
    Restricted,

    /// <summary>The node does not have one of its storages.</summary>
    StorageMissing,

    /// <summary>The node cannot reach one of its storages.</summary>
    StorageDown,

    /// <summary>A strict rule keeps it apart from a resource on the node.</summary>
    Apart,

    /// <summary>A strict rule keeps it together with resources on another node.</summary>
    Together,

    /// <summary>Too little memory is free.</summary>
    Memory,

    /// <summary>Too few CPUs are free.</summary>
    Cpus,

    /// <summary>Other guests there have a port, a device or the huge pages that it needs.</summary>
    Claim,

    /// <summary>The node lacks its driver, or something that the driver needs to start it.</summary>
    Driver,

    /// <summary>The node is not known to have its newest data.</summary>
    Data,
}

namespace AkkaHa.Core.Model;

/// <summary>The reasons why a guest that should run is not started. The status shows these names.</summary>
internal enum BlockerKind
{
    /// <summary>The cluster is disarmed.</summary>
    Disarmed,

    /// <summary>The guest is in error.</summary>
    Error,

    /// <summary>The guest was migrated outside AkkaHa, and no node runs it.</summary>
    MigratedAway,

    /// <summary>The guest is held for its node's reboot or shutdown.</summary>
    Frozen,

    /// <summary>A lost node may run the guest and is not proven off.</summary>
    FencePending,

    /// <summary>A node has left the membership and is not declared lost yet.</summary>
    NodeAbsent,

    /// <summary>A member has not yet answered whether it runs the guest.</summary>
    AnswerPending,

    /// <summary>That answer is overdue, and the start cannot do without it.</summary>
    AnswerOverdue,

    /// <summary>An offline host may have power, and the guest can be started there outside AkkaHa.</summary>
    HostMayBeOn,

    /// <summary>The power of a host that was off has to be read.</summary>
    PowerUnknown,

    /// <summary>A host that is shutting down still answers on the network.</summary>
    HostShuttingDown,

    /// <summary>The address of a host without a daemon has to be probed.</summary>
    HostUnprobed,

    /// <summary>A host answers on the network, and its daemon does not.</summary>
    HostWithoutDaemon,

    /// <summary>A host answers on the network, and its daemon has never joined.</summary>
    HostNeverJoined,

    /// <summary>A node runs the guest without an order, and that copy cannot be adopted yet.</summary>
    UnmanagedCopy,

    /// <summary>A node has a paused copy that looks like the target of a manual migration.</summary>
    IncomingCopy,

    /// <summary>Another process writes one of the guest's disks.</summary>
    DiskWriter,

    /// <summary>A kernel still holds writes to one of the guest's disks.</summary>
    PendingWrites,

    /// <summary>No node satisfies the placement constraints.</summary>
    NoNode,

    /// <summary>The boot order, a dependency or the start delay comes first.</summary>
    StartOrder,

    /// <summary>The chosen node is at its limit of concurrent starts.</summary>
    StartLimit,

    /// <summary>The start is ordered, and the node reports that it waits for something.</summary>
    NodePreparing,

    /// <summary>The platform works on the guest, or has locked it: a clone, backup, disk move or mount.</summary>
    PlatformOperation,

    /// <summary>The whole cluster is being shut down.</summary>
    ClusterShutdown,

    /// <summary>Expendable guests are shutting down to make room for it.</summary>
    RoomPending,

    /// <summary>One of its disks is also attached to another guest, which may run or is started first.</summary>
    BorrowedDisk,

    /// <summary>An image that its definition lacks is a newer overlay on one of its disks.</summary>
    UnseenOverlay,
}

/// <summary>What the CRM can do by itself to clear a blocker.</summary>
internal enum BlockerProbe
{
    /// <summary>Nothing: an event, time or an operator clears it.</summary>
    None,

    /// <summary>Ask the host's daemon to search for the guest.</summary>
    Search,

    /// <summary>Read the host's fence devices.</summary>
    Power,

    /// <summary>Connect to the host's address.</summary>
    Address,
}

namespace AkkaHa.Core.Model;

/// <summary>The actual state of a resource.</summary>
internal enum ActualState
{
    /// <summary>It runs nowhere, and no start is ordered.</summary>
    Stopped,

    /// <summary>A start is committed and ordered; the node has not confirmed it yet.</summary>
    Starting,

    /// <summary>Its node confirmed that it runs.</summary>
    Started,

    /// <summary>A stop is committed and ordered.</summary>
    Stopping,

    /// <summary>It is being migrated live.</summary>
    Migrating,

    /// <summary>It is stopped on one node to be started on another.</summary>
    Relocating,

    /// <summary>Its node is lost and not yet proven dead.</summary>
    Fence,

    /// <summary>It waits for a node to run on.</summary>
    Recovery,

    /// <summary>It is held for its node's reboot or shutdown, and restarts there.</summary>
    Frozen,

    /// <summary>It cannot run, for a recorded reason, until an operator acts or a transient cause passes.</summary>
    Error,
}

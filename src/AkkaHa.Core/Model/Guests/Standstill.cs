namespace AkkaHa.Core.Model;

/// <summary>Why a guest is paused while its process is alive.</summary>
public enum Standstill
{
    /// <summary>It is not paused.</summary>
    None,

    /// <summary>The node gives no reason. The guest may already have migrated to another node.</summary>
    Unsaid,

    /// <summary>It was paused manually.</summary>
    Paused,

    /// <summary>It has suspended itself to RAM.</summary>
    Asleep,

    /// <summary>One of its disks failed, or its storage is full.</summary>
    DiskError,

    /// <summary>Its own watchdog, set to pause it, has fired.</summary>
    Watchdog,

    /// <summary>Its kernel panicked.</summary>
    Panicked,

    /// <summary>It powered itself off.</summary>
    SwitchedOff,

    /// <summary>It runs on another node.</summary>
    MovedAway,

    /// <summary>Its hypervisor hit an internal error.</summary>
    Broken,

    /// <summary>It is the source of a manual migration, and may already run on the other host.</summary>
    Leaving,

    /// <summary>An operation of its platform has halted it, such as a restart, a backup or a save.</summary>
    PlatformTask,

    /// <summary>Its node holds it until it has a lease again.</summary>
    Held,
}

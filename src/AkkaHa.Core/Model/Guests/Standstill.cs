namespace AkkaHa.Core.Model;

/// <summary>Why a guest does nothing though its process lives.</summary>
public enum Standstill
{
    /// <summary>It does not stand still.</summary>
    None,

    /// <summary>The node does not say; all of it may be with another node already.</summary>
    Unsaid,

    /// <summary>Somebody has paused it.</summary>
    Paused,

    /// <summary>It has suspended itself to RAM.</summary>
    Asleep,

    /// <summary>A disk of it failed, or its storage is full.</summary>
    DiskError,

    /// <summary>Its own watchdog, set to pause it, has fired.</summary>
    Watchdog,

    /// <summary>Its kernel panicked.</summary>
    Panicked,

    /// <summary>It switched itself off.</summary>
    SwitchedOff,

    /// <summary>It runs on another node.</summary>
    MovedAway,

    /// <summary>Its hypervisor cannot go on with it.</summary>
    Broken,

    /// <summary>It is the source of a migration that HA has not ordered, and may run on the other host already.</summary>
    Leaving,

    /// <summary>A task of its platform is restarting, migrating or backing it up.</summary>
    PlatformTask,
}

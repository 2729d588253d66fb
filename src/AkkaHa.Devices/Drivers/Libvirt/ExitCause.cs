namespace AkkaHa.Devices.Drivers.Libvirt;

/// <summary>Why a domain's process exited, according to libvirt.</summary>
internal enum ExitCause
{
    /// <summary>It crashed or was killed.</summary>
    Failure,

    /// <summary>The guest powered itself off.</summary>
    Shutdown,

    /// <summary>The guest migrated away.</summary>
    Migration,

    /// <summary>libvirt could not record the reason.</summary>
    Unrecorded,
}

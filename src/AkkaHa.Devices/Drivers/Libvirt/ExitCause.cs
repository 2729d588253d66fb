namespace AkkaHa.Devices.Drivers.Libvirt;

/// <summary>Why a domain's process exited, according to libvirt.</summary>
internal enum ExitCause
{
    /// <summary>It crashed or was killed.</summary>
    Failure,

    Shutdown,

    Migration,

    /// <summary>Its memory was saved to a file.</summary>
    Save,

    /// <summary>It is being reverted to a snapshot.</summary>
    Revert,

    /// <summary>libvirt could not record the reason.</summary>
    Unrecorded,
}

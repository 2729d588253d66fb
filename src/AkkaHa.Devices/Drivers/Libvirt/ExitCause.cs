namespace AkkaHa.Devices.Drivers.Libvirt;

/// <summary>Why a domain's process exited, according to libvirt.</summary>
internal enum ExitCause
{
    /// <summary>It crashed or was killed.</summary>
    Failure,

    Shutdown,

    Migration,

    /// <summary>libvirt could not record the reason.</summary>
    Unrecorded,
}

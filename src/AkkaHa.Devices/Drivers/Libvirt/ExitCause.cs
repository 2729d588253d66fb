namespace AkkaHa.Devices.Hypervisors.Libvirt;

/// <summary>What libvirt knows of why a domain's process has ended.</summary>
internal enum ExitCause
{
    /// <summary>It crashed or was killed.</summary>
    Failure,

    /// <summary>The guest powered itself off.</summary>
    Shutdown,

    /// <summary>It left by a migration.</summary>
    Migration,

    /// <summary>libvirt could not record the reason.</summary>
    Unrecorded,
}

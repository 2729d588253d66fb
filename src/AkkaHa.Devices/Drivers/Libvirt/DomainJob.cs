namespace AkkaHa.Devices.Drivers.Libvirt;

/// <summary>The long-running job that libvirt runs on a domain. There is at most one at a time.</summary>
internal enum DomainJob
{
    /// <summary>libvirt does not report it, as on the destination of a migration.</summary>
    Unknown,

    None,

    /// <summary>An outgoing migration.</summary>
    Sending,

    /// <summary>A start, a backup, a snapshot or the like.</summary>
    Other,
}

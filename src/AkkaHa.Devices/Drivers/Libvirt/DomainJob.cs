namespace AkkaHa.Devices.Hypervisors.Libvirt;

/// <summary>The long work that libvirt is doing with a domain; there is one at a time.</summary>
internal enum DomainJob
{
    /// <summary>Libvirt does not say, as on the destination of a migration.</summary>
    Unknown,

    /// <summary>It does none.</summary>
    None,

    /// <summary>It migrates the guest away.</summary>
    Sending,

    /// <summary>A start, a backup, a snapshot or the like.</summary>
    Other,
}

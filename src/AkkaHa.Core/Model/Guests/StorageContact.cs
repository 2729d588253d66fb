namespace AkkaHa.Core.Model.Guests;

/// <summary>
/// The state of a guest's own connections to its storage, as with QEMU's Ceph and iSCSI clients. A node checks them
/// only while one of its probes fails.
/// </summary>
internal enum StorageContact
{
    /// <summary>They were not checked, or the host's kernel does the guest's I/O.</summary>
    Unknown,

    /// <summary>The storage has just answered.</summary>
    Answered,

    /// <summary>The storage is silent, but not yet for as long as <see cref="ProbeSettings.Tolerance"/>.</summary>
    Waiting,

    /// <summary>It has been silent for longer.</summary>
    CutOff,
}

using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Disks;

namespace AkkaHa.Devices.Host.Hypervisors;

/// <summary>
/// The disks of all running guests of a platform, not only of the followed ones. Nothing here calls the hypervisor or
/// touches a storage.
/// </summary>
internal interface ILiveDisks
{
    /// <summary>Whether a guest with a hardware record may be running here.</summary>
    bool HasRecordedGuests { get; }

    /// <summary>The disks of a hardware record that its running guest has replaced.</summary>
    IReadOnlyList<DiskSwitch> SwitchesOf(ResourceDefinition started);

    /// <summary>Whether the guest runs here, writes no other image, and is not about to.</summary>
    bool WritesOnlyDisksOf(ResourceDefinition guest);

    /// <summary>The names of the files that running backups write, by the UUID of their guest.</summary>
    ILookup<Guid, string> BackupFiles();

    /// <summary>
    /// Another guest that writes one of these network disks; null if none does. No process shows one that was
    /// hot-plugged.
    /// </summary>
    (string Name, Guid Uuid)? NetworkWriterOf(Guid guest, IEnumerable<string> disks);
}

/// <summary>A definition store with <see cref="ILiveDisks"/>.</summary>
internal interface IHasLiveDisks
{
    ILiveDisks LiveDisks { get; }
}

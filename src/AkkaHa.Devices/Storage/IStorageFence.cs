using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Storage;

/// <summary>A session through which a guest's process reaches a disk.</summary>
/// <param name="Disk">The disk.</param>
/// <param name="Address">The storage's name for the session. No later session has the same address.</param>
internal sealed record StorageClient(DiskDefinition Disk, string Address);

/// <summary>Makes the storages reject the I/O of one guest instance. A failure is thrown with its reason.</summary>
internal interface IStorageFence
{
    /// <summary>On the guest's host: records its clients on the storages, where the other nodes find them.</summary>
    Task RegisterAsync(GuestInstance instance);

    /// <summary>All clients of an instance. It changes nothing, and fails unless every disk is registered.</summary>
    Task<IReadOnlyList<StorageClient>> FindAsync(GuestInstance instance);

    /// <summary>Blocks clients permanently. None of their writes lands after the I/O of a later client.</summary>
    Task BlockAsync(IReadOnlyList<StorageClient> clients);
}

using AkkaHa.Devices.Storage.Ceph;

namespace AkkaHa.Devices.Storage;

/// <summary>Where a storage keeps its owner records. Reads and updates may hang with the storage.</summary>
internal interface IRecordStore
{
    static IRecordStore Of(StorageDefinition storage) =>
        storage.Ceph is { } pool ? new CephRecordStore(pool) : new FileRecordStore(storage);

    /// <summary>Whether its server blocks a call until the locks or leases of a dead client have expired.</summary>
    bool WaitsForDeadClients => false;

    /// <summary>Gives the calling thread access to the storage, until the result is disposed.</summary>
    IDisposable? Enter();

    /// <summary>Where an administrator finds a record.</summary>
    string Describe(string name);

    /// <summary>A record's text; null if there is none.</summary>
    string? Read(string name);

    /// <summary>Updates a record atomically.</summary>
    /// <param name="name">The record.</param>
    /// <param name="update">Returns the new text for the current one, or null to keep that.</param>
    /// <returns>False if another node is updating it: try again.</returns>
    bool TryUpdate(string name, Func<string?, string?> update);

    /// <summary>Deletes a record that no other process uses.</summary>
    void Delete(string name);

    /// <summary>The names of its records; empty if it cannot list them.</summary>
    IEnumerable<string> Names() => [];
}

namespace AkkaHa.Devices.Storage;

/// <summary>Where a storage keeps its owner records. Reads and updates may hang with the storage.</summary>
internal interface IRecordStore
{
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
}

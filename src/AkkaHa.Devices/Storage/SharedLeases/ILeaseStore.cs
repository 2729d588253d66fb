namespace AkkaHa.Devices.Storage.SharedLeases;

/// <summary>
/// Stores who holds a lease. Calls may block forever, so they are made from a dedicated thread, and never concurrently.
/// Each call is atomic, however many contenders there are.
/// </summary>
internal interface ILeaseStore
{
    /// <summary>
    /// Records an owner if the lease is free, expired or already its own. The token is unique to this acquisition.
    /// </summary>
    bool TryAcquire(string owner, long token, TimeSpan duration);

    /// <summary>Renews the acquisition with that token, if it is still recorded and has not expired.</summary>
    bool TryRenew(string owner, long token, TimeSpan duration);

    /// <summary>Deletes the acquisition with that token, if it is still recorded.</summary>
    void Release(string owner, long token);

    /// <summary>
    /// Reads the record, for stores that measure how long it stays unchanged. Does nothing by default.
    /// </summary>
    void Observe()
    {
    }
}

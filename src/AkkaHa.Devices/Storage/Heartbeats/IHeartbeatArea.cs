namespace AkkaHa.Devices.Storage.Heartbeats;

/// <summary>
/// The bytes of a cluster's heartbeat area on one shared storage. Calls bypass all caches and take no lock on the
/// storage. They may hang with the storage, and fail with <see cref="IOException"/>. At most one read and one write are
/// in progress at a time.
/// </summary>
internal interface IHeartbeatArea
{
    /// <summary>The name of the storage.</summary>
    string Storage { get; }

    /// <summary>Reads the whole area; null if it does not exist.</summary>
    Task<byte[]?> ReadAsync(Guid cluster);

    /// <summary>Creates the area with this content, unless it exists.</summary>
    Task CreateAsync(Guid cluster, byte[] header);

    /// <summary>Durably overwrites or appends one block of 4 KiB. It does not create the area.</summary>
    Task WriteAsync(Guid cluster, long offset, byte[] block);

    /// <summary>Releases what is kept open between calls, without blocking. The next call opens it again.</summary>
    void Close();

    /// <summary>A call has not returned by the time of the next one. Must not block.</summary>
    void OnStall()
    {
    }
}

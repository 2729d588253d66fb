using AkkaHa.Devices.Storage.Ceph;

namespace AkkaHa.Devices.Storage.Heartbeats;

/// <summary>Where a storage keeps its heartbeat area, for the watchdog feeder, which reads no settings.</summary>
internal static class HeartbeatLocation
{
    private const string DiskPrefix = "disk:";

    public static string OfDisk(string path) => DiskPrefix + path;

    /// <summary>The storage's directory or, for Ceph, an RBD path that carries the pool and the login.</summary>
    public static string Of(StorageDefinition storage) =>
        storage.Ceph is null ? storage.Path : RbdPath.WithLogin(storage.PathOf("heartbeat"), storage.Name, [storage]);

    internal static IHeartbeatArea Open(string location, TimeProvider time) =>
        location.StartsWith(DiskPrefix, StringComparison.Ordinal)
            ? new DiskHeartbeatArea(location[DiskPrefix.Length..], time)
        : RbdPath.Resolve(location, "", []) is { Access: var pool }
            ? new CephHeartbeatArea(pool.PoolSpec, pool, time)
        : new FileHeartbeatArea(new StorageDefinition(location, StorageType.Dir, location, IsShared: true), time);
}

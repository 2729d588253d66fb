using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Storage.Heartbeats;

namespace AkkaHa.Devices.Storage.Ceph;

/// <summary>A heartbeat area in one object of a Ceph pool.</summary>
internal sealed class CephHeartbeatArea(string storage, CephAccess access, TimeProvider time) : IHeartbeatArea
{
    private const int FirstReadBytes = 64 * 1024;
    private const int LimitBytes = 4 * 1024 * 1024;

    private readonly DeviceThread _thread = new($"heartbeat {storage}");
    private readonly CephPool _pool = CephPool.Of(access);

    public string Storage { get; } = storage;

    public Task<byte[]?> ReadAsync(Guid cluster) => RunAsync<byte[]?>(() =>
    {
        for (var size = FirstReadBytes; size <= LimitBytes; size *= 4)
        {
            var bytes = _pool.Read(ObjectOf(cluster), size);
            if (bytes is null || bytes.Length < size)
                return bytes;
        }

        throw new IOException($"{_pool.Describe(ObjectOf(cluster))} is too large for a heartbeat area");
    });

    public Task CreateAsync(Guid cluster, byte[] header) => RunAsync(() => _pool.TryCreate(ObjectOf(cluster), header));

    public Task WriteAsync(Guid cluster, long offset, byte[] block) => RunAsync(() =>
    {
        // A write that timed out may still arrive after a later one, which took a new session. The comparison keeps
        // it from erasing a newer denial.
        var expected = new byte[block.Length];
        _pool.Read(ObjectOf(cluster), block.Length, offset)?.CopyTo(expected, 0);
        if (!_pool.TryWrite(ObjectOf(cluster), offset, expected, block))
            throw new IOException($"another write changed this node's slot in {_pool.Describe(ObjectOf(cluster))}");
        return true;
    });

    public void Close()
    {
        // The connection is shared, and holds nothing on the storage.
    }

    private static string ObjectOf(Guid cluster) => $"akkaha.heartbeat-{cluster}";

    private Task<T> RunAsync<T>(Func<T> call) => _thread.RunAsync(call, Timeout.InfiniteTimeSpan, time);
}

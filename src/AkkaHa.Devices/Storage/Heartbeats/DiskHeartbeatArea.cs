using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Storage.San;

namespace AkkaHa.Devices.Storage.Heartbeats;

/// <summary>A heartbeat area on a LUN or logical volume. Its path serves as the name of its storage.</summary>
internal sealed class DiskHeartbeatArea(string path, TimeProvider time) : IHeartbeatArea
{
    private readonly DeviceThread _thread = new($"heartbeat {path}");
    private readonly DirectDisk _device = new(path);

    public string Storage => path;

    /// <summary>Set if the disk is a logical volume that this process keeps active.</summary>
    public HeartbeatVolume? Volume { get; init; }

    private HeartbeatDisk Disk => new(_device);

    public Task<byte[]?> ReadAsync(Guid cluster)
    {
        _ = Volume?.UpdateWhenDueAsync();
        // Every write follows a successful read.
        return Volume is { IsRemoved: true }
            ? Task.FromException<byte[]?>(new IOException($"{path} was removed from its volume group"))
            : _thread.RunAsync(() => Disk.Read(cluster), Timeout.InfiniteTimeSpan, time);
    }

    public Task CreateAsync(Guid cluster, byte[] header) => RunAsync(() => Disk.Create(cluster, header));

    public Task WriteAsync(Guid cluster, long offset, byte[] block) =>
        RunAsync(() => Disk.Write(cluster, offset, block));

    public void Close() => _ = RunAsync(_device.Close);

    private Task<bool> RunAsync(Action call) => _thread.RunAsync(
        () =>
        {
            call();
            return true;
        },
        Timeout.InfiniteTimeSpan,
        time);
}

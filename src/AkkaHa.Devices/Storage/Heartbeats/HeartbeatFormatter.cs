using AkkaHa.Devices.Storage.San;

namespace AkkaHa.Devices.Storage.Heartbeats;

/// <summary>Formats a heartbeat disk, unless that could destroy data or another cluster's heartbeat.</summary>
internal static class HeartbeatFormatter
{
    private static readonly TimeSpan WatchTime = TimeSpan.FromSeconds(4);

    /// <exception cref="InvalidOperationException">The device is refused, and nothing was written.</exception>
    /// <exception cref="IOException">It cannot be read or written.</exception>
    public static async Task FormatAsync(string path, TimeProvider time)
    {
        var device = BlockDevice.At(path) ?? throw new InvalidOperationException(
            $"{path} is not a block device on this host. Name a LUN, or an active logical volume.");
        using var claim = EmptyDisk.Claim(path);
        var disk = new DirectDisk(path);
        try
        {
            await FormatAsync(disk, device.Bytes, time).ConfigureAwait(false);
        }
        finally
        {
            disk.Close();
        }
    }

    /// <inheritdoc cref="FormatAsync(string, TimeProvider)" />
    public static async Task FormatAsync(IDiskBlocks disk, long bytes, TimeProvider time)
    {
        var heartbeat = new HeartbeatDisk(disk);
        var refusal = bytes >= HeartbeatDisk.Size && heartbeat.HasLabel
            ? await UserAsync(heartbeat, time).ConfigureAwait(false)
            : EmptyDisk.Refusal(disk, bytes);
        if (refusal is not null)
            throw new InvalidOperationException($"{disk.Path} was not formatted: {refusal}");
        heartbeat.Format();
    }

    private static async Task<string?> UserAsync(HeartbeatDisk heartbeat, TimeProvider time)
    {
        var before = heartbeat.Bytes(HeartbeatDisk.Size);
        await Task.Delay(WatchTime, time).ConfigureAwait(false);
        return before.AsSpan().SequenceEqual(heartbeat.Bytes(HeartbeatDisk.Size))
            ? null
            : "a cluster is writing its heartbeat there. Each cluster needs a disk of its own.";
    }
}

using AkkaHa.Devices.Storage.Heartbeats;
using AkkaHa.Devices.Storage.San;
using AkkaHa.TestSupport;

namespace AkkaHa.Devices.Tests.Storage.Heartbeats;

[Trait("Tier", "Quick")]
public sealed class HeartbeatDiskTests
{
    private const int Block = HeartbeatFormat.BlockSize;

    private static readonly Guid Cluster = new("5a1f0c9e-0000-4000-8000-000000000001");
    private static readonly Guid OtherCluster = new("5a1f0c9e-0000-4000-8000-000000000002");
    private static readonly byte[] Beat = [.. Enumerable.Repeat((byte)7, Block)];

    private readonly MemoryDisk _device = new();

    private HeartbeatDisk Disk => new(_device);

    [Fact]
    public async Task A_formatted_disk_has_an_area_once_a_cluster_has_claimed_it()
    {
        await FormatAsync();
        Assert.Null(Disk.Read(Cluster));

        Disk.Create(Cluster, HeartbeatFormat.Header(Cluster));
        Disk.Create(Cluster, HeartbeatFormat.Header(OtherCluster));
        Disk.Write(Cluster, 2 * Block, Beat);

        Assert.Equal([.. HeartbeatFormat.Header(Cluster), .. new byte[Block], .. Beat], Disk.Read(Cluster)!);
    }

    [Theory]
    [InlineData(false, "is not a heartbeat disk")]
    [InlineData(true, "belongs to another cluster")]
    public async Task A_disk_without_this_clusters_label_is_neither_read_nor_written(bool isClaimed, string cause)
    {
        if (isClaimed)
            await ClaimAsync(OtherCluster);
        var before = _device.Bytes.ToArray();

        Assert.All<Action>(
            [() => Disk.Read(Cluster), () => Disk.Create(Cluster, Beat), () => Disk.Write(Cluster, Block, Beat)],
            call => Assert.Contains(cause, Assert.Throws<IOException>(call).Message, StringComparison.Ordinal));

        Assert.Equal(before, _device.Bytes);
    }

    [Fact]
    public async Task Nothing_is_written_beyond_the_last_slot()
    {
        await ClaimAsync(Cluster);

        Disk.Write(Cluster, HeartbeatFormat.Offset(slot: 42, copy: 2), Beat);

        Assert.Throws<IOException>(() => Disk.Write(Cluster, HeartbeatFormat.Offset(slot: 43, copy: 0), Beat));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(MemoryDisk.Size - 1)]
    public async Task One_byte_of_other_data_prevents_formatting(int offset)
    {
        _device.Bytes[offset] = 1;

        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(FormatAsync);

        Assert.Contains($"it holds data at byte {offset}.", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(1, _device.Bytes.Count(value => value != 0));
    }

    [Fact]
    public async Task A_disk_in_use_is_not_formatted_and_an_abandoned_one_loses_its_area()
    {
        await ClaimAsync(Cluster);

        await Assert.ThrowsAsync<InvalidOperationException>(() => FormatAsync(() => Disk.Write(Cluster, Block, Beat)));
        Assert.NotNull(Disk.Read(Cluster));

        await FormatAsync();
        Assert.Null(Disk.Read(Cluster));
        Assert.DoesNotContain(_device.Bytes.Skip(Block), value => value != 0);
    }

    private Task FormatAsync() => FormatAsync(meanwhile: () => { });

    private Task FormatAsync(Action meanwhile)
    {
        var time = new ManualTime();
        var formatting = HeartbeatFormatter.FormatAsync(_device, MemoryDisk.Size, time);
        meanwhile();
        time.Advance(TimeSpan.FromMinutes(1));
        return formatting;
    }

    private async Task ClaimAsync(Guid cluster)
    {
        await FormatAsync();
        Disk.Create(cluster, HeartbeatFormat.Header(cluster));
    }

    private sealed class MemoryDisk : IDiskBlocks
    {
        public const int Size = 3 << 20;

        public byte[] Bytes { get; } = new byte[Size];

        public string Path => "/dev/vg/heartbeat";

        public void Read(long offset, Span<byte> buffer) => Bytes.AsSpan((int)offset, buffer.Length).CopyTo(buffer);

        public void Write(long offset, ReadOnlySpan<byte> bytes) => bytes.CopyTo(Bytes.AsSpan((int)offset));
    }
}

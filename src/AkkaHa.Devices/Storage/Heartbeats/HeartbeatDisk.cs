using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Storage.San;
using static AkkaHa.Devices.Storage.Heartbeats.HeartbeatFormat;

namespace AkkaHa.Devices.Storage.Heartbeats;

/// <summary>
/// A heartbeat area on a disk of its own. Block 0 is a label, and the area follows it. The label names the cluster that
/// has claimed the disk. Nothing is written to a disk without that label, and no other cluster reads or writes it.
/// </summary>
/// <remarks>
/// A disk cannot create the area atomically. Two nodes may each write a header, and the later one stays. That changes
/// the area's id, so it is another area, as if it had been deleted and created again.
/// </remarks>
internal sealed class HeartbeatDisk(IDiskBlocks disk)
{
    /// <summary>Room for 42 slots. Every node reads all of it once a second.</summary>
    public const int Size = 128 * BlockSize;

    private const string Magic = "akkaha heartbeat disk 1";

    public bool HasLabel => Parse(Bytes(BlockSize)).IsLabel;

    private string Remedy => $"akkaha storage format-heartbeat {disk.Path}";

    /// <summary>The area without its empty last blocks; null if no cluster has claimed the disk.</summary>
    public byte[]? Read(Guid cluster)
    {
        using var buffer = new AlignedBuffer(Size);
        disk.Read(0, buffer.Bytes);
        if (!IsClaimedBy(cluster, buffer.Bytes[..BlockSize].ToArray()))
            return null;
        var area = buffer.Bytes[BlockSize..];
        var blocks = (Math.Max(area.LastIndexOfAnyExcept((byte)0), 0) / BlockSize) + 1;
        return area[..(blocks * BlockSize)].ToArray();
    }

    /// <summary>Claims the disk, unless the cluster has done so.</summary>
    public void Create(Guid cluster, byte[] header)
    {
        if (IsClaimedBy(cluster, Bytes(BlockSize)))
            return;
        // The header goes first, so that a claimed disk always has one.
        disk.Write(BlockSize, header);
        disk.Write(0, Label(cluster));
    }

    public void Write(Guid cluster, long offset, byte[] block)
    {
        if (BlockSize + offset + block.Length > Size)
            throw new IOException($"{disk.Path} has no slot for this node: a heartbeat disk serves 42 node names");
        // The path may have come to name another disk since the last read.
        if (!IsClaimedBy(cluster, Bytes(BlockSize)))
            throw new IOException($"{disk.Path} has just been formatted");
        disk.Write(BlockSize + offset, block);
    }

    /// <summary>Writes an unclaimed label and empty blocks. The caller has checked that no data is lost.</summary>
    public void Format()
    {
        // The label goes first: an area must lose its id before it loses its denials.
        disk.Write(0, new byte[BlockSize]);
        disk.Write(BlockSize, new byte[Size - BlockSize]);
        disk.Write(0, Label(cluster: null));
    }

    /// <summary>The first bytes of the disk.</summary>
    public byte[] Bytes(int count)
    {
        using var buffer = new AlignedBuffer(count);
        disk.Read(0, buffer.Bytes);
        return buffer.Bytes.ToArray();
    }

    private bool IsClaimedBy(Guid cluster, byte[] label) => Parse(label) switch
    {
        (false, _) => throw new IOException($"{disk.Path} is not a heartbeat disk. If it is empty, run: {Remedy}"),
        (_, null) => false,
        (_, var owner) when owner == cluster => true,
        _ => throw new IOException($"{disk.Path} belongs to another cluster. If that no longer exists, run: {Remedy}"),
    };

    // All fields are in the first sector, so a torn write leaves the old label or the new one.
    private static byte[] Label(Guid? cluster) => Block(writer =>
    {
        writer.Write(Magic);
        writer.Write(cluster is not null);
        writer.Put(cluster ?? Guid.Empty);
    });

    private static (bool IsLabel, Guid? Cluster) Parse(byte[] block)
    {
        using var reader = Body(block, 0);
        var magic = BinaryFields.Bytes(writer => writer.Write(Magic));
        return reader is not null && reader.ReadBytes(magic.Length).SequenceEqual(magic)
            ? (true, reader.ReadBoolean() ? reader.GetGuid() : null)
            : (false, null);
    }
}

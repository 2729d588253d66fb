using System.Buffers.Binary;
using System.Collections.Immutable;
using System.Numerics;
using AkkaHa.Core.Leases;
using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Storage.Heartbeats;

/// <summary>The bytes of a <see cref="HeartbeatImage"/>. Each block starts with a CRC-32C of the rest.</summary>
internal static class HeartbeatFormat
{
    public const int BlockSize = 4096;
    public const int MaxSize = 1024 * BlockSize;

    private const string Magic = "akkaha heartbeat 1";
    private const int BodyOffset = sizeof(ulong);

    public static long Offset(int slot, int copy) => (long)HeartbeatImage.Block(slot, copy) * BlockSize;

    public static byte[] Header(Guid id) => Block(writer =>
    {
        writer.Write(Magic);
        writer.Put(id);
    });

    public static byte[] Record(HeartbeatRecord record) => Block(writer =>
    {
        writer.Put(record.Boot);
        writer.Write(record.Counter);
        writer.Write((byte)record.Pulse);
        writer.Put(record.AsOf);
        writer.PutAll(record.Denied, node => writer.Write(node.Value));
        writer.PutOptional(record.EndedAsOf);
    });

    /// <exception cref="IOException">The area is damaged, so that it may hide a denial.</exception>
    public static HeartbeatImage Parse(byte[] area)
    {
        try
        {
            using var header = area.Length >= BlockSize && area.Length % BlockSize == 0 ? Body(area, 0) : null;
            return header?.ReadString() == Magic ? Image(header.GetGuid(), area) : throw Damaged();
        }
        catch (Exception e) when (e is FormatException or ArgumentException)
        {
            throw Damaged();
        }
    }

    private static HeartbeatImage Image(Guid id, byte[] area)
    {
        var records = ImmutableSortedDictionary.CreateBuilder<int, HeartbeatRecord>();
        var torn = ImmutableSortedSet.CreateBuilder<int>();
        var tornSlots = new HashSet<int>();
        for (var block = 1; block < area.Length / BlockSize; block++)
        {
            if (!area.AsSpan(block * BlockSize, BlockSize).ContainsAnyExcept((byte)0))
                continue;
            var (slot, copy) = Math.DivRem(block - 1, HeartbeatImage.BlocksPerSlot);
            using var reader = Body(area, block);
            if (reader is not null)
                records[block] = ReadRecord(reader);
            else if (copy != HeartbeatImage.FeederCopy && !tornSlots.Add(slot))
                throw Damaged();
            else
                torn.Add(block);
        }

        return new(id, records.ToImmutable()) { Torn = torn.ToImmutable() };
    }

    private static HeartbeatRecord ReadRecord(BinaryReader reader) =>
        new(reader.GetBoot(), reader.ReadInt64(), (Pulse)reader.ReadByte())
        {
            AsOf = reader.GetPosition(),
            Denied = [.. reader.GetAll(() => new NodeName(reader.ReadString()))],
            EndedAsOf = reader.GetOptionalPosition(),
        };

    public static byte[] Block(Action<BinaryWriter> write)
    {
        var block = new byte[BlockSize];
        if (!BinaryFields.Bytes(write).AsSpan().TryCopyTo(block.AsSpan(BodyOffset)))
            throw new IOException("the names of the denied nodes do not fit into a heartbeat block");
        BinaryPrimitives.WriteUInt64LittleEndian(block, Checksum(block));
        return block;
    }

    /// <summary>The content of a block; null if its checksum is wrong.</summary>
    public static BinaryReader? Body(byte[] area, int number)
    {
        var block = area.AsSpan(number * BlockSize, BlockSize);
        return BinaryPrimitives.ReadUInt64LittleEndian(block) == Checksum(block)
            ? new BinaryReader(new MemoryStream(area, (number * BlockSize) + BodyOffset, BlockSize - BodyOffset))
            : null;
    }

    private static uint Checksum(ReadOnlySpan<byte> block)
    {
        var crc = uint.MaxValue;
        for (var at = BodyOffset; at < BlockSize; at += sizeof(ulong))
            crc = BitOperations.Crc32C(crc, BinaryPrimitives.ReadUInt64LittleEndian(block[at..]));
        return ~crc;
    }

    private static IOException Damaged() =>
        new("its heartbeat area is damaged; delete it, or format its disk, and it is created again");
}

using System.Buffers.Binary;
using System.Numerics;
using System.Text;

namespace AkkaHa.Core.Model;

/// <summary>CRC-32C. Passing an earlier result continues it.</summary>
internal static class Checksum
{
    public static uint Of(ReadOnlySpan<byte> bytes, uint earlier = 0)
    {
        var crc = ~earlier;
        for (; bytes.Length >= sizeof(ulong); bytes = bytes[sizeof(ulong)..])
            crc = BitOperations.Crc32C(crc, BinaryPrimitives.ReadUInt64LittleEndian(bytes));
        foreach (var rest in bytes)
            crc = BitOperations.Crc32C(crc, rest);
        return ~crc;
    }

    public static uint Of(string text, uint earlier = 0) => Of(Encoding.UTF8.GetBytes(text), earlier);
}

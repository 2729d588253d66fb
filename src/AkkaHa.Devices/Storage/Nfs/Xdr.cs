using System.Buffers.Binary;
using System.Text;

namespace AkkaHa.Devices.Storage.Nfs;

/// <summary>Writes XDR (RFC 4506).</summary>
internal static class Xdr
{
    public static byte[] Words(params ReadOnlySpan<uint> values)
    {
        var bytes = new byte[values.Length * sizeof(uint)];
        for (var i = 0; i < values.Length; i++)
            BinaryPrimitives.WriteUInt32BigEndian(bytes.AsSpan(i * sizeof(uint)), values[i]);
        return bytes;
    }

    public static byte[] Opaque(byte[] data) => [.. Words((uint)data.Length), .. data, .. new byte[-data.Length & 3]];

    public static byte[] Text(string text) => Opaque(Encoding.UTF8.GetBytes(text));
}

/// <summary>Reads XDR. Reading past the end throws an <see cref="IOException"/>.</summary>
internal sealed class XdrReader(byte[] data)
{
    private int _position;

    public uint Word() => BinaryPrimitives.ReadUInt32BigEndian(Bytes(sizeof(uint)));

    public byte[] Bytes(long count) => count <= data.Length - _position
        ? data[_position..(_position += (int)count)]
        : throw new IOException("the reply is truncated");

    public void SkipOpaque() => Bytes((Word() + 3L) & ~3L);
}

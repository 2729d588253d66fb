using System.Buffers;
using System.Buffers.Binary;
using System.Text;

namespace AkkaHa.Devices.Linux.Network;

/// <summary>Encodes the arguments of a call in XDR (RFC 4506).</summary>
internal sealed class XdrWriter
{
    private readonly ArrayBufferWriter<byte> _bytes = new();

    public XdrWriter Int(int value)
    {
        BinaryPrimitives.WriteInt32BigEndian(_bytes.GetSpan(sizeof(int)), value);
        _bytes.Advance(sizeof(int));
        return this;
    }

    public XdrWriter Ints(params int[] values) => values.Aggregate(this, (writer, value) => writer.Int(value));

    public XdrWriter Long(long value) => Int((int)(value >> 32)).Int((int)value);

    public XdrWriter Opaque(ReadOnlySpan<byte> bytes) => Int(bytes.Length).Bytes(bytes);

    public XdrWriter Text(string text) => Opaque(Encoding.UTF8.GetBytes(text));

    public XdrWriter Optional(string? text) => text is null ? Int(0) : Int(1).Text(text);

    public XdrWriter Bytes(ReadOnlySpan<byte> bytes)
    {
        _bytes.Write(bytes);
        _bytes.Write(stackalloc byte[-bytes.Length & 3]);
        return this;
    }

    public byte[] ToArray() => _bytes.WrittenSpan.ToArray();
}

/// <summary>
/// Decodes a message. Whatever lengths it states, nothing larger than the message is allocated. Malformed data is an
/// <see cref="IOException"/>.
/// </summary>
internal sealed class XdrReader(byte[] data)
{
    private int _position;

    public int Int() => BinaryPrimitives.ReadInt32BigEndian(Bytes(sizeof(int)));

    public long Long() => BinaryPrimitives.ReadInt64BigEndian(Bytes(sizeof(long)));

    public bool Bool() => Int() != 0;

    public ReadOnlySpan<byte> Opaque() => Bytes(Int());

    public string Text() => Encoding.UTF8.GetString(Opaque());

    public string? Optional() => Bool() ? Text() : null;

    public List<T> List<T>(Func<XdrReader, T> read)
    {
        List<T> items = [];
        for (var left = (uint)Int(); left > 0; left--)
            items.Add(read(this));
        return items;
    }

    public ReadOnlySpan<byte> Bytes(int count)
    {
        if (count < 0 || count > data.Length - _position)
            throw new IOException("its message is truncated");
        var bytes = data.AsSpan(_position, count);
        _position += count + (-count & 3);
        return bytes;
    }
}

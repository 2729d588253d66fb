using System.Buffers;
using System.Buffers.Binary;
using System.Text;

namespace AkkaHa.Devices.Drivers.Libvirt.Rpc;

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

    public XdrWriter Long(long value) => Int((int)(value >> 32)).Int((int)value);

    public XdrWriter Text(string text)
    {
        var bytes = Encoding.UTF8.GetBytes(text);
        return Int(bytes.Length).Bytes(bytes);
    }

    public XdrWriter Optional(string? text) => text is null ? Int(0) : Int(1).Text(text);

    public XdrWriter Uuid(Guid uuid) => Bytes(uuid.ToByteArray(bigEndian: true));

    /// <summary>libvirt finds a domain by its UUID alone, so the name and the number stay empty.</summary>
    public XdrWriter Domain(Guid uuid) => Text("").Uuid(uuid).Int(-1);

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

    public int Int() => BinaryPrimitives.ReadInt32BigEndian(Take(sizeof(int)));

    public long Long() => BinaryPrimitives.ReadInt64BigEndian(Take(sizeof(long)));

    public bool Bool() => Int() != 0;

    public string Text() => Encoding.UTF8.GetString(Take(Int()));

    public string? Optional() => Bool() ? Text() : null;

    public DomainIdentity Domain() => new(Text(), new Guid(Take(16), bigEndian: true), Int());

    public List<T> List<T>(Func<XdrReader, T> read)
    {
        List<T> items = [];
        for (var left = (uint)Int(); left > 0; left--)
            items.Add(read(this));
        return items;
    }

    /// <summary>The integers in a list of typed parameters, by name.</summary>
    public Dictionary<string, long> Numbers()
    {
        Dictionary<string, long> numbers = [];
        foreach (var (name, value) in List(reader => (reader.Text(), reader.Number())))
        {
            if (value is { } number)
                numbers[name] = number;
        }

        return numbers;
    }

    // The cases are the values of virTypedParameterType.
    private long? Number()
    {
        switch (Int())
        {
            case 1 or 6:
                return Int();
            case 2:
                return (uint)Int();
            case 3 or 4:
                return Long();
            case 5:
                Take(sizeof(double));
                return null;
            case 7:
                Take(Int());
                return null;
            case var type:
                throw new IOException($"its message has a parameter of the unknown type {type}");
        }
    }

    private ReadOnlySpan<byte> Take(int count)
    {
        if (count < 0 || count > data.Length - _position)
            throw new IOException("its message is truncated");
        var bytes = data.AsSpan(_position, count);
        _position += count + (-count & 3);
        return bytes;
    }
}

using AkkaHa.Protocol.Wire;

namespace AkkaHa.Simulation.Persistence;

/// <summary>A record in its stored form, so that it can be damaged. The disk keeps others as objects.</summary>
internal sealed record StoredBytes(string Manifest, byte[] Bytes)
{
    public static StoredBytes Of(object record) =>
        record as StoredBytes ?? new(WireFormat.ManifestOf(record), WireFormat.Write(record));

    public static object Decode(object record) =>
        record is StoredBytes stored ? WireFormat.Read(stored.Manifest, stored.Bytes) : record;

    /// <summary>Flips a bit, overwrites a range or cuts off the end.</summary>
    public StoredBytes Damaged(Chance chance)
    {
        var (bytes, at) = (Bytes.ToArray(), chance.Between(1, Bytes.Length - 1));
        switch (chance.Below(3))
        {
            case 0:
                bytes[chance.Below(bytes.Length)] ^= (byte)(1 << chance.Below(8));
                break;
            case 1:
                for (var end = chance.Between(at + 1, bytes.Length); at < end; at++)
                    bytes[at] ^= (byte)chance.Between(1, byte.MaxValue);
                break;
            default:
                bytes = bytes[..at];
                break;
        }

        return this with { Bytes = bytes };
    }
}

using AkkaHa.Devices.Linux.Network;

namespace AkkaHa.Devices.Drivers.Libvirt.Rpc;

/// <summary>The types that libvirt's protocol adds to XDR.</summary>
internal static class LibvirtXdr
{
    public static XdrWriter Uuid(this XdrWriter writer, Guid uuid) => writer.Bytes(uuid.ToByteArray(bigEndian: true));

    /// <summary>libvirt finds a domain by its UUID alone, so the name and the number stay empty.</summary>
    public static XdrWriter Domain(this XdrWriter writer, Guid uuid) => writer.Text("").Uuid(uuid).Int(-1);

    public static DomainIdentity Domain(this XdrReader reader) =>
        new(reader.Text(), new Guid(reader.Bytes(16), bigEndian: true), reader.Int());

    /// <summary>The integers in a list of typed parameters, by name.</summary>
    public static Dictionary<string, long> Numbers(this XdrReader reader)
    {
        Dictionary<string, long> numbers = [];
        foreach (var (name, value) in reader.List(item => (item.Text(), Number(item))))
        {
            if (value is { } number)
                numbers[name] = number;
        }

        return numbers;
    }

    // The cases are the values of virTypedParameterType.
    private static long? Number(XdrReader reader)
    {
        switch (reader.Int())
        {
            case 1 or 6:
                return reader.Int();
            case 2:
                return (uint)reader.Int();
            case 3 or 4:
                return reader.Long();
            case 5:
                reader.Bytes(sizeof(double));
                return null;
            case 7:
                reader.Opaque();
                return null;
            case var type:
                throw new IOException($"its message has a parameter of the unknown type {type}");
        }
    }
}

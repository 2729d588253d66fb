using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Storage.Heartbeats;

/// <summary>The fields that the heartbeat area and the freeze file have in common.</summary>
internal static class BinaryFields
{
    public static byte[] Bytes(Action<BinaryWriter> write)
    {
        using var stream = new MemoryStream();
        using var writer = new BinaryWriter(stream);
        write(writer);
        return stream.ToArray();
    }

    public static void Put(this BinaryWriter writer, Guid id) => writer.Write(id.ToByteArray());

    public static Guid GetGuid(this BinaryReader reader) => new(reader.ReadBytes(16));

    public static void Put(this BinaryWriter writer, Boot boot)
    {
        writer.Write(boot.Node.Value);
        writer.Write(boot.Id.Value);
    }

    public static Boot GetBoot(this BinaryReader reader) => new(new(reader.ReadString()), new(reader.ReadString()));

    public static void Put(this BinaryWriter writer, LogPosition position)
    {
        writer.Write(position.Epoch);
        writer.Write(position.Index);
    }

    public static LogPosition GetPosition(this BinaryReader reader) => new(reader.ReadInt64(), reader.ReadInt64());

    public static void PutOptional(this BinaryWriter writer, LogPosition? position)
    {
        writer.Write(position is not null);
        if (position is { } known)
            writer.Put(known);
    }

    public static LogPosition? GetOptionalPosition(this BinaryReader reader) =>
        reader.ReadBoolean() ? reader.GetPosition() : null;

    public static void PutAll<T>(this BinaryWriter writer, IReadOnlyCollection<T> items, Action<T> put)
    {
        writer.Write(items.Count);
        foreach (var item in items)
            put(item);
    }

    public static IEnumerable<T> GetAll<T>(this BinaryReader reader, Func<T> get)
    {
        for (var left = reader.ReadInt32(); left > 0; left--)
            yield return get();
    }
}

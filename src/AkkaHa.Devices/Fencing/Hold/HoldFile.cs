using AkkaHa.Core.Leases;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Storage.Heartbeats;

namespace AkkaHa.Devices.Fencing.Hold;

/// <summary>The file <c>hold</c> in the run directory, in which the watchdog feeder publishes its hold.</summary>
internal sealed class HoldFile(string runDirectory)
{
    private const int Version = 1;

    private readonly string _path = Path.Combine(runDirectory, "hold");
    private GuestHold? _written;

    /// <summary>The hold; null if there is none, or the file cannot be read.</summary>
    public GuestHold? Read()
    {
        try
        {
            if (!File.Exists(_path))
                return null;
            var content = CheckedFile.ReadBytes(_path) ?? throw CheckedFile.Damaged(_path);
            using var reader = new BinaryReader(new MemoryStream(content));
            return reader.ReadInt32() == Version ? Read(reader) : null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or FormatException)
        {
            return null;
        }
    }

    /// <summary>A test of whether a guest is held, by its name. A query would wait for its frozen process.</summary>
    public Func<string, bool> HeldNames()
    {
        var guests = Read()?.Guests ?? [];
        return name => ResourceId.TryParse(name.Replace('-', ':'), out var id) && guests.Contains(id);
    }

    /// <summary>Replaces the file, unless it has this content already. Null deletes it.</summary>
    /// <exception cref="IOException">It could not be written.</exception>
    public void Write(GuestHold? hold)
    {
        if (hold is null)
        {
            if (File.Exists(_path))
                File.Delete(_path);
        }
        else if (hold != _written || !File.Exists(_path))
        {
            Directory.CreateDirectory(runDirectory);
            AtomicFile.Write(_path, BinaryFields.Bytes(writer => Write(writer, hold)), FileStyle.Runtime);
        }

        _written = hold;
    }

    private static void Write(BinaryWriter writer, GuestHold hold)
    {
        writer.Write(Version);
        writer.Write((int)hold.Phase);
        writer.Write(hold.Since.Ticks);
        writer.Write(hold.Until.Ticks);
        writer.Write(hold.GapEpoch);
        writer.PutAll(hold.Guests, id => writer.Write(id.ToString()));
        writer.Write((int?)hold.End ?? -1);
        writer.Write(hold.Error);
    }

    private static GuestHold Read(BinaryReader reader) => new(
        (HoldPhase)reader.ReadInt32(), new(reader.ReadInt64()), new(reader.ReadInt64()), reader.ReadInt64(),
        [.. reader.GetAll(() => ResourceId.Parse(reader.ReadString()))])
    {
        End = reader.ReadInt32() is >= 0 and var end ? (HoldEnd)end : null,
        Error = reader.ReadString(),
    };
}

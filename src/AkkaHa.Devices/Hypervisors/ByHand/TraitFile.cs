using System.Text.Json;
using System.Text.Json.Serialization;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Hypervisors.ByHand;

/// <summary>What guests are recognized by, kept for whoever looks when no daemon does: the watchdog's feeder.</summary>
/// <param name="runDirectory">The run directory of the node's guests.</param>
public sealed partial class TraitFile(string runDirectory)
{
    private string File => Path.Combine(runDirectory, "known-guests.json");

    /// <summary>When it was written last; null where there is none.</summary>
    public DateTime? WrittenAt => System.IO.File.Exists(File) ? System.IO.File.GetLastWriteTimeUtc(File) : null;

    /// <summary>Replaces it as a whole.</summary>
    /// <exception cref="IOException">It cannot be written.</exception>
    public void Write(IEnumerable<GuestTraits> guests)
    {
        Directory.CreateDirectory(runDirectory);
        WholeFile.Write(File, JsonSerializer.Serialize([.. guests.Select(guest => new Entry(guest.Id.ToString(), guest.Uuid, guest.Disks, guest.Aliases, guest.Processes, guest.WrittenOnShares))], Json.Default.EntryArray));
    }

    /// <summary>Reads it.</summary>
    /// <exception cref="IOException">It cannot be read.</exception>
    public IReadOnlyList<GuestTraits> Read()
    {
        try
        {
            return [.. JsonSerializer.Deserialize(System.IO.File.ReadAllText(File), Json.Default.EntryArray)!
                .Select(entry => new GuestTraits(ResourceId.Parse(entry.Id), entry.Uuid, entry.Disks) { Aliases = entry.Aliases ?? [], Processes = entry.Processes ?? [], WrittenOnShares = entry.WrittenOnShares ?? [] })];
        }
        catch (Exception e) when (e is JsonException or FormatException)
        {
            throw new IOException($"{File} cannot be read: {e.Message}", e);
        }
    }

    /// <summary>The names of resources by the UUIDs of their guests; null where nobody has left word, or it cannot be read.</summary>
    internal IReadOnlyDictionary<Guid, string>? Names()
    {
        try
        {
            return WrittenAt is null ? null : Read().DistinctBy(guest => guest.Uuid).ToDictionary(guest => guest.Uuid, guest => VmDefinition.NameOf(guest.Id));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    internal sealed record Entry(string Id, Guid Uuid, IReadOnlyList<string> Disks, IReadOnlyList<string>? Aliases, IReadOnlyList<KnownProcess>? Processes, IReadOnlyList<string>? WrittenOnShares);

    // Written ahead of time: the native program has no other way.
    [JsonSerializable(typeof(Entry[]))]
    private sealed partial class Json : JsonSerializerContext;
}

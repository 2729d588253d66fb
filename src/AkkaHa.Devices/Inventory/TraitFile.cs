using System.Text.Json;
using System.Text.Json.Serialization;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Inventory;

/// <summary>The file of guest fingerprints. The watchdog feeder reads it to find guests without the daemon.</summary>
/// <param name="runDirectory">The run directory of the node's guests.</param>
/// <param name="copy">A per-boot directory that service managers do not empty, and the clock; null for no copy.</param>
internal sealed partial class TraitFile(string runDirectory, (string Folder, TimeProvider Time)? copy = null)
    : ITraitFile
{
    private readonly BootFile _file = new("known-guests.json", runDirectory, copy);

    /// <summary>When the file was last written; null if it does not exist.</summary>
    public DateTime? WrittenAt => File.Exists(_file.Path) ? File.GetLastWriteTimeUtc(_file.Path) : null;

    /// <summary>Replaces the whole file. The copy is updated when its disk responds.</summary>
    /// <exception cref="IOException">
    /// The write failed. The file is left empty, which shows the feeder that it is outdated.
    /// </exception>
    public void Write(IEnumerable<GuestTraits> guests) => _file.Write(
        JsonSerializer.Serialize(
            [.. guests.Select(guest => new Entry(
                guest.Id.ToString(), guest.Uuid, guest.Disks, guest.Aliases, guest.Processes, guest.WrittenOnShares,
                guest.IsRemoved, guest.MayRespawn, guest.AllDisks, guest.MovedToPorts, guest.ShareServers, guest.Driver))],
            Json.Default.EntryArray));

    /// <summary>Reads the fingerprints.</summary>
    /// <exception cref="IOException">It cannot be read.</exception>
    public IReadOnlyList<GuestTraits> Read() => Read(_file.Path);

    /// <summary>The previous daemon's fingerprints, even if the run directory was emptied; null if none.</summary>
    /// <exception cref="IOException">It cannot be read.</exception>
    public IReadOnlyList<GuestTraits>? Recall() => _file.InheritedPath is { } left ? Read(left) : null;

    private static IReadOnlyList<GuestTraits> Read(string file)
    {
        try
        {
            var text = CheckedFile.ReadText(file) ?? throw CheckedFile.Damaged(file);
            return [.. JsonSerializer.Deserialize(text, Json.Default.EntryArray)!
                .Select(entry => new GuestTraits(ResourceId.Parse(entry.Id), entry.Uuid, entry.Disks)
                {
                    AllDisks = entry.AllDisks ?? entry.Disks,
                    Aliases = entry.Aliases ?? [],
                    Processes = entry.Processes ?? [],
                    MayRespawn = entry.MayRespawn ?? [],
                    WrittenOnShares = entry.WrittenOnShares ?? [],
                    IsRemoved = entry.IsRemoved,
                    Driver = entry.Driver,
                    ShareServers = entry.ShareServers ?? new Dictionary<string, string?>(),
                    MovedToPorts = entry.MovedToPorts ?? [],
                })];
        }
        catch (Exception e) when (e is JsonException or FormatException)
        {
            throw new IOException($"{file} cannot be read: {e.Message}", e);
        }
    }

    /// <summary>The guests' names by UUID; null if the file is missing or unreadable.</summary>
    internal IReadOnlyDictionary<Guid, string>? Names() => BestEffort.Read(() => WrittenAt is null
        ? null
        : Read().Where(guest => !guest.IsRemoved).DistinctBy(guest => guest.Uuid)
            .ToDictionary(guest => guest.Uuid, guest => VmDefinition.NameOf(guest.Id)));

    internal sealed record Entry(
        string Id, Guid Uuid, IReadOnlyList<string> Disks, IReadOnlyList<string>? Aliases,
        IReadOnlyList<KnownProcess>? Processes, IReadOnlyList<string>? WrittenOnShares, bool IsRemoved,
        IReadOnlyList<KnownProcess>? MayRespawn, IReadOnlyList<string>? AllDisks, IReadOnlyList<int>? MovedToPorts,
        IReadOnlyDictionary<string, string?>? ShareServers, string? Driver);

    // Source-generated, because the native AOT build cannot use reflection.
    [JsonSerializable(typeof(Entry[]))]
    private sealed partial class Json : JsonSerializerContext;
}

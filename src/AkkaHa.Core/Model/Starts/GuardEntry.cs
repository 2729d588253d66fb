using System.Buffers.Binary;
using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Text;
using AkkaHa.Core.Model.Guests;

namespace AkkaHa.Core.Model.Starts;

/// <summary>How a start guard recognizes a managed guest.</summary>
/// <param name="Id">The resource.</param>
/// <param name="Uuid">The guest's UUID.</param>
/// <param name="Disks">The disks that no other guest may write.</param>
internal sealed record GuardEntry(ResourceId Id, Guid Uuid, ImmutableArray<string> Disks)
{
    private static readonly ConditionalWeakTable<ResourceDefinition, GuardEntry> _cache = [];

    /// <summary>Identifies this version of the entry. It is stored in the log: do not change the formula.</summary>
    public long Fingerprint { get; } = BinaryPrimitives.ReadInt64LittleEndian(
        SHA256.HashData(Encoding.UTF8.GetBytes($"{Id}\0{Uuid}\0{string.Join('\0', Disks)}")));

    public static GuardEntry Of(ResourceDefinition definition) => _cache.GetValue(definition, static guest =>
        new GuardEntry(guest.Id, guest.Uuid, [.. guest.AllDisks.Where(IsExclusive).Select(disk => disk.Path)]));

    /// <summary>Identifies a list of entries; 0 for the empty list.</summary>
    public static long Digest(IEnumerable<GuardEntry> entries) =>
        entries.Aggregate(0L, (digest, entry) => digest ^ entry.Fingerprint);

    private static bool IsExclusive(DiskDefinition disk) =>
        DeviceOptions.Value(disk.Options, "readonly") != "on" && DeviceOptions.Value(disk.Options, "share-rw") != "on";
}

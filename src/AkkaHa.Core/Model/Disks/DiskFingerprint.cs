using System.Collections.Immutable;

namespace AkkaHa.Core.Model.Disks;

/// <summary>The log stores the numbers.</summary>
internal enum FingerprintKind
{
    /// <summary>The node cannot tell. If the guest needs a file that is missing, its driver says so.</summary>
    Unknown = 0,

    /// <summary>The file is being read.</summary>
    Pending = 1,

    /// <summary>A path, within a shared storage if it is on one.</summary>
    Place = 2,

    /// <summary>The name is below a shared storage, but a link or a mount leads out of that.</summary>
    Diverted = 3,

    /// <summary>The WWIDs below a device, separated by spaces.</summary>
    Device = 4,

    /// <summary>The node does not have the LUN.</summary>
    MissingDevice = 5,

    /// <summary>The hash of a backing file outside the shared storages.</summary>
    BackingFile = 6,

    /// <summary>The hash of a read-only disk outside the shared storages.</summary>
    ReadOnlyDisk = 7,
}

/// <summary>Identifies the data that a disk's name leads to on one node.</summary>
/// <param name="Name">A path, or a platform's name for a volume.</param>
/// <param name="Kind">What the value is.</param>
/// <param name="Value">The same on all nodes that have the same data.</param>
/// <param name="Storage">The shared storage of a place; otherwise empty.</param>
internal sealed record DiskFingerprint(string Name, FingerprintKind Kind, string Value = "", string Storage = "")
{
    private const int ShownDigits = 12;

    public bool IdentifiesData =>
        Kind is not (FingerprintKind.Unknown or FingerprintKind.Pending or FingerprintKind.MissingDevice);

    // The nodes notice a volume group's new LUN one after the other, so one common device is enough.
    public bool Matches(DiskFingerprint other) => Kind == FingerprintKind.Device && other.Kind == Kind
        ? Value.Split(' ').Intersect(other.Value.Split(' ')).Any()
        : (Value, Storage) == (other.Value, other.Storage);

    public string Describe() => Kind switch
    {
        FingerprintKind.BackingFile or FingerprintKind.ReadOnlyDisk =>
            $"a file with the SHA-256 {Value[..Math.Min(ShownDigits, Value.Length)]}",
        FingerprintKind.Device => $"the device {Value}",
        FingerprintKind.MissingDevice => "missing",
        _ => Storage == "" ? Value : $"{Value} on storage {Storage}",
    };
}

/// <summary>A node's fingerprints for a guest. A plain file on one of the guest's shared storages needs none.</summary>
internal sealed record GuestDisks(ImmutableList<DiskFingerprint> All)
{
    public static GuestDisks None { get; } = new([]);

    /// <summary>Why no other host may use one of the disks that it writes, with the remedy; null if any may.</summary>
    public string? BoundBecause { get; init; }

    public DiskFingerprint? Find(string name) => All.Find(disk => disk.Name == name);

    public bool Equals(GuestDisks? other) =>
        other is not null && BoundBecause == other.BoundBecause && All.SequenceEqual(other.All);

    public override int GetHashCode() => All.Count;
}

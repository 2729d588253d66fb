namespace AkkaHa.Core.Model.Disks;

/// <summary>A running guest writes another image in place of a disk, after a snapshot, a commit or a copy.</summary>
/// <param name="From">The path of the disk in its hardware record.</param>
/// <param name="To">The path of the image.</param>
/// <param name="Format">The image's format.</param>
internal sealed record DiskSwitch(string From, string To, DiskFormat Format)
{
    /// <summary>The image's storage. A driver leaves it empty.</summary>
    public string Storage { get; init; } = "";

    public ResourceDefinition ApplyTo(ResourceDefinition guest) => guest with
    {
        Disks = guest.Disks.ConvertAll(
            disk => disk.Path == From ? disk with { Storage = Storage, Path = To, Format = Format } : disk),
    };
}

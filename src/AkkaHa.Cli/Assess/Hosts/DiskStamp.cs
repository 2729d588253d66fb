using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Storage;

namespace AkkaHa.Cli.Assess.Hosts;

/// <summary>
/// Identifies the file behind a disk's name. The daemon writes marks to compare storages. An assessment may not, so the
/// guest's own writes serve as marks.
/// </summary>
/// <param name="Path">The name.</param>
/// <param name="Inode">Hosts that share a file see the same number.</param>
/// <param name="Share">The source of its network file system; null if the mount's type is not known as one.</param>
/// <param name="WrittenAt">Its modification time.</param>
internal sealed record DiskStamp(string Path, ulong Inode, string? Share, DateTime WrittenAt)
{
    // NFS clients cache attributes for up to a minute.
    private static readonly TimeSpan CacheTime = TimeSpan.FromMinutes(2);

    /// <summary>Null if the file is missing. May hang with its storage.</summary>
    public static DiskStamp? Read(string path, IReadOnlyList<Mount> mounts)
    {
        using var owner = ShareOwner.ForReading(path);
        if (FileNumbers.Of(path) is not { } numbers)
            return null;
        var mount = Mount.Holding(DiskPath.WithoutLinks(path), mounts);
        var share = mount is not null && StorageDiscovery.IsSharedType(mount.Type) ? mount.Origin : null;
        return new(path, numbers.Inode, share, File.GetLastWriteTimeUtc(DiskPath.WithoutLinks(path)));
    }

    /// <summary>Whether this is another file than the one that the guest's own host has shown earlier.</summary>
    /// <remarks>Some clients make up inode numbers, and the snapshot of a storage keeps them.</remarks>
    public bool IsOtherThan(DiskStamp home) =>
        (Share is null || Share != home.Share) && (Inode != home.Inode || WrittenAt < home.WrittenAt - CacheTime);
}

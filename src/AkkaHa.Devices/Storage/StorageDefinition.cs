using AkkaHa.Core.Model.Disks;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Storage.Ceph;
using AkkaHa.Devices.Storage.Iscsi;

namespace AkkaHa.Devices.Storage;

/// <summary>What kind of storage it is. The names are those of the configuration, lower case.</summary>
internal enum StorageType
{
    /// <summary>Ceph block devices.</summary>
    Rbd,

    /// <summary>A network file system.</summary>
    Nfs,

    /// <summary>Block devices over the network.</summary>
    Iscsi,

    /// <summary>A replicated network file system.</summary>
    Glusterfs,

    /// <summary>A Windows share.</summary>
    Cifs,

    /// <summary>A directory; shared only if a cluster file system is mounted there.</summary>
    Dir,

    /// <summary>Logical volumes; shared only if the volume group is on a shared disk.</summary>
    Lvm,

    /// <summary>ZFS volumes of one host.</summary>
    Zfspool,

    /// <summary>A disk of one host.</summary>
    Local,

    /// <summary>Ceph's file system, mounted by the kernel or by <c>ceph-fuse</c>.</summary>
    Cephfs,
}

/// <summary>A storage as the configuration defines it.</summary>
/// <param name="Name">Its name, the same on every node.</param>
/// <param name="Type">What kind it is.</param>
/// <param name="Path">Where it is mounted or which directory it is, the same on every node.</param>
/// <param name="IsShared">
/// Whether all its nodes see the same content. Only then can a VM on it be highly available.
/// </param>
internal sealed record StorageDefinition(string Name, StorageType Type, string Path, bool IsShared)
{
    /// <summary>
    /// The path that must be a mount point, so that an empty directory does not pass for the storage; null if none.
    /// </summary>
    public string? MountPoint { get; init; } = IsShare(Type) ? Path : null;

    /// <summary>Null if the storage is mounted or need not be, or else the problem.</summary>
    public string? MountProblem() =>
        MountPoint is { } point && !Mounts.IsPoint(point) ? $"{point} is not mounted" : null;

    /// <summary>The share or Ceph pool that keeps this storage's owner records; null if none is configured.</summary>
    public string? RecordsIn { get; init; }

    /// <summary>How its Ceph pool is reached; null if it is configured by a path alone, or is not a pool.</summary>
    public CephAccess? Ceph { get; init; }

    internal CephAccess? CephfsLogin { get; init; }

    /// <summary>How its cluster's monitors are reached, with or without a pool; null if it is not Ceph's.</summary>
    internal CephAccess? CephLogin =>
        Type is StorageType.Rbd or StorageType.Cephfs ? Ceph ?? CephfsLogin ?? new CephAccess("") : null;

    /// <summary>How QEMU reaches its iSCSI target; null if the host logs in itself, or it is not a target.</summary>
    public IscsiAccess? Iscsi { get; init; }

    /// <summary>Whether it fences the guests of a lost node. Only a Ceph pool can.</summary>
    public bool Fences { get; init; }

    /// <summary>Whether QEMU locks its images even where a dead node's locks delay a failover.</summary>
    public bool ForcesImageLocks { get; init; }

    /// <summary>Whether its NFSv4 server or Ceph cluster is told when a node is powered off.</summary>
    public bool ReleasesLocks { get; init; } = true;

    /// <summary>Whether a fence device reads this node's power, without which its locks are never released.</summary>
    internal bool IsNodePowerRead { get; init; }

    /// <summary>Whether it can keep owner records, its own and those of other storages.</summary>
    public bool KeepsRecords => IsShared && (HasFiles || (Ceph is not null && RecordsIn is null));

    /// <summary>The full path of a file, volume, image or LUN on it. A full path is returned unchanged.</summary>
    public string PathOf(string disk)
    {
        // What precedes a colon is the name of a QEMU block driver.
        var isFull = disk is "" or ['/', ..] || disk.Split('/')[0].Contains(':', StringComparison.Ordinal);
        if (isFull)
            return disk;
        if (Ceph is not null)
            return RbdPath.Prefix + (disk.Contains('/', StringComparison.Ordinal) ? disk : $"{Ceph.PoolSpec}/{disk}");
        if (Iscsi is not null)
            return $"{Iscsi.Url}/{disk}";
        return Type is StorageType.Rbd or StorageType.Iscsi ? disk : $"{Path.TrimEnd('/')}/{disk}";
    }

    /// <summary>Whether it consists of block devices that this host and others share.</summary>
    internal bool IsOnSan => IsShared && (Type == StorageType.Lvm || (Type == StorageType.Iscsi && Iscsi is null));

    /// <summary>The name of its volume group; null if it is none.</summary>
    internal string? VolumeGroup => Type == StorageType.Lvm ? System.IO.Path.GetFileName(Path.TrimEnd('/')) : null;

    /// <summary>Whether the disk at a path or URL is on it.</summary>
    internal bool Holds(string disk)
    {
        if (!disk.StartsWith('/'))
            return HasRemoteDisk(disk);
        if (disk.StartsWith(Path.TrimEnd('/') + "/", StringComparison.Ordinal))
            return true;
        if (VolumeGroup is { } group)
        {
            // The device mapper doubles the hyphens in both names, and joins them with a single one.
            var prefix = $"/dev/mapper/{group.Replace("-", "--", StringComparison.Ordinal)}-";
            return disk.StartsWith(prefix, StringComparison.Ordinal) && disk[prefix.Length..] is not ['-', ..];
        }

        // A path outside /dev may be on a share that hangs.
        return IsOnSan && disk.StartsWith("/dev/", StringComparison.Ordinal)
            && (disk == Path || (FileNumbers.Of(disk)?.Device is { } device && device == FileNumbers.Of(Path)?.Device));
    }

    internal bool HasRemoteDisk(string path)
    {
        if (Ceph is not null)
            return RbdPath.IsIn(path, Ceph);
        if (Iscsi is null)
            return Type == StorageType.Rbd && path.StartsWith(RbdPath.Prefix, StringComparison.Ordinal);
        return path.StartsWith("iscsi://", StringComparison.Ordinal)
            && DiskNames.Read("", path).First().Key == DiskNames.Iscsi(Iscsi.Target, path.Split('/')[^1]).Key;
    }

    /// <summary>
    /// Creates a definition. The type decides whether it is shared; <paramref name="shared"/> applies where the type
    /// leaves that open.
    /// </summary>
    /// <exception cref="ArgumentException">The override contradicts the type.</exception>
    public static StorageDefinition Create(string name, StorageType type, string path, bool? shared = null)
    {
        var byType = SharedByType(type);
        if (byType is { } fixedValue && shared is { } wanted && wanted != fixedValue)
        {
            throw new ArgumentException(
                $"The storage '{name}' is of type {type.ToString().ToLowerInvariant()}, which is "
                + $"{(fixedValue ? "always" : "never")} shared; remove 'shared = {(wanted ? "true" : "false")}' or correct the type.",
                nameof(shared));
        }
        return new StorageDefinition(name, type, path, shared ?? byType ?? false);
    }

    /// <summary>Whether its disks are files, so that owner records can be stored next to them.</summary>
    public bool HasFiles => IsShare(Type) || Type is StorageType.Dir or StorageType.Local;

    /// <summary>The storage that keeps the owner records of its guests; null if they have none.</summary>
    internal StorageDefinition? RecordKeeperAmong(IEnumerable<StorageDefinition> storages) => KeepsRecords ? this
        : IsShared ? storages.FirstOrDefault(other => other.Name == RecordsIn && other.KeepsRecords)
        : null;

    private static bool IsShare(StorageType type) =>
        type is StorageType.Nfs or StorageType.Glusterfs or StorageType.Cifs or StorageType.Cephfs;

    // Null if the type alone does not decide.
    private static bool? SharedByType(StorageType type) => type switch
    {
        StorageType.Rbd or StorageType.Iscsi => true,
        StorageType.Zfspool or StorageType.Local => false,
        _ => IsShare(type) ? true : null,
    };
}

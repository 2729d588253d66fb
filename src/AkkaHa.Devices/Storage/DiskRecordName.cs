using System.Security.Cryptography;
using System.Text;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Storage.San;

namespace AkkaHa.Devices.Storage;

/// <summary>The name of a disk's ownership record: the same on every node, whatever the disk is called.</summary>
internal static class DiskRecordName
{
    // Links that derive from a device's identity. Links that derive from its content are shared by its clones, and a
    // logical volume has none yet when its guest starts.
    private static readonly string[] _stablePrefixes =
        ["/dev/disk/by-id/wwn-", "/dev/disk/by-id/nvme-eui.", "/dev/disk/by-id/dm-uuid-mpath-"];

    /// <summary>
    /// The additional records of a block device, named by its identity. A path such as <c>/dev/sdb</c> may lead to a
    /// different device on each node.
    /// </summary>
    public static List<string> OfDevice(StorageDefinition storage, VmDisk disk) =>
        disk.Path.StartsWith('/') && BlockDevice.At(disk.Path) is { } device
            ? [
                .. device.Links.Where(IsStable).Append(device.BackingFile).OfType<string>()
                    .Select(path => Of(storage, disk with { Path = path })).Except([Of(storage, disk)]),
            ]
            : [];

    /// <summary>
    /// The additional record of an image with external data files, which a copy of the image also names. The first file
    /// represents all, since there may be a thousand.
    /// </summary>
    public static IEnumerable<string> OfData(StorageDefinition storage, VmDisk disk) =>
        disk is { Format: not DiskFormat.Raw, IsWritten: true, Path: ['/', ..] }
            ? ImageFiles.DataPathsOf(disk.Path).Take(1).Select(path => Of(storage, disk with { Path = path }))
            : [];

    private static bool IsStable(string link) => _stablePrefixes.Any(start => link.StartsWith(start, StringComparison.Ordinal));

    /// <summary>
    /// Names a record by the inode number if the disk is a file on that storage, or else by the disk's name. May hang
    /// with the storage.
    /// </summary>
    public static string Of(StorageDefinition storage, VmDisk disk)
    {
        var identity = DiskNames.Read(disk.Storage, disk.Path).First();
        // CIFS has no inode numbers that all clients agree on.
        if (identity.Path is { } path && storage.Type != StorageType.Cifs
            && FileNumbers.Of(path) is { Device: null } file
            && FileNumbers.Of(storage.Path)?.FileSystem == file.FileSystem)
            return FormattableString.Invariant($"disk-{file.Inode}");
        return "disk-" + Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(identity.Key)))[..32];
    }
}

using System.Security.Cryptography;
using System.Text;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Hypervisors;

namespace AkkaHa.Devices.Storage;

/// <summary>The name of a disk's ownership record: the same on every node, whatever the disk is called.</summary>
internal static class DiskRecordName
{
    // Links that follow from what a device is. Those that follow from its content are the same for its clones, and a logical volume has none yet when its guest starts.
    private static readonly string[] _lasting = ["/dev/disk/by-id/wwn-", "/dev/disk/by-id/nvme-eui.", "/dev/disk/by-id/dm-uuid-mpath-"];

    /// <summary>The further records of a block device, by what it is. A path such as <c>/dev/sdb</c> may lead to another device on each node.</summary>
    public static List<string> OfDevice(StorageDefinition storage, VmDisk disk) => disk.Path.StartsWith('/') && FileNumbers.Of(disk.Path)?.Device is { } device
        ? [.. DiskSight.LinksOf(device).Where(IsLasting).Append(DiskSight.FileBehind(device)).OfType<string>().Select(path => Of(storage, disk with { Path = path })).Except([Of(storage, disk)])]
        : [];

    /// <summary>The further record of an image whose data lie in other files: a copy of the image names them too. The first stands for all, since there may be a thousand.</summary>
    public static IEnumerable<string> OfData(StorageDefinition storage, VmDisk disk) => disk is { Format: not DiskFormat.Raw, IsWritten: true, Path: ['/', ..] }
        ? ImageFiles.DataPathsOf(disk.Path).Take(1).Select(path => Of(storage, disk with { Path = path }))
        : [];

    private static bool IsLasting(string link) => _lasting.Any(start => link.StartsWith(start, StringComparison.Ordinal));

    /// <summary>By the file's number where the disk is a file of that storage, else by what its name tells. May hang with the storage.</summary>
    public static string Of(StorageDefinition storage, VmDisk disk)
    {
        var identity = DiskNames.Read(disk.Storage, disk.Path).First();
        // Windows shares have no file numbers that all clients agree on.
        if (identity.Path is { } path && storage.Type != StorageType.Cifs && FileNumbers.Of(path) is { Device: null } file && FileNumbers.Of(storage.Path)?.FileSystem == file.FileSystem)
            return FormattableString.Invariant($"disk-{file.Number}");
        return "disk-" + Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(identity.Key)))[..32];
    }
}

using AkkaHa.Core.Model;
using AkkaHa.Devices.Drills.Canary;
using AkkaHa.Devices.Processes;
using AkkaHa.Devices.Storage;
using AkkaHa.Devices.Storage.Ceph;
using AkkaHa.Devices.Storage.San;
using AkkaHa.Node.Settings;
using AkkaHa.Operator;

namespace AkkaHa.Cli.Commands.Drills;

/// <summary>Creates the disk of a new canary from this host: a file, an RBD image, a volume or a LUN.</summary>
internal static class NewCanaryDisk
{
    /// <summary>Creates it unless it exists, and returns it with its full path.</summary>
    /// <param name="disk">The disk as the operator typed it.</param>
    /// <param name="config">The configuration that defines its storage; null for the local node's.</param>
    public static async Task<DiskDefinition> CreateAsync(DiskDefinition disk, FileInfo? config)
    {
        var file = config?.FullName ?? NodeOption.DefaultFile;
        List<StorageDefinition> storages =
            (!Path.IsPathRooted(disk.Path) || DiskPath.IsDevice(disk.Path)) && File.Exists(file)
            ? [.. SettingsReader.ReadFile(file).Storages.Values.Select(storage => storage.Definition)]
            : [];
        var path = storages.Find(storage => storage.Name == disk.Storage)?.PathOf(disk.Path) ?? disk.Path;
        var lvm = new Lvm(new ToolRunner(SystemClock.Instance));
        if (RbdPath.Resolve(path, disk.Storage, storages) is { } image)
            CanaryDisk.CreateNew(image);
        else if (storages.Find(s => s.VolumeGroup is not null && s.Holds(path)) is { VolumeGroup: { } group })
            await CanaryDevice.CreateNewAsync(path, group, lvm).ConfigureAwait(false);
        else if (DiskPath.IsDevice(path))
            CanaryDevice.CreateNew(path);
        else if (!DiskUse.Of(disk with { Path = path }).Any(use => use.Identity.Path is null))
            CanaryDisk.CreateNew(path);
        else
            throw new FormatException($"A canary's disk must be a file, a device or an RBD image, and {path} is none.");
        return disk with { Path = path };
    }
}

using System.Globalization;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Storage.San;

/// <summary>A block device in sysfs. Reading it never touches the storage.</summary>
/// <param name="Directory">Its directory, with all links resolved.</param>
internal sealed record BlockDevice(string Directory)
{
    private const int SectorSize = 512;
    private const string MultipathPrefix = "mpath-";

    /// <summary>The kernel's name, such as <c>dm-3</c>.</summary>
    public string KernelName => Path.GetFileName(Directory);

    /// <summary>Its major and minor number, such as <c>253:3</c>; empty if it is gone.</summary>
    public string Number => Read("dev");

    /// <summary>The links that udev has made for it.</summary>
    public IEnumerable<string> Links => BestEffort.ReadLines($"/run/udev/data/b{Number}")
        .Where(line => line.StartsWith("S:", StringComparison.Ordinal)).Select(line => "/dev/" + line[2..]);

    /// <summary>The file of a loop device; null for any other device.</summary>
    public string? BackingFile => Read("loop/backing_file") is { Length: > 0 } file ? file : null;

    public string MapName => Read("dm/name");

    public bool IsMultipath => Read("dm/uuid").StartsWith(MultipathPrefix, StringComparison.Ordinal);

    /// <summary>A multipath device's path that is the same on every host.</summary>
    public string StablePath => "/dev/disk/by-id/dm-uuid-" + Read("dm/uuid");

    /// <summary>Whether it is a SCSI disk behind an iSCSI session or a Fibre Channel port.</summary>
    public bool IsSanPath => Directory.Contains("/session", StringComparison.Ordinal)
        || Directory.Contains("/rport-", StringComparison.Ordinal);

    public long Bytes => long.TryParse(Read("size"), CultureInfo.InvariantCulture, out var n) ? n * SectorSize : 0;

    /// <summary>Whether another device, such as a logical volume, is built on it.</summary>
    public bool HasHolders => Linked(Path.Combine(Directory, "holders")).Any();

    /// <summary>The devices that it is built on.</summary>
    public IEnumerable<BlockDevice> Lower => File.Exists(Path.Combine(Directory, "partition"))
        ? [new BlockDevice(Path.GetDirectoryName(Directory)!)]
        : Linked(Path.Combine(Directory, "slaves"));

    /// <summary>This device, and all that are below it.</summary>
    public IEnumerable<BlockDevice> Stack => Lower.SelectMany(device => device.Stack).Prepend(this);

    public static IEnumerable<BlockDevice> All => Linked("/sys/block");

    /// <summary>The device at a path; null if there is none.</summary>
    public static BlockDevice? At(string path) => FileNumbers.Of(path)?.Device is { } number ? Of(number) : null;

    public static BlockDevice? Of(DeviceNumber number) =>
        LibC.RealPath($"/sys/dev/block/{number}") is { } directory ? new BlockDevice(directory) : null;

    /// <summary>The content of an attribute; empty if the device lacks it or is gone.</summary>
    public string Read(string attribute)
    {
        try
        {
            var file = Path.Combine(Directory, attribute);
            return File.Exists(file) ? File.ReadAllText(file).Trim() : "";
        }
        catch (IOException e) when (!FileShortage.IsCauseOf(e))
        {
            return "";
        }
    }

    private static IEnumerable<BlockDevice> Linked(string directory)
    {
        try
        {
            return [.. System.IO.Directory.GetFileSystemEntries(directory).Order(StringComparer.Ordinal)
                .Select(LibC.RealPath).OfType<string>().Select(path => new BlockDevice(path))];
        }
        catch (DirectoryNotFoundException)
        {
            return [];
        }
    }
}

using System.Collections.Immutable;
using System.Globalization;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Storage.San;

namespace AkkaHa.Devices.Storage;

/// <summary>
/// Follows paths to the files and devices behind them. Thousands of images share a few file systems, so it reads the
/// devices below each only once. Use a new one for each inspection.
/// </summary>
internal sealed class DiskResolver
{
    // Limits chains of backing files and stacks of devices.
    private const int MaxDepth = 32;

    private readonly Dictionary<DeviceNumber, Dictionary<string, DiskIdentity>> _belowFileSystem = [];

    /// <summary>The identities behind a path; none if it does not exist. May hang with its storage.</summary>
    public ImmutableArray<DiskIdentity> Identify(string path, bool isImage)
    {
        var found = new Dictionary<string, DiskIdentity>(StringComparer.Ordinal);
        Collect(path, isImage, isBelow: false, found, 0);
        return [.. found.Values];
    }

    /// <summary>
    /// The links that are unique to a device. Several devices can claim one link in <c>/dev/disk</c>: clones share a
    /// file system UUID, and the namespaces of an NVMe controller share its serial number. Such a link is followed
    /// instead, if a guest names it.
    /// </summary>
    internal static IEnumerable<DiskIdentity> OwnNames(IEnumerable<string> links) =>
        links.Select(link => DiskNames.File("", link))
            .Where(name => !name.Key.StartsWith("/dev/disk/", StringComparison.Ordinal));

    private void Collect(string path, bool isImage, bool isBelow, Dictionary<string, DiskIdentity> found, int depth)
    {
        if (depth > MaxDepth || FileNumbers.Of(path) is not { } file)
            return;
        if (file.Device is { } device)
        {
            Collect(BlockDevice.Of(device), isBelow, found, depth);
        }
        else
        {
            var (major, minor) = file.FileSystem;
            var key = string.Create(CultureInfo.InvariantCulture, $"file {major}:{minor}/{file.Inode}");
            Add(new DiskIdentity(key, []), isBelow, found);
            foreach (var below in Below(file.FileSystem, depth + 1))
                Add(below, isBelow: true, found);
        }

        if (!isImage)
            return;
        var files = ImageFiles.Of(path);
        foreach (var data in files.Data)
            CollectNamed(data, isImage: false, isBelow);
        // The backing file's format is detected from its own header.
        if (files.Backing is { } backing)
            CollectNamed(backing, isImage: true, isBelow: true);

        void CollectNamed(string name, bool isImage, bool isBelow)
        {
            foreach (var identity in DiskNames.Read("", name))
            {
                // A relative name is not an identity: many guests have a "disk-flat.vmdk" next to their image.
                if (identity.Path is null or ['/', ..])
                    Add(identity, isBelow, found);
                if (identity.Path is { } named)
                    Collect(
                        Path.Combine(Path.GetDirectoryName(Path.GetFullPath(path))!, named),
                        isImage, isBelow, found, depth + 1);
            }
        }
    }

    private Dictionary<string, DiskIdentity>.ValueCollection Below(DeviceNumber fileSystem, int depth)
    {
        if (!_belowFileSystem.TryGetValue(fileSystem, out var found))
        {
            _belowFileSystem[fileSystem] = found = new(StringComparer.Ordinal);
            Collect(BlockDevice.Of(fileSystem), isBelow: true, found, depth);
        }

        return found.Values;
    }

    private void Collect(BlockDevice? device, bool isBelow, Dictionary<string, DiskIdentity> found, int depth)
    {
        // Memory and network file systems have no block device.
        if (depth > MaxDepth || device is not { Number: not "" and var number })
            return;
        Add(new DiskIdentity($"device {number}", []), isBelow, found);
        foreach (var name in OwnNames(device.Links))
            Add(name, isBelow, found);
        if (device.BackingFile is { } file)
            Collect(file, isImage: false, isBelow, found, depth + 1);
        foreach (var lower in device.Lower)
            Collect(lower, isBelow: true, found, depth + 1);
    }

    // An identity of the disk itself takes precedence over the same identity below it.
    private static void Add(DiskIdentity identity, bool isBelow, Dictionary<string, DiskIdentity> found)
    {
        if (!found.TryGetValue(identity.Key, out var known) || known.IsBelow)
            found[identity.Key] = identity with { IsBelow = isBelow };
    }
}

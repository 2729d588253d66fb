using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Core.State;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Storage.San;

namespace AkkaHa.Devices.Storage.Fingerprints;

/// <summary>The I/O of a <see cref="DiskFingerprinter"/>. It may hang with a storage.</summary>
internal sealed class FingerprintReader(
    List<StorageDefinition> storages, IReadOnlyList<Mount> mounts, List<VolumeGroup> groups, ContentHashes hashes)
{
    // Ends a chain of backing files that loops.
    private const int MaxFiles = 2000;

    // Their sources name a server, and so mean the same data on every host.
    private static readonly string[] NetworkFileSystems =
        ["nfs", "nfs4", "cifs", "smb3", "ceph", "fuse.glusterfs", "fuse.sshfs"];

    private readonly DiskBindings _bindings = new(storages, mounts, groups);

    /// <summary>Null if a disk that the guest writes is missing, and with it the list of its backing files.</summary>
    public GuestDisks? Read(ResourceRecord guest, IEnumerable<DiskSource> sources)
    {
        var (queue, names) = (new Queue<DiskSource>(sources), new HashSet<string>());
        List<DiskFingerprint> found = [];
        List<DiskDefinition> written = [.. DiskUse.WrittenFiles(guest.Running)];
        string? localDirectory = null;
        while (queue.TryDequeue(out var source) && names.Count < MaxFiles)
        {
            // QEMU reaches a network disk itself.
            if (source.Path is not (null or ['/', ..]) || !names.Add(source.Name))
                continue;
            if (source.Role == DiskRole.Directory)
            {
                if (OfDirectory(source) is { } shared)
                    found.Add(shared);
                else
                    localDirectory ??= source.Name;
                continue;
            }

            if (Of(source) is not { } disk)
                return null;
            if (!IsCovered(guest, source, disk) || guest.Data.Disks.Find(disk.Name) is not null)
                found.Add(disk);
            if (source is { Role: DiskRole.Written, Path: { } file })
                written.Add(new("", file));
            if (source is { HasHeader: true, Path: { } path } && !DiskPath.IsDevice(path))
                NamedBy(source, path).ForEach(queue.Enqueue);
        }

        var ofDirectory = localDirectory is null
            ? null
            : $"Its bind mount {localDirectory} is not on a share that both hosts mount. If all hosts have the same "
                + "data there, mark it with shared=1.";
        return new GuestDisks([.. found]) { BoundBecause = BindingOf(guest, written) ?? ofDirectory };
    }

    /// <summary>Null if the directory is missing, or only this host's.</summary>
    private DiskFingerprint? OfDirectory(DiskSource source)
    {
        if (LibC.RealPath(source.Path!) is not { } real)
            return null;
        if (PlaceOn(StorageOf(real), source.Name, real) is { } place)
            return place;
        if (Mount.Holding(real, mounts) is not { } mount || !NetworkFileSystems.Contains(mount.Type))
            return null;
        var belowMount = real[mount.Point.TrimEnd('/').Length..];
        return new(source.Name, FingerprintKind.Place, mount.Origin.TrimEnd('/') + belowMount);
    }

    // A driver's own binding is left to it: the other nodes can lift that one while the guest's node is down.
    private string? BindingOf(ResourceRecord guest, List<DiskDefinition> written) =>
        guest.Definition.Driver?.BoundBecause is not null
            ? null
            : written.DistinctBy(disk => disk.Path)
                .Select(disk => _bindings.Of(disk, ifUnknown: guest.Data.Disks.BoundBecause))
                .FirstOrDefault(reason => reason is not null);

    private static List<DiskSource> NamedBy(DiskSource image, string path)
    {
        var (backing, data) = ImageFiles.Of(image.Root + path);
        return
        [
            .. from name in data.Append(backing).OfType<string>()
               where !name.Split('/')[0].Contains(':', StringComparison.Ordinal)
               let full = Path.GetFullPath(name, Path.GetDirectoryName(path)!)
               let role = name == backing ? DiskRole.Backing : image.Role
               select image with { Name = full, Path = full, Role = role, HasHeader = name == backing },
        ];
    }

    // Only ids that are the same on every host. DRBD is built on each host's own disk.
    private static IEnumerable<string> IdsOf(BlockDevice device)
    {
        if (device.KernelName.StartsWith("drbd", StringComparison.Ordinal))
            return [];
        if (device.Read("device/cluster_fsid") is { Length: > 0 } ceph)
            return [$"rbd.{ceph}"];
        if (device.BackingFile is { } file)
            return [$"loop.{file.Replace(' ', '_')}"];
        return new[] { device.Read("wwid"), device.Read("device/wwid") }
            .Where(id => id.Split('.')[0] is "naa" or "eui" or "uuid").Concat(device.Lower.SelectMany(IdsOf));
    }

    // A client mounts the child exports of an NFSv4 server by itself, under the address that it uses for that server.
    private static bool IsPartOf(Mount? inner, Mount? outer) => inner == outer
        || (inner is { Type: "nfs" or "nfs4" } && outer is not null && Mounts.Contains(outer.Source, inner.Source)
            && inner.Source[outer.Source.TrimEnd('/').Length..] == inner.Point[outer.Point.TrimEnd('/').Length..]);

    /// <summary>Whether the marks of one of the guest's storages prove it, or nothing can.</summary>
    private bool IsCovered(ResourceRecord guest, DiskSource source, DiskFingerprint disk) =>
        source.Name == source.Path && disk.Kind == FingerprintKind.Place
        && (disk.Storage == ""
            || (StorageOf(source.Name)?.Name == disk.Storage && guest.Running.Storages.Contains(disk.Storage)));

    private DiskFingerprint? Of(DiskSource source)
    {
        var unknown = new DiskFingerprint(source.Name, FingerprintKind.Unknown);
        var missing = source.Role == DiskRole.Written ? null : unknown;
        if (source.Path is not { } path)
            return missing;
        if (DiskPath.IsDevice(path))
            return OfDevice(source.Name, path) ?? unknown;
        string real;
        using (ShareOwner.ForReading(source.Root + path))
        {
            if (FileNumbers.Of(source.Root + path) is not { } file)
                return missing;
            real = LibC.RealPath(path) ?? path;
            if (file.Device is not null)
                return OfDevice(source.Name, real) ?? unknown;
        }

        var named = StorageOf(path);
        if ((PlaceOn(named, source.Name, real) ?? PlaceOn(StorageOf(real), source.Name, real)) is { } place)
            return place;
        if (source.Role != DiskRole.Written)
            return OfContent(source, path) ?? unknown;
        var mount = Mount.Holding(real, mounts);
        return named is null
            ? new(source.Name, FingerprintKind.Place, real)
            : new(source.Name, FingerprintKind.Diverted, $"{real} on {mount?.Origin}");
    }

    private DiskFingerprint? PlaceOn(StorageDefinition? storage, string name, string real) =>
        storage is { HasFiles: true } && LibC.RealPath(storage.Path) is { } root && Mounts.Contains(root, real)
        && IsPartOf(Mount.Holding(real, mounts), Mount.Holding(root, mounts))
            ? new(name, FingerprintKind.Place, Path.GetRelativePath(root, real), storage.Name)
            : null;

    private DiskFingerprint? OfContent(DiskSource source, string path)
    {
        var kind = source.Role == DiskRole.Backing ? FingerprintKind.BackingFile : FingerprintKind.ReadOnlyDisk;
        try
        {
            return hashes.Of(path, source.Root + path) is { } hash
                ? new(source.Name, kind, hash)
                : new(source.Name, FingerprintKind.Pending);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or NotSupportedException)
        {
            return null;
        }
    }

    private DiskFingerprint? OfDevice(string name, string path)
    {
        if (StorageOf(path) is not { } storage)
            return name == path ? null : new(name, FingerprintKind.Place, path);

        // A logical volume is active only where its guest runs.
        var paths = storage.VolumeGroup is { } group
            ? groups.Find(each => each.Name == group)?.PhysicalVolumes ?? []
            : [path];
        var devices = paths.Select(BlockDevice.At).OfType<BlockDevice>().ToList();
        if (devices.Count == 0 && storage is { IsOnSan: true, VolumeGroup: null })
            return new(name, FingerprintKind.MissingDevice);
        var ids = string.Join(' ', devices.SelectMany(IdsOf).Distinct().Order(StringComparer.Ordinal));
        return ids == "" ? null : new(name, FingerprintKind.Device, ids);
    }

    private StorageDefinition? StorageOf(string path) => DiskPath.SharedStorageOf(path, storages);
}

using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Storage.San;

namespace AkkaHa.Devices.Storage;

/// <summary>Resolves the names of disks to their real identities.</summary>
internal interface IDiskSight
{
    /// <summary>Identifies files and devices. Those that are missing or do not respond in time are omitted.</summary>
    Task<DiskSights> LookAsync(IReadOnlyCollection<DiskUse> disks);
}

/// <summary>
/// Identifies disks as the kernel does: a file by its file system and inode, and a device by its device number, its
/// other names and the devices below it. Symlinks, mounts, hard links, relative paths and external data files therefore
/// cannot make one disk look like two.
/// </summary>
/// <param name="timeout">The limit for all disks together.</param>
/// <param name="time">The clock.</param>
internal sealed class DiskSight(TimeSpan timeout, TimeProvider time) : IDiskSight
{
    // Limits chains of backing files and stacks of devices.
    private const int MaxDepth = 32;

    // Concurrent commands count against this limit too, and a refused scan compares their disks by name alone.
    private const int MaxScans = 64;

    private readonly DeviceThread _thread = new("disks", MaxScans);

    /// <summary>With these, it also finds the disks that would bind a guest to one host.</summary>
    internal (IEnumerable<StorageDefinition> Storages, SharedGroups Groups)? Shared { get; init; }

    /// <inheritdoc />
    public async Task<DiskSights> LookAsync(IReadOnlyCollection<DiskUse> disks)
    {
        var seen = new ConcurrentDictionary<string, ImmutableArray<DiskIdentity>>(StringComparer.Ordinal);
        var servers = Task.WhenAll(disks.Select(use => use.Identity)
            .Where(disk => disk is { Path: null, Servers.IsEmpty: false }).DistinctBy(disk => disk.Place)
            .Select(async disk => seen[disk.Place!] = await AtAddressesAsync(disk).ConfigureAwait(false)));
        var bound = new ConcurrentDictionary<string, string>(StringComparer.Ordinal);
        var bindings = await BindingsAsync([.. disks.Select(use => use.Disk)]).ConfigureAwait(false);
        try
        {
            await _thread.RunAsync(
                () =>
                {
                    var types = Mounts.Types();
                    foreach (var use in disks)
                    {
                        if (use.Identity.Path is { } file && bindings?.Of(use.Disk with { Path = file }) is { } reason)
                            bound.TryAdd(file, reason);
                        if (use.Identity.Path is { } path && !seen.ContainsKey(path))
                            seen[path] = [.. Identify(path, use.Disk.Format != DiskFormat.Raw), .. OnAnyMount(path, types)];
                        else if (use.Identity.Socket is var (socket, export))
                            seen[use.Identity.Place!] = [DiskNames.NbdSocket(DiskPath.WithoutLinks(socket), export)];
                    }

                    return true;
                },
                timeout, time).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            // A hung storage hides its own disks, and those that come after them in the list.
        }

        await servers.ConfigureAwait(false);
        return new DiskSights(seen.ToImmutableDictionary(StringComparer.Ordinal))
        {
            Bindings = bound.ToImmutableDictionary(StringComparer.Ordinal),
        };
    }

    private async Task<DiskBindings?> BindingsAsync(List<DiskDefinition> disks) => Shared is var (storages, groups)
        ? new([.. storages], Mounts.All(), await groups.ListAsync(disks).ConfigureAwait(false))
        : null;

    /// <summary>One identity of a network disk per server address, since a server may have several names.</summary>
    private async Task<ImmutableArray<DiskIdentity>> AtAddressesAsync(DiskIdentity disk)
    {
        var addresses = await Task.WhenAll(disk.Servers.Select(async server =>
        {
            try
            {
                return await Dns.GetHostAddressesAsync(server).WaitAsync(timeout, time).ConfigureAwait(false);
            }
            catch (Exception e) when (e is SocketException or ArgumentException or TimeoutException)
            {
                return [];
            }
        })).ConfigureAwait(false);
        var distinct = addresses.SelectMany(server => server).Distinct();
        return [.. distinct.Select(address => new DiskIdentity($"{disk.Key} at {address}", []))];
    }

    /// <summary>The identities behind a path; none if it does not exist. May hang with its storage.</summary>
    internal static ImmutableArray<DiskIdentity> Identify(string path, bool isImage)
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

    /// <summary>
    /// Identifies a file across mounts of a share. Each mount may have its own device number, but the server keeps the
    /// inode number. A clone of the share keeps the inode number and name too, so a match only rejects a definition and
    /// never kills a process.
    /// </summary>
    private static IEnumerable<DiskIdentity> OnAnyMount(string path, ILookup<string, string> types) =>
        FileNumbers.Of(path) is { Device: null } file
        && types[file.FileSystem.ToString()].Any(type => type.Split('.')[0] is "fuse" or "ceph" or "cifs" or "smb3")
            ? [
                new DiskIdentity(
                    FormattableString.Invariant($"shared file {file.Inode} {Path.GetFileName(LibC.RealPath(path) ?? path)}"),
                    []),
            ]
            : [];

    private static void Collect(
        string path, bool isImage, bool isBelow, Dictionary<string, DiskIdentity> found, int depth)
    {
        if (depth > MaxDepth || FileNumbers.Of(path) is not { } file)
            return;
        if (file.Device is { } device)
        {
            Collect(BlockDevice.Of(device), isBelow, found, depth);
        }
        else
        {
            Add(new DiskIdentity(FormattableString.Invariant($"file {file.FileSystem}/{file.Inode}"), []), isBelow, found);
            Collect(BlockDevice.Of(file.FileSystem), isBelow: true, found, depth + 1);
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

    private static void Collect(BlockDevice? device, bool isBelow, Dictionary<string, DiskIdentity> found, int depth)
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

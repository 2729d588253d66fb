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
    /// <param name="disks">The disks.</param>
    /// <param name="added">Those that are checked for <see cref="DiskSights.Bindings"/>; null for all.</param>
    Task<DiskSights> LookAsync(IReadOnlyCollection<DiskUse> disks, IReadOnlyCollection<DiskUse>? added = null);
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
    // A scan past this limit of hung ones is refused, and its disks are compared by name alone.
    private const int MaxScans = 64;

    private readonly DeviceThread _thread = new("disks", MaxScans);

    /// <summary>With these, it also finds the disks that would bind a guest to one host.</summary>
    internal (IEnumerable<StorageDefinition> Storages, SharedGroups Groups)? Shared { get; init; }

    /// <inheritdoc />
    public async Task<DiskSights> LookAsync(
        IReadOnlyCollection<DiskUse> disks, IReadOnlyCollection<DiskUse>? added = null)
    {
        added ??= disks;
        var addedPaths = added.Select(use => use.Identity.Path).ToHashSet(StringComparer.Ordinal);
        var seen = new ConcurrentDictionary<string, ImmutableArray<DiskIdentity>>(StringComparer.Ordinal);
        var servers = Task.WhenAll(disks.Select(use => use.Identity)
            .Where(disk => disk is { Path: null, Servers.IsEmpty: false }).DistinctBy(disk => disk.Place)
            .Select(async disk => seen[disk.Place!] = await AtAddressesAsync(disk).ConfigureAwait(false)));
        var bound = new ConcurrentDictionary<string, string>(StringComparer.Ordinal);
        var bindings = await BindingsAsync([.. added.Select(use => use.Disk)]).ConfigureAwait(false);
        try
        {
            await _thread.RunAsync(
                () =>
                {
                    var (shares, resolver) = (SharesWithOwnNumbers(), new DiskResolver());
                    foreach (var use in disks)
                    {
                        if (use.Identity.Path is { } file && addedPaths.Contains(file)
                            && bindings?.Of(use.Disk with { Path = file }) is { } reason)
                            bound.TryAdd(file, reason);
                        if (use.Identity.Path is { } path && !seen.ContainsKey(path))
                            seen[path] =
                            [
                                .. resolver.Identify(path, use.Disk.Format != DiskFormat.Raw),
                                .. OnAnyMount(path, shares),
                            ];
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
        return new DiskSights(seen.ToArray().ToDictionary(StringComparer.Ordinal))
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

    /// <summary>
    /// Identifies a file across mounts of a share. Each mount may have its own device number, but the server keeps the
    /// inode number. A clone of the share keeps the inode number and name too, so a match only rejects a definition and
    /// never kills a process.
    /// </summary>
    private static IEnumerable<DiskIdentity> OnAnyMount(string path, HashSet<string> shares) =>
        shares.Count > 0 && FileNumbers.Of(path) is { Device: null } file && shares.Contains(file.FileSystem.ToString())
            ? [
                new DiskIdentity(
                    FormattableString.Invariant($"shared file {file.Inode} {Path.GetFileName(LibC.RealPath(path) ?? path)}"),
                    []),
            ]
            : [];

    /// <summary>The device numbers of the shares that have another one for each mount.</summary>
    private static HashSet<string> SharesWithOwnNumbers() =>
    [
        .. from mount in Mounts.Types()
           where mount.Any(type => type.Split('.')[0] is "fuse" or "ceph" or "cifs" or "smb3")
           select mount.Key,
    ];
}

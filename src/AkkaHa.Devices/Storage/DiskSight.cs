using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Storage;

/// <summary>Sees what disks really are behind their names.</summary>
public interface IDiskSight
{
    /// <summary>Looks at files and devices. What is not there, or does not answer in time, is left out.</summary>
    Task<DiskSights> LookAsync(IReadOnlyCollection<DiskUse> disks);
}

/// <summary>
/// Looks at disks as the kernel knows them: a file by its file system and number, a device by its own numbers, its other names, and what lies below it.
/// So links, mounts, hard links and relative paths make no second disk of one, nor does an image whose data lie in other files.
/// </summary>
/// <param name="timeout">How long all of them together may take.</param>
/// <param name="time">The clock.</param>
public sealed class DiskSight(TimeSpan timeout, TimeProvider time) : IDiskSight
{
    // Backing files of backing files, devices on devices.
    private const int Deepest = 32;

    private readonly DeviceThread _thread = new("disks");

    /// <inheritdoc />
    public async Task<DiskSights> LookAsync(IReadOnlyCollection<DiskUse> disks)
    {
        var seen = new ConcurrentDictionary<string, ImmutableArray<DiskIdentity>>(StringComparer.Ordinal);
        var servers = Task.WhenAll(disks.Select(use => use.Identity).Where(disk => disk is { Path: null, Servers.IsEmpty: false }).DistinctBy(disk => disk.Place)
            .Select(async disk => seen[disk.Place!] = await AtAddressesAsync(disk).ConfigureAwait(false)));
        try
        {
            await _thread.RunAsync(
                () =>
                {
                    var types = Mounts.Types();
                    foreach (var use in disks)
                    {
                        if (use.Identity.Path is { } path && !seen.ContainsKey(path))
                            seen[path] = [.. Look(path, use.Disk.Format != DiskFormat.Raw), .. OnAnyMount(path, types)];
                        else if (use.Identity.Socket is var (socket, export))
                            seen[use.Identity.Place!] = [DiskNames.NbdSocket(WithoutLinks(socket), export)];
                    }

                    return true;
                },
                timeout, time).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            // A storage that hangs hides its own disks, and those that were to be looked at after them.
        }

        await servers.ConfigureAwait(false);
        return new DiskSights(seen.ToImmutableDictionary(StringComparer.Ordinal));
    }

    /// <summary>A disk on the network at each address of its servers: a server may have several names.</summary>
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
        return [.. addresses.SelectMany(server => server).Distinct().Select(address => new DiskIdentity($"{disk.Key} at {address}", []))];
    }

    // A socket is there only while its server runs, and so may be its folder.
    private static string WithoutLinks(string path) =>
        LibC.RealPath(path) ?? (Path.GetDirectoryName(path) is { Length: > 0 } folder ? Path.Combine(WithoutLinks(folder), Path.GetFileName(path)) : path);

    /// <summary>What is behind a path; nothing if it is not there. May hang with its storage.</summary>
    internal static ImmutableArray<DiskIdentity> Look(string path, bool isImage)
    {
        var found = new Dictionary<string, DiskIdentity>(StringComparer.Ordinal);
        LookAt(path, isImage, isBelow: false, found, 0);
        return [.. found.Values];
    }

    /// <summary>The links that udev has made to a device.</summary>
    internal static IEnumerable<string> LinksOf(DeviceNumber device) =>
        Lines($"/run/udev/data/b{device}").Where(line => line.StartsWith("S:", StringComparison.Ordinal)).Select(line => "/dev/" + line[2..]);

    /// <summary>
    /// The names among a device's links that no other device has. Many claim one link in <c>/dev/disk</c>: clones the UUID of their file system, the namespaces of an NVMe
    /// controller its serial number. Such a link is followed instead, where a guest names it.
    /// </summary>
    internal static IEnumerable<DiskIdentity> OwnNames(IEnumerable<string> links) =>
        links.Select(link => DiskNames.File("", link)).Where(name => !name.Key.StartsWith("/dev/disk/", StringComparison.Ordinal));

    /// <summary>The file of a loop device; null for any other device.</summary>
    internal static string? FileBehind(DeviceNumber device) => Lines($"/sys/dev/block/{device}/loop/backing_file").FirstOrDefault();

    /// <summary>
    /// Each mount of a share on the network may be a device of its own, while the server keeps the number of a file. A clone of the share keeps number and name too. So this
    /// only refuses a definition, and no process is ended for it.
    /// </summary>
    private static IEnumerable<DiskIdentity> OnAnyMount(string path, ILookup<string, string> types) =>
        FileNumbers.Of(path) is { Device: null } file && types[file.FileSystem.ToString()].Any(type => type.Split('.')[0] is "fuse" or "ceph" or "cifs" or "smb3")
            ? [new DiskIdentity(FormattableString.Invariant($"shared file {file.Number} {Path.GetFileName(LibC.RealPath(path) ?? path)}"), [])]
            : [];

    private static void LookAt(string path, bool isImage, bool isBelow, Dictionary<string, DiskIdentity> found, int depth)
    {
        if (depth > Deepest || FileNumbers.Of(path) is not { } file)
            return;
        if (file.Device is { } device)
        {
            LookAt(device, isBelow, found, depth);
        }
        else
        {
            Add(new DiskIdentity(FormattableString.Invariant($"file {file.FileSystem}/{file.Number}"), []), isBelow, found);
            LookAt(file.FileSystem, isBelow: true, found, depth + 1);
        }

        if (!isImage)
            return;
        var files = ImageFiles.Of(path);
        foreach (var data in files.Data)
            LookAtNamed(data, isImage: false, isBelow);
        // What kind of image it is stands in its own first bytes.
        if (files.Backing is { } backing)
            LookAtNamed(backing, isImage: true, isBelow: true);

        void LookAtNamed(string name, bool isImage, bool isBelow)
        {
            foreach (var identity in DiskNames.Read("", name))
            {
                // A relative name says nothing by itself: the images of many guests have a "disk-flat.vmdk" beside them.
                if (identity.Path is null or ['/', ..])
                    Add(identity, isBelow, found);
                if (identity.Path is { } named)
                    LookAt(Path.Combine(Path.GetDirectoryName(Path.GetFullPath(path))!, named), isImage, isBelow, found, depth + 1);
            }
        }
    }

    private static void LookAt(DeviceNumber device, bool isBelow, Dictionary<string, DiskIdentity> found, int depth)
    {
        var folder = $"/sys/dev/block/{device}";
        // File systems of memory and of the network lie on no device.
        if (depth > Deepest || !Directory.Exists(folder))
            return;
        Add(new DiskIdentity($"device {device}", []), isBelow, found);
        foreach (var name in OwnNames(LinksOf(device)))
            Add(name, isBelow, found);
        if (FileBehind(device) is { } file)
            LookAt(file, isImage: false, isBelow, found, depth + 1);
        var real = new DirectoryInfo(folder).ResolveLinkTarget(returnFinalTarget: true)?.FullName ?? folder;
        var below = Directory.Exists(real + "/slaves") ? Directory.GetDirectories(real + "/slaves").Select(slave => slave + "/dev") : [];
        foreach (var numbers in (File.Exists(real + "/partition") ? below.Append(Path.GetDirectoryName(real) + "/dev") : below).SelectMany(Lines))
        {
            if (numbers.Split(':') is [var major, var minor] && uint.TryParse(major, out var first) && uint.TryParse(minor, out var second))
                LookAt(new DeviceNumber(first, second), isBelow: true, found, depth + 1);
        }
    }

    // What is a disk itself stays one, if it also lies below.
    private static void Add(DiskIdentity identity, bool isBelow, Dictionary<string, DiskIdentity> found)
    {
        if (!found.TryGetValue(identity.Key, out var known) || known.IsBelow)
            found[identity.Key] = identity with { IsBelow = isBelow };
    }

    private static string[] Lines(string path)
    {
        try
        {
            return File.ReadAllLines(path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }
}

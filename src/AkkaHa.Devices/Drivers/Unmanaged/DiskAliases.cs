using System.Collections.Concurrent;
using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Drivers.Hosting;
using AkkaHa.Devices.Drivers.Inventory;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Hypervisors.ByHand;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Storage;

namespace AkkaHa.Devices.Drivers.Unmanaged;

/// <summary>
/// The other paths of guests' disks on this node. The kernel reports an open file with all symlinks resolved, and that
/// path may be a hard link, a bind mount or a loop device. Finding aliases touches the storage, which may hang. It is
/// therefore done here, and <see cref="GuestMatcher"/> only compares paths.
/// </summary>
internal sealed class DiskAliases(TimeProvider time)
{
    // Each start in a failover makes one call, and all guests start at once.
    private const int MaxCalls = 64;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);

    // One thread per storage, so that a hung storage does not hide the disks of another.
    private readonly ConcurrentDictionary<string, DeviceThread> _threads = new(StringComparer.Ordinal);
    private readonly DeviceThread _processes = new("open disks", MaxCalls);
    private readonly ConcurrentDictionary<string, ImmutableArray<string>> _aliases = new(StringComparer.Ordinal);

    public GuestTraits WithAliases(GuestTraits guest) =>
        guest with { Aliases = [.. guest.Disks.SelectMany(disk => _aliases.GetValueOrDefault(disk, []))] };

    /// <summary>Restores the previous daemon's aliases, which apply until the disks are scanned.</summary>
    public void Restore(IEnumerable<GuestTraits> guests)
    {
        foreach (var guest in guests.Where(guest => guest.Aliases.Count > 0 && guest.Disks.Count > 0))
            _aliases[guest.Disks[0]] = [.. guest.Aliases];
    }

    /// <summary>Scans disks for aliases. A disk that does not respond in time keeps its known aliases.</summary>
    /// <returns>Whether any alias has changed.</returns>
    public async Task<bool> ScanAsync(IEnumerable<VmDisk> disks, OpenFileTable files)
    {
        var storages = disks.Where(disk => disk.Path.StartsWith('/')).ToLookup(disk => disk.Storage);
        if (storages.Count == 0)
            return false;
        var open = await WithinAsync(_processes, () => OpenFiles(files)).ConfigureAwait(false)
            ?? Enumerable.Empty<(int, string Path)>().ToLookup(none => none.Path);
        var found = await Task.WhenAll(storages.Select(storage => WithinAsync(
            _threads.GetOrAdd(storage.Key, name => new DeviceThread($"disks of {name}", MaxCalls)),
            () => storage.DistinctBy(disk => disk.Path).ToDictionary(
                disk => disk.Path,
                disk => AliasesOf(disk.Path, disk.Format != DiskFormat.Raw, open))))).ConfigureAwait(false);
        var isNew = false;
        foreach (var (disk, aliases) in found.SelectMany(storage => storage ?? []))
        {
            isNew |= !aliases.SequenceEqual(_aliases.GetValueOrDefault(disk, []));
            if (aliases.IsEmpty)
                _aliases.TryRemove(disk, out _);
            else
                _aliases[disk] = aliases;
        }

        return isNew;
    }

    /// <summary>The paths that QEMU processes write, keyed by the identity of the file or device.</summary>
    private static ILookup<string, (int Process, string Path)> OpenFiles(OpenFileTable files) =>
        (from qemu in HostInventory.Qemus()
         from file in files.Of(qemu)
         where file.IsWritten
         from path in qemu.Disks.PathsTo(file)
         from identity in DiskSight.Identify(path, isImage: false)
         where !identity.IsBelow
         select (identity.Key, File: (qemu.Id, file.Path))).ToLookup(open => open.Key, open => open.File);

    // Another volume may reuse a device number at any time, so a device is an alias only for the process that has it
    // open now.
    private static ImmutableArray<string> AliasesOf(
        string disk, bool isImage, ILookup<string, (int Process, string Path)> open)
    {
        var real = LibC.RealPath(disk) is { } path && !path.StartsWith("/dev/", StringComparison.Ordinal) ? path : disk;
        var opened = DiskSight.Identify(disk, isImage).Where(identity => !identity.IsBelow)
            .SelectMany(identity => open[identity.Key]).Where(file => file.Path != real && file.Path != disk);
        var device = disk.StartsWith("/dev/", StringComparison.Ordinal) ? null : QueuedWrites.DirectoryOf(disk);
        var data = isImage
            ? ImageFiles.DataPathsOf(disk).Select(LibC.RealPath).OfType<string>()
                .Where(file => !file.StartsWith("/dev/", StringComparison.Ordinal))
            : [];
        var paths = opened.Select(file => QemuDisks.AsOpenedBy(file.Process, file.Path))
            .Concat(data).Append(real).Append(device ?? disk);
        return [.. paths.Where(alias => alias != disk).Distinct().Order(StringComparer.Ordinal)];
    }

    private async Task<T?> WithinAsync<T>(DeviceThread thread, Func<T> scan)
        where T : class
    {
        try
        {
            return await thread.RunAsync(scan, Timeout, time).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            return null;
        }
    }
}

using System.Collections.Concurrent;
using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Storage;

namespace AkkaHa.Devices.Host;

/// <summary>Asks this host's kernel about guests' disks.</summary>
internal sealed class HostDisks(TimeProvider time) : IHostDisks
{
    // Each start in a failover makes one call, and all guests start at once.
    private const int MaxCalls = 64;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);

    // One thread per storage, so that a hung storage does not hide the disks of another.
    private readonly ConcurrentDictionary<string, DeviceThread> _threads = new(StringComparer.Ordinal);
    private readonly DeviceThread _processes = new("open disks", MaxCalls);
    private readonly OverlayFinder _overlays = new(time);

    public IReadOnlyList<NetworkMount> Shares() => NetworkMount.All();

    public bool IsImage(string disk) => OpenImages.IsFile(disk);

    public TimeSpan? StorageSilence(int pid) => StorageSessions.Silence(pid);

    public bool DropUnsentWrites(IReadOnlyList<GuestTraits> guests) => UnsentWrites.Drop(guests);

    public bool HasQueuedWrites(GuestTraits guest) => QueuedWrites.AnyOf(guest);

    public bool AreWritesOver(IReadOnlyList<GuestTraits> guests) => LiveGuests.AreWritesOver(guests);

    public Task<Dictionary<string, DiskOverlay>> OverlaysAsync(IEnumerable<string> disks, Predicate<string> isKnown) =>
        _overlays.FindAsync(disks, isKnown);

    public async Task<IEnumerable<KeyValuePair<string, ImmutableArray<string>>>> AliasesAsync(
        IEnumerable<VmDisk> disks, OpenFileTable files)
    {
        var storages = disks.Where(disk => disk.Path.StartsWith('/')).ToLookup(disk => disk.Storage);
        if (storages.Count == 0)
            return [];
        var open = await WithinAsync(_processes, () => OpenFiles(files, new DiskResolver())).ConfigureAwait(false)
            ?? Enumerable.Empty<(int, string Path)>().ToLookup(none => none.Path);
        var found = await Task.WhenAll(storages.Select(storage => WithinAsync(
            _threads.GetOrAdd(storage.Key, name => new DeviceThread($"disks of {name}", MaxCalls)),
            () => AliasesOfAll(storage, new DiskResolver())))).ConfigureAwait(false);
        return found.SelectMany(storage => storage ?? []);

        Dictionary<string, ImmutableArray<string>> AliasesOfAll(IEnumerable<VmDisk> storage, DiskResolver resolver) =>
            storage.DistinctBy(disk => disk.Path).ToDictionary(
                disk => disk.Path,
                disk => AliasesOf(disk.Path, disk.Format != DiskFormat.Raw, open, resolver));
    }

    /// <summary>The paths that QEMU processes write, keyed by the identity of the file or device.</summary>
    private static ILookup<string, (int Process, string Path)> OpenFiles(OpenFileTable files, DiskResolver resolver) =>
        (from qemu in HostInventory.Qemus()
         from file in files.Of(qemu)
         where file.IsWritten
         from path in qemu.Disks.PathsTo(file)
         from identity in resolver.Identify(path, isImage: false)
         where !identity.IsBelow
         select (identity.Key, File: (qemu.Id, file.Path))).ToLookup(open => open.Key, open => open.File);

    // Another volume may reuse a device number at any time, so a device is an alias only for the process that has it
    // open now.
    private static ImmutableArray<string> AliasesOf(
        string disk, bool isImage, ILookup<string, (int Process, string Path)> open, DiskResolver resolver)
    {
        var real = LibC.RealPath(disk) is { } path && !path.StartsWith("/dev/", StringComparison.Ordinal) ? path : disk;
        var opened = resolver.Identify(disk, isImage).Where(identity => !identity.IsBelow)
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

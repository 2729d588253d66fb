using System.Collections.Concurrent;
using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Storage;

namespace AkkaHa.Devices.Host;

/// <summary>
/// Finds the running guests whose image was deleted, replaced or renamed under them. Such a guest goes on with the file
/// that it has open, but a start or a migration would open whatever has the name now.
/// </summary>
internal sealed class ReplacedImages(TimeProvider time, IHostDisks host)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    // A check before a migration may overlap with the periodic one.
    private readonly MountThreads _threads = new(concurrentCalls: 2);
    private readonly ConcurrentDictionary<ResourceId, Finding> _findings = new();
    private volatile ImmutableDictionary<ResourceId, Instance> _running =
        ImmutableDictionary<ResourceId, Instance>.Empty;

    /// <summary>A running guest. <c>Qemu</c> is null if it is another program, which its files then reveal.</summary>
    private sealed record Instance(GuestTraits Guest, int? Qemu);

    /// <summary><c>Opened</c> has the inode of each disk that the process was seen to write.</summary>
    private sealed record Finding(int? Qemu, ImmutableDictionary<string, ulong?> Opened, ReplacedImage? Replaced)
    {
        /// <summary>The disks that the guest was then known to have.</summary>
        public IReadOnlyList<string> Disks { get; init; } = [];
    }

    /// <summary>The disks of a guest's next start. It may have been moved to them live.</summary>
    public Func<ResourceId, IEnumerable<string>> NextDisks { get; set; } = _ => [];

    /// <summary>The result of the last checks. It does not block.</summary>
    public IEnumerable<(ResourceId Guest, ReplacedImage Image)> Found =>
        from instance in _running.Values
        let image = ReplacedOf(instance)
        where image is not null
        orderby instance.Guest.Id
        select (instance.Guest.Id, image);

    /// <summary>Takes the result of a listing. It touches no storage.</summary>
    public void Note(
        IEnumerable<RunningGuest> listed, IReadOnlyList<GuestCopy> copies, IEnumerable<GuestTraits> managed)
    {
        var running = listed.Where(guest => !guest.IsWaiting && !guest.IsExiting).ToLookup(guest => guest.Id);
        var qemus = copies.ToLookup(copy => copy.Guest.Id, copy => (int?)copy.Process);
        _running = managed.Where(guest => running.Contains(guest.Id) && guest.Disks.Any(host.IsImage))
            .DistinctBy(guest => guest.Id)
            .ToImmutableDictionary(guest => guest.Id, guest => new Instance(guest, qemus[guest.Id].FirstOrDefault()));
        foreach (var id in _findings.Keys.Except(_running.Keys))
            _findings.TryRemove(id, out _);
    }

    public async Task CheckAllAsync()
    {
        var pass = new Pass([.. _running.Values]);
        foreach (var instance in pass.Instances)
            await CheckAsync(instance, pass).ConfigureAwait(false);
    }

    /// <summary>Checks one guest now. If its storage does not answer, the last result stands.</summary>
    public async Task<ReplacedImage?> CheckAsync(ResourceId id) => _running.GetValueOrDefault(id) is { } instance
        ? await CheckAsync(instance, new Pass([instance])).ConfigureAwait(false)
        : null;

    private async Task<ReplacedImage?> CheckAsync(Instance instance, Pass pass)
    {
        try
        {
            var finding = await _threads.Of("open images", instance.Guest.Disks, pass.AllMounts)
                .RunAsync(() => Inspect(instance, pass), Timeout, time).ConfigureAwait(false);
            _findings[instance.Guest.Id] = finding with { Disks = instance.Guest.Disks };
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or TimeoutException)
        {
            // The storage's probe reports that.
        }

        return ReplacedOf(instance);
    }

    // A block copy or commit before the first check looks like a replacement, until the definition has followed it.
    private ReplacedImage? ReplacedOf(Instance instance) =>
        FindingOf(instance) is { Replaced: { } image } finding && finding.Disks.SequenceEqual(instance.Guest.Disks)
            ? image
            : null;

    private Finding FindingOf(Instance instance) =>
        _findings.GetValueOrDefault(instance.Guest.Id) is { } known && known.Qemu == instance.Qemu
            ? known
            : new(instance.Qemu, [], null);

    private Finding Inspect(Instance instance, Pass pass)
    {
        var disks = instance.Guest.Disks.Where(OpenImages.IsFile).ToList();
        if (instance.Qemu is not { } pid)
            return new(null, [], OfOtherProgram(disks, pass));
        if (HostInventory.Find(pid) is not { } qemu)
            return new(pid, [], null);
        var images = new OpenImages(qemu);
        var written = disks.Distinct().Select(disk => KeyValuePair.Create(disk, images.InodeOf(disk)))
            .Where(disk => disk.Value is not null).ToDictionary();
        var opened = FindingOf(instance).Opened.SetItems(written);
        var known = disks.Concat(NextDisks(instance.Guest.Id));
        var replaced = disks.Except(written.Keys)
            .Select(disk => images.InsteadOf(disk, opened.GetValueOrDefault(disk), known));
        return new(pid, opened, replaced.FirstOrDefault(image => image is not null) ?? images.BelowDisks());
    }

    private static ReplacedImage? OfOtherProgram(List<string> disks, Pass pass) => pass.WritersOfDeletedDisks
        .Select(process => new OpenImages(process))
        .SelectMany(images => disks.Select(disk => images.InsteadOf(disk, seen: null, disks)))
        .FirstOrDefault(image => image is not null);

    /// <summary>What the checks of several guests share, read when it is first needed.</summary>
    private sealed class Pass(List<Instance> instances)
    {
        public List<Instance> Instances => instances;

        public List<Mount> AllMounts => field ??= Mounts.All();

        public List<HostProcess> WritersOfDeletedDisks => field ??=
        [
            .. OpenDisks.WritersOf(IsDeletedDisk).Select(HostInventory.Find).OfType<HostProcess>()
                .Where(process => process.WritesForThisNode),
        ];

        private bool IsDeletedDisk(string reported) => reported != OpenFile.WithoutDeletedSuffix(reported)
            && instances.Exists(each => each.Guest.Disks.Any(disk => OpenFile.MayBeOpenedAs(reported, disk)));
    }
}

using System.Xml.Linq;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Drivers.Libvirt.Domains;

/// <summary>The metadata of one checkpoint, as <c>virsh checkpoint-dumpxml</c> prints it.</summary>
internal sealed record DomainCheckpoint(string Name, string Xml);

/// <summary>
/// The checkpoints of one domain, on which incremental backups build. libvirt keeps their metadata on one host, and
/// QEMU their bitmaps in the images. Either without the other makes backups fail.
/// </summary>
internal sealed class DomainCheckpoints(
    Guid uuid, DomainClient client, DomainCache cache, LibvirtFiles files, string stateDirectory)
{
    // A chain can have hundreds, and a start or a migration must not wait for all of them.
    private const int Batch = 32;

    private Dictionary<string, (string Stamp, DomainCheckpoint Checkpoint)> _read = [];
    private IReadOnlyList<DomainCheckpoint> _all = [];
    private string? _stamp;
    private int? _prunedRun;

    /// <summary>Whether libvirt may lack committed checkpoints. That must not count as their deletion.</summary>
    public bool ArePending => File.Exists(PendingFile);

    private string PendingFile => Path.Combine(stateDirectory, $"{uuid}.checkpoints-pending");

    /// <summary>Notes that libvirt has a new definition of the domain, which comes without checkpoints.</summary>
    public void Expect(DomainBundle committed)
    {
        if (committed.Checkpoints is not null && !ArePending)
            AtomicFile.Write(PendingFile, [], FileStyle.GuestState);
    }

    public void Forget() => File.Delete(PendingFile);

    /// <summary>The checkpoints, oldest first. It is the same instance until one changes.</summary>
    public async Task<IReadOnlyList<DomainCheckpoint>> ReadAsync(LocalDomain domain)
    {
        var stamp = cache.Stamp(files.Checkpoints(domain.Name));
        if (stamp == _stamp)
            return _all;
        Dictionary<string, (string Stamp, DomainCheckpoint Checkpoint)> read = [];
        List<DomainCheckpoint> all = [];
        foreach (var name in stamp == LibvirtFiles.Missing ? [] : await NamesAsync().ConfigureAwait(false))
        {
            var its = StampOf(domain, name);
            if (!_read.TryGetValue(name, out var entry) || entry.Stamp != its)
                entry = (its, new(name, await DumpAsync(name, "--security-info").ConfigureAwait(false)));
            read[name] = entry;
            all.Add(entry.Checkpoint);
        }

        (_read, _all, _stamp) = (read, all, stamp);
        return all;
    }

    /// <summary>Defines the next committed checkpoints that libvirt lacks, or has only in memory.</summary>
    public async Task RestoreAsync(LocalDomain domain, DomainBundle committed)
    {
        var listed = await NamesAsync().ConfigureAwait(false);
        var present = listed.Where(name => StampOf(domain, name) != LibvirtFiles.Missing);
        var missing = (committed.Checkpoints ?? []).ExceptBy(present, checkpoint => checkpoint.Name).ToList();
        foreach (var checkpoint in missing.Take(Batch))
            await RedefineAsync(checkpoint.Xml).ConfigureAwait(false);
        if (missing.Count <= Batch)
            Forget();
    }

    /// <summary>
    /// Deletes the next checkpoints that a crash has made useless, once for each run of the guest. QEMU stores bitmaps
    /// only when it exits or migrates. libvirt refuses to delete a checkpoint whose bitmap is missing, and to create
    /// one whose bitmap is left, so a backup tool could not even begin a new chain.
    /// </summary>
    public async Task PruneAsync(LocalDomain domain)
    {
        // A restarted libvirtd reuses the numbers of runs.
        if (domain.Run is null)
            _prunedRun = null;

        // The target of a migration loads the bitmaps only when it resumes.
        if (domain.Run is not { IsRunning: true } run || run.Id == _prunedRun)
            return;

        // A crash breaks every checkpoint before it. But a guest that was restored paused has not opened its images for
        // writing, and loses only the checkpoints that were created since.
        var all = await ReadAsync(domain).ConfigureAwait(false);
        var deleted = await DeleteBrokenAsync(all, run).ConfigureAwait(false);
        var newestFirst = all.Skip(deleted + 1).Reverse();
        if (deleted < Batch && await DeleteBrokenAsync(newestFirst, run).ConfigureAwait(false) < Batch)
            _prunedRun = run.Id;
    }

    // Stops at the first usable one.
    private async Task<int> DeleteBrokenAsync(IEnumerable<DomainCheckpoint> checkpoints, DomainRun run)
    {
        var deleted = 0;
        foreach (var checkpoint in checkpoints.Take(Batch))
        {
            var sized = DomainElements.Parse(await DumpAsync(checkpoint.Name, "--size").ConfigureAwait(false));
            if (!HasLostItsBitmaps(sized, run.Disks))
                break;
            await DeleteAsync(checkpoint).ConfigureAwait(false);
            deleted++;
        }

        return deleted;
    }

    // libvirt reports a size for each attached disk whose bitmap is usable.
    private static bool HasLostItsBitmaps(XElement sized, IReadOnlyList<string> attached) =>
        TrackedDisks(sized).Where(disk => attached.Contains(disk.Get("name"))).ToList() is { Count: > 0 } disks
        && disks.TrueForAll(disk => disk.Get("size") is null);

    private static IEnumerable<XElement> TrackedDisks(XElement checkpoint) =>
        checkpoint.Elements("disks").Elements("disk").Where(disk => disk.Get("checkpoint") == "bitmap");

    // Disk by disk: libvirt removes no bitmap if one of the checkpoint's disks lacks it.
    private async Task DeleteAsync(DomainCheckpoint checkpoint)
    {
        string[] delete = ["checkpoint-delete", $"{uuid}", "--checkpointname", checkpoint.Name];
        var single = DomainElements.Parse(checkpoint.Xml);
        foreach (var disk in TrackedDisks(single).ToList())
        {
            single.Element("disks")!.ReplaceNodes(disk);
            await RedefineAsync(single.Text()).ConfigureAwait(false);
            if ((await client.TryAsync(delete).ConfigureAwait(false)).Problem is not null)
                await client.RunAsync([.. delete, "--metadata"]).ConfigureAwait(false);
        }
    }

    private string StampOf(LocalDomain domain, string checkpoint) =>
        cache.Stamp($"{files.Checkpoints(domain.Name)}/{checkpoint}.xml");

    private Task<string[]> NamesAsync() => client.LinesAsync("checkpoint-list", $"{uuid}", "--name", "--topological");

    private Task<string> DumpAsync(string name, string option) =>
        client.RunAsync(["checkpoint-dumpxml", $"{uuid}", option, "--checkpointname", name]);

    private Task<string> RedefineAsync(string xml) =>
        client.RunAsync(["checkpoint-create", $"{uuid}", "/dev/stdin", "--redefine"], xml);
}

using System.Globalization;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Devices.Processes;
using AkkaHa.Devices.Storage.Ceph;
using AkkaHa.Devices.Storage.Iscsi;
using AkkaHa.Devices.Storage.San;

namespace AkkaHa.Devices.Storage;

/// <summary>
/// Probes a storage that has a path on this host. It writes and reads a record on a file system, and reads a block
/// device, both without the caches.
/// </summary>
internal sealed class StorageProbe(StorageDefinition storage, NodeName node, IToolRunner tools, TimeProvider time)
    : IStorageProbe
{
    // rbd exits with the errno. Only EIO, ESHUTDOWN and ETIMEDOUT mean that the cluster does not respond.
    private static readonly int?[] CephOutages = [5, 108, 110];

    private WatchedProcess? _hangingTool;
    private long _count;

    public StorageDefinition Storage => storage;

    /// <summary>Set for a shared directory that names no mount point.</summary>
    public ShareMemory? Memory { get; init; }

    public PathProbe Access { get; init; } = new(storage.Path, tools, time);

    private string Marker => Memory is null ? "" : Memory.WasSeen ? PathAccess.MarkerWasSeen : PathAccess.MarkerIsNew;

    public static IStorageProbe For(
        StorageDefinition storage, IEnumerable<StorageDefinition> all, NodeName node,
        IToolRunner tools, TimeProvider time, string? dataDirectory = null)
    {
        IStorageProbe probe = storage switch
        {
            { Ceph: { } pool } => new CephProbe(storage, pool, time),
            { Iscsi: { } target } => new IscsiProbe(storage, target, tools),
            { IsShared: true, HasFiles: true, MountPoint: null } when dataDirectory is not null =>
                new StorageProbe(storage, node, tools, time) { Memory = new(dataDirectory, storage) },
            { IsOnSan: true } => new MultipathProbe(new StorageProbe(storage, node, tools, time), tools, time),
            _ => new StorageProbe(storage, node, tools, time),
        };
        return RecordCheck.For(storage, all, node, time) is { } check ? new RecordCheckingProbe(probe, check) : probe;
    }

    public async Task<ProbeResult> ProbeAsync(TimeSpan deadline, CancellationToken cancellationToken = default)
    {
        if (storage.CephLogin is not null)
            CephPool.RenewLogins();
        // After a lazy unmount, guests keep their files.
        if (storage.MountProblem() is { } problem)
            return ProbeResult.Failure(StorageFault.Refused, $"{storage.Name}: {problem}.");
        var started = time.GetTimestamp();
        var result = await RunAsync(deadline, cancellationToken).ConfigureAwait(false);
        var (latency, title) = (time.GetElapsedTime(started), $"{storage.Name} ({storage.Path})");
        var limit = deadline.TotalSeconds.ToString("0.#", CultureInfo.InvariantCulture);
        if (result is null)
        {
            var hang = ProbeResult.Failure(StorageFault.Hang, $"{title} did not answer within {limit} s.", latency);
            return hang with { FollowsLateAnswer = Access.HasAnsweredLate };
        }

        if (!result.Succeeded)
            return ProbeResult.Failure(result.Fault, $"{title} failed: {result.Error}", latency);
        Memory?.Remember();
        return result with { Latency = latency };
    }

    private async Task<ProbeResult?> RunAsync(TimeSpan deadline, CancellationToken cancellationToken)
    {
        if (storage.HasFiles)
        {
            var text = string.Create(CultureInfo.InvariantCulture, $"{node} {++_count} {time.GetTimestamp()}");
            string[] request = [PathAccess.WriteRecord, storage.Path, node.Value, text, Marker, storage.Name];
            return await Access.RunAsync(request, deadline, cancellationToken).ConfigureAwait(false);
        }

        if (_hangingTool is { HasExited: false })
            return null;
        if (await AskToolAsync(deadline, cancellationToken).ConfigureAwait(false) is { } answer)
        {
            _hangingTool = answer.LeftBehind;
            if (answer.TimedOut)
                return null;
            if (answer.Succeeded)
                return new(true, TimeSpan.Zero);
            // These tools use neither the session nor the devices of a running guest.
            if (storage.Type != StorageType.Rbd || CephOutages.Contains(answer.Exit.Code))
                return ProbeResult.Failure(StorageFault.Refused, answer.LastWords);
            if (!Path.Exists(storage.Path))
            {
                return ProbeResult.Failure(
                    StorageFault.Refused, $"{answer.LastWords} (set the storage's pool, user and keyring)");
            }
        }

        return await Access.RunAsync([PathAccess.ReadDevices, storage.Path], deadline, cancellationToken)
            .ConfigureAwait(false);
    }

    // Listing a Ceph pool needs its OSDs. A volume group without an active volume has no directory, so LVM reads its
    // disks. Null if there is no such tool.
    private async Task<ToolResult?> AskToolAsync(TimeSpan deadline, CancellationToken cancellationToken)
    {
        var name = Path.GetFileName(Path.TrimEndingDirectorySeparator(storage.Path));
        ToolCommand? command = storage.Type switch
        {
            StorageType.Rbd => new("rbd", ["ls", "--pool", name], deadline),
            StorageType.Lvm when !Path.Exists(storage.Path) => new("vgs", [name], deadline),
            _ => null,
        };
        try
        {
            return command is null
                ? null
                : await tools.RunAsync(command with { IsOutputLog = true }, cancellationToken).ConfigureAwait(false);
        }
        catch (ToolMissingException)
        {
            return null;
        }
    }
}

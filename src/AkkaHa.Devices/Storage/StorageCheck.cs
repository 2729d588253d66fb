using System.Globalization;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Processes;
using AkkaHa.Devices.Storage.Ceph;
using AkkaHa.Devices.Storage.Iscsi;
using AkkaHa.Devices.Storage.San;

namespace AkkaHa.Devices.Storage;

/// <summary>Checks a storage once, outside the daemon's probes.</summary>
internal static class StorageCheck
{
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(5);

    /// <summary>Null if a guest could start on it, else the reason. It writes and deletes a record.</summary>
    public static async Task<string?> StartProblemAsync(
        StorageDefinition storage, IEnumerable<StorageDefinition> all, NodeName node,
        IToolRunner tools, TimeProvider time)
    {
        var absent = await ProblemAsync(storage, tools).ConfigureAwait(false);
        if (absent is not null || RecordCheck.For(storage, all, node, time) is not { } check)
            return absent;
        return await check.ProblemAsync(Deadline).ConfigureAwait(false) is { } problem
            ? $"No guest can start on the storage {storage.Name}, because {problem}."
            : null;
    }

    /// <summary>Null if it is available, or else a sentence that says what is wrong. It writes nothing.</summary>
    public static async Task<string?> ProblemAsync(StorageDefinition storage, IToolRunner tools)
    {
        if (storage.Iscsi is { } target)
            return await ProblemAsync(new IscsiProbe(storage, target, tools)).ConfigureAwait(false);
#pragma warning disable RS0030 // It bounds a call to a real server, in a command that is never simulated.
        var time = TimeProvider.System;
#pragma warning restore RS0030
        if (storage.Ceph is { } pool)
            return await ProblemAsync(new CephProbe(storage, pool, time) { IsReadOnly = true }).ConfigureAwait(false);

        // RBD images are not in any directory of this host.
        if (storage.Type == StorageType.Rbd)
            return null;
        // A volume group has no directory while none of its volumes is active.
        if (storage.VolumeGroup is { } group && await new Lvm(tools).GroupsAsync(group).ConfigureAwait(false) is [_])
            return null;
        if (storage.MountProblem() is { } problem)
            return $"The storage {storage.Name} is unavailable: {problem}.";
        var exists = await new PathProbe(storage.Path, tools, time)
            .RunAsync([PathAccess.Exists, storage.Path], Deadline, CancellationToken.None).ConfigureAwait(false);
        return exists is { Succeeded: true } ? null
            : exists is null
                ? string.Create(
                    CultureInfo.InvariantCulture,
                    $"The storage {storage.Name} is not responding: "
                    + $"{storage.Path} timed out after {Deadline.TotalSeconds:0} s.")
            : $"The storage {storage.Name} is unavailable: {storage.Path} does not exist on this node.";
    }

    private static async Task<string?> ProblemAsync(IStorageProbe probe)
    {
        try
        {
            var result = await probe.ProbeAsync(Deadline).ConfigureAwait(false);
            return result.Succeeded ? null : $"The storage {result.Error}";
        }
        catch (Exception e) when (e is ToolMissingException or InvalidOperationException)
        {
            return $"The storage {probe.Storage.Name} cannot be probed. {e.Message}";
        }
    }
}

using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Storage;

namespace AkkaHa.Cluster.Storage;

/// <summary>This node's storages, which change on a reload, and the tools that inspect their disks.</summary>
internal sealed record NodeStorages(Func<ImmutableList<IStorageProbe>> Probes, ProbeSettings Probing, IDiskSight? Disks)
{
    public List<StorageDefinition> Definitions => [.. Probes().Select(probe => probe.Storage)];
}

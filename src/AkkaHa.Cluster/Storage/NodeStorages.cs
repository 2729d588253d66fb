using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Devices.Storage;
using AkkaHa.Devices.Storage.Marks;

namespace AkkaHa.Cluster.Storage;

/// <summary>This node's storages, which change on a reload, and the tools that inspect their disks.</summary>
internal sealed record NodeStorages(Func<ImmutableList<IStorageProbe>> Probes, ProbeSettings Probing, IDiskSight? Disks)
{
    public List<StorageDefinition> Definitions => [.. Probes().Select(probe => probe.Storage)];

    public IMarkStore? Marks { get; init; }

    /// <inheritdoc cref="NodeReport.Marks" />
    public ImmutableList<MarkView> MarkViews => Marks?.Memory is { } memory
        ? [.. Definitions.Where(IMarkStore.Suits).Select(storage => memory.Of(storage.Name).View(storage.Name))]
        : [];
}

using System.Collections.Immutable;
using AkkaHa.Core.Model;

namespace AkkaHa.Cluster.Storage;

/// <summary>Subscribes the sender to the current status of this node's storages and every change.</summary>
internal sealed record WatchStorages
{
    public static WatchStorages Instance { get; } = new();
}

/// <summary>For a drill: makes this node treat its shared storages as lost, whatever the probes return.</summary>
/// <param name="Lasts">The maximum duration; zero ends the fault.</param>
internal sealed record InjectStorageFault(TimeSpan Lasts);

/// <summary>The status of this node's storages, by name.</summary>
internal sealed record StorageStatuses(ImmutableSortedDictionary<string, StorageSight> ByName)
{
    /// <summary>The <see cref="ProbeSettings.Tolerance"/>; null unless a storage is down.</summary>
    public TimeSpan? ToleranceWhileDown { get; init; }
}

/// <summary>This node's replica names its cluster.</summary>
internal sealed record ClusterKnown(Guid Cluster);

/// <summary>The <see cref="NodeStorages.MarkViews"/> have changed.</summary>
internal sealed record MarksChanged;

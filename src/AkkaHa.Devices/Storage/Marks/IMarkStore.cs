using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Core.Node;

namespace AkkaHa.Devices.Storage.Marks;

/// <summary>One access to the marks on a storage.</summary>
/// <param name="Cluster">The cluster. Another one may use the same storage and node names.</param>
/// <param name="Self">This node.</param>
/// <param name="Nodes">The nodes whose marks are read.</param>
/// <param name="Advance">Gives this node's next marks for the stored ones; null to write nothing.</param>
internal sealed record MarkAccess(
    Guid Cluster, NodeName Self, ImmutableList<NodeName> Nodes,
    Func<ImmutableList<Mark>, ImmutableList<Mark>>? Advance);

/// <summary>The marks on this node's storages, and what it remembers of them.</summary>
internal interface IMarkStore
{
    /// <summary>Outlasts the actor system. Its known counts and missed series also outlast the boot.</summary>
    MarkMemory Memory { get; set; }

    /// <summary>Whether a storage has room for marks. Block devices are identified by their WWIDs instead.</summary>
    static bool Suits(StorageDefinition storage) => storage.IsShared && (storage.HasFiles || storage.Ceph is not null);

    /// <summary>Advances this node's mark, and then reads all. It throws if the read fails or hangs.</summary>
    Task<MarkReading> AccessAsync(StorageDefinition storage, MarkAccess access);
}

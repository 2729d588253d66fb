using System.Collections.Immutable;
using AkkaHa.Core.Model;

namespace AkkaHa.Protocol.Operator;

/// <summary>Asks a node for the status of the storages on all nodes.</summary>
internal sealed record StorageStatusRequest : IOperatorQuery<StorageStatusReport>
{
    /// <summary>The shared instance.</summary>
    public static StorageStatusRequest Instance { get; } = new();
}

/// <summary>The status of a storage on one node.</summary>
/// <param name="Node">The node.</param>
/// <param name="Storage">The storage.</param>
/// <param name="Type">Its type in the configuration.</param>
/// <param name="IsShared">Whether every node that has it sees the same content.</param>
internal sealed record StorageStatus(NodeName Node, string Storage, string Type, bool IsShared)
{
    /// <summary>Whether the node reaches it; null before its first probe.</summary>
    public bool? IsAvailable { get; init; }

    /// <summary>The duration of the last successful probe; null if there was none.</summary>
    public TimeSpan? Latency { get; init; }

    /// <summary>The used space in bytes; null if unknown.</summary>
    public long? UsedBytes { get; init; }

    /// <summary>The size in bytes; null if unknown.</summary>
    public long? TotalBytes { get; init; }

    /// <summary>The last error, kept after recovery; empty if there was none.</summary>
    public string LastError { get; init; } = "";
}

/// <summary>The status of all storages.</summary>
/// <param name="AnsweredBy">The node that collected it.</param>
/// <param name="Storages">One entry for each storage of each node that answered, by node and name.</param>
/// <param name="Silent">The nodes that did not answer in time.</param>
internal sealed record StorageStatusReport(
    NodeName AnsweredBy, ImmutableList<StorageStatus> Storages, ImmutableSortedSet<NodeName> Silent);

/// <summary>Asks a node for its own storages.</summary>
internal sealed record OwnStoragesRequest
{
    /// <summary>The shared instance.</summary>
    public static OwnStoragesRequest Instance { get; } = new();
}

/// <summary>The status of one node's storages.</summary>
internal sealed record OwnStorages(NodeName Node, ImmutableList<StorageStatus> Storages);

using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Disks;

namespace AkkaHa.Simulation.Devices;

/// <summary>What one copy of the shared storage holds. A disk's content is the time of its last write.</summary>
internal sealed class StorageContent
{
    public Dictionary<string, TimeSpan> Disks { get; private init; } = [];

    public Dictionary<(Guid Cluster, NodeName Node), ImmutableList<Mark>> Marks { get; private init; } = [];

    public StorageContent Copy() => new() { Disks = new(Disks), Marks = new(Marks) };
}

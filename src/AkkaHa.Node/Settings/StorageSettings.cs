using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Storage;

namespace AkkaHa.Node.Settings;

/// <summary>A configured storage.</summary>
/// <param name="Definition">Its type and location.</param>
/// <param name="Nodes">The nodes that have it; empty for all.</param>
internal sealed record StorageSettings(StorageDefinition Definition, ImmutableSortedSet<NodeName> Nodes)
{
    /// <summary>Whether it comes from the platform, and not from the configuration.</summary>
    internal bool IsFollowed { get; init; }

    /// <summary>Whether a node has it.</summary>
    public bool IsOn(NodeName node) => Nodes.IsEmpty || Nodes.Contains(node);
}

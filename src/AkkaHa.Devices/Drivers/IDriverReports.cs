using System.Collections.Immutable;
using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Drivers;

/// <summary>What a driver adds to its node's reports.</summary>
internal interface IDriverReports
{
    /// <summary>When each guest's replica on this node was last updated; null if the driver has no replicas.</summary>
    ImmutableSortedDictionary<ResourceId, DateTimeOffset>? Replicas => null;

    IEnumerable<string> Warnings(NodeName node) => [];
}
